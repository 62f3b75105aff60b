// Checks which replicas may answer reads. Asks each one regularly for its role and the link to its primary, and those
// without a link whether they have data. Measures the response time. In a cluster, it does so only for the shards that
// the client has read from within the last minute.
#pragma once

#include <map>
#include <memory>
#include <unordered_map>
#include <utility>

#include "client/discovery/role_probe.hpp"

namespace valkeyxx::clients {

class replica_watch final : private timed, private role_probe::owner {
  public:
    explicit replica_watch(engine& e) : engine_{e} {}

    /// A new topology is in use. Requires the engine's lock.
    void map_changed(io::time_point now);
    /// See topology_updater::reads_from().
    [[nodiscard]] io::time_point reads_from(routing::node_id primary, io::time_point now);
    /// Stops sending queries, because the client is being closed.
    void stop() noexcept;

  private:
    struct watched {
        std::unique_ptr<role_probe> probe;
        std::unique_ptr<internal_query> zone;  // only for read_from::same_zone
        std::unique_ptr<internal_query> size;  // only of nodes that have had no link to their primary
        bool zone_known = false;
        bool warm = false;     // the connection was ready before the query, so the response time is valid
        bool follows = false;  // it calls itself a replica
    };

    struct shard_in_use {
        io::time_point read_at;
        io::time_point checked_by;  // when reads stop waiting for the first check
    };

    void look_at_shard(routing::node_id primary, io::time_point now);
    // Lets the reads of its shard go on if this was the last answer that they wait for.
    void answered(routing::node_id node);
    void look(routing::node_id node, io::time_point now);
    watched& entry_of(routing::node_id node, bool reading);
    void look_for_data(routing::node_id node, bool reading);
    void on_due(io::time_point now) override;
    void role_told(role_probe& by, const std::optional<topology::role_facts>& role) override;
    void role_not_told(role_probe& by) override;

    engine& engine_;
    std::map<std::pair<routing::node_id, bool>, watched> watched_;  // primaries and replicas use different connections
    std::unordered_map<routing::node_id, shard_in_use> shards_;     // by primary
    bool stopped_ = false;
};

}  // namespace valkeyxx::clients
