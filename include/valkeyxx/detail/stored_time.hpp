// Durations and times as decimal milliseconds, without rounding. Internal.
#pragma once

#include <chrono>
#include <concepts>
#include <cstdint>
#include <ratio>
#include <string>
#include <string_view>
#include <utility>

#include <valkeyxx/argument.hpp>
#include <valkeyxx/convert.hpp>
#include <valkeyxx/detail/text_reply.hpp>

namespace valkeyxx::detail {

template <class Period>
using in_nanoseconds = std::ratio_divide<Period, std::nano>;

/// Ticks must be integers, and whole nanoseconds up to a year.
template <class T>
inline constexpr bool is_storable_time = false;
template <std::integral Count, class Period>
inline constexpr bool is_storable_time<std::chrono::duration<Count, Period>> =
    plain_number<Count> && in_nanoseconds<Period>::den == 1 &&
    std::ratio_less_equal_v<Period, std::chrono::years::period>;
template <class Duration>
inline constexpr bool is_storable_time<std::chrono::sys_time<Duration>> = is_storable_time<Duration>;

template <class T>
concept storable_time = is_storable_time<T>;

// Both compute with decimal digits, since a number of seconds may not fit 64 bits in milliseconds.
// @param tick  its length in nanoseconds
std::string ticks_to_milliseconds(std::string_view ticks, std::uint64_t tick);
result<std::string> milliseconds_to_ticks(std::string_view milliseconds, std::uint64_t tick);

template <storable_time Time>
std::string time_to_text(Time time) {
    if constexpr (requires { typename Time::clock; }) {
        return detail::time_to_text(time.time_since_epoch());
    } else {
        return ticks_to_milliseconds(argument{time.count()}.text(), in_nanoseconds<typename Time::period>::num);
    }
}

template <storable_time Time>
result<Time> time_from_text(std::string_view text) {
    auto digits = milliseconds_to_ticks(text, in_nanoseconds<typename Time::period>::num);
    if (!digits) return std::move(digits).error();
    auto ticks = valkeyxx::decode<typename Time::rep>(text_reply{*digits});
    if (!ticks) return error{errc::unexpected_reply, "the time is out of the range of the type asked for"};
    return Time{std::chrono::duration<typename Time::rep, typename Time::period>{*ticks}};
}

}  // namespace valkeyxx::detail
