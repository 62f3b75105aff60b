// Faults in which the only replica of a primary hangs, so that no write to that primary can be confirmed, whether its
// connection is reset or it gets there by a redirect.
#pragma once

#include <vector>

#include "chaos/faults.hpp"
#include "chaos/risks.hpp"

namespace valkeyxx::chaos {

/// @param unreplicated  active for the tags of that primary while the replica hangs
std::vector<fault> hanging_replica_faults(cluster_under_test& cluster, risks& unreplicated);
std::vector<fault> hanging_replica_faults(service_under_test& service, risks& unreplicated);

}  // namespace valkeyxx::chaos
