// Tells a routing::wait_ledger where the writes of a client run, so that WAIT and WAITAOF do not mislead.
//
// Plain commands cost nothing until the client's first WAIT: any command on a shared connection that is no read
// counts as a write. From then on each command has a request, and only writes that have run count. Requires the
// engine's lock.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <vector>

#include "client/connection/connection_mark.hpp"
#include "client/connection/request.hpp"
#include "io/thread_id.hpp"
#include "routing/replication/wait_ledger.hpp"

namespace valkeyxx::clients {

class write_tracker {
  public:
    /// What is known when a WAIT starts.
    struct ticket {
        routing::wait_ledger::ticket begun;
        bool own_exclusive;
        bool asks_apart = false;  ///< it is also sent on the connections that connections_apart() has named
        std::vector<routing::node_id> asks_exclusive{};  ///< the nodes for which exclusive_connections() was true
    };

    explicit write_tracker(engine& e) noexcept : engine_{e} {}

    /// Called before a connection is created.
    void reserve(std::size_t nodes) {
        ledger_.reserve(nodes);
        if (carriers_.size() < nodes) carriers_.resize(nodes);
        if (exclusive_.size() < nodes) exclusive_.resize(nodes);
    }
    /// Whether written() must be called for writes on shared connections, as with tracking::wait. That is so for a
    /// while after a write that ran apart: WAIT counts for it only after a write on the shared connection.
    [[nodiscard]] bool awaits_write() const noexcept;

    /// Makes WAIT count for the request, if it is a write. Called by the thread that starts the request.
    void watch(request& r) noexcept;
    /// A request with on_end::tell_write has its reply.
    void written(const request& r) noexcept;
    /// The exclusive connection has carried writes. It may have ended.
    void carried_by(connection& on) noexcept;
    /// Whether there are such writes that no later one on a shared connection covers.
    [[nodiscard]] bool has_writes_apart() const noexcept { return ledger_.has_writes_apart(); }
    /// The node `from` has not run the request, or its reply is lost. `next` is what happens to it now.
    void sent_again(const request& r, routing::node_id from, const routing::step& next);
    /// The node no longer serves some of its slots. @param shared  its connection; nullptr: it has none
    void slots_left(routing::node_id node, const connection* shared);
    void ended(const connection& shared) noexcept;

    /// A WAIT starts. Returns the nodes that it has to ask in addition to its target.
    /// @param shared  all shared connections; some may be null
    [[nodiscard]] std::vector<routing::node_id> begin_wait(std::span<const std::shared_ptr<connection>> shared);
    /// Adds the exclusive connections on which a WAIT for the node has to be sent, too. False: there is a write
    /// that ran apart, and that it cannot count for.
    [[nodiscard]] bool connections_apart(routing::node_id node, std::vector<std::shared_ptr<connection>>& into);
    /// The same for writes in sessions and writes that block. A connection is added only if it is free.
    [[nodiscard]] bool exclusive_connections(routing::node_id node, std::vector<std::shared_ptr<connection>>& into);
    [[nodiscard]] ticket now() const noexcept;
    /// Why the count of the node cannot be trusted; nullopt: it can.
    [[nodiscard]] std::optional<error> objection(routing::node_id node, const ticket& begun) const noexcept;
    void reported(routing::node_id node) noexcept { ledger_.reported(node); }

  private:
    // An exclusive connection with writes that ran apart.
    struct carrier {
        connection_mark on;
        std::uint64_t until;  // commands up to this number may have run before its last write
    };

    // The connection of a session or of a blocking command that has carried writes.
    struct exclusive_carrier {
        connection_mark on;
        bool is_last = true;     // no write on the shared connection has ended since
        bool was_asked = false;  // by a WAIT
    };
    struct exclusive_writes {
        std::vector<exclusive_carrier> carriers;
        std::uint64_t shared_until = 0;  // commands up to this number have started before the end of a shared write
    };

    void written_shared(const request& r, routing::node_id node) noexcept;
    void written_exclusively(const request& r, connection& on) noexcept;
    [[nodiscard]] bool follows_shared_writes(const request& r, routing::node_id node) const noexcept;
    void forget_ended_exclusive(routing::node_id node) noexcept;
    void written_apart(const request& r, connection& on) noexcept;
    // A replica that has this write has those that were answered before its start.
    void forget_carriers_before(const request& r, routing::node_id node) noexcept;
    void forget_ended_carriers(routing::node_id node) noexcept;
    void assume_write(routing::node_id node) noexcept;
    void assume_writes(const connection& shared) noexcept;
    void assume_unanswered_writes(connection& shared);

    engine& engine_;
    routing::wait_ledger ledger_;
    std::vector<std::vector<carrier>> carriers_;  // by node
    std::vector<exclusive_writes> exclusive_;     // by node
    // The thread of a synchronous client that has started the last write on an exclusive connection, if that is known.
    io::thread_id exclusive_writer_{};
    std::uint64_t awaits_until_ = 0;  // the number of a command
};

[[nodiscard]] write_tracker& writes_of(engine& e) noexcept;

}  // namespace valkeyxx::clients
