// Collects the evidence for routing/reads/replica_rule.hpp: which replicas may answer reads, and which writes they
// have. Asks each node of a shard for its role, its link and its replication offset: once a second, and more often
// while reads need it (routing::sample_pace). Asks replicas without a link whether they have data. Measures the
// response time. Unless sentinels or a REDIRECT have named the replicas, it does so only for the shards that the client
// has read from within the last minute. If these are many, each is checked only when it is read.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <unordered_map>
#include <utility>

#include "client/discovery/role_probe.hpp"
#include "routing/nodes/node_status.hpp"
#include "routing/reads/offset_samples.hpp"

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
        std::uint64_t term = 0;                // of the node, when it was asked
        std::uint32_t times_astray = 0;        // in a row
        std::string history;                   // the replication ID of a replica that has data, if it has told it
        bool zone_known = false;
        bool warm = false;                 // the connection was ready before the query, so the response time is valid
        bool follows = false;              // it calls itself a replica
        bool names_other_address = false;  // for its primary than the topology does
        bool with_history = false;         // it was last asked for its replication ID
    };

    struct shard_in_use {
        io::time_point read_at;
        io::time_point checked_by;  // when reads stop waiting for the first check, or for that after a pause
        io::time_point looked_at;
        io::time_point round_at;   // of its last regular check
        bool was_checked = false;  // before that pause, so reads do not wait for replicas that were left out
        routing::offset_samples samples = {};
    };

    // Whether the only shard is checked all the time, so that its first check begins before the first read.
    [[nodiscard]] bool checks_always() const noexcept;
    // Whether there are so many shards in use that each check has to be caused by a read.
    [[nodiscard]] bool checks_on_reads() const noexcept;
    void on_due(io::time_point now) override;
    void begin_round(routing::node_id primary, io::time_point now);
    shard_in_use& use_shard(routing::node_id primary, io::time_point now);
    void forget_unused_shards(io::time_point now) noexcept;
    [[nodiscard]] bool is_outdated(const shard_in_use& shard, io::time_point now) const noexcept;
    void look_at_new_replicas(io::time_point now);
    void look_at_shard(routing::node_id primary, io::time_point now);
    void sample(routing::node_id primary, io::time_point now);
    void look(routing::node_id node, io::time_point now);
    watched& entry_of(routing::node_id node, bool reading);
    void look_for_data(routing::node_id node, bool reading);

    void role_told(role_probe& by, const std::optional<topology::role_facts>& role) override;
    void role_not_told(role_probe& by) override;
    void note_latency(const role_probe& by) noexcept;
    void note_offset(const role_probe& by, const std::optional<topology::role_facts>& role);
    void note_health(role_probe& by, const std::optional<topology::role_facts>& role);
    void note_address(const role_probe& by, const std::optional<topology::role_facts>& role);
    [[nodiscard]] bool asks_for_history(const role_probe& by);
    [[nodiscard]] bool has_doubtful_replica(routing::node_id primary) const noexcept;
    [[nodiscard]] bool differs_from_follower(const watched& replica, routing::node_id primary) const noexcept;
    [[nodiscard]] bool primary_answers(routing::node_id primary) const noexcept;
    // Whether the node is a replica that follows another primary.
    [[nodiscard]] bool is_foreign(routing::node_id node) const noexcept;
    void set_health(routing::node_id node, routing::health how) noexcept;
    // Lets the reads of its shard go on if this was the last answer that they wait for.
    void answered(routing::node_id node);

    engine& engine_;
    std::map<std::pair<routing::node_id, bool>, watched> watched_;  // primaries and replicas use different connections
    std::unordered_map<routing::node_id, shard_in_use> shards_;     // by primary
    bool stopped_ = false;
};

}  // namespace valkeyxx::clients
