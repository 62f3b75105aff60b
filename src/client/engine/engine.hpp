// The engine of a client: where requests start and end, and the owner of the parts that lead them from one to the
// other. Synchronous and asynchronous clients differ only in who runs the event loop. docs/internals/architecture.md
// follows two commands through it.
//
// One mutex protects everything below. It is locked for short periods (encoding, routing, decoding), and never while a
// thread blocks or a completion handler of the user runs.
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <mutex>
#include <new>
#include <string>
#include <utility>

#include "client/connection/connection.hpp"
#include "client/connection/connection_context.hpp"
#include "client/connection/request.hpp"
#include "client/engine/exclusive/apart_calls.hpp"
#include "client/engine/exclusive/exclusive_pool.hpp"
#include "client/engine/fork.hpp"
#include "client/engine/hooks.hpp"
#include "client/engine/nodes/node_connections.hpp"
#include "client/engine/nodes/node_gate.hpp"
#include "client/engine/nodes/node_health.hpp"
#include "client/engine/order/request_order.hpp"
#include "client/engine/order/write_fences.hpp"
#include "client/engine/reads/replica_reads.hpp"
#include "client/engine/requests/call_clock.hpp"
#include "client/engine/requests/give_up.hpp"
#include "client/engine/requests/plain_features.hpp"
#include "client/engine/requests/plain_writer.hpp"
#include "client/engine/requests/request_dispatcher.hpp"
#include "client/engine/requests/request_limits.hpp"
#include "client/engine/requests/request_preparer.hpp"
#include "client/engine/requests/request_recovery.hpp"
#include "client/engine/subscription_service.hpp"
#include "client/engine/topology/known_topology.hpp"
#include "client/engine/turns/turn_runner.hpp"
#include "io/clock.hpp"
#include "io/forward.hpp"

#include <valkeyxx/config.hpp>
#include <valkeyxx/detail/layout.hpp>
#include <valkeyxx/stats.hpp>

namespace valkeyxx::clients {

/// Lets code outside of the client, such as a `monitor` or a cancel_ticket, access the engine while it exists.
struct weak_engine {
    std::mutex mutex;                      // locked before the engine's
    std::atomic<engine*> there = nullptr;  // may only be used while `mutex` is locked
};

class engine final : public connection_context {
  public:
    /// @param seed  for all random choices; 0: a different one each time
    engine(io::context& loop, config settings, detail::server_kind servers, drive how, std::uint64_t seed = 0);
    ~engine();

    /// Holds the lock for a call that does not wait for a result. At its end, the queued commands are sent.
    class call_scope {
      public:
        explicit call_scope(engine& e) : engine_{e}, lock_{e.mutex()} { e.turns().start_staged(); }
        call_scope(const call_scope&) = delete;
        call_scope& operator=(const call_scope&) = delete;
        ~call_scope() { engine_.turns().end_call(lock_); }

      private:
        engine& engine_;
        std::unique_lock<std::mutex> lock_;
    };

    [[nodiscard]] std::shared_ptr<engine> self() { return std::static_pointer_cast<engine>(weak_from_this().lock()); }
    [[nodiscard]] std::weak_ptr<engine> weak_self() { return self(); }
    /// For code that may outlive the engine.
    [[nodiscard]] const std::shared_ptr<weak_engine>& weak_ref() const noexcept { return weak_; }
    /// The same as layout(), for threads that do not hold the lock.
    [[nodiscard]] detail::layout published_layout() const noexcept { return published_layout_; }
    [[nodiscard]] const call_clock& times() const noexcept { return times_; }
    /// For a command with these options that starts at `begin`.
    [[nodiscard]] io::time_point deadline_of(const detail::call_options& own, io::time_point begin) const noexcept;

    /// The policy for retries: of the client, and of a command, which may have its own.
    [[nodiscard]] const routing::retry_policy& policy() const noexcept { return policy_; }
    [[nodiscard]] routing::retry_policy policy_for(const request& r) const noexcept;

    // All functions below require the lock.

    // --- the parts, in the order in which a request meets them ---

    [[nodiscard]] plain_writer& writer() noexcept { return writer_; }
    [[nodiscard]] plain_features& plain() noexcept { return plain_; }
    [[nodiscard]] request_limits& limits() noexcept { return limits_; }
    [[nodiscard]] request_preparer& preparer() noexcept { return preparer_; }
    [[nodiscard]] request_order& order() noexcept { return order_; }
    [[nodiscard]] request_dispatcher& dispatcher() noexcept { return dispatcher_; }
    [[nodiscard]] node_queries& queries() noexcept { return dispatcher_.queries(); }
    [[nodiscard]] replica_reads& reads() noexcept { return reads_; }
    [[nodiscard]] node_gate& gate() noexcept { return gate_; }
    [[nodiscard]] write_fences& fences() noexcept { return fences_; }
    [[nodiscard]] node_connections& nodes() noexcept { return nodes_; }
    [[nodiscard]] apart_calls& apart() noexcept { return apart_; }
    [[nodiscard]] exclusive_pool& exclusive() noexcept { return exclusive_; }
    [[nodiscard]] request_recovery& recovery() noexcept { return recovery_; }
    [[nodiscard]] turn_runner& turns() noexcept { return turns_; }

    [[nodiscard]] known_topology& topology() noexcept { return topology_; }
    [[nodiscard]] topology_updater& updater() const noexcept { return topology_.updater(); }
    [[nodiscard]] node_health& health() noexcept { return health_; }
    /// The engine cannot look into this object. It reaches the features through hooks.hpp.
    [[nodiscard]] feature_set& features() noexcept { return *features_; }
    /// nullptr: there has been no subscription yet.
    [[nodiscard]] subscription_service* subscriptions() noexcept { return subscriptions_.get(); }
    void set_subscriptions(std::unique_ptr<subscription_service> made);

    // --- the start of a request ---

    /// Starts a request. Its owner may get the result before this returns. False: it is tracked.
    bool submit(request& r) noexcept {
        if (r.may_be_plain() && writer_.write(r)) return true;
        submit_tracked(r);
        return false;
    }
    void submit_tracked(request& r) noexcept;
    /// While this holds, no request is plain, since each has to pass apart_calls::send().
    [[nodiscard]] bool tracks_all() const noexcept { return tracks_all_; }
    void set_tracks_all(bool on) noexcept { tracks_all_ = on; }
    /// For a command that starts now.
    [[nodiscard]] io::time_point default_deadline() {
        called(io::clock::now());
        return called_at() + settings().command_timeout;
    }
    /// When a single plain request was called. Exact if the observer wants commands.
    [[nodiscard]] io::time_point time_of_call(const request& r) const noexcept {
        return r.deadline() - time_allowed(r);
    }
    /// The number of the next command that starts.
    [[nodiscard]] std::uint64_t next_number() noexcept { return counters().commands + 1; }
    /// Whether all commands take effect once that would do harm otherwise.
    [[nodiscard]] bool runs_once() const noexcept { return settings().repeat == repeat_policy::exactly_once; }

    // --- its end, unless it gets a reply ---

    /// Fail a request that cannot start. Only refuse() adds the name of the command to the error.
    void refuse(request& r, const error& why) noexcept;
    void refuse_as_is(request& r, error why) noexcept;
    /// Fails a request that has started, and is in no queue.
    void fail(request& r, const error& why, executed ran) noexcept;
    /// The error that fail() gives it, which also says what its earlier attempts have done.
    [[nodiscard]] error failure_of(const request& r, const error& why, executed ran) const noexcept;
    /// As fail(), while the request is prepared. Both return false.
    bool refuse_started(request& r, const error& why) noexcept;
    bool refuse_argument(request& r, std::string why) {
        return refuse_started(r, {errc::invalid_argument, std::move(why)});
    }
    /// Ends a request in progress, wherever it is. A cancelled pop may end later: see give_up_request().
    void give_up(request& r, giving_up why) noexcept { give_up_request(*this, r, why); }
    void expire(request& r) noexcept { give_up(r, giving_up::expired); }
    /// The same if there is no memory for its next step. @param ran  whether its earlier attempts may have run
    void no_memory(request& r, executed ran) noexcept;
    /// Runs the next step of a request. If there is no memory for it, the request fails.
    template <class Step>
    void proceed(request& r, Step step) noexcept {
        try {
            step();
        } catch (const std::bad_alloc&) {
            no_memory(r, executed::no);
        }
    }
    /// Called before a request with a substitute gets its result. The substitute is destroyed later, since it is on the
    /// stack.
    void end_substitute(request& whole, const error* why) noexcept;
    /// Adds the command's name, its node and the number of attempts to an error.
    [[nodiscard]] error with_circumstances(const request& r, const error& why, executed ran) const noexcept;

    // --- for threads that wait: see leader_follower ---

    /// Runs `c` after the lock was released.
    void defer(completion& c) noexcept { turns_.defer(c); }
    void flush_soon() noexcept { turns_.flush_soon(); }
    [[nodiscard]] bool at_rest() const noexcept { return turns_.at_rest(); }
    /// Nothing but commands is in progress: a thread may read only its own connection.
    [[nodiscard, gnu::always_inline]] bool quiet() noexcept {
        return !dispatcher_.expects_answers() && !updater().busy() && order_.idle() && !authentication().has_pending();
    }
    /// Reads the replies that had arrived by this time, unless that has been done: it takes a system call for each
    /// connection that awaits one.
    /// @param only  nullptr: those of all requests
    void read_arrived(io::time_point by, const request* only = nullptr) noexcept;
    /// Runs the timers that are due.
    void run_timers(io::time_point now) noexcept;
    /// A timer or a thread that is later than this has not been running.
    static constexpr std::chrono::milliseconds too_late{20};
    [[nodiscard]] bool has_due(io::time_point now) noexcept { return !timers().empty() && timers().earliest() <= now; }

    // --- the client ---

    [[nodiscard]] stats statistics() const noexcept;
    [[nodiscard]] cache_stats cache_statistics() const {
        return cache() != nullptr ? cache()->statistics() : cache_stats{};
    }
    /// Corrects stats::commands for a request that stands for several commands of the user, or for none.
    void count_commands(std::int64_t more) noexcept { uncounted_ += more; }
    /// Gives the observer its monitor. Called before each new connection, not by the constructor, which may still
    /// throw.
    void introduce();
    /// Ends layout::undecided, or turns the client of a single server into that of a cluster. If it throws, nothing has
    /// changed. Otherwise the caller ends the connections that do not fit any more, and calls go_on_in_layout().
    void decide_layout(const detail::server_kind& servers);
    /// Whether it was made for a single server.
    [[nodiscard]] bool has_become_cluster() const noexcept { return has_become_cluster_; }
    /// The same, and it has no topology yet, or has never reached one of these nodes.
    [[nodiscard]] bool misses_found_cluster(std::span<const routing::node_id> nodes) const noexcept;
    /// The calls that have waited go on.
    void go_on_in_layout() noexcept;
    /// Ends every request with `client_closed` and refuses new ones. Pops that were sent may end later, and with their
    /// elements: see turn_runner::await_pops().
    void close() noexcept;
    /// The error for requests to a closed client.
    [[nodiscard]] error end_reason() const noexcept;
    /// Called in a forked child before fork() returns there. From then on, every request is refused. See fork.hpp.
    void became_inherited() noexcept;

    [[nodiscard]] request_events& request_listener() noexcept override { return recovery_; }
    [[nodiscard]] node_events& node_listener() noexcept override { return health_; }
    [[nodiscard]] exclusive_events& exclusive_listener() noexcept override { return exclusive_; }
    [[nodiscard]] bool is_sentinel(routing::node_id node) const noexcept override;

  private:
    // The request fails. A substitute that was never started must not stay in it: the owner may destroy the request
    // without the lock, or after the engine.
    void retire_substitute(request& r) noexcept;
    void confirm(request& write, reply_view reply) noexcept override { hooks::keep_reply(*this, write, reply); }
    void tell_end(request& r, const error* why) noexcept override;
    void resumed(io::time_point now) noexcept override;
    void end_turn(std::unique_lock<std::mutex>& lock) noexcept override { turns_.end_turn(lock); }

    call_clock times_;
    routing::retry_policy policy_;
    bool tracks_all_ = false;
    io::time_point all_read_at_ = io::time_point::min();  // when read_arrived() last began to read
    bool has_become_cluster_ = false;
    std::int64_t uncounted_ = 0;
    request_limits limits_;
    request_preparer preparer_{*this};
    request_dispatcher dispatcher_{*this};
    replica_reads reads_{*this};
    plain_features plain_{*this};
    plain_writer writer_{*this};
    request_order order_{*this};
    write_fences fences_{*this};
    known_topology topology_;
    node_connections nodes_{*this};
    apart_calls apart_{*this};
    exclusive_pool exclusive_{*this};
    node_health health_{*this};
    node_gate gate_{*this};
    request_recovery recovery_{*this};
    std::shared_ptr<feature_set> features_ = hooks::make_features(*this);
    std::unique_ptr<subscription_service> subscriptions_;
    turn_runner turns_{*this};  // destroyed before the parts that retired objects refer to
    std::atomic<detail::layout> published_layout_{layout()};
    std::shared_ptr<weak_engine> weak_ = std::make_shared<weak_engine>();
    fork_watch watch_{*this};  // the last member: the engine is complete before a fork can mark it
};

}  // namespace valkeyxx::clients
