// A codec that stores a type as JSON, with value_from() and try_value_to() of Boost.JSON. These know structures with
// BOOST_DESCRIBE_STRUCT. Link Boost::json, or include <boost/json/src.hpp> in one file.
//
//   template <> struct vk::codec<order> : vk::boost_json_codec<order> {};
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>

#include <boost/describe/members.hpp>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <boost/json/value_from.hpp>
#include <boost/json/value_to.hpp>
#include <boost/mp11/algorithm.hpp>
#include <boost/version.hpp>

#include <valkeyxx/codec.hpp>
#include <valkeyxx/detail/for_each_part.hpp>
#include <valkeyxx/detail/json_limits.hpp>

namespace valkeyxx {

/// A base class for your `codec<T>`.
template <class T>
struct boost_json_codec {
    /// Throws `exception` with `invalid_argument` for what could not be read back: infinity, NaN, or more than 128
    /// levels. A tag_invoke() of your own runs before that check, and copies JSON members recursively.
    static std::string encode(const T& object) {
        check_documents_in(object);
        const boost::json::value document = boost::json::value_from(object);
        check(document, 1);
        return boost::json::serialize(document);
    }
    /// Error: `unexpected_reply` if the text is no JSON, does not fit a `T`, or has more than 128 levels.
    static result<T> decode(std::string_view text) {
        boost::json::parse_options options;
        options.max_depth = detail::deepest_json;
        options.allow_invalid_utf8 = true;  // serialize() writes such strings as they are
#if BOOST_VERSION >= 108300
        options.numbers = boost::json::number_precision::precise;
#endif
        boost::system::error_code failure;
        const boost::json::value document = boost::json::parse(text, failure, {}, options);
        if (failure == boost::json::error::too_deep) return detail::too_deep_json();
        if (failure) return detail::unreadable_json(failure.message());
        auto object = boost::json::try_value_to<T>(document);
        if (!object) return detail::unreadable_json(object.error().message());
        return result<T>(std::in_place, *std::move(object));
    }

  private:
    // The conversion copies them recursively.
    template <class Part>
    static void check_documents_in(const Part& part) {
        namespace describe = boost::describe;
        if constexpr (std::is_same_v<Part, boost::json::value>) {
            check(part, 1);
        } else if constexpr (std::is_same_v<Part, boost::json::key_value_pair>) {
            check(part.value(), 1);
        } else if constexpr (boost::json::is_described_class<Part>::value) {
            using members = describe::describe_members<Part, describe::mod_public | describe::mod_inherited>;
            boost::mp11::mp_for_each<members>([&](auto member) -> void { check_documents_in(part.*member.pointer); });
        } else {
            detail::for_each_part(part, [](const auto& inner) -> void { check_documents_in(inner); });
        }
    }

    static void check(const boost::json::value& part, std::size_t depth) {
        if (part.is_double()) detail::require_json_number(part.get_double());
        if (part.is_structured()) detail::require_json_depth(depth);
        if (part.is_array()) {
            for (const auto& inner : part.get_array()) check(inner, depth + 1);
        } else if (part.is_object()) {
            for (const auto& inner : part.get_object()) check(inner.value(), depth + 1);
        }
    }
};

}  // namespace valkeyxx
