// Finds the types that take the elements of an array two at a time. Internal.
#pragma once

#include <cstdint>
#include <initializer_list>
#include <string>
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

/// Whether the decoder of a `T` reads pairs. The headers of further types specialize it.
template <class T>
inline constexpr bool reads_pairs = false;
template <class A, class B>
inline constexpr bool reads_pairs<std::vector<std::pair<A, B>>> = read_by_library<std::vector<std::pair<A, B>>>;

/// Two values by position are no pair, since they may be the first and the second member. These are.
template <class Parts>
inline constexpr bool are_member_and_score = false;
template <class A, class B>
inline constexpr bool are_member_and_score<std::tuple<A, B>> =
    std::is_same_v<std::remove_cvref_t<A>, std::string> && std::is_floating_point_v<std::remove_cvref_t<B>>;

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
    if constexpr (!has_codec<T> && reads_pairs<T>) {
        return pairing::pairs;
    } else if constexpr (Levels > 0 && !has_codec<T> && read_by_library<T>) {
        if constexpr (requires { typename T::mapped_type; }) {
            return pairing::names;
        } else if constexpr (requires { typename reply_to<T>::parts; }) {
            using parts = typename reply_to<T>::parts;
            const pairing inner = pairing_of_parts<Levels - 1>(std::type_identity<parts>{});
            return are_member_and_score<parts> ? pairing::pairs : inner;
        }
    }
    return pairing::none;
}

}  // namespace valkeyxx::detail
