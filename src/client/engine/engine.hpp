// The engine of a client: takes commands, asks the router for the node, and performs what the decision logic returns.
// Synchronous and asynchronous clients differ only in who runs the event loop.
//
// One mutex protects everything below. It is locked for short periods (encoding, routing, decoding), and never while a
// thread blocks or a completion handler of the user runs.
#pragma once

#include <atomic>
#include <condition_variable>
#include <cstdint>
#include <exception>
#include <memory>
#include <mutex>
#include <new>
#include <optional>
#include <thread>
#include <utility>
#include <vector>

#include "client/connection/connection.hpp"
#include "client/connection/request.hpp"
#include "client/connection/timer_queue.hpp"
#include "client/engine/call_clock.hpp"
#include "client/engine/command_resolver.hpp"
#include "client/engine/exclusive_pool.hpp"
#include "client/engine/fork.hpp"
#include "client/engine/late_writes.hpp"
#include "client/engine/once_call.hpp"
#include "client/engine/pause.hpp"
#include "client/engine/plain_writer.hpp"
#include "client/engine/primary_question.hpp"
#include "client/engine/reply_barriers.hpp"
#include "client/engine/retry_queue.hpp"
#include "client/engine/scatter.hpp"
#include "client/engine/staged_commands.hpp"
#include "client/engine/stalled_connection_check.hpp"
#include "client/engine/starting.hpp"
#include "client/engine/subscription_service.hpp"
#include "client/engine/topology_gate.hpp"
#include "client/engine/topology_updater.hpp"
#include "client/engine/write_tracker.hpp"
#include "command/table.hpp"
#include "io/clock.hpp"
#include "io/forward.hpp"
#include "routing/retry/repeat_rule.hpp"

#include <valkeyxx/config.hpp>
#include <valkeyxx/detail/layout.hpp>
#include <valkeyxx/stats.hpp>

namespace valkeyxx::clients {

class engine;

/// Lets code outside of the client, such as a `monitor` or a cancel_ticket, access the engine while it exists.
struct weak_engine {
    std::mutex mutex;                      // locked before the engine's
    std::atomic<engine*> there = nullptr;  // may only be used while `mutex` is locked
};

/// A thread that is running completions.
struct completing : boost::intrusive::list_base_hook<> {
    std::thread::id thread = std::this_thread::get_id();
    std::uint64_t round = 0;
    bool has_loop = true;  // run() of the event loop can throw their exceptions
    completion_queue left;
    std::unique_ptr<stored_replies> replies;  // of those that are plain requests
};

class engine final : public connection_context, public request_events, public node_events, private retry_queue::owner {
  public:
    /// @param seed  for all random choices; 0: a different one each time
    engine(io::context& loop, config settings, detail::server_kind servers, drive how, std::uint64_t seed = 0);
    ~engine();

    /// Holds the lock for a call that does not wait for a result. At its end, the queued commands are sent.
    class visit;

    [[nodiscard]] std::shared_ptr<engine> self() { return std::static_pointer_cast<engine>(weak_from_this().lock()); }
    [[nodiscard]] std::weak_ptr<engine> weak_self() { return self(); }

    [[nodiscard]] const call_clock& times() const noexcept { return times_; }
    /// Where a callback may leave a command that may be plain.
    [[nodiscard]] staged_commands& staged() noexcept { return staged_; }

    // All functions below require the lock.

    /// Starts the staged commands, if there are any.
    void start_staged() noexcept {
        if (!staged_.empty()) [[unlikely]]
            start_all_staged();
    }

    /// Starts a request. Its owner may get the result before this returns.
    void submit(request& r) noexcept {
        if (!r.may_be_plain() || !writer_.write(r)) submit_tracked(r);
    }
    /// The same, for nodes that the caller has chosen.
    /// @param each  the owner wants the reply of each node
    void submit(request& r, const target& to, bool each) noexcept;
    [[nodiscard]] plain_writer& writer() noexcept { return writer_; }
    /// Whether this many plain requests, of `bytes` bytes together, may start.
    [[nodiscard]] bool takes_plain(std::size_t commands, std::size_t bytes) const noexcept {
        return !nothing_is_plain_ && waiting_.idle() && admission_.open_to(commands, bytes);
    }
    /// The number of the next command that starts.
    [[nodiscard]] std::uint64_t next_number() const noexcept { return stats_.commands + 1; }
    /// Plain requests have started.
    void count_plain(std::size_t commands, std::size_t bytes) noexcept {
        admission_.enter(commands, bytes);
        stats_.commands += commands;
    }
    /// When a single plain request was called. Exact if the observer wants commands.
    [[nodiscard]] io::time_point time_of_call(const request& r) const noexcept {
        return r.deadline() - config_.command_timeout;
    }
    /// Takes over what the command says about its own execution, before submit(). False: the request has failed.
    [[nodiscard]] bool adopt(request& r, const detail::call_options& own) noexcept;
    /// For a command with these options that starts at `begin`.
    [[nodiscard]] io::time_point deadline_of(const detail::call_options& own, io::time_point begin) const noexcept;
    /// Starts commands of one slot that take effect once, together. `r` gets the array of their replies.
    void submit_together(request& r, std::span<const routing::once_member> commands) noexcept;
    /// Whether all commands take effect once that would do harm otherwise.
    [[nodiscard]] bool runs_once() const noexcept { return config_.repeat == repeat_policy::exactly_once; }
    /// The server has refused the writes of this script, which it has just answered, and may be a replica now.
    void look_for_primary(const request& script) {
        if (servers_ != detail::layout::one_server) return;
        primary_question_.ask(script);
        script.wire.on->renew();
    }
    /// For commands that take effect once. Created on first use.
    [[nodiscard]] once_calls& once();
    /// Fails a request that cannot be sent, with the error `why`.
    void refuse(request& r, const error& why) noexcept;
    /// From now on the client monitors the replicas, as if config::reads used them.
    void want_replicas();
    /// Whether the client has room for a command of this size.
    [[nodiscard]] bool has_room(std::size_t bytes) const noexcept { return admission_.open_to(bytes); }
    /// Starts a command of the client's own, on the node that it is pinned to. The client's limits do not apply to it.
    void ask(request& r) noexcept;
    /// Ends a request in progress with `timed_out` or `cancelled`. If its reply still arrives, it is discarded.
    void give_up(request& r, giving_up why) noexcept;
    /// Ends a request whose deadline has passed.
    void expire(request& r) noexcept;
    /// Whether the request has changed no data so far, and will change none if it is given up now.
    [[nodiscard]] bool unnoticed(const request& r) const noexcept;
    /// Runs the timers that are due. The event loop does this too, but only while a thread runs it.
    void run_timers(io::time_point now);
    [[nodiscard]] bool has_due(io::time_point now) const noexcept {
        return !timers_.empty() && timers_.earliest() <= now;
    }
    /// Nothing but commands is in progress: a thread may read only its own connection.
    [[nodiscard]] bool quiet() const noexcept {
        return answers_due_ == 0 && !updater_->busy() && waiting_.idle() && !authenticator_.has_pending();
    }
    /// The client has a query of its own, whose reply may arrive on any connection. If no thread looked there, the node
    /// would seem to be slow, or to hang. Until answer_is_over(), threads therefore run the event loop.
    void expect_answer() noexcept { ++answers_due_; }
    void answer_is_over() noexcept { --answers_due_; }
    /// Sends what submit() queued: soon, or after the other completions of the turn whose completion called submit().
    void flush_soon() noexcept;
    /// Whether flush_soon() would do nothing. This is so after most replies that a thread has read alone.
    [[nodiscard, gnu::always_inline]] bool at_rest() const noexcept {
        return drive_ == drive::by_waiters && dirty_.empty() && retired_.empty() && retired_connections_.empty() &&
               !room_is_waited_for() && timers_.bound() >= armed_;
    }
    /// Ends the pause at that time or when the client is closed; immediately if it is closed already.
    void start_pause(pause& p, io::time_point until) noexcept;
    /// The pause ends without a notification.
    static void cancel(pause& p) noexcept;
    /// For code that may outlive the engine.
    [[nodiscard]] const std::shared_ptr<weak_engine>& weak_ref() const noexcept { return sight_; }
    /// Refreshes the topology at the user's request.
    void refresh_topology() {
        if (!closed_) updater_->demand(io::clock::now());
    }
    /// Closes all connections, as if the servers had closed them. The client reconnects when it needs one.
    void disconnect();
    /// Ends every request with `client_closed` and refuses new ones.
    void close() noexcept;
    /// Like close(), and runs all completions. When it returns, the completions that were running have returned, too.
    /// But if a completion of any client calls it, it does not wait for other threads, since they may be waiting for
    /// this one.
    /// @param waits  false: a completion of another lane calls it
    /// @return how often completions have run since the engine exists
    std::uint64_t close_and_tell(bool waits = true);
    /// For the client's destructor; the event loop may be destroyed afterwards and is not used any more. Like
    /// close_and_tell(), but also runs completions that are added meanwhile. A subscriber can still call the engine:
    /// see `visit`.
    /// @param waits  as for close_and_tell()
    void leave_loop(bool waits = true);
    /// The error for requests to a closed client.
    [[nodiscard]] error end_reason() const noexcept;
    /// Called in a forked child before fork() returns there. From then on, every request is refused. See fork.hpp.
    void became_inherited() noexcept;
    /// The completion that this thread is running has thrown. This must not keep others from running, so the event loop
    /// throws the exception later. Without an event loop, in the destructor of the client and in a forked child, this
    /// ends the program. The caller does not hold the lock.
    void leave_to_loop(std::exception_ptr why) noexcept;
    /// Whether this thread is running a completion of this client.
    [[nodiscard]] bool completing_here() const noexcept;
    /// Whether it is running one of any client.
    [[nodiscard]] static bool completing_anywhere() noexcept;

    /// Adds the command's name, its node and the number of attempts to an error.
    [[nodiscard]] error with_circumstances(const request& r, const error& why, executed ran) const noexcept;
    /// For a command that starts now.
    [[nodiscard]] io::time_point default_deadline() {
        called(io::clock::now());
        return called_at() + config_.command_timeout;
    }
    [[nodiscard]] topology_updater& updater() noexcept { return *updater_; }
    [[nodiscard]] exclusive_pool& exclusive() noexcept { return exclusive_; }
    [[nodiscard]] write_tracker& writes() noexcept { return writes_; }
    [[nodiscard]] stats statistics() const noexcept;
    /// One entry for each node that is or was in use.
    [[nodiscard]] std::vector<node_stats> node_statistics() const;
    [[nodiscard]] std::shared_ptr<const shard_map> current_map();
    /// @param reading  the connection for reads from replicas
    connection& connection_to(routing::node_id node, bool reading = false) {
        const std::size_t place = place_of(node, reading);
        if (place < connections_.size() && connections_[place]) [[likely]]
            return *connections_[place];
        return new_connection(node, reading);
    }
    /// nullptr: the client has never needed it.
    [[nodiscard]] connection* shared_connection(routing::node_id node) const noexcept {
        const std::size_t place = place_of(node, false);
        return place < connections_.size() ? connections_[place].get() : nullptr;
    }
    /// Whether requests for the primary wait for a retry or for room.
    [[nodiscard]] bool has_waiting_for(routing::node_id node) const noexcept {
        const connection* const c = shared_connection(node);
        return waiting_.count_for(node) != 0 || (c != nullptr && !c->limit().waiting().empty());
    }
    [[nodiscard]] std::shared_ptr<connection> new_exclusive(routing::node_id node, bool reading);
    /// Whether the connection to the node is ready.
    [[nodiscard]] bool connected(routing::node_id node, bool reading) const noexcept {
        const std::size_t place = place_of(node, reading);
        return place < connections_.size() && connections_[place] && connections_[place]->ready();
    }
    /// Whether the client receives the announcements of the sentinel.
    [[nodiscard]] bool hears(routing::node_id sentinel) const noexcept {
        return connected(sentinel, false) && connections_[place_of(sentinel, false)]->hears();
    }
    // For subscriptions.
    /// nullptr: there has been no subscription yet.
    [[nodiscard]] subscription_service* subscriptions() noexcept { return subscriptions_.get(); }
    void set_subscriptions(std::unique_ptr<subscription_service> made);
    /// Whether the client receives messages from the node.
    [[nodiscard]] bool receives_from(routing::node_id node) const noexcept {
        return subscriptions_ && subscriptions_->receives_from(node);
    }
    /// Creates a connection for messages only. Its user calls forget() before destroying it.
    std::shared_ptr<connection> new_link(routing::node_id node);
    void forget(connection& c) noexcept;
    /// A node could not be reached, or is silent.
    void node_down(routing::node_id node);
    /// The topology may have changed. `informed` is a node that knows the change, or `no_node`.
    void want_map(routing::node_id informed) { updater_->want(io::clock::now(), informed); }

    // For the client-side cache.
    /// Processes invalidations that have arrived and concern this command (take_all_news(): any command). For a thread
    /// that is about to read the cache and does not run the event loop.
    void take_news(const command_facts& about);
    void take_all_news();
    /// Remove everything, the replies that depend on a key, or the reply to a command.
    void clear_cache();
    void forget_cached(std::string_view key);
    void forget_cached(const encoded_command& c);
    [[nodiscard]] cache_stats cache_statistics() const { return cache_ ? cache_->statistics() : cache_stats{}; }

    // Called by connections: see connection_context.
    [[nodiscard]] bool is_sentinel(routing::node_id node) const noexcept override {
        return servers_ == detail::layout::sentinels || servers_ == detail::layout::link ||
               (of_service() && updater_->asks(node));
    }
    [[nodiscard]] bool needed(const connection& c) const noexcept override;
    [[nodiscard]] bool answers(routing::node_id node) const noexcept override {
        return connected(node, false) && !connections_[place_of(node, false)]->suspected();
    }
    [[nodiscard]] bool may_go_elsewhere(const request& r) const noexcept override {
        return r.route.attempt.may_go_elsewhere(router_, policy_for(r));
    }
    [[nodiscard]] bool may_keep(routing::node_id node, std::uint16_t slot) const noexcept override {
        return cache_ && router_.primary(slot) == node;
    }
    [[nodiscard]] request_events& request_listener() noexcept override { return *this; }
    [[nodiscard]] node_events& node_listener() noexcept override { return *this; }
    void track(request& r, connection& on, std::uint64_t position) noexcept override;
    void rejected(request& r, std::string_view text) noexcept override;
    void blocked_in_vain(request& r, reply_view reply) noexcept override;
    [[nodiscard]] bool held_back(request& r) override;
    void unsent(request& r, const error& why) noexcept override;
    void lost(std::span<const casualty> all, const connection_end& how) noexcept override;
    void unreadable(request& r, const error& why) noexcept override;
    void no_memory(request& r, executed ran) noexcept override;
    void connects_again(const connection& c) override { primary_unreachable(c); }
    void disconnected(const connection& c, const error& why) noexcept override;
    void shared_ended(const connection& c) noexcept override { writes_.ended(c); }
    void may_be_replaced(const connection& /*c*/) override { want_map(routing::no_node); }
    void suspected(const connection& c) override;
    void still_silent(connection& c, io::time_point now) override { stalled_.check(c, now); }
    void recovered(const connection& c) override;
    void at_replica(const connection& c) noexcept override;
    void pushed(const connection& c, reply_view push) override {
        if (!invalidated(c, push)) updater_->heard(c.node(), push);
    }
    void probed(const connection& c, std::uint16_t slot, io::time_point asked, reply_view reply) override;
    void exclusive_idle(connection& c) noexcept override { exclusive_.idle(c); }
    void exclusive_lost(connection& c) noexcept override { exclusive_.lost(c); }
    void connect_over(routing::node_id node) noexcept override { exclusive_.connect_over(node); }
    [[nodiscard]] bool has_stranded_requests(routing::node_id node) const noexcept override {
        return exclusive_.has_stranded_requests(node);
    }

    /// Whether the client has connected to the node, or tried to, and has no working connection now.
    [[nodiscard]] bool unreachable(routing::node_id node) const noexcept;

    /// Destroys an ended connection later, since it may still be on the stack.
    void retire(std::shared_ptr<connection> done) noexcept { retired_connections_.add(std::move(done)); }

    // For code that finds out what requests wait for.
    /// The requests that wait for the slot continue.
    void go_on(std::uint16_t slot) noexcept { waiting_.release(slot); }
    /// All waiting requests continue.
    void go_on_all() noexcept {
        waiting_.take_all([this](retry_queue::group& ready) { resume(ready); });
    }

    // For substitutes.
    /// The requests of the substitute count towards the client's limits, not the whole one.
    void count_substitute_of(request& whole) noexcept {
        if (std::exchange(whole.room.counted, false)) admission_.leave(whole.bytes().size());
    }
    /// Called before the whole request gets its result. The substitute is destroyed later, since it is on the stack.
    void end_substitute(request& whole, const error* why) noexcept {
        retire(std::move(whole.route.substitute));
        finished(whole, why);
    }
    /// Whether the request may be repeated for the nth time, after a lost connection.
    [[nodiscard]] bool may_send_again(const request& r, int nth) const noexcept {
        return nth <= policy_.max_retries && (policy_for(r).retries & retry_on::connection) != retry_on::nothing;
    }

    // For callers whose commands have an order.
    /// A caller begins to send several commands that belong together.
    void begin_caller(caller& whose) noexcept {
        if (whose.since == 0) whose.since = next_number();
        ++callers_;
    }
    /// All of them have their results.
    void end_caller() noexcept { --callers_; }
    /// Called with the reply to `r` if commands of its caller wait for a retry. If earlier ones for the same slot were
    /// refused, a read runs again after them, and this returns true. If `r` is no read, or a call that takes effect
    /// once has answered it, they fail: see fail_overtaken().
    [[nodiscard]] bool runs_again(request& r, const reply_view& reply) noexcept;
    /// The request has run, or may have run. Earlier commands of its caller for the same slot that were refused and
    /// wait for a retry would take effect after it. So they fail.
    void fail_overtaken(const request& r) noexcept;

    // For topology updaters.
    /// Commands for this primary wait at its connections until release(), since it may have been replaced.
    void hold(routing::node_id primary) {
        connection_to(primary).park();
        exclusive_.hold(primary);
    }
    void release(routing::node_id primary) {
        connection_to(primary).unpark();
        exclusive_.release();
    }
    /// A refresh that began at `asked` has brought the topology in use, or confirmed it.
    /// @param listening  announcements of later changes are received
    void refreshed(io::time_point asked, bool listening = false) noexcept {
        router_.age().refreshed(asked, listening);
        gate_.refreshed();
    }
    /// Such a refresh has had no result. @param may_pass  a later one may succeed
    void refresh_failed(io::time_point asked, const error& why, bool may_pass) noexcept {
        router_.age().failed(asked);
        gate_.failed(why, may_pass);
    }
    void map_changed();
    /// Closes the ordinary connection to the node, also one that is being made, unless the topology or the updater
    /// needs it.
    void close_if_unneeded(routing::node_id node);
    /// The server that has just answered the request is of no use. If its node is known by a host name, the client
    /// reconnects, and tries the other addresses of the name first.
    static void try_other_addresses(const request& answered);
    /// There is no topology.
    /// @param may_pass  the problem may be temporary: commands wait for a topology until their deadlines
    void no_map(const error& why, bool may_pass = false);
    /// A replica reports that it is a primary now. Only a cluster client believes this.
    void promoted(routing::node_id replica);
    /// Another lane of the client has learned that the node at `to` is the primary of the slot.
    void heard_of_move(std::uint16_t slot, const endpoint& to);
    /// A subscription has learned that the slot has another primary, which the router has applied.
    void followed_move(std::uint16_t slot);
    /// A refresh of the topology has started.
    void refresh_started();
    /// The router's topology has changed: discards the copy for users, and lets the cache check the owners of its
    /// slots.
    void map_outdated() {
        map_.reset();
        if (cache_) owners_changed();
    }

  private:
    void submit_tracked(request& r) noexcept;
    void start_all_staged() noexcept;

    friend class exclusive_pool;
    friend class scatter;
    friend class once_call;
    friend class topology_gate;

    static constexpr std::size_t place_of(routing::node_id node, bool reading) noexcept {
        return std::size_t{node} * 2 + (reading ? 1 : 0);
    }

    // Starts a request for which there is room.
    void start(request& r) {
        ++stats_.commands;
        if (!r.is_part()) [[likely]]
            r.set_number(stats_.commands);
        count(r);
        if (!r.route.demands.empty() || nothing_is_ordinary_ || r.facts().route != key_route::slot ||
            r.facts().how != handling::ordinary) [[unlikely]] {
            if (!prepare(r)) return;
        } else {
            r.route.attempt.reset(
                {.route = key_route::slot, .slot = r.facts().slot, .repeatable = r.facts().repeatable});
            if (!r.has_own_clock()) timers_.add(r, r.deadline());
        }
        dispatch(r);
    }
    // Routes a request that has not been sent yet, unless it must wait for others.
    [[gnu::always_inline]] void dispatch(request& r) {
        if (!waiting_.empty() && must_wait(r)) [[unlikely]]
            return;
        const routing::node_id node = r.route.attempt.start_quickly(router_);
        if (node != routing::no_node) [[likely]] {
            connection& c = connection_to(node);
            if (c.has_room(r)) [[likely]] {
                c.submit(r, false);
            } else {
                shard_is_full(r, c);
            }
        } else {
            start_elsewhere(r);
        }
    }
    // For a request for which there may be no room, or that others are waiting before. False: it has failed, or waits,
    // too.
    [[nodiscard]] bool admits(request& r);
    void admit_waiting() noexcept;
    void stop_waiting_for_admission(request& r) noexcept;
    void count(request& r) noexcept {
        admission_.enter(r.bytes().size());
        r.room.counted = true;
    }
    // The request's shard has no room for it, or others are waiting for that room. It fails, or waits as well.
    void shard_is_full(request& r, connection& c);
    void wait_for_room(request& r, connection& c);
    // For a request that has waited in the retry queue without having been sent. True: earlier requests wait for room
    // in its shard, and it now waits behind them.
    [[nodiscard]] bool waits_for_room_behind_others(request& r);
    [[nodiscard]] bool shard_takes(const connection& c, const request& r) const noexcept;
    // Whether the next request in the queue can be sent. Its slot may have moved to another node meanwhile.
    [[nodiscard]] bool shard_queue_moves(connection& c) const noexcept;
    [[nodiscard]] bool any_shard_queue_moves() const noexcept;
    void take_from_shard_queue(connection& c) noexcept;
    void leave_shard_queue(request& r) noexcept;
    [[nodiscard]] std::size_t waiting_for_room() const noexcept;
    [[nodiscard]] bool room_is_waited_for() const noexcept {
        return !admission_.waiting().empty() || !full_.empty() || !barriers_.empty();
    }
    [[nodiscard]] bool somebody_can_go() const noexcept {
        return admission_.next_can_go() || any_shard_queue_moves() || barriers_.any_passed();
    }
    [[nodiscard]] std::string load_of(const connection& c) const;
    [[nodiscard]] std::string load() const;
    // Answers a command for any number of keys that has none.
    void answer_without_keys(request& r);
    // True: the request has ended, with a cached reply or an error.
    bool ended_by_cache(request& r);
    void overwrite(const request& r);
    void keys_changed(request& r) noexcept;
    bool invalidated(const connection& c, reply_view push);
    void owners_changed();
    void check_shared_cache();
    // Its slots may be at another address now.
    void primary_unreachable(const connection& c);
    // Whether the node is a primary that one of its replicas may replace.
    [[nodiscard]] bool may_be_succeeded(routing::node_id node) const noexcept;
    // For requests that need more than routing by slot. False: the request has ended.
    [[nodiscard]] bool prepare(request& r);
    // False: the request has failed.
    [[nodiscard]] bool take_effect_once(request& r);
    void substitute_once(request& r, routing::once_request::form how, std::span<const routing::once_member> commands,
                         const routing::once_name* name);
    // True: the server has not run the request because the clocks differ, or because one before it has not run. It is
    // sent again.
    [[nodiscard]] bool must_start_over(request& r, std::string_view text);
    // Fails a request in prepare(). Returns false.
    bool refuse_argument(request& r, const char* why);
    void prepare_blocking(request& r, std::span<const std::string_view> words);
    // False: the request has failed.
    [[nodiscard]] bool choose_substitute(request& r);
    // Whether the request needs a confirmed_call.
    [[nodiscard]] static bool asks_for_confirmation(const request& r) noexcept;
    void watch_write(request& r) noexcept;
    void tell_write(request& r, const error* why) noexcept;
    void resumed(io::time_point now) noexcept override {
        if (!closed_) updater_->resumed(now);
    }
    void adopt_seeds();
    [[nodiscard]] routing::subject special_subject(const request& r) const noexcept;
    // True: the request waits, or has failed. An earlier request for its slot waits, or its shard has no room because
    // too many of its requests wait for a retry.
    [[nodiscard]] bool must_wait(request& r);
    void start_elsewhere(request& r);
    void begin(request& r);
    // Runs the next step of a request. If there is no memory for it, the request fails.
    template <class Step>
    void proceed(request& r, Step step) noexcept {
        try {
            step();
        } catch (const std::bad_alloc&) {
            no_memory(r, executed::no);
        }
    }
    void perform(request& r, const routing::step& s);
    // Sends the request on an exclusive connection. Others of its caller for the same slot wait for its reply.
    void send_apart(request& r, const routing::step& s);
    // Sends the request on the connection of its replica_wait.
    void send_confirmed(request& r, routing::node_id node);
    // Sends a command whose caller has several. Its other commands for the slot wait for the reply.
    void send_ahead(request& r, const routing::step& s);
    // The request waits if an earlier call of its caller, which takes effect once, has no reply yet: see once_order.
    void wait_for_once_call(request& r);
    // Which limit of the server probably made it close the request's connections; for the error text.
    [[nodiscard]] static std::string likely_limit(const request& r);
    [[nodiscard]] static std::string refused_part(const request& r);
    void look_for_special() noexcept {
        nothing_is_plain_ = config_.reads != read_from::primary || config_.repeat != repeat_policy::at_most_once ||
                            reporter_.wants_starts() || config_.cache.enabled ||
                            router_.only_reader() != routing::no_node || writes_.follows_all();
        nothing_is_ordinary_ = nothing_is_plain_ || reporter_.wants_commands();
    }
    void wait(request& r, io::time_point until, bool alone);
    void wait_behind(request& r);
    // The request waits for an event, not for a time.
    void wait_untimed(request& r, bool alone);
    // True: the request must not be sent before others of its caller have returned, and waits for them.
    [[nodiscard]] bool waits_for_siblings(request& r);
    // The node has refused the request. Later ones of its caller that may be at that node must return before it is sent
    // again.
    void come_back_first(request& r);
    void note_departures();
    void pass_barriers();
    void watch_barriers();
    // The number in late_writes_ for all requests of one lost connection. Requested when the first of them needs it.
    struct late_number {
        std::uint32_t number = 0;
        io::time_point until{};
    };
    void lost(request& r, const routing::loss& how, const connection_end& end, late_number& late);
    // One entry for each request that was sent.
    [[nodiscard]] std::vector<routing::unanswered> which_may_repeat(std::span<const casualty> all) const;
    // Whether the request may be sent to `next` although it may still arrive on a lost connection. Otherwise it waits,
    // or has failed.
    [[nodiscard]] bool first_try_is_over(request& r, routing::node_id next);
    [[nodiscard]] routing::node_id next_node_of(const request& r) const noexcept;
    void resume(retry_queue::group& ready) noexcept override;
    void refuse(request& r);
    connection& new_connection(routing::node_id node, bool reading);
    void introduce();
    void fail(request& r, const error& why, executed ran) noexcept;
    // The server may still run the request, whose deadline has passed. For its caller's other commands, this is as if
    // it had run.
    void timed_out_on_its_way(request& r) noexcept;
    // True: the request was refused, but a later write of its caller has timed out and may have run. So it has failed.
    [[nodiscard]] bool is_overtaken(request& r);
    // The slot whose commands take effect in their order with this one; slot_count: all.
    [[nodiscard]] std::uint16_t slot_for_order(const request& r) const noexcept;
    // The request waits for a retry, but a later command of its caller has run.
    void overtaken(request& r) noexcept;
    void tell_end(request& r, const error* why) noexcept override;
    // Fails a request before it has started.
    void turn_away(request& r, error why) noexcept;
    void expire_inherited(request& r) noexcept;
    // Like give_up().
    // @param may_have_run  whether the server may have run the request; also valid if this throws
    void give_up(request& r, giving_up why, bool& may_have_run);
    // Removes the request from the place where it is. True: the server may still run it.
    [[nodiscard]] bool detach(request& r) noexcept;
    void forsake(connection& on, const request& r, giving_up why);
    [[nodiscard]] io::time_point doubtful_from(const request& r) const noexcept;
    void note_redirect(const routing::step& s, const request& r, routing::node_id from);
    void close_unneeded();
    void retire(std::unique_ptr<substitute> done) noexcept { retired_.add(std::move(done)); }
    // The request fails. A substitute that was never started must not stay in it: the owner may destroy the request
    // without the lock, or after the engine.
    void retire_substitute(request& r) noexcept {
        if (r.route.substitute) [[unlikely]]
            retire(std::move(r.route.substitute));
    }
    // Calls start(), which sends the request or ends it. False: it has ended. Its caller may have returned then,
    // without waiting for the lock, and the request may be gone.
    template <class Start>
    [[nodiscard]] bool outlives(request& r, Start start) {
        const starting here{starting_, r};
        r.at_end.add(on_end::tell_starter);
        start();
        return !here.is_over();
    }
    void flush_dirty() noexcept;
    // Whether a turn may leave the commands of its completions to a turn that it posts: see flush_can_wait().
    enum class flush : std::uint8_t { now, may_wait };
    void end_turn(std::unique_lock<std::mutex>& lock, flush when) noexcept;
    void end_turn(std::unique_lock<std::mutex>& lock) noexcept override { end_turn(lock, flush::may_wait); }
    void run_completions(std::unique_lock<std::mutex>& lock);
    void take_back_completions() noexcept;
    void arm_timer() noexcept;
    void post_flush() noexcept;
    [[nodiscard]] bool flush_can_wait() const noexcept;
    // Whether the engine has no event loop: it belongs to the parent process, or leave_loop() has been called.
    [[nodiscard]] bool alone() const noexcept { return inherited_ || !timer_; }

    // The policy of the client, or of the command if it has its own.
    [[nodiscard]] routing::retry_policy policy_for(const request& r) const noexcept;

    routing::retry_policy policy_;
    std::size_t callers_ = 0;      // in progress
    std::size_t answers_due_ = 0;  // see expect_answer()
    std::unique_ptr<topology_updater> updater_;
    stalled_connection_check stalled_{*this};
    command_resolver resolver_{*this};
    exclusive_pool exclusive_{*this};
    topology_gate gate_{*this};
    write_tracker writes_{*this};
    late_writes late_writes_{*this};
    std::unique_ptr<once_calls> once_;
    primary_question primary_question_{*this};
    std::unique_ptr<subscription_service> subscriptions_;
    std::optional<error> why_no_map_;  // set while there is no topology
    // Both are set by look_for_special().
    bool nothing_is_ordinary_ = true;  // every request goes through prepare()
    bool nothing_is_plain_ = true;     // every request is tracked

    std::vector<std::shared_ptr<connection>> connections_;  // indexed by place_of(); null: never needed
    flush_queue dirty_;
    staged_commands staged_;
    plain_writer writer_{*this};
    call_clock times_{config_.command_timeout, reporter_.wants_commands()};
    retry_queue waiting_{*this, timers_};
    reply_barriers barriers_;
    boost::intrusive::list<pause, boost::intrusive::constant_time_size<false>> pauses_;
    boost::intrusive::list<completing> completing_;
    std::uint64_t rounds_ = 0;           // counts calls of run_completions()
    std::condition_variable completed_;  // after close(): a call of run_completions() has ended
    retired<std::unique_ptr<substitute>> retired_;
    retired<std::shared_ptr<connection>> retired_connections_;
    std::shared_ptr<const shard_map> map_;  // a copy of the router's topology, made when requested
    // for code that accesses the engine from outside
    std::shared_ptr<weak_engine> sight_ = std::make_shared<weak_engine>();

    std::unique_ptr<io::timer> timer_;  // nullptr after leave_loop()
    io::time_point armed_ = io::time_point::max();
    // Connections whose shard has requests that wait for room.
    std::vector<connection*> full_;
    starting* starting_ = nullptr;  // the latest one
    bool flush_posted_ = false;
    bool called_from_outside_ = false;  // not by a completion; the next flush then delays no write
    bool is_last_ = false;              // each turn runs all completions
    bool introduced_ = false;           // the observer has its monitor
    // In a forked child: objects of the parent, which must be neither used nor destroyed.
    struct {
        std::shared_ptr<connection_context> self;
        std::unique_ptr<reply_cache> cache;
        boost::intrusive::list<request> waiting_for_admission;
        completion_queue waiting;
        boost::intrusive::list<completing> running;
        clients::retired<std::unique_ptr<substitute>> retired;
        clients::retired<std::shared_ptr<connection>> retired_connections;
    } parents_;
    fork_watch watch_{*this};  // the last member: the engine is complete before a fork can mark it
};

class engine::visit {
  public:
    explicit visit(engine& e) : engine_{e}, lock_{e.mutex()} { e.start_staged(); }
    visit(const visit&) = delete;
    visit& operator=(const visit&) = delete;
    [[gnu::always_inline]] ~visit() {
        // The turn whose completion this is takes care of the write and of further completions.
        const bool in_turn = engine_.drive_ == drive::by_loop && !engine_.completing_.empty() &&
                             engine_.completing_.back().thread == std::this_thread::get_id();
        if (!in_turn) end();
    }

  private:
    void end() noexcept;

    engine& engine_;
    std::unique_lock<std::mutex> lock_;
};

}  // namespace valkeyxx::clients
