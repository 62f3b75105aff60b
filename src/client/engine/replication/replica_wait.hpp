// Asks how many replicas have the writes of one call: a command, a transaction or a pipeline.
//
// WAIT counts for the writes of its own connection, and holds up what follows on it. So the call has an exclusive
// connection to each node that it uses. Its requests go there instead of to the shared connections, also after a
// redirect, and WAIT follows them. See decision 030. Requires the engine's lock.
//
// With zero replicas, it only has the connections, for a call that runs apart: see apart_calls.hpp.
//
//   r.confirm_by(wait);  engine.submit(r);   // for each request
//   wait.all_written();                      // after their results; owner::replicas_counted() follows
//   wait.failure(node, replicas)             // for each write
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <unordered_map>
#include <vector>

#include "client/connection/request.hpp"
#include "client/connection/timer_queue.hpp"
#include "client/engine/exclusive/connection_lease.hpp"

#include <valkeyxx/result.hpp>

namespace valkeyxx::clients {

class replica_wait final : private timed {
  public:
    class owner {
      public:
        /// Called once after all_written(). The connections have been returned. Must not destroy the replica_wait.
        virtual void replicas_counted() noexcept = 0;

      protected:
        ~owner() = default;
    };

    /// @param replicas   WAIT returns when so many have the writes
    /// @param own_clock  the owner checks the deadline and calls give_up()
    replica_wait(engine& e, owner& who, int replicas, bool own_clock) noexcept;
    ~replica_wait() override;

    /// False: it sends no WAIT.
    [[nodiscard]] bool asks_replicas() const noexcept { return replicas_ != 0; }
    /// The call uses the shared connection to each node where that carries no large transfer.
    void only_pass_transfers() noexcept { only_passes_transfers_ = true; }
    [[nodiscard]] bool only_passes_transfers() const noexcept { return only_passes_transfers_; }

    /// For the exclusive_pool: the connection of this call to the node. The reference stays valid until reset().
    [[nodiscard]] connection_lease& lease_for(routing::node_id node);
    /// Whether a command for the slot may be sent to the node for the first time: no earlier one may still be at
    /// another.
    [[nodiscard]] bool may_send(std::uint16_t slot, routing::node_id node);
    /// A write has its reply, from this connection: one of the call, or that of a session.
    void written(const request& r, connection& on) noexcept;
    /// WAIT at this node would not count for a write of the call.
    void cannot_confirm(routing::node_id node, const error& why) noexcept;
    /// All writes need at least so many replicas.
    void require(int replicas) noexcept;

    /// Sends WAIT to the nodes that have answered everything. So a node that fails does not cost the others their time.
    void ask_idle_nodes() noexcept { ask_nodes(false); }
    /// Each request of the call has its result.
    void all_written() noexcept;
    /// Ends each WAIT in progress.
    void give_up(giving_up why) noexcept;
    void postpone(io::time_point deadline) noexcept;
    /// The last deadline of a write.
    [[nodiscard]] io::time_point deadline() const noexcept { return deadline_; }
    /// Returns the connections, and forgets the writes. Requires that no request is in progress.
    void reset() noexcept;

    /// Why the writes at the node are not confirmed by so many replicas; nullopt: they are.
    /// @param node  `no_node`: at all nodes
    [[nodiscard]] std::optional<error> failure(routing::node_id node, int replicas) const noexcept;
    /// Whether the same writes may be confirmed if they are sent again, since a connection or a primary has changed.
    [[nodiscard]] bool may_succeed_again() const noexcept;

  private:
    class link;

    [[nodiscard]] link* find(routing::node_id node) const noexcept;
    void ask_nodes(bool also_busy) noexcept;
    void ask(link& at) noexcept;
    void counted(link& at, const result<reply_view>& answer) noexcept;
    void end_if_over() noexcept;
    void return_connections() noexcept;
    void on_due(io::time_point /*now*/) noexcept override { give_up(giving_up::expired); }

    engine& engine_;
    owner& owner_;
    std::vector<std::unique_ptr<link>> links_;
    std::unordered_map<std::uint16_t, routing::node_id> sent_to_;  // by slot
    io::time_point deadline_{};
    int replicas_;
    int least_ = 0;  // see require()
    int depth_ = 0;  // loops over links_ that are on the stack: the owner is told after them
    bool own_clock_;
    bool all_written_ = false;
    bool only_passes_transfers_ = false;
};

}  // namespace valkeyxx::clients
