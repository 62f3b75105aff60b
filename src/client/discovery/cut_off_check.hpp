// Asks the nodes of a cluster at which the client publishes or listens whether they are still members, and reach the
// others. PUBLISH and SUBSCRIBE also succeed at a node that is cut off, so no error would show that. Requires the
// engine's lock.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "client/engine/requests/internal_query.hpp"
#include "topology/node_facts.hpp"
#include "topology/url_rule.hpp"

namespace valkeyxx::clients {

class cut_off_check {
  public:
    explicit cut_off_check(engine& e) noexcept : engine_{e} {}

    /// See topology_updater::relies_on(). If the node is cut off and another one is not, its subscriptions move.
    void relies_on(routing::node_id node, topology::reliance how);
    /// For config::channels_by_slot: finds out which primaries can pass messages on. See router::node_for_channel().
    /// @param node  gets a PUBLISH. `no_node`: the client listens, or publishes to a shard channel
    void routes_channel_to(routing::node_id node);

  private:
    struct checked {
        std::optional<topology::check_pace> pace;             // of relies_on()
        std::optional<topology::check_pace> pace_of_channel;  // of routes_channel_to()
        std::optional<internal_query> query;
        bool is_for_channels = false;  // routes_channel_to() waits for the answer
    };

    void ask(routing::node_id whom);
    void ask_for_channels(routing::node_id whom, io::time_point now);
    void ask_next(routing::node_id whom);
    void answered(routing::node_id by, const result<reply_view>& answer);
    void compare(routing::node_id by, const std::optional<topology::cluster_facts>& facts);
    [[nodiscard]] routing::node_id witness_for(routing::node_id node);
    void move_away(routing::node_id witness);

    engine& engine_;
    std::map<routing::node_id, checked> nodes_;
    // The last check of relies_on() has asked these nodes: its own, and then witnesses if that one is cut off.
    std::vector<routing::node_id> asked_;
    routing::node_id awaited_ = routing::no_node;  // the last of them, until its answer
    io::time_point failed_due_{};                  // when to ask the primaries again that have failed
};

}  // namespace valkeyxx::clients
