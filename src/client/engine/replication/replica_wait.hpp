// Asks how many replicas have the writes of one call: a command, a transaction or a pipeline.
//
// WAIT counts for the writes of its own connection, and holds up what follows on it. So the call has leases, and WAIT
// follows its requests on each of them. See decision 030. Requires the engine's lock.
//
//   r.run_on(wait);  engine.submit(r);       // for each request
//   wait.all_written();                      // after their results; owner::replicas_counted() follows
//   wait.failure(node, replicas)             // for each write
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "client/connection/timer_queue.hpp"
#include "client/engine/exclusive/call_leases.hpp"
#include "client/engine/requests/child_request.hpp"

#include <valkeyxx/result.hpp>

namespace valkeyxx::clients {

class replica_wait final : public call_leases, private child_request::parent, private timed {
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

    [[nodiscard]] replica_wait* confirmation() noexcept override { return this; }
    [[nodiscard]] connection_lease& lease_for(routing::node_id node) override;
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
    struct link;

    [[nodiscard]] link* find(routing::node_id node) const noexcept;
    void ask_nodes(bool also_busy) noexcept;
    void ask(link& at) noexcept;
    void counted(link& at, const result<reply_view>& answer) noexcept;
    void replied(child_request& wait, reply_view reply) noexcept override { counted(*links_[wait.index()], reply); }
    void failed(child_request& wait, error why) noexcept override { counted(*links_[wait.index()], std::move(why)); }
    void end_if_over() noexcept;
    void return_connections() noexcept;
    void on_due(io::time_point /*now*/) noexcept override { give_up(giving_up::expired); }

    owner& owner_;
    std::vector<std::unique_ptr<link>> links_;
    io::time_point deadline_{};
    int replicas_;
    int least_ = 0;  // see require()
    int depth_ = 0;  // loops over links_ that are on the stack: the owner is told after them
    bool own_clock_;
    bool all_written_ = false;
};

}  // namespace valkeyxx::clients
