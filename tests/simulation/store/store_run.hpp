// One run of the store: several clients write to a few keys under faults, and the checker of histories judges the
// result.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>
#include <string>

#include "store/store_plan.hpp"
#include "trace.hpp"

namespace valkeyxx::simulation::store {

struct outcome {
    std::optional<std::string> violation;
    std::deque<std::string> trace;  ///< the last lines, if asked for
    std::size_t operations = 0;
    std::size_t failed = 0;
    std::uint64_t fingerprint = 0;
};

outcome run(store_plan s, trace::mode m);

}  // namespace valkeyxx::simulation::store
