// One scenario with one fleet, from its beginning to the closed clients.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "fleet/counts.hpp"
#include "fleet/recovery.hpp"
#include "fleet/scenarios.hpp"

namespace valkeyxx::simulation::fleet {

struct measurements {
    std::size_t clients = 0;
    int affected = nobody;  ///< the node that is the primary of the first shard at the start
    int replica = nobody;   ///< its replica
    count_table counts;
    std::vector<recovery_times> incidents;
    std::size_t capacity = 0;    ///< of the affected node, in commands a second; 0: it has no limit
    std::size_t unfinished = 0;  ///< commands without a result after their deadline
};

measurements run_trial(const fleet_size& size, const scenario& which, std::uint64_t seed);

}  // namespace valkeyxx::simulation::fleet
