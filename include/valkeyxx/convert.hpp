// Converts replies to C++ types. For a type of your own that is stored as one string, see codec.hpp. For other
// replies, specialize `reply_to<T>`:
//
//   template <> struct vk::reply_to<point> {
//       static vk::result<point> from(vk::reply_view v) { ... }
//   };
#pragma once

#include <array>
#include <concepts>
#include <cstdint>
#include <iterator>
#include <limits>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <unordered_map>
#include <unordered_set>
#include <utility>
#include <vector>

#include <valkeyxx/detail/codec_hook.hpp>
#include <valkeyxx/exact.hpp>
#include <valkeyxx/value.hpp>

namespace valkeyxx {

/// Converts a reply to a `T`. `from` does not receive replies that are errors. It runs while the client holds its lock,
/// so it must not call the client. A template can name the types that it decodes: `using parts = std::tuple<...>`. Then
/// a result with a std::string_view among them does not compile where the text would be gone.
template <class T>
struct reply_to;

namespace detail {

/// The error for a reply of the wrong type. `expected` is a phrase such as "an array of strings".
error shape_error(std::string_view expected, reply_view got);

/// The error of a decoder, for the caller of the command. The reply proves that the command has run, which the decoder
/// need not say.
error after_reply(const error& why) noexcept;

/// Whether a reply has text. An error inside an array (from EXEC or a script) does not count, so that it is not taken
/// for a string.
inline bool has_text(reply_view v) noexcept {
    return !v.is_null() && !v.is_aggregate() && !v.is_error();
}

/// Whether the library's reply_to reads this container or structure, and not one of the program.
template <class T>
concept read_by_library = std::is_same_v<typename reply_to<T>::built_in, T>;

/// Whether the reply_to of aggregates.hpp reads this structure.
template <class T>
concept uses_positions = read_by_library<T> && requires { typename reply_to<T>::by_position; };

/// Reads a string with the type's codec.
template <has_codec T>
result<T> decode_by_codec(std::string_view text) {
    if constexpr (std::is_same_v<T, std::vector<std::uint8_t>> || std::is_same_v<T, std::vector<std::byte>>) {
        static_assert(read_by_library<T>,
                      "the library's codec reads a vector of bytes, so your reply_to would get no string: remove it, "
                      "or specialize reply_to for a type of your own");
    }
    return codec<T>::decode(text);
}

/// Whether decoding a reply with text only copies that text, so that a container can construct the element in place.
template <class T>
concept copies_text = !has_codec<T> && (std::is_same_v<T, std::string> ||
                                        (std::is_same_v<T, std::optional<std::string>> && read_by_library<T>));

/// A container with a codec is read from a string only, since its elements need not be readable. The exception is a
/// vector of numbers, which can also be read from an array.
template <class T>
concept reads_other_replies =
    !has_codec<T> || !requires { typename T::value_type; } || std::is_same_v<T, std::vector<std::uint8_t>>;

}  // namespace detail

/// Converts a reply: a string with the type's `codec` if it has one, anything else with its `reply_to`. If the reply
/// has the wrong type, the error names the expected and the actual one.
template <class T>
[[nodiscard]] result<T> decode(reply_view reply) {
    if constexpr (detail::has_codec<T>) {
        if (detail::has_text(reply)) return detail::decode_by_codec<T>(reply.text());
    }
    if constexpr (detail::reads_other_replies<T> && requires { sizeof(reply_to<T>); }) {
        return reply_to<T>::from(reply);
    } else {
        static_assert(
            detail::has_codec<T>,
            "no reply can be read as this type. For one string, specialize codec<T> with encode() and "
            "decode(), or use in_milliseconds<T> (<valkeyxx/codec.hpp>). For a hash, use BOOST_DESCRIBE_STRUCT and "
            "include <valkeyxx/structures.hpp>. For an array, include <valkeyxx/aggregates.hpp>");
        return detail::shape_error("a string", reply);
    }
}

template <>
struct reply_to<value> {
    static result<value> from(reply_view v) { return value{v}; }
};

/// Accepts any reply that is not an error, and discards it.
template <>
struct reply_to<void> {
    static result<void> from(reply_view) { return {}; }
};

/// From a string or a number.
template <>
struct reply_to<std::string> {
    static result<std::string> from(reply_view v) {
        if (!detail::has_text(v)) return detail::shape_error("a string", v);
        return result<std::string>{std::in_place, v.text()};
    }
};

/// A view into the reply. Use it only while the owner of the reply exists, such as a `pipeline_result`.
template <>
struct reply_to<std::string_view> {
    static result<std::string_view> from(reply_view v) {
        if (!detail::has_text(v)) return detail::shape_error("a string", v);
        return v.text();
    }
};

template <std::integral T>
    requires(!std::same_as<T, bool> && !std::same_as<T, char>)
struct reply_to<T> {
    static result<T> from(reply_view v) {
        auto n = v.as_integer();
        if constexpr (std::in_range<T>((std::numeric_limits<std::uint64_t>::max)())) {
            if (!n) {
                if (const auto large = v.as_unsigned()) return static_cast<T>(*large);
            }
        }
        if (!n) return std::move(n).error();
        if (!std::in_range<T>(*n)) return detail::shape_error("an integer in the range of the type asked for", v);
        return static_cast<T>(*n);
    }
};

template <std::floating_point T>
struct reply_to<T> {
    static result<T> from(reply_view v) {
        auto n = v.as_real();
        if (!n) return std::move(n).error();
        const auto narrow = static_cast<T>(*n);
        constexpr T largest = (std::numeric_limits<T>::max)();
        if ((narrow > largest || narrow < -largest) && static_cast<double>(narrow) != *n) {
            return detail::shape_error("a number in the range of the type asked for", v);
        }
        if constexpr (sizeof(T) < sizeof(double)) {
            if (static_cast<double>(narrow) != *n && detail::is_whole<std::int64_t>(*n) &&
                v.text().find_first_of(".eE") == std::string_view::npos) {
                return detail::shape_error("an integer that the type asked for holds with all its digits", v);
            }
        }
        return narrow;
    }
};

template <>
struct reply_to<bool> {
    static result<bool> from(reply_view v) { return v.as_boolean(); }
};

/// Null becomes nullopt.
template <class T>
struct reply_to<std::optional<T>> {
    using built_in = std::optional<T>;
    using parts = std::tuple<T>;
    static result<std::optional<T>> from(reply_view v) {
        if (v.is_null()) return std::optional<T>{};
        if constexpr (std::is_same_v<T, std::string>) {  // the reply to GET, without moves
            if (detail::has_text(v)) return result<std::optional<T>>{std::in_place, std::in_place, v.text()};
        }
        auto inner = decode<T>(v);
        if (!inner) return std::move(inner).error();
        return std::optional<T>{*std::move(inner)};
    }
};

template <class T>
struct reply_to<std::vector<T>> {
    using built_in = std::vector<T>;
    using parts = std::tuple<T>;
    static result<std::vector<T>> from(reply_view v) {
        if (!v.is_aggregate()) return detail::shape_error("an array", v);
        std::vector<T> items;
        items.reserve(v.size());
        for (reply_view child : v) {
            if constexpr (detail::copies_text<T>) {
                if (detail::has_text(child)) {
                    items.emplace_back(child.text());
                    continue;
                }
            }
            auto item = decode<T>(child);
            if (!item) return std::move(item).error();
            items.push_back(*std::move(item));
        }
        return items;
    }
};

namespace detail {

template <class A, class B>
result<std::pair<A, B>> decode_pair(reply_view first, reply_view second) {
    auto a = decode<A>(first);
    if (!a) return std::move(a).error();
    auto b = decode<B>(second);
    if (!b) return std::move(b).error();
    return std::pair<A, B>{*std::move(a), *std::move(b)};
}

/// Whether the elements of an array are arrays, such as the pairs that RESP3 has for scores.
inline bool has_arrays(reply_view v) noexcept {
    return v.kind() != value_kind::map && !v.empty() && (*v.begin()).is_aggregate();
}

}  // namespace detail

/// From an array with two elements.
template <class A, class B>
struct reply_to<std::pair<A, B>> {
    using built_in = std::pair<A, B>;
    using parts = std::tuple<A, B>;
    static result<std::pair<A, B>> from(reply_view v) {
        if (!v.is_aggregate() || v.size() != 2) return detail::shape_error("an array of two", v);
        return detail::decode_pair<A, B>(v[0], v[1]);
    }
};

/// From an array of pairs, a map, or an array in which the elements of the pairs alternate, as in RESP2. Keeps the
/// order.
template <class A, class B>
struct reply_to<std::vector<std::pair<A, B>>> {
    using built_in = std::vector<std::pair<A, B>>;
    using parts = std::tuple<A, B>;
    static result<std::vector<std::pair<A, B>>> from(reply_view v) {
        if (!v.is_aggregate()) return detail::shape_error("an array of pairs", v);
        std::vector<std::pair<A, B>> pairs;
        const bool nested = detail::has_arrays(v);
        if (!nested && v.size() % 2 != 0) return detail::shape_error("an array of pairs", v);
        pairs.reserve(nested ? v.size() : v.size() / 2);
        for (auto it = v.begin(); it != v.end(); ++it) {
            const reply_view one = *it;
            auto pair = nested ? decode<std::pair<A, B>>(one) : detail::decode_pair<A, B>(one, *++it);
            if (!pair) return std::move(pair).error();
            pairs.push_back(*std::move(pair));
        }
        return pairs;
    }
};

/// From an array with one element for each type.
template <class... T>
struct reply_to<std::tuple<T...>> {
    using built_in = std::tuple<T...>;
    using parts = std::tuple<T...>;
    static result<std::tuple<T...>> from(reply_view v) {
        if (!v.is_aggregate() || v.size() != sizeof...(T)) {
            return detail::shape_error("an array of " + std::to_string(sizeof...(T)), v);
        }
        auto it = v.begin();
        // A braced list evaluates them from left to right.
        std::tuple<result<T>...> all{decode<T>(*it++)...};
        return std::apply(
            [](auto&... part) -> result<std::tuple<T...>> {
                const error* why = nullptr;
                ((why = why == nullptr && !part ? &part.error() : why), ...);
                if (why != nullptr) return *why;
                return std::tuple<T...>{*std::move(part)...};
            },
            all);
    }
};

/// From an array with exactly `Count` elements.
template <class T, std::size_t Count>
struct reply_to<std::array<T, Count>> {
    using built_in = std::array<T, Count>;
    using parts = std::tuple<T>;
    static result<std::array<T, Count>> from(reply_view v) {
        auto all = decode<std::vector<T>>(v);
        if (!all) return std::move(all).error();
        if (all->size() != Count) return detail::shape_error("an array of " + std::to_string(Count), v);
        std::array<T, Count> items;
        for (std::size_t i = 0; i < Count; ++i) items[i] = std::move((*all)[i]);
        return items;
    }
};

namespace detail {

template <class Set>
result<Set> decode_set(reply_view v) {
    if (!v.is_aggregate()) return shape_error("a set or an array", v);
    Set items;
    for (reply_view child : v) {
        auto item = decode<typename Set::value_type>(child);
        if (!item) return std::move(item).error();
        items.insert(*std::move(item));
    }
    return items;
}

}  // namespace detail

template <class T>
struct reply_to<std::set<T>> {
    using built_in = std::set<T>;
    using parts = std::tuple<T>;
    static result<std::set<T>> from(reply_view v) { return detail::decode_set<std::set<T>>(v); }
};

template <class T>
struct reply_to<std::unordered_set<T>> {
    using built_in = std::unordered_set<T>;
    using parts = std::tuple<T>;
    static result<std::unordered_set<T>> from(reply_view v) { return detail::decode_set<std::unordered_set<T>>(v); }
};

namespace detail {

/// From a map of RESP3, an array of pairs, or an array in which keys and values alternate, as in RESP2.
template <class Map>
result<Map> decode_map(reply_view v) {
    // If keys and values alternate, the first array may be a key.
    const bool nested = has_arrays(v) && !decode<typename Map::key_type>(*v.begin());
    if (!v.is_aggregate() || (!nested && v.size() % 2 != 0)) return shape_error("a map", v);
    Map map;
    if constexpr (requires { map.reserve(v.size()); }) map.reserve(nested ? v.size() : v.size() / 2);
    for (auto it = v.begin(); it != v.end(); ++it) {
        const reply_view one = *it;
        if (nested && one.size() != 2) return shape_error("an array of two", one);
        if constexpr (copies_text<typename Map::key_type> && copies_text<typename Map::mapped_type>) {
            if (const reply_view next = has_text(one) ? *std::next(it) : one; has_text(next)) {
                map.insert_or_assign(typename Map::key_type{one.text()}, next.text());
                ++it;
                continue;
            }
        }
        auto key = decode<typename Map::key_type>(nested ? one[0] : one);
        if (!key) return std::move(key).error();
        auto mapped = decode<typename Map::mapped_type>(nested ? one[1] : *++it);
        if (!mapped) return std::move(mapped).error();
        map.insert_or_assign(*std::move(key), *std::move(mapped));
    }
    return map;
}

}  // namespace detail

template <class K, class V>
struct reply_to<std::unordered_map<K, V>> {
    using built_in = std::unordered_map<K, V>;
    using parts = std::tuple<K, V>;
    static result<std::unordered_map<K, V>> from(reply_view v) {
        return detail::decode_map<std::unordered_map<K, V>>(v);
    }
};

template <class K, class V>
struct reply_to<std::map<K, V>> {
    using built_in = std::map<K, V>;
    using parts = std::tuple<K, V>;
    static result<std::map<K, V>> from(reply_view v) { return detail::decode_map<std::map<K, V>>(v); }
};

}  // namespace valkeyxx
