// A codec that stores a type as JSON, with its to_json() and from_json() for nlohmann/json. It needs exceptions.
//
//   template <> struct vk::codec<order> : vk::nlohmann_json_codec<order> {};
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <type_traits>

#include <nlohmann/json.hpp>

#include <valkeyxx/codec.hpp>
#include <valkeyxx/detail/for_each_part.hpp>
#include <valkeyxx/detail/json_limits.hpp>

namespace valkeyxx {

/// A base class for your `codec<T>`. `Json` can be another form of `basic_json`, such as `nlohmann::ordered_json`.
template <class T, class Json = nlohmann::json>
struct nlohmann_json_codec {
    /// Throws `exception` with `invalid_argument` for what could not be read back: text that is not UTF-8, infinity,
    /// NaN, or more than 128 levels. A to_json() of your own runs before that check, and copies JSON members
    /// recursively.
    static std::string encode(const T& object) {
        if constexpr (std::is_same_v<T, Json>) {
            return text_of(object);
        } else {
            check_documents_in(object);
            return text_of(Json(object));
        }
    }
    /// Error: `unexpected_reply` if the text is no JSON, does not fit a `T`, or has more than 128 levels.
    static result<T> decode(std::string_view text) {
        if (detail::is_too_deep(text)) return detail::too_deep_json();
        // The parser would take a zero byte for the end.
        if (text.find('\0') != std::string_view::npos) return detail::unreadable_json("it has a zero byte");
        try {
            return result<T>(std::in_place, Json::parse(text).template get<T>());
        } catch (const typename Json::parse_error& failure) {  // its message quotes the text, which may be a secret
            return detail::unreadable_json("syntax error at byte " + std::to_string(failure.byte));
        } catch (const typename Json::exception& failure) {
            return detail::nlohmann_failure(failure.id, failure.what(), text);
        }
    }

  private:
    static std::string text_of(const Json& document) {
        check(document, 1);
        try {
            return document.dump();
        } catch (const typename Json::type_error&) {
            detail::refuse_as_json("a string is not UTF-8");
        }
    }

    // The conversion copies them recursively.
    template <class Part>
    static void check_documents_in(const Part& part) {
        if constexpr (requires {
                          typename Part::json_pointer;
                          part.is_structured();
                      }) {
            check(part, 1);
        } else {
            detail::for_each_part(part, [](const auto& inner) -> void { check_documents_in(inner); });
        }
    }

    template <class Document>
    static void check(const Document& part, std::size_t depth) {
        if (part.is_number_float()) detail::require_json_number(part.template get<double>());
        if (!part.is_structured()) return;
        detail::require_json_depth(depth);
        for (const auto& inner : part) check(inner, depth + 1);
    }
};

}  // namespace valkeyxx
