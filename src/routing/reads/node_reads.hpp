// What the choice of readers knows about one node, apart from its node_status.
#pragma once

#include <cstddef>
#include <cstdint>

#include "routing/reads/latency_floor.hpp"
#include "routing/reads/read_share.hpp"
#include "routing/reads/replica_progress.hpp"
#include "routing/reads/sample_pace.hpp"

namespace valkeyxx::routing {

struct node_reads {
    /// The same for all nodes with one address: see own_writes.
    std::size_t address_hash = 0;
    latency_floor latency = {};
    read_share share = {};
    bool is_slower = false;  ///< than others of its shard: see compare_readers()

    // As a primary.
    /// Changes whenever the node gets a slot, also by a failover; no two nodes have the same. Earlier samples say
    /// nothing about the keys that have come with the slot.
    std::uint64_t term = 0;
    bool is_watched = false;  ///< its shard has rounds of checks, so that shares grow
    sample_pace pace = {};
    std::uint32_t next_reader = 0;  ///< whose turn it is in its shard

    // As a replica.
    replica_progress progress = {};
    bool is_behind = false;  ///< another replica of its shard: see compare_readers()
    bool is_astray = false;  ///< at its last check, it was a primary or followed another one
};

}  // namespace valkeyxx::routing
