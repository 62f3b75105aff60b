// What the client concludes about a node from the events of its connections: failed, silent, recovered. It keeps the
// routing::node_status current, and tells the observer and the topology updater. Requires the engine's lock.
#pragma once

#include "client/connection/connection_events.hpp"
#include "client/engine/nodes/stalled_connection_check.hpp"

namespace valkeyxx::clients {

class node_health final : public node_events {
  public:
    explicit node_health(engine& e) noexcept : engine_{e}, stalled_{e} {}

    /// Updates the status of the node by what its connections show, and reports a change of its state. The reference is
    /// valid as long as that of router::status().
    routing::node_status& review(routing::node_id node) noexcept;
    /// An attempt to use the node has failed. Reports a primary that stays down.
    void found_down(routing::node_id node) noexcept;
    /// A node that users need could not be reached, or is silent.
    void node_down(routing::node_id node);

    /// The node has answered, although no connection to it has been of use.
    void forget_failures(routing::node_id node);

    /// Whether a connection to the node is silent, and the node has not answered the question about it either.
    [[nodiscard]] bool is_silent(routing::node_id node, io::time_point now) const noexcept {
        return stalled_.has_no_answer_from(node, now);
    }

    void connects_again(const connection& c) override { primary_unreachable(c); }
    void disconnected(const connection& c, const error& why) noexcept override;
    void ended(const connection& c) noexcept override;
    void measured(connection& c, io::clock::duration latency, std::size_t in_flight) noexcept override;
    void falls_behind(connection& c, io::clock::duration allowed) override;
    void may_be_replaced(const connection& c) override;
    void suspected(const connection& c) override;
    void ask_about(connection& c, io::time_point now) override { stalled_.ask_about(c, now); }
    void found_dead(const connection& c) override;
    void recovered(const connection& c) override;
    void at_replica(const connection& c) noexcept override;

    // These concern other parts of the engine.
    [[nodiscard]] bool needed(const connection& c) const noexcept override;
    [[nodiscard]] bool answers(routing::node_id node) const noexcept override;
    [[nodiscard]] std::optional<error> objection_to(routing::node_id node, std::string_view run_id) override;
    [[nodiscard]] bool met_cluster(connection& c) override;
    void met_other_cluster(const connection& c, const topology::cluster_identity& its) override;
    void publishes(const connection& c) override;
    void shared_ended(const connection& c) noexcept override;
    void large_reply(const connection& c) noexcept override;
    void pushed(const connection& c, reply_view push) override;

    /// Whether to give up the commands on this connection, whose node has been replaced or has left.
    [[nodiscard]] bool gives_up(connection& c);

  private:
    void leave_for_other_node(const connection& c);
    void seek_successor(routing::node_id node);
    // Its slots may be at another address now.
    void primary_unreachable(const connection& c);
    // Whether the node is a primary that one of its replicas may replace.
    [[nodiscard]] bool may_be_succeeded(routing::node_id node) const noexcept;

    engine& engine_;
    stalled_connection_check stalled_;
};

}  // namespace valkeyxx::clients
