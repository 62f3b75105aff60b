// A change of the topology, as logs and metrics report it.
#pragma once

#include <valkeyxx/shard_map.hpp>
#include <valkeyxx/topology_change.hpp>

namespace valkeyxx::telemetry {

/// The client of a single server often knows no replicas. If its only primary is another one now, that is a failover
/// all the same, and no slot has moved.
inline topology_change reported_change(const shard_map& before, const shard_map& now) {
    topology_change change = compare(before, now);
    if (before.shards().size() != 1 || now.shards().size() != 1 || !change.promoted.empty()) return change;
    const shard_info& was = before.shards().front();
    const shard_info& is = now.shards().front();
    if (was.primary.address == is.primary.address || was.slots != is.slots) return change;
    change.promoted.push_back({.now = is.primary.address, .before = was.primary.address});
    change.moved.clear();
    return change;
}

}  // namespace valkeyxx::telemetry
