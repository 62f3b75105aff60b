// What a node knows of its replication stream, apart from the data.
#pragma once

#include <cstdint>
#include <map>

#include "scheduler.hpp"
#include "servers/view.hpp"

namespace valkeyxx::simulation {

/// What CLUSTER SETSLOT has said about a chunk of the shard. It reaches replicas in the stream.
struct departure {
    int to = nobody;          ///< nobody: the chunk stays, or is back
    bool done = false;        ///< NODE; otherwise MIGRATING
    std::uint32_t epoch = 0;  ///< if done: that of the new owner
    time_point when{};
};

/// A place in a history of writes. Offsets with different IDs cannot be compared.
struct stream_place {
    std::uint64_t id = 0;
    std::int64_t offset = 0;
};

struct replication {
    stream_place now;
    stream_place promoted_at;   ///< primary: replicas that are not beyond this need no full synchronization
    stream_place restarted_at;  ///< primary: it has kept its data up to here
    std::map<chunk_index, departure> departures;

    time_point stalled_until{};  ///< replica: nothing arrives, and the link looks as it did
    time_point lent_from{};      ///< replica: it follows a primary of another service
    time_point lent_until{};
    time_point unlinked_until{};   ///< replica: the link is down
    time_point synchronized_at{};  ///< replica: when the full synchronization ends; the epoch: there is none
};

}  // namespace valkeyxx::simulation
