// Refuses results that refer to the text of a reply which is gone. Internal.
#pragma once

#include <string_view>
#include <tuple>
#include <type_traits>

#include <valkeyxx/convert.hpp>

namespace valkeyxx::detail {

template <class R, class... Around>
consteval bool views_reply();

/// Whether one of the types in a tuple does.
template <class Parts, class... Around>
inline constexpr bool part_views_reply = false;
template <class... Part, class... Around>
inline constexpr bool part_views_reply<std::tuple<Part...>, Around...> =
    std::disjunction_v<std::bool_constant<views_reply<std::remove_cvref_t<Part>, Around...>()>...>;

/// Whether an `R` refers to the text of the reply: it is a std::string_view, or contains one.
/// @tparam Around  the types that contain this one; a structure may contain a list of itself
template <class R, class... Around>
consteval bool views_reply() {
    if constexpr (std::is_same_v<R, std::string_view>) {
        return true;
    } else if constexpr (!has_codec<R> && !std::disjunction_v<std::is_same<R, Around>...>) {
        if constexpr (requires { typename reply_to<R>::parts; }) {
            return part_views_reply<typename reply_to<R>::parts, R, Around...>;
        } else if constexpr (requires { typename R::value_type; }) {  // a reply_to of the user that names no parts
            return views_reply<typename R::value_type, R, Around...>();
        }
    }
    return false;
}

/// For results that callers get when the reply does not exist any more.
template <class R>
consteval void require_own_text() {
    static_assert(!views_reply<R>(), "the reply is gone when the caller gets the view: use std::string, or visit()");
}

}  // namespace valkeyxx::detail
