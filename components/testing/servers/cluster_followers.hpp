// Corrects whom the nodes of a shard follow. After a failover, a node can stay the replica of a replica, or a primary
// without slots, depending on the order of the messages that it gets.
#pragma once

#include "testing/servers/cluster.hpp"

namespace valkeyxx::testing {

/// Returns when all running nodes of the shard name its primary as theirs.
void make_all_follow(valkey_cluster& nodes, int shard);

}  // namespace valkeyxx::testing
