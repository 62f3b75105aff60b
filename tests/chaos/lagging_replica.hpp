// Faults after which a replica lacks writes and still answers reads, or answers them late.
#pragma once

#include <vector>

#include "chaos/faults.hpp"

namespace valkeyxx::chaos {

std::vector<fault> lagging_replica_faults(cluster_under_test& cluster);
std::vector<fault> lagging_replica_faults(service_under_test& service);

}  // namespace valkeyxx::chaos
