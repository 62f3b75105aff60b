// One seed of the backlog: the same open calls and faults in two sizes, and the work that each costs the client.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>
#include <string>

#include "backlog/backlog_plan.hpp"
#include "trace.hpp"

namespace valkeyxx::simulation::backlog {

struct outcome {
    std::optional<std::string> violation;
    std::deque<std::string> trace;  ///< the last lines, if asked for
    std::size_t commands = 0;       ///< of the last size that has run, as are the next two
    std::size_t failed = 0;
    std::uint64_t work = 0;  ///< in basic blocks
    double growth = 0;       ///< of the work, from the small size to the large
    bool was_compared = false;
    bool has_grown_too_much = false;
    std::uint64_t fingerprint = 0;
};

outcome run(const backlog_plan& p, trace::mode m);

}  // namespace valkeyxx::simulation::backlog
