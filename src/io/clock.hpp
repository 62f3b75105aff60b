// The clocks that the client reads.
#pragma once

#include <chrono>
#include <ctime>

namespace valkeyxx::io {

using clock = std::chrono::steady_clock;
using time_point = clock::time_point;

/// The time of the kernel's last tick, which is at most `longest_tick` ago. Reading it takes a fraction of the time of
/// clock::now(), which some virtual machines need a fifth of a whole asynchronous command for.
inline time_point recent_time() noexcept {
    timespec now{};
    ::clock_gettime(CLOCK_MONOTONIC_COARSE, &now);
    return time_point{std::chrono::seconds{now.tv_sec} + std::chrono::nanoseconds{now.tv_nsec}};
}
inline constexpr std::chrono::milliseconds longest_tick{10};

/// The time since 1970, for servers: `clock` does not tell it.
inline std::chrono::milliseconds unix_time() noexcept {
    return std::chrono::duration_cast<std::chrono::milliseconds>(std::chrono::system_clock::now().time_since_epoch());
}

}  // namespace valkeyxx::io
