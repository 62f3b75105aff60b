// Waiting for an amount of work whose duration depends on the speed of the machine.
#pragma once

#include <cstdint>
#include <functional>
#include <string_view>

#include <valkeyxx/testing/poll.hpp>

namespace valkeyxx::testing {

/// Until `count` returns at least `goal`. Each tenth of the work has the time limit of poll_until(), so work that has
/// stopped fails as soon as there, and work that is only slow does not.
inline void poll_until_count(std::string_view what, std::int64_t goal, const std::function<std::int64_t()>& count) {
    constexpr std::int64_t parts = 10;
    for (std::int64_t part = 1; part <= parts; ++part) {
        poll_until(what, [&] { return count() >= goal * part / parts; });
    }
}

}  // namespace valkeyxx::testing
