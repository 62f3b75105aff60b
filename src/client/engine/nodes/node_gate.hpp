// Holds back the requests for a node that is unreachable, refusing or slow, and lets them go on: one at a time as the
// probe, or as far as the limit has room. routing::node_status decides. The requests wait in the retry_queue, without
// timers of their own. Those that may not wait for a shard that is down fail here. It also holds back writes for a
// primary that is about to be replaced. Requires the engine's lock.
#pragma once

#include <cstdint>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "client/connection/request.hpp"
#include "client/connection/timer_queue.hpp"
#include "routing/nodes/node_status.hpp"
#include "routing/nodes/shard_outage.hpp"

namespace valkeyxx::clients {

class node_gate {
  public:
    explicit node_gate(engine& e) noexcept : engine_{e} {}

    // These may throw std::bad_alloc.

    /// The request is about to be sent to a node whose status is not open. True: it waits, or has failed.
    [[nodiscard]] bool keeps(request& r, const routing::step& next);
    /// The part of keeps() for a node that is_leaving(). True: it waits.
    [[nodiscard]] bool keeps_for_successor(request& r, routing::node_id node);
    /// The attempt of the request has decided to wait. True: it waits here for its node or for a topology, or has
    /// failed. False: it needs a timer of its own.
    [[nodiscard]] bool keeps_waiting(request& r, const routing::step& wait);
    /// The node has replied with an error, which is the request's last_error. `next` is what happens to the request.
    void rejected(request& r, routing::node_id by, routing::rejection kind, const routing::step& next);

    /// A request with on_end::tell_node has ended. @param why  nullptr: it has a reply
    void probe_ended(const request& r, const error* why) noexcept;
    /// On this shared connection, the request has timed out, as have those before it.
    void timed_out(connection& on, const request& r);
    /// The deadline of a request has passed, wherever it was.
    void expired(const request& r) noexcept;
    /// A request is about to get an error, for any reason.
    void failed(const request& r) noexcept;
    /// Its node has a queue that is too long for commands with so much time.
    void falls_behind(connection& on, routing::duration allowed);

    /// Whether requests may wait for room in the limit of a node.
    [[nodiscard]] bool has_waiting() const noexcept { return !limited_.empty(); }
    /// Whether resume() would let one of them go on.
    [[nodiscard]] bool can_resume() const noexcept;
    void resume() noexcept;
    /// The state of the node has changed.
    void changed(routing::node_id node) noexcept;

    /// A thread of a synchronous client waits while another one does.
    void threads_meet() noexcept { has_several_threads_ = true; }
    /// The client is called after a pause.
    void resumed(io::time_point now) noexcept { resumed_at_ = now; }
    [[nodiscard]] io::time_point resumed_at() const noexcept { return resumed_at_; }
    /// The client is being closed.
    void stop() noexcept;

  private:
    // There is one for each node that has had a problem, and one for `no_node`.
    struct node_timer final : timed {
        node_timer(node_gate& g, routing::node_id n) noexcept : gate{g}, node{n} {}
        void on_due(io::time_point now) override { gate.on_due(*this, now); }

        node_gate& gate;
        routing::node_id node;
        routing::shard_outage outage;          // for `no_node`: of the slots that no node serves
        std::uint32_t unchecked_failures = 0;  // failed probes since the waiting requests were last checked
        bool looks_at_all = false;             // some of them may not need to wait any more
    };

    [[nodiscard]] routing::command_traits traits_of(const request& r) const noexcept;
    [[nodiscard]] bool may_wait_for(const request& r, routing::node_id node) const noexcept;
    [[nodiscard]] bool has_other_nodes(const request& r) const noexcept;
    [[nodiscard]] bool awaits_successor(const request& r, routing::node_id node) const noexcept;
    [[nodiscard]] bool never_waits() const noexcept;
    [[nodiscard]] bool is_down(routing::node_id node) const noexcept;
    [[nodiscard]] bool frees_threads_from(routing::node_id node) const noexcept;
    [[nodiscard]] bool lets_wait(const request& r, node_timer& timer, io::time_point now) const noexcept;
    [[nodiscard]] bool fails_fast(const request& r, routing::node_id node);
    [[nodiscard]] bool passes_silence(const request& r, routing::node_id node) const noexcept;
    [[nodiscard]] bool is_kept_by_limit(request& r, routing::node_id node, io::time_point now);
    [[nodiscard]] bool is_kept_by_probe(request& r, routing::node_id node, io::time_point now);
    [[nodiscard]] bool waits_for_topology(request& r, const routing::step& wait);
    [[nodiscard]] bool waits_for_refresh(request& r);
    [[nodiscard]] bool has_room(routing::node_id node) const noexcept;
    void hold(request& r, routing::node_id node);
    void fail_as_down(request& r, routing::node_id node);
    void probe_failed(node_timer& timer, routing::duration pause) noexcept;
    void fail_impatient(node_timer& timer);
    void free_threads(node_timer& timer, io::time_point now);

    node_timer& timer_of(routing::node_id node);
    void schedule(node_timer& timer, io::time_point now) noexcept;
    void on_due(node_timer& timer, io::time_point now);

    engine& engine_;
    std::unordered_map<routing::node_id, node_timer> timers_;
    std::vector<routing::node_id> limited_;  // has room for all nodes of `timers_`
    io::time_point resumed_at_{};
    bool has_several_threads_ = false;
};

}  // namespace valkeyxx::clients
