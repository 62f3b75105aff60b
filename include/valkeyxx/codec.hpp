// Types of your own as arguments and replies. Specialize `codec<T>` in the header that defines `T`:
//
//   template <> struct vk::codec<point> {
//       static std::string encode(const point& p);
//       static vk::result<point> decode(std::string_view text);
//   };
//
//   cluster.execute(set("home", point{3, 4}));
//   point home = cluster.execute(get("home").as<point>());
//
// encode() runs when a command is created, and may throw. It may also return a std::string_view of the object.
// decode() runs while the client holds its lock, so it must not call the client, and must not keep the text.
#pragma once

#include <concepts>
#include <cstdint>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>

#include <valkeyxx/argument.hpp>
#include <valkeyxx/convert.hpp>
#include <valkeyxx/detail/codec_hook.hpp>
#include <valkeyxx/detail/stored_time.hpp>
#include <valkeyxx/detail/text_reply.hpp>

namespace valkeyxx {

namespace detail {

template <class T>
concept small_number = std::same_as<T, std::int8_t> || std::same_as<T, std::uint8_t>;

}  // namespace detail

/// What can be a field of a structure or a cached value: a type with a codec, a string, a number, a bool, a duration,
/// or a time of the system clock.
template <class T>
concept storable = detail::has_codec<T> || std::same_as<T, std::string> || detail::plain_number<T> ||
                   detail::small_number<T> || std::same_as<T, bool> || detail::storable_time<T>;

/// The text that is stored for a value. Throws what the codec throws.
template <storable T>
[[nodiscard]] std::string to_stored(const T& object) {
    if constexpr (detail::has_codec<T>) {
        return std::string{codec<T>::encode(object)};
    } else if constexpr (detail::storable_time<T>) {
        return detail::time_to_text(object);
    } else if constexpr (detail::small_number<T>) {
        return std::to_string(object);
    } else {
        return std::string{argument{object}.text()};
    }
}

/// The value for which this text was stored. Error: `unexpected_reply`, or that of the codec.
template <storable T>
[[nodiscard]] result<T> from_stored(std::string_view text) {
    if constexpr (detail::has_codec<T>) {
        return detail::decode_by_codec<T>(text);
    } else if constexpr (detail::storable_time<T>) {
        return detail::time_from_text<T>(text);
    } else {
        return valkeyxx::decode<T>(detail::text_reply{text});
    }
}

namespace detail {

/// Stores a structure as its only member, `value`.
template <class Wrapper>
struct wrapper_codec {
    static std::string encode(const Wrapper& wrapped) { return valkeyxx::to_stored(wrapped.value); }
    static result<Wrapper> decode(std::string_view text) {
        auto inner = valkeyxx::from_stored<decltype(Wrapper::value)>(text);
        if (!inner) return std::move(inner).error();
        return Wrapper{*std::move(inner)};
    }
};

}  // namespace detail

/// A duration, or a time of the system clock, as an argument or a reply. It is stored in milliseconds, a time in those
/// since 1970, with up to six decimals. Its count must have an integer type. Example:
/// `set("timeout", in_milliseconds{10s})`
template <detail::storable_time Time>
struct in_milliseconds {
    Time value = {};

    friend bool operator==(const in_milliseconds&, const in_milliseconds&) = default;
};
template <class Time>
in_milliseconds(Time) -> in_milliseconds<Time>;

template <class Time>
struct codec<in_milliseconds<Time>> : detail::wrapper_codec<in_milliseconds<Time>> {};

/// A codec that stores an enum as its number. Numbers without an enumerator are read, too. Example:
/// `template <> struct vk::codec<plan> : vk::enum_as_number<plan> {};`
template <class Enum>
struct enum_as_number {
    static std::string encode(Enum e) { return std::to_string(static_cast<widest>(e)); }
    static result<Enum> decode(std::string_view text) {
        auto number = valkeyxx::from_stored<widest>(text);
        if (!number) return std::move(number).error();
        const Enum e{static_cast<underlying>(*number)};
        if (static_cast<widest>(e) != *number) return error{errc::unexpected_reply, "the number does not fit the enum"};
        return e;
    }

  private:
    using underlying = std::underlying_type_t<Enum>;
    using widest = std::conditional_t<std::is_signed_v<underlying>, std::int64_t, std::uint64_t>;
    static_assert(
        requires { Enum{underlying{}}; }, "give the enum an underlying type: enum name : int { ... }");
};

}  // namespace valkeyxx
