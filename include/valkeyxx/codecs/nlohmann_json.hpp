// A codec that stores a type as JSON, with its to_json() and from_json() for nlohmann/json. It needs exceptions.
//
//   template <> struct vk::codec<order> : vk::nlohmann_json_codec<order> {};
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include <nlohmann/json.hpp>

#include <valkeyxx/codec.hpp>
#include <valkeyxx/detail/json_limits.hpp>

namespace valkeyxx {

template <class T, class Json = nlohmann::json>
struct nlohmann_json_codec {
    /// Throws `exception` with `invalid_argument` for what could not be read back: text that is not UTF-8, infinity,
    /// NaN, or more than 128 levels.
    static std::string encode(const T& object) {
        const Json document(object);
        check(document, 1);
        try {
            return document.dump();
        } catch (const typename Json::type_error&) {
            detail::refuse_as_json("a string is not UTF-8");
        }
    }
    static result<T> decode(std::string_view text) {
        if (detail::is_too_deep(text)) return detail::too_deep_json();
        // The parser would take a zero byte for the end.
        if (text.find('\0') != std::string_view::npos) return detail::unreadable_json("it has a zero byte");
        try {
            return result<T>(std::in_place, Json::parse(text).template get<T>());
        } catch (const typename Json::parse_error& failure) {  // its message quotes the text, which may be a secret
            return detail::unreadable_json("syntax error at byte " + std::to_string(failure.byte));
        } catch (const typename Json::exception& failure) {
            return detail::unreadable_json(failure.what());
        }
    }

  private:
    static void check(const Json& part, std::size_t depth) {
        if (part.is_number_float()) detail::require_json_number(part.template get<double>());
        if (!part.is_structured()) return;
        detail::require_json_depth(depth);
        for (const Json& inner : part) check(inner, depth + 1);
    }
};

}  // namespace valkeyxx
