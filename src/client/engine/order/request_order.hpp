// Connects the engine with routing::call_order, which has the rules of order. Requires the engine's lock. Functions
// that are not noexcept may throw std::bad_alloc.
//
// A connection sends requests in the order in which it receives them, so they need no order_entry as long as nothing
// else happens. At the first trouble at a node, all its open requests are enrolled, and so are later ones for that node
// or their slots. That ends when those have left that were there at the time, or have had trouble themselves.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <span>
#include <vector>

#include "client/connection/connection_events.hpp"
#include "client/connection/request.hpp"
#include "client/engine/order/once_order.hpp"
#include "client/engine/order/order_entry.hpp"
#include "client/engine/order/retry_queue.hpp"
#include "client/engine/order/topology_queue.hpp"
#include "routing/order/call_order.hpp"
#include "routing/slot_set.hpp"

namespace valkeyxx::clients {

class request_order {
  public:
    /// From where a request comes to lets_pass().
    enum class origin : std::uint8_t {
        submitted,         ///< it is new, or has waited for a recent topology
        got_room,          ///< it has waited for room in its shard
        resumed,           ///< it has waited in the retry queue
        routed,            ///< its attempt has chosen a node
        connection_ready,  ///< it has waited for its connection
    };

    explicit request_order(engine& e) noexcept;

    /// Whether the request may go on. If not, it waits here or for room, or has failed.
    /// @param next  for origin::routed: the step that sends it
    [[nodiscard]] bool lets_pass(request& r, origin from, const routing::step& next = {}) {
        const bool is_new = from == origin::submitted || from == origin::connection_ready;
        return (is_new && idle() && once_.empty() && r.order.entry == nullptr) || passes(r, from, next);
    }
    /// Whether nothing waits and nothing has to be waited for, except calls that take effect once.
    [[nodiscard]] bool idle() const noexcept {
        return troubled_ == 0 && !topology_.holds_others() && !once_.holds_writes();
    }
    /// In place of lets_pass() for plain messages. False: earlier ones may be at another node.
    [[nodiscard]] bool lets_publish_at(routing::node_id node);
    /// A request with on_end::tell_order has ended.
    void ended(request& r) noexcept;

    // --- waiting ---

    /// The request waits for its retry.
    void wait_until(request& r, io::time_point until);
    /// The request waits in a line of the retry_queue until it is released, or its slot has another primary.
    /// @param node  for which it counts
    void wait_in(routing::node_id line, request& r, routing::node_id node);
    /// The same until its command is known, but not beyond `until`.
    void wait_for_lookup(request& r, io::time_point until);
    /// The request is about to wait for room at this node.
    void waits_for_room(request& r, routing::node_id node);
    /// The request waits for topology_news(). So do later ones of its caller.
    /// @param holds_all  and all other later ones
    void wait_for_topology(request& r, bool holds_all) noexcept { topology_.add(r, holds_all); }

    /// Whether resume() has work.
    [[nodiscard]] bool has_woken() const noexcept { return calls_.has_woken(); }
    /// The requests that were woken go on, in the order of their numbers. They may come back.
    void resume() noexcept;
    /// The requests in the line go on at the end of the turn. Returns their number.
    std::size_t wake_line(routing::node_id line) noexcept;
    // Each of these wakes some requests, and calls resume().
    void release_first_in(routing::node_id line) noexcept;
    void release_line(routing::node_id line) noexcept;
    /// A command has become known. The keys of all that wait are looked up at once, and not one after the other.
    void look_up_waiting() noexcept;
    /// All that count for the node, unless they wait for a time.
    void release_all_for(routing::node_id node) noexcept;
    /// Those whose slots have another primary now.
    void release_moved() noexcept;
    /// The same, and those that wait for a time or have a choice of nodes.
    void release_all() noexcept;

    /// A probe has failed. This counts as a retry for the requests that wait for its node.
    void count_retry_for(routing::node_id node) noexcept { retries_.count_retry_for(node); }
    /// Removes the requests that count for the node and for which `test(entry)` holds, and calls `use` with each.
    template <class Test, class Use>
    void take_waiting_for(routing::node_id node, Test test, Use use) noexcept {
        retry_queue::group taken;
        retries_.for_each_of(node, [&](order_entry& e) {
            if (test(e)) retry_queue::splice(e, taken);
        });
        while (!taken.empty()) use(take_first(taken));
    }
    /// The layout has been decided, or has changed. All requests in the retry queue are routed again.
    void route_waiting_again() noexcept;
    /// All requests in the retry queue fail.
    void fail_all(const error& why) noexcept;
    /// A refresh of the topology has ended.
    void topology_news() noexcept { topology_.look_again_soon(); }
    /// Fails the requests that wait for a recent topology.
    void stop_waiting_for_topology(const error& why) noexcept;
    /// Whether a request for the slot has waited after TRYAGAIN since that time.
    [[nodiscard]] bool was_open(std::uint16_t slot, io::time_point since) const noexcept;
    [[nodiscard]] const retry_queue& retries() const noexcept { return retries_; }
    [[nodiscard]] once_order& once_calls() noexcept { return once_; }

    // --- what happens to requests that were sent ---

    /// A pipeline or command stream begins to send commands, or has all their results.
    void begin_caller() noexcept { ++callers_; }
    void end_caller() noexcept { --callers_; }
    /// The node has lost slots, and will redirect the requests that it has for them.
    void slots_left(routing::node_id from);
    /// The server may lack the scripts of the requests in flight. No request follows these before their replies.
    void doubt_scripts_on(connection& c);
    /// The connection has ended. Called before its requests return.
    void lost(std::span<const casualty> all);

    /// The request will be sent again, after the later ones that are on their way. False: it has failed instead.
    /// @param in_place_of  the request that the server has refused, if that is another one
    [[nodiscard]] bool returned(request& r, routing::comeback why, const request* in_place_of = nullptr);
    /// A request with an order_entry has a reply. True: it is a read that has run too early, and waits now.
    [[nodiscard]] bool has_run_early(request& r, reply_view reply) noexcept;
    /// The request may have run, and its reply cannot be used.
    void may_have_run(const request& r) noexcept;
    /// The request was given up, and the server may still run it.
    void given_up(request& r) noexcept;
    /// It has its reply, and waits for replicas.
    void awaits_replicas(const request& r) noexcept;
    /// Whether a later write may have run, so that the request must not be sent any more.
    [[nodiscard]] bool is_overtaken(const request& r) const noexcept;

  private:
    friend class order_entry;

    struct shared_try {
        io::time_point at;
        std::size_t requests = 0;
    };

    [[nodiscard]] bool passes(request& r, origin from, const routing::step& next);
    [[nodiscard]] bool keeps_order(request& r, origin from, const routing::step& next);
    [[nodiscard]] bool message_keeps_order(request& r, const routing::step& next);
    void limit_waiting(order_entry& e);
    [[nodiscard]] bool may_go(order_entry& e, const routing::intent& wish, const routing::step* next,
                              routing::node_id counts_for);
    [[nodiscard]] bool may_meet_records(const request& r, const routing::intent& next) const;
    [[nodiscard]] bool is_watched(const request& r, routing::node_id node) const noexcept;
    void watch(routing::node_id node);
    order_entry& entry_of(request& r);
    order_entry& enrol_sent(request& r);
    void note_trouble(order_entry& e) noexcept;
    void note_change() noexcept;
    [[nodiscard]] io::time_point join_next_try(const request& r, io::time_point own);
    void hold(order_entry& e) noexcept;
    [[nodiscard]] bool survives_verdict(order_entry& e) noexcept;
    void go_on(order_entry& e);
    void release(order_entry& e) noexcept;
    request& take_first(retry_queue::group& from) noexcept;
    [[nodiscard]] bool has_moved(const order_entry& e) const noexcept;

    engine& engine_;
    std::size_t troubled_ = 0;  // entries that keep the order from being idle
    std::size_t entries_ = 0;
    std::uint64_t changes_ = 1;  // each one makes all entries troubled that exist at the time
    std::size_t callers_ = 0;    // in progress
    // If there was no memory to enrol a write that was given up: its number. It counts as overtaking all earlier ones.
    std::uint64_t unknown_write_ = 0;
    bool is_resuming_ = false;
    once_order once_;
    topology_queue topology_;
    retry_queue retries_;
    routing::call_order calls_;
    std::vector<bool> watched_;                     // by node: all its requests are enrolled
    routing::slot_set slots_;                       // of enrolled requests
    bool has_messages_ = false;                     // among them
    std::vector<routing::node_id> publishers_;      // by attempt::channel_group(): the node of its last message
    std::map<std::uint16_t, shared_try> next_try_;  // after TRYAGAIN, by slot
    std::vector<routing::claim> claims_;
};

}  // namespace valkeyxx::clients
