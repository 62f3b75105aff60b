// The clocks of the simulation, in the place of those of src/io: virtual time.
#pragma once

#include <chrono>

#include "scheduler.hpp"

namespace valkeyxx::io {

struct clock {
    using duration = std::chrono::steady_clock::duration;
    using rep = duration::rep;
    using period = duration::period;
    using time_point = std::chrono::steady_clock::time_point;
    static constexpr bool is_steady = true;

    static time_point now() noexcept { return simulation::scheduler::now(); }
};
using time_point = clock::time_point;

inline time_point recent_time() noexcept {
    return clock::now();
}
inline constexpr std::chrono::milliseconds longest_tick{0};

inline std::chrono::milliseconds unix_time() noexcept {
    return simulation::scheduler::client_date();
}

}  // namespace valkeyxx::io
