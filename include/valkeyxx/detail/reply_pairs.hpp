// Finds the types that take the elements of an array two at a time. Internal.
#pragma once

#include <cstdint>
#include <initializer_list>
#include <tuple>
#include <type_traits>
#include <utility>
#include <vector>

#include <valkeyxx/convert.hpp>

namespace valkeyxx::detail {

/// What a type makes of an array of single values.
enum class pairing : std::uint8_t {
    none,
    pairs,  ///< the first and the second value are a pair, and so on
    names,  ///< the same, and the first of each pair is the name of the second
};

template <class T>
inline constexpr bool is_list_of_pairs = false;
template <class A, class B>
inline constexpr bool is_list_of_pairs<std::vector<std::pair<A, B>>> = true;

/// What a `T`, or any of its parts, makes of it. What a codec or a reply_to of the program does is not known.
/// @tparam Levels  how deep to look; a structure may contain a list of itself
template <class T, int Levels = 3>
consteval pairing pairing_of();

template <int Levels, class... Part>
consteval pairing pairing_of_parts(std::type_identity<std::tuple<Part...>> /*parts*/) {
    pairing most = pairing::none;
    for (const pairing one : {pairing::none, pairing_of<std::remove_cvref_t<Part>, Levels>()...}) {
        if (one > most) most = one;
    }
    return most;
}

template <class T, int Levels>
consteval pairing pairing_of() {
    if constexpr (Levels == 0 || has_codec<T> || !read_by_library<T>) {
        return pairing::none;
    } else if constexpr (requires { typename T::mapped_type; }) {
        return pairing::names;
    } else if constexpr (is_list_of_pairs<T>) {
        return pairing::pairs;
    } else if constexpr (requires { typename reply_to<T>::parts; }) {
        return pairing_of_parts<Levels - 1>(std::type_identity<typename reply_to<T>::parts>{});
    } else {
        return pairing::none;
    }
}

}  // namespace valkeyxx::detail
