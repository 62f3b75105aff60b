// Keeps the commands for a slot in their order while they are retried, and while the slot moves.
// docs/reference/guarantees.md lists what callers can rely on.
//
// A connection sends requests in the order in which it receives them. This class is told whatever else happens to them:
// refused, sent apart, may have run, slots moved. Before a tracked request goes to a connection, gate() decides whether
// it may. It uses no connections itself. Requires the engine's lock.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <utility>

#include "client/connection/reply_source.hpp"
#include "client/connection/request.hpp"
#include "client/connection/timer_queue.hpp"
#include "client/engine/order/once_order.hpp"
#include "client/engine/order/reply_barriers.hpp"
#include "client/engine/order/retry_queue.hpp"
#include "client/engine/order/suspect_calls.hpp"
#include "client/engine/order/topology_queue.hpp"
#include "routing/router.hpp"
#include "routing/slot_set.hpp"

namespace valkeyxx::clients {

/// Whether the first attempt of a write may still arrive on its lost connection: see late_writes.
enum class late_write : std::uint8_t {
    /// The connection led to another node, which has lost the slot and refuses what it still receives. But the client
    /// may be wrong about the slot, or it may return.
    elsewhere,
    open,       ///< the server has been asked to close the connection, and has not replied yet
    prevented,  ///< nothing that was sent on the connection can take effect any more
    possible,   ///< the server refuses the commands, or the ID of the connection is unknown
};

class slot_order final : private retry_queue::owner, private topology_queue::owner {
  public:
    /// From where a request comes to the gate.
    enum class origin : std::uint8_t {
        submitted,         ///< it is new, or has waited for a recent topology
        got_room,          ///< it has waited for room in its shard
        resumed,           ///< it has waited in the retry queue
        routed,            ///< its attempt has chosen a node
        connection_ready,  ///< it has waited for its shared connection
        lost,              ///< its connection was lost, and it is about to wait for a retry
    };
    using source = std::shared_ptr<const reply_source>;

    /// The engine. Functions that are not noexcept may throw std::bad_alloc.
    class owner {
      public:
        /// The request has passed the gate after a wait in the retry queue.
        virtual void route(request& r) = 0;
        /// The same. Returns the connection on which it is in flight now; nullptr: there is none, or it has ended.
        virtual source route_and_follow(request& r) = 0;
        /// The request has waited for a recent topology, and comes to the gate again.
        virtual void submit_again(request& r) noexcept = 0;
        /// A request with key_route::unlisted comes to the gate, where it may have to wait.
        virtual void look_up_ahead(const request& /*r*/) {}
        /// True: the request waits for room in its shard now, or has failed for lack of it.
        [[nodiscard]] virtual bool is_kept_by_limits(request& r, origin from) = 0;
        /// For a request with connections of its own call: whether an earlier one for its slot may still be at another
        /// node. If not, this one counts as sent to `next`.
        [[nodiscard]] virtual bool has_sibling_elsewhere(const request& r, routing::node_id next) = 0;
        [[nodiscard]] virtual late_write first_attempt_of(const request& r, routing::node_id next) = 0;
        /// Requires request::has_left(). For a request in a side_channel, that is the channel.
        [[nodiscard]] virtual source connection_of(const request& r) const noexcept = 0;
        /// The request had ended, but goes on. It counts towards the limits again.
        virtual void count_again(request& r) noexcept = 0;
        virtual void answer(request& r, reply_view reply) noexcept = 0;
        virtual void fail(request& r, const error& why, executed ran) noexcept = 0;
        virtual void no_memory(request& r) noexcept = 0;

      protected:
        ~owner() = default;
    };

    struct settings {
        bool one_shard = false;
        /// Writes that are not wrapped wait for earlier confirmed calls with the same key that take effect once.
        bool writes_follow_once_calls = false;
        bool at_least_once = false;   ///< writes are repeated, whatever may have run after them
        routing::duration recheck{};  ///< how long to wait for something whose end is not reported
    };

    slot_order(owner& who, const routing::router& router, timer_queue& timers, settings how) noexcept;
    /// Requires that no request has started.
    void set_one_shard(bool one_shard) noexcept { settings_.one_shard = one_shard; }

    /// Whether the request may go on. If not, it waits here or for room, or has failed.
    /// @param next  for origin::routed: the step that sends it
    [[nodiscard]] bool gate(request& r, origin from, const routing::step& next = {}) {
        const bool is_new = from == origin::submitted || from == origin::connection_ready;
        return (is_new && idle() && once_.empty()) || passes(r, from, next);
    }
    /// Whether nothing waits and nothing has to be waited for, except calls that take effect once.
    [[nodiscard]] bool idle() const noexcept {
        return retries_.empty() && barriers_.empty() && !topology_.holds_others() && !once_.holds_writes() &&
               suspects_.empty();
    }

    // --- waiting ---

    /// The request waits for its retry.
    /// @param own_reason  the reason concerns only this request: other callers need not wait behind it
    void wait_until(request& r, io::time_point until, bool own_reason);
    /// The request, and later ones for its keys, wait for the reply to an earlier one that takes another way.
    void wait_behind(request& r, const request& earlier);
    /// The request waits until node_gate lets it go on, or its slot has another primary.
    /// @param node        `no_node`: it waits for a topology in which a node serves it
    /// @param reads_pass  reads of other callers need not wait behind it
    void wait_for_node(request& r, routing::node_id node, bool reads_pass);
    /// The request waits for release_for_successor(), since its primary is about to be replaced.
    void wait_for_successor(request& r, routing::node_id primary);
    /// These requests continue in the order of their submission. Requires that no primary is_leaving().
    void release_for_successor() noexcept;
    /// The request waits for topology_news(). So do later ones of its caller.
    /// @param holds_all  and all other later ones
    void wait_for_topology(request& r, bool holds_all) noexcept { topology_.add(r, holds_all); }
    /// The requests that wait for the slot continue.
    void release(std::uint16_t slot) noexcept { retries_.release(slot); }
    /// All requests in the retry queue continue, except those that wait for a node which still serves their slot, or
    /// for a successor.
    void release_all() noexcept;
    /// The requests that wait for a node continue if another one serves their slot now.
    void release_moved() noexcept;
    /// The first request that waits for the node continues, or all of them. They may come back.
    void release_first_for(routing::node_id node) noexcept { retries_.release_first_for(node); }
    void release_all_for(routing::node_id node) noexcept;
    /// A probe has failed. This counts as a retry for the requests that wait for its node.
    void count_retry_for(routing::node_id node) noexcept { retries_.count_retry_for(node); }
    /// Fails those of them for which `gives_up(request)` holds.
    template <class Test>
    void fail_waiting_for(routing::node_id node, const error& why, Test gives_up) noexcept {
        retry_queue::group hopeless = retries_.take_if(node, gives_up);
        while (!hopeless.empty()) owner_.fail(retry_queue::take_first(hopeless), why, executed::no);
    }
    /// All requests in the retry queue fail.
    void fail_all(const error& why) noexcept;
    /// A refresh of the topology has ended.
    void topology_news() noexcept { topology_.look_again_soon(); }
    /// Fails the requests that wait for a recent topology.
    void stop_waiting_for_topology(const error& why) noexcept;
    [[nodiscard]] const retry_queue& retries() const noexcept { return retries_; }

    // --- one caller's commands for a slot are at one node at a time ---

    /// A caller begins to send several commands that belong together.
    /// @param next_number  of the next command that starts
    void begin_caller(caller& whose, std::uint64_t next_number) noexcept;
    /// All of them have their results.
    void end_caller() noexcept;
    /// The node has refused the request. Later ones of its caller that may be at that node must return before it is
    /// sent again.
    void refused(request& r);
    /// Commands up to number `last` may still be on this connection, although its node has lost these slots.
    void slots_left(source from, const routing::slot_set& slots, std::uint64_t last);
    /// Called before a command with a caller is sent apart from the others: after ASK, or on an exclusive connection.
    /// Returns what sent_apart() needs, which then cannot fail.
    [[nodiscard]] reply_barriers::command sending_apart(const request& r);
    /// The other commands of its caller for the slot wait for its reply.
    void sent_apart(source on, const reply_barriers::command& what) noexcept { barriers_.add(std::move(on), what); }
    [[nodiscard]] once_order& once_calls() noexcept { return once_; }
    [[nodiscard]] suspect_calls& suspects() noexcept { return suspects_; }

    [[nodiscard]] bool has_barriers() const noexcept { return !barriers_.empty(); }
    /// Whether replies have arrived that requests wait for.
    [[nodiscard]] bool can_pass_barriers() const noexcept { return has_barriers() && barriers_.any_passed(); }
    void pass_barriers() noexcept;
    /// The connections are gone.
    void drop_barriers() noexcept { barriers_.clear(); }

    // --- commands that were overtaken ---

    /// Called with the reply to `r` if commands of its caller wait for a retry. If earlier ones for the same slot were
    /// refused, a read runs again after them, or fails if no reply to it could be right, and this returns true. If `r`
    /// is no read, or a call that takes effect once has answered it, they fail: see fail_overtaken().
    [[nodiscard]] bool runs_again(request& r, const reply_view& reply) noexcept;
    /// The request has run, or may have run. Earlier commands of its caller for the same slot that were refused and
    /// wait for a retry would take effect after it. So they fail.
    void fail_overtaken(const request& r) noexcept;
    /// The server may still run the request, whose deadline has passed. For its caller's other commands, this is as if
    /// it had run.
    void timed_out(request& r) noexcept;
    /// Whether a later write of its caller has timed out, and may have run.
    [[nodiscard]] bool may_have_been_overtaken(const request& r) const noexcept;
    /// True: the request was refused, and has failed for that reason.
    [[nodiscard]] bool is_overtaken(request& r);

    // --- for lost_scripts.hpp ---

    /// Commands with these keys wait until `on` has answered what it has now.
    /// @param last  and until the commands up to this number have left that wait for room there
    void hold_until_answered(source on, const routing::key_marks& keys, std::uint64_t last = 0) {
        barriers_.add(std::move(on), keys, last);
    }
    [[nodiscard]] bool is_held(const request& r) const noexcept {
        return barriers_.for_all_with(r.route.attempt.ordered_by()) != 0;
    }
    [[nodiscard]] bool follows_lost_script(const request& r) noexcept {
        return retries_.lost_script_before(r, requests_by_slot::sharing::slot) != nullptr ||
               retries_.refused_repeat_before(r, requests_by_slot::sharing::slot) != nullptr;
    }
    /// Whether the server refuses later wrapped writes for a key of `r`, since it has not run such a request.
    [[nodiscard]] bool refuses_wrapped_writes_after(const request& r) const noexcept {
        const request* const first = retries_.lost_script_before(r, requests_by_slot::sharing::key);
        return first != nullptr && first->is_wrapped() &&
               retries_.refused_repeat_before(r, requests_by_slot::sharing::key) == nullptr;
    }
    /// @param reply  counts if the script never runs
    void read_again_after_script(request& read, std::unique_ptr<value> reply);
    /// Only those that may have a key in common with the request.
    void fail_lost_scripts_before(const request& r) noexcept;
    /// In place of end_overtaken(), for a request that may have a record: it fails only if the server has none.
    static void limit_to_record(request& r) noexcept;
    /// For a request in no queue. A read that has an early reply gets that reply, and a refused request fails.
    void end_overtaken(request& r) noexcept;

  private:
    [[nodiscard]] bool passes(request& r, origin from, const routing::step& next);
    [[nodiscard]] bool passes_refused_writes(const request& r) const noexcept;
    // Each of these returns true if the request waits, or has failed.
    [[nodiscard]] bool is_kept_by_first_attempt(request& r, routing::node_id next);
    [[nodiscard]] bool is_kept_by_retries(request& r);
    [[nodiscard]] bool is_kept_by_suspects(request& r);
    [[nodiscard]] bool is_kept_by_siblings(request& r);
    [[nodiscard]] bool is_kept_by_once_calls(request& r);
    [[nodiscard]] bool is_kept_by_own_connections(request& r, const routing::step& next);
    // Whether a request that is not wrapped waits for the replies to all earlier wrapped ones for its keys.
    [[nodiscard]] bool needs_replies(const request& r) const noexcept;
    [[nodiscard]] bool may_follow(const request& r, const request& once_call) const noexcept;
    // The request waits for an event, not for a time.
    void wait(request& r, bool own_reason);
    [[nodiscard]] wait_reason reason_at(routing::node_id node, wait_reason otherwise) const noexcept;
    [[nodiscard]] bool has_moved(const retry_queue::summary& q) const noexcept;
    [[nodiscard]] routing::node_id primary_for(const request& r) const noexcept;
    [[nodiscard]] routing::node_id expected_node_of(const request& r) const noexcept;
    [[nodiscard]] routing::order_key keys_of(const request& r) const noexcept;
    [[nodiscard]] bool all_earlier_may_have_run(const request& r) noexcept;
    void fail_between_writes(request& read) noexcept;
    void wait_for_later_writes(request& read);
    // The request waits for a retry, but a later command of its caller has run.
    void overtaken(request& r) noexcept;
    void resume(retry_queue::group& ready) noexcept override;
    void submit_again(request& r) noexcept override { owner_.submit_again(r); }

    slot_order::owner& owner_;
    const routing::router& router_;
    settings settings_;
    retry_queue retries_;
    reply_barriers barriers_;
    once_order once_;
    suspect_calls suspects_;
    topology_queue topology_;
    std::size_t callers_ = 0;  // in progress
};

}  // namespace valkeyxx::clients
