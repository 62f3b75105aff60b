// Whether a replica may be read: it follows the primary of its shard, and has its data. The rule is the same for a
// cluster, for Sentinel and for config::replicas, and for commands, pipelines and scans.
//
//   const auto how = health_of({.is_linked = false});   // nullopt: ask it for DBSIZE, and come again with has_data
//   routes.set_health(node, *how);
//   may_be_read(routes, node);
#pragma once

#include <optional>

#include "routing/router.hpp"

namespace valkeyxx::routing {

/// What a check has found out about a node that the topology lists as a replica.
struct replica_evidence {
    bool is_primary = false;  ///< it was restarted or promoted, and may have any data
    bool is_foreign = false;  ///< see follows_other_primary()
    bool is_linked = false;   ///< to the primary that it follows
    std::optional<bool> has_data = {};
};

/// A replica without a link is useful as long as it has data. One that waits for its first copy is not: it answers
/// every GET with nothing. nullopt: the verdict depends on `has_data`.
[[nodiscard]] constexpr std::optional<health> health_of(const replica_evidence& found) noexcept {
    if (found.is_primary || found.is_foreign) return health::silent;
    if (found.is_linked) return health::well;
    if (!found.has_data) return std::nullopt;
    return *found.has_data ? health::cut_off : health::silent;
}

/// How a replica compares with the primary of its shard.
struct replica_origin {
    /// It names another address for its primary. That alone is no evidence: it may be a proxy, a host name, or another
    /// replica.
    bool names_other_address = false;
    bool has_other_history = false;  ///< its replication ID is not the one that the primary has last reported
    bool primary_answers = true;     ///< otherwise a failover may explain the difference
    bool was_foreign = false;        ///< at its last check
    /// Its replication ID is not that of a replica which names the primary's address.
    bool differs_from_follower = false;
};

[[nodiscard]] constexpr bool follows_other_primary(const replica_origin& found) noexcept {
    if (!found.names_other_address) return false;
    if (found.primary_answers) return found.has_other_history;
    return (found.has_other_history && found.was_foreign) || found.differs_from_follower;
}

/// Whether the replica has the data of its shard. Without a link, that only counts if the primary is gone.
[[nodiscard]] inline bool may_be_read(const router& routes, node_id replica) noexcept {
    const health how = routes.status(replica).for_reads();
    if (how != health::cut_off) return how == health::well;
    const node_id head = routes.head_of(replica);
    return head != no_node && routes.status(head).for_reads() == health::silent;
}

}  // namespace valkeyxx::routing
