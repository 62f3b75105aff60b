// Converts a time that a server has reported to another unit. It may be any number, and one that does not fit is
// refused. Where the unit stays the same, decode<Rep>() does that.
#pragma once

#include <chrono>
#include <cmath>
#include <optional>

namespace valkeyxx::base {

/// The time since 1970 in one number. nullopt: a part is negative, the microseconds make a second or more, or the sum
/// does not fit into a `Duration`.
template <class Duration>
[[nodiscard]] constexpr std::optional<Duration> joined_time(std::chrono::seconds whole,
                                                            std::chrono::microseconds rest) noexcept {
    using std::chrono::seconds;
    if (whole < seconds{0} || whole >= std::chrono::duration_cast<seconds>(Duration::max())) return std::nullopt;
    if (rest < seconds{0} || rest >= seconds{1}) return std::nullopt;
    return Duration{whole + rest};
}

/// The nearest number of milliseconds. nullopt: it does not fit, or `seconds` is not a number.
[[nodiscard]] inline std::optional<std::chrono::milliseconds> in_milliseconds(double seconds) noexcept {
    const double count = seconds * 1000;
    if (std::isnan(count) || std::abs(count) >= 0x1p63) return std::nullopt;
    return std::chrono::milliseconds{std::llround(count)};
}

}  // namespace valkeyxx::base
