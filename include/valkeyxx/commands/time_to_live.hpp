// The time to live of keys and hash fields, and the conditions for changing it.
//
//   if (const auto life = cluster.execute(ttl("session:1")); life.left) std::cout << life.left->count() << " s\n";
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <type_traits>
#include <vector>

#include <valkeyxx/command.hpp>
#include <valkeyxx/convert.hpp>

namespace valkeyxx {

namespace commands {

/// The condition for setting a time to live.
enum class expire_if : std::uint8_t {
    always,
    has_none,  ///< the key or field has no time to live (NX)
    has_one,   ///< the key or field has a time to live (XX)
    longer,    ///< the new time to live is longer (GT); never true if it has none
    shorter,   ///< the new time to live is shorter (LT); always true if it has none
};

/// The remaining time to live of a key or field.
template <class Duration>
struct time_to_live {
    bool exists = false;                ///< whether the key or field exists
    std::optional<Duration> left = {};  ///< nullopt: it does not exist, or has no time to live
    friend bool operator==(const time_to_live&, const time_to_live&) = default;
};

/// The time at which a key or field expires, by the server's clock.
template <class TimePoint>
struct end_of_life {
    bool exists = false;               ///< whether the key or field exists
    std::optional<TimePoint> at = {};  ///< nullopt: it does not exist, or has no time to live
    friend bool operator==(const end_of_life&, const end_of_life&) = default;
};

}  // namespace commands

namespace detail {

/// Decodes the number in the reply: nullopt for -1 (no time to live) and -2. For -2 (does not exist), sets `exists` to
/// false.
result<std::optional<std::int64_t>> decode_life(reply_view v, bool& exists);

error duration_without_unit();

/// The unit of the durations or times in a type, or void.
template <class T>
struct unit_of : std::type_identity<void> {};
template <class Rep, class Period>
struct unit_of<std::chrono::duration<Rep, Period>> : std::type_identity<typename Period::type> {};
template <class Duration>
struct unit_of<std::chrono::sys_time<Duration>> : unit_of<Duration> {};
template <class T>
struct unit_of<std::optional<T>> : unit_of<T> {};
template <class T>
struct unit_of<std::vector<T>> : unit_of<T> {};
template <class T>
struct unit_of<commands::time_to_live<T>> : unit_of<T> {};
template <class T>
struct unit_of<commands::end_of_life<T>> : unit_of<T> {};

template <class T>
concept has_unit = !std::is_void_v<typename unit_of<T>::type>;

template <has_unit T, has_unit Usual>
struct reply_check<T, Usual> {
    static_assert(std::is_same_v<typename unit_of<T>::type, typename unit_of<Usual>::type>,
                  "this command replies in another unit: leave out as<T>(), and use std::chrono::duration_cast");
    static void run(const encoded_command& /*sent*/) noexcept {}
};

}  // namespace detail

/// From a number in the unit of the duration, or -1 or -2.
template <class Rep, class Period>
struct reply_to<commands::time_to_live<std::chrono::duration<Rep, Period>>> {
    using life = commands::time_to_live<std::chrono::duration<Rep, Period>>;
    static result<life> from(reply_view v) {
        life all;
        const auto number = detail::decode_life(v, all.exists);
        if (!number) return number.error();
        if (!*number) return all;
        const auto count = decode<Rep>(v);
        if (!count) return count.error();
        all.left = std::chrono::duration<Rep, Period>{*count};
        return all;
    }
};

/// From a number in the unit of the clock since 1970, or -1 or -2.
template <class Duration>
struct reply_to<commands::end_of_life<std::chrono::sys_time<Duration>>> {
    using life = commands::end_of_life<std::chrono::sys_time<Duration>>;
    static result<life> from(reply_view v) {
        life all;
        const auto number = detail::decode_life(v, all.exists);
        if (!number) return number.error();
        if (!*number) return all;
        const auto count = decode<typename Duration::rep>(v);
        if (!count) return count.error();
        all.at = std::chrono::sys_time<Duration>{Duration{*count}};
        return all;
    }
};

/// From an integer reply in the unit of the duration. A stored value does not say its unit, so it is refused: read it
/// as `in_milliseconds`, or as a number.
template <class Rep, class Period>
struct reply_to<std::chrono::duration<Rep, Period>> {
    static result<std::chrono::duration<Rep, Period>> from(reply_view v) {
        if (v.is_string()) return detail::duration_without_unit();
        auto number = decode<Rep>(v);
        if (!number) return std::move(number).error();
        return std::chrono::duration<Rep, Period>{*number};
    }
};

}  // namespace valkeyxx
