// Reads that replicas may answer: chooses their node, keeps their promises (a bound on staleness, the client's own
// writes), and counts who has answered. routing/reads/ makes the decisions. Requires the engine's lock.
#pragma once

#include <chrono>
#include <memory>
#include <optional>
#include <vector>

#include "client/connection/plain_io.hpp"
#include "client/connection/request.hpp"
#include "routing/reads/own_writes.hpp"
#include "routing/reads/reader_choice.hpp"

namespace valkeyxx::clients {

class replica_reads {
  public:
    explicit replica_reads(engine& e);

    // --- the client's own writes ---

    /// Called for every request that is prepared. The slot in its facts must not change until its end, or until
    /// forget_write().
    void begin_write(request& r) noexcept {
        if (writes_) note_write(r);
    }
    void forget_write(request& r) noexcept;
    /// For on_end::tell_own_write.
    void write_ended(const request& r, const error* why) noexcept;

    // --- reads ---

    /// Decides whether replicas may answer the request, and notes that in request::route_state::read.
    void begin_read(request& r) noexcept;
    /// Which nodes answer it, if replicas may.
    [[nodiscard]] read_from policy_of(const request& r) const noexcept;
    /// Whether a replica must be known to have certain writes to answer it.
    [[nodiscard]] bool has_promise(const request& r) const noexcept { return writes_ || bound_of(r); }
    /// Whether that is so for all reads, or has been for one.
    [[nodiscard]] bool has_had_promises() const noexcept { return has_had_promises_; }
    /// Routes a read for which routing::attempt::reads() holds, for the first time or after a wait.
    void route(request& r);
    /// For a read with a promise: the connection to this replica, if the read would be written at once to the one on
    /// which the replica has reported its offset. Otherwise nullptr.
    [[nodiscard]] connection* connection_for_promise(const request& r, routing::node_id replica);
    /// For a client that reads from replicas: the connection is suspected. Its reads go to other nodes of their shard,
    /// if there are any.
    void leave(connection& silent);
    /// For on_end::tell_read, if a node has answered.
    void answered(const request& r) noexcept;

    // --- plain reads, which follow the configuration: see plain_features ---

    /// `no_node`: the read must be tracked.
    [[nodiscard]] routing::reader choose_plain(const command_facts& read) noexcept;
    void sent_plain(const command_facts& read, routing::read_reason why) noexcept;
    void answered_plain(const unread_replies& offered, std::size_t count) noexcept;
    void topology_edited() noexcept { plain_until_.clear(); }

  private:
    using bound = std::optional<std::chrono::milliseconds>;

    [[nodiscard]] routing::reader choose_plain_with_promise(const command_facts& read, routing::node_id head) noexcept;
    [[nodiscard]] routing::read_promise promise_for(const command_facts& read, bound most, routing::node_id head,
                                                    io::time_point now) const noexcept;
    void want_samples(routing::node_id head, bound most, routing::read_reason why) noexcept;
    void note_write(request& r) noexcept;
    [[nodiscard]] bound bound_of(const request& r) const noexcept;
    [[nodiscard]] routing::read_reason reason_for_primary(const request& r) const noexcept;
    [[nodiscard]] bool waits_for_replicas(request& r, routing::node_id primary, io::time_point now);
    [[nodiscard]] bool keeps_page(request& r);
    [[nodiscard]] routing::reader choose(const request& r, io::time_point now) noexcept;

    engine& engine_;
    std::unique_ptr<routing::own_writes> writes_;  // null: without config::read_own_writes
    const bound usual_bound_;
    bool has_had_promises_;
    // By primary. Only tracked reads keep the checks of its shard going, so one is needed from time to time.
    std::vector<io::time_point> plain_until_;
};

}  // namespace valkeyxx::clients
