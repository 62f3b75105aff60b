// Converts a time that a server has reported, which may be any number.
#pragma once

#include <chrono>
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

}  // namespace valkeyxx::base
