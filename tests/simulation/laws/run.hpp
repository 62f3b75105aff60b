// One run of the whole client: callers, faults, ten quiet seconds, the comparison with a new client, and the laws.
#pragma once

#include <array>
#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <vector>

#include "laws/findings.hpp"
#include "laws/scenario.hpp"
#include "trace.hpp"

namespace valkeyxx::simulation::laws {

struct outcome {
    std::optional<std::string> violation;  ///< the first one
    std::deque<std::string> trace;         ///< the last lines, if asked for

    call_counts calls;
    std::array<std::uint64_t, law_count> checked{};
    std::array<std::uint64_t, excuses.size()> excused{};
    std::array<std::uint32_t, fault_kinds> faults{};
    std::uint64_t fingerprint = 0;
};

outcome run(scenario s, trace::mode m);

}  // namespace valkeyxx::simulation::laws
