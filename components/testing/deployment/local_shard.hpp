// A primary and its replicas, and the faults that change their roles or their replication.
#pragma once

#include <map>
#include <optional>
#include <string_view>

#include "testing/deployment/server_group.hpp"

namespace valkeyxx::testing {

/// The functions do what those of `deployment` say, as far as it concerns this shard.
class local_shard {
  public:
    local_shard(server_group& group, server_group::members nodes);

    [[nodiscard]] const server_group::members& nodes() const { return nodes_; }
    /// Asks the nodes. It may be down.
    proxied_node primary();
    /// Throws std::logic_error, which names the action, if it is down.
    proxied_node running_primary(std::string_view action);
    bool is_stalled() { return stalled_ && stalled_ == primary(); }

    void kill(const proxied_node& node);
    void hang(const proxied_node& node);
    /// Afterwards, the shard has a primary that is up.
    void revive(server_group::members which);
    void fail_over();
    /// Tells the group again whether the primary may be replaced, for a sentinel that has returned.
    void repeat_failover_permission() { group_.allow_failover(nodes_, lost_.has_value()); }

    void stall();
    void end_stall();
    /// Until the replicas that are up follow the primary, and have what it has now. Not while it is down or stalled.
    void await_replicas();

  private:
    void prepare_outage(const proxied_node& node);
    void resume(const proxied_node& node);
    void replace_running(const proxied_node& old);
    [[nodiscard]] bool is_any_up_except(const proxied_node& node) const;

    server_group& group_;
    server_group::members nodes_;
    proxied_node primary_;                      // as last seen
    std::optional<proxied_node> lost_;          // a primary that went down; until fail_over() or revive()
    std::optional<proxied_node> stalled_;       // whose proxy holds back replication
    std::map<endpoint, int> missed_failovers_;  // of the nodes that were made to hang as the primary
};

}  // namespace valkeyxx::testing
