// What the connections of one client share, and the interface by which they report events. The engine implements it;
// connections know nothing else of the engine.
#pragma once

#include <chrono>
#include <cstdint>
#include <memory>
#include <mutex>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "client/connection/admission.hpp"
#include "client/connection/authentication/authenticator.hpp"
#include "client/connection/catching.hpp"
#include "client/connection/connection_events.hpp"
#include "client/connection/reply_cache.hpp"
#include "client/connection/reporter.hpp"
#include "client/connection/request.hpp"
#include "client/connection/timer_queue.hpp"
#include "client/connection/watched_connections.hpp"
#include "io/address.hpp"
#include "io/clock.hpp"
#include "io/forward.hpp"
#include "io/tls.hpp"
#include "protocol/address_memory.hpp"
#include "protocol/connect_command.hpp"
#include "protocol/greeting_memory.hpp"
#include "protocol/peer_evidence.hpp"
#include "protocol/run_id_memory.hpp"
#include "routing/fanout/reach_rules.hpp"
#include "routing/question_memory.hpp"
#include "routing/replication/offset_memory.hpp"
#include "routing/results/refused_command.hpp"
#include "routing/router.hpp"

#include <valkeyxx/config.hpp>
#include <valkeyxx/detail/layout.hpp>
#include <valkeyxx/stats.hpp>

namespace valkeyxx::clients {

class connection;

enum class drive : std::uint8_t {
    by_loop,     ///< a thread runs the event loop all the time
    by_waiters,  ///< threads that wait for a command run the event loop; nothing runs between calls
};

/// What the connections of a client record about their node.
struct node_tally {
    // The node has refused the credentials. The client does not connect again before `until`.
    struct refusal {
        error why;
        io::clock::duration delay;
        io::time_point until;
    };
    std::optional<refusal> refused;
    // The same for connections that send READONLY. The user may lack only this right, which the others do not need.
    std::optional<refusal> refused_readonly;
    [[nodiscard]] std::optional<refusal>& refusal_of(bool readonly) noexcept {
        return readonly ? refused_readonly : refused;
    }
    std::uint64_t commands = 0;  // on connections that have ended
    std::uint64_t errors = 0;
    std::uint64_t reconnects = 0;
    std::uint64_t reads = 0;  // see node_stats::reads
    std::uint32_t open = 0;   // connections that are ready
    std::uint32_t most = 0;   // the highest value of `open` so far
};

/// What all connection attempts to a node share.
struct node_connect_state {
    protocol::address_memory<io::address> addresses;
    protocol::greeting_memory words;
    protocol::run_id_memory run_id;
    routing::question_memory questions;
    routing::offset_memory offsets;
    std::optional<bool> in_cluster;  ///< as the last reply to HELLO has said
    /// As the last handshake has found. nullopt: there was none.
    std::optional<protocol::peer_kind> peer;

    /// Whether this question of the client is not sent, since the node would close the connection.
    [[nodiscard]] bool withholds(command_id what, io::time_point now) const noexcept {
        return routing::is_optional_question(what) &&
               ((peer == protocol::peer_kind::proxy && words.is_strict()) || questions.withholds(what, now));
    }
};

class connection_context : public std::enable_shared_from_this<connection_context> {
  public:
    connection_context(const connection_context&) = delete;
    connection_context& operator=(const connection_context&) = delete;

    /// Holds the lock for one piece of work. At its end, completions run, and everything queued is written, or a
    /// turn is posted for that.
    class turn {
      public:
        explicit turn(connection_context& c) : context_{c}, lock_{c.mutex_} {}
        turn(const turn&) = delete;
        turn& operator=(const turn&) = delete;
        ~turn() { context_.end_turn(lock_); }

      private:
        connection_context& context_;
        std::unique_lock<std::mutex> lock_;
    };

    // --- what is shared; everything below requires the lock ---

    [[nodiscard]] std::mutex& mutex() noexcept { return mutex_; }
    [[nodiscard]] io::context& loop() noexcept { return loop_; }
    [[nodiscard]] const config& settings() const noexcept { return config_; }
    [[nodiscard]] drive driven() const noexcept { return drive_; }
    void set_drive(drive how) noexcept { drive_ = how; }
    /// Whether threads wait for replies, no matter which thread runs the event loop at the moment.
    [[nodiscard]] bool is_synchronous() const noexcept { return is_synchronous_; }
    [[nodiscard]] detail::layout layout() const noexcept { return servers_; }
    /// Whether calls wait until the seed has said what the layout is.
    [[nodiscard]] bool is_undecided() const noexcept { return servers_ == detail::layout::undecided; }
    /// Whether the client has made exactly one connection, apart from those that asked for the layout.
    [[nodiscard]] bool has_first_connection() const noexcept { return stats_.connects == connects_for_layout_ + 1; }
    /// Whether a connection to the node has ever been ready.
    [[nodiscard]] bool has_connected_to(routing::node_id node) const noexcept {
        return node < tallies_.size() && tallies_[node].most != 0;
    }
    /// Whether there is one primary, which gets all commands except reads from replicas.
    [[nodiscard]] bool one_shard() const noexcept { return servers_ != detail::layout::cluster; }
    /// Whether it is the client of a single server, which works on a whole cluster once it meets a node of one.
    [[nodiscard]] bool may_become_cluster() const noexcept {
        return servers_ == detail::layout::one_server && !config_.never_cluster;
    }
    /// Whether sentinels name the primary.
    [[nodiscard]] bool uses_sentinel() const noexcept { return servers_ == detail::layout::service; }
    [[nodiscard]] routing::other_nodes other_nodes() const noexcept {
        using enum routing::other_nodes;
        return !one_shard() ? of_cluster : uses_sentinel() || !config_.replicas.empty() ? replicas : none;
    }
    [[nodiscard]] bool closed() const noexcept { return closed_; }
    /// Whether the client belongs to the parent process, and this is a forked child. Does not require the lock.
    [[nodiscard]] bool inherited() const noexcept { return inherited_; }

    [[nodiscard]] routing::router& router() noexcept { return router_; }
    [[nodiscard]] const routing::router& router() const noexcept { return router_; }
    [[nodiscard]] timer_queue& timers() noexcept { return timers_; }
    /// When the client was last called.
    [[nodiscard]] io::time_point called_at() const noexcept { return called_at_; }
    void called(io::time_point now) noexcept {
        if (now - std::exchange(called_at_, now) > long_rest) [[unlikely]]
            resumed(now);
    }
    /// A client that was not called for longer may not have run its event loop either.
    static constexpr std::chrono::milliseconds long_rest{100};
    /// A connection that was idle for longer is checked before it is used. A server takes at least this time to
    /// restart.
    static constexpr std::chrono::milliseconds rest{5};
    [[nodiscard]] stats& counters() noexcept { return stats_; }
    [[nodiscard]] watched_connections& watched() noexcept { return watched_; }
    [[nodiscard]] reporter& report() noexcept { return reporter_; }
    [[nodiscard]] const reporter& report() const noexcept { return reporter_; }
    /// Counts an exception of user code that is not passed on.
    void user_code_threw() noexcept { ++*thrown_; }
    [[nodiscard]] authenticator& authentication() noexcept { return authenticator_; }
    /// The client-side cache; nullptr: not enabled.
    [[nodiscard]] reply_cache* cache() const noexcept { return cache_.get(); }
    /// The commands of config::on_connect.
    [[nodiscard]] std::span<const protocol::connect_command> connect_commands() const noexcept {
        return connect_commands_;
    }
    /// The TLS settings of connections to the node; nullptr: no TLS.
    [[nodiscard]] io::tls_context* tls_of(routing::node_id node) noexcept {
        auto& tls = config_.sentinel_tls && is_sentinel(node) ? sentinel_tls_ : tls_;
        return tls ? &*tls : nullptr;
    }
    /// Created on first use. The reference is valid until the tally of another node is requested.
    [[nodiscard]] node_tally& tally(routing::node_id node) {
        if (node >= tallies_.size()) tallies_.resize(router_.known_nodes());
        return tallies_[node];
    }
    /// Nodes with one address share it. The reference is valid until the state of another node is requested.
    [[nodiscard]] node_connect_state& connect_state_of(routing::node_id node) {
        if (node >= connect_states_.size()) connect_states_.resize(router_.known_nodes());
        return connect_states_[router_.address_of(node)];
    }
    [[nodiscard]] routing::node_dialling& dialling_of(routing::node_id node) noexcept {
        return router_.status(node).dialling();
    }
    /// Since when attempts to connect fail, at any node.
    [[nodiscard]] topology::outage_clock& connect_failures() noexcept { return connect_failures_; }
    /// How many connections to the node are ready.
    [[nodiscard]] std::size_t open_connections(routing::node_id node) const noexcept {
        return node < tallies_.size() ? tallies_[node].open : 0;
    }
    /// The time from the call of a request to its deadline, without the time for which it may block.
    [[nodiscard]] io::clock::duration time_allowed(const request& r) const noexcept {
        return r.own().has_limit() ? r.own().within() : settings().command_timeout;
    }
    /// The time limit for connecting to the node.
    [[nodiscard]] std::chrono::milliseconds connect_timeout_of(routing::node_id node) const noexcept {
        const auto of_sentinels = config_.sentinel_connect_timeout;
        return of_sentinels.count() != 0 && is_sentinel(node) ? of_sentinels : config_.connect_timeout;
    }
    /// Records that a node has refused the configured credentials.
    /// @param readonly  on a connection that sends READONLY
    void refused(routing::node_id node, bool readonly, const error& why, io::time_point now);
    /// Why the client does not connect to the node now; nullptr: it may connect.
    [[nodiscard]] const error* refusal_of(routing::node_id node, io::time_point now, bool readonly = false) {
        const auto& known = tally(node).refusal_of(readonly);
        return known && now < known->until ? &known->why : nullptr;
    }

    // --- the engine ---

    [[nodiscard]] virtual request_events& request_listener() noexcept = 0;
    [[nodiscard]] virtual node_events& node_listener() noexcept = 0;
    [[nodiscard]] cache_events& cache_listener() noexcept { return *cache_listener_; }
    /// Called once, while the engine is constructed.
    void set_cache_listener(cache_events& who) noexcept { cache_listener_ = &who; }
    [[nodiscard]] virtual exclusive_events& exclusive_listener() noexcept = 0;
    /// Whether the node is a sentinel. Sentinels have their own users and passwords.
    [[nodiscard]] virtual bool is_sentinel(routing::node_id node) const noexcept = 0;

    // --- events of requests ---

    /// Called before the owner gets the result. @param why  nullptr: there is a reply
    void finished(request& r, const error* why) noexcept {
        if (r.room.counted) admission_.leave(r.wire_size());
        if (!r.at_end.empty()) {
            if (r.at_end.has_other_than(on_end::leave_timers)) [[unlikely]]
                tell_end(r, why);
            if (!r.has_own_clock()) timer_queue::remove(r);
        }
        r.move_to(request::place::nowhere);
    }

    // Not virtual, since every command takes this path.
    void replied(request& r, reply_view reply) {
        if (r.order.entry != nullptr && request_listener().has_overtaken(r, reply)) [[unlikely]]
            return;
        if (reply.is_error()) [[unlikely]] {
            request_listener().rejected(r, reply.text());
        } else if (r.is_wrapped()) [[unlikely]] {
            replied_wrapped(r, reply);
        } else if (const auto& parts = r.wire.transaction;
                   parts && parts->refusal && routing::lacks_commands(reply, parts->replies)) [[unlikely]] {
            request_listener().unreadable(r, routing::ran_without(r.bytes(), parts->refused, *parts->refusal));
        } else if (r.is_confirmed()) [[unlikely]] {
            confirm(r, reply);
        } else {
            finished(r, nullptr);
            r.on_reply(reply);
        }
    }
    /// The same for a wrapped_command, whose reply may contain a refusal.
    void replied_wrapped(request& r, reply_view result) noexcept;
    /// The same for a long bulk string whose memory the result may take over.
    void replied(request& r, std::string text) {
        if (r.is_confirmed() || r.order.entry != nullptr || r.fills_buffer())
            return replied(r, reply_view{detail::text_reply{text}});
        finished(r, nullptr);
        r.on_text(std::move(text));
    }
    /// Whether this question of the client is sent alone: see routing::question_memory.
    [[nodiscard]] bool goes_alone(command_id what, routing::node_id node) {
        const bool has_users = router().ready() && !is_sentinel(node);
        const bool is_untried = layout() == detail::layout::one_server || (has_users && !any_node_.has_reply(what));
        return connect_state_of(node).questions.goes_alone(what, is_untried);
    }
    /// The node has replied to such a question, if only with an error.
    void note_reply(command_id what, routing::node_id node) {
        connect_state_of(node).questions.replied(what);
        any_node_.replied(what);
    }
    /// Plain requests have got their replies.
    /// @param bytes  size of the requests
    void answered(std::size_t requests, std::size_t bytes) noexcept { admission_.leave(requests, bytes); }
    /// The number of bytes has changed that belong to commands that were given up, but still wait to be sent.
    void abandoned_bytes_changed(std::size_t before, std::size_t now) noexcept {
        admission_.abandoned_bytes_changed(before, now);
    }

  protected:
    /// @param seed  for all random choices; 0: a different one each time
    connection_context(io::context& loop, config settings, detail::layout servers, drive how, std::uint64_t seed);
    ~connection_context() = default;

    [[nodiscard]] admission& client_limit() noexcept { return admission_; }
    /// The counters, with the exceptions of user code.
    [[nodiscard]] stats counted() const noexcept;
    /// From now on the client is closed, and admits no request. False: it was closed before.
    [[nodiscard]] bool begin_to_close() noexcept;
    /// The same in a forked child. The observer and the cache belong to the parent, and nothing is ever destroyed.
    void inherit() noexcept;

    /// See engine::decide_layout().
    void set_layout(detail::layout servers);

    /// The first call after a long_rest is about to start its commands.
    virtual void resumed(io::time_point now) noexcept = 0;
    virtual void end_turn(std::unique_lock<std::mutex>& lock) = 0;
    /// The reply to a confirmed write has arrived, and is no error.
    virtual void confirm(request& write, reply_view reply) noexcept = 0;
    /// Does what request::at_end says, except for the timers.
    virtual void tell_end(request& r, const error* why) noexcept = 0;

  private:
    // Sets what depends on the layout.
    void follow_layout(routing::router::remap remap) noexcept;
    // A user who allows one shard the whole limit wants no room kept for others.
    [[nodiscard]] bool keeps_room_for_shards() const noexcept {
        return !one_shard() && config_.max_in_flight_per_shard < config_.max_in_flight;
    }

    std::mutex mutex_;
    io::context& loop_;
    exception_count thrown_ =
        std::make_shared<exception_count::element_type>(0);  // by functions of the user in `config_`
    config config_;
    std::size_t given_per_shard_ = config_.max_in_flight_per_shard;
    std::size_t given_bytes_per_shard_ = config_.max_bytes_in_flight_per_shard;
    detail::layout servers_;
    drive drive_;
    const bool is_synchronous_;
    std::vector<protocol::connect_command> connect_commands_;
    std::optional<io::tls_context> tls_;
    std::optional<io::tls_context> sentinel_tls_;
    routing::router router_;
    timer_queue timers_;
    io::time_point called_at_{};
    watched_connections watched_;
    admission admission_;
    stats stats_;
    std::uint64_t connects_for_layout_ = 0;
    reporter reporter_{config_, router_, *thrown_};
    authenticator authenticator_{*this};
    std::unique_ptr<reply_cache> cache_;
    cache_events* cache_listener_ = nullptr;
    std::vector<node_tally> tallies_;                 // by node
    std::vector<node_connect_state> connect_states_;  // by node
    topology::outage_clock connect_failures_;
    bool closed_ = false;
    bool inherited_ = false;
    struct {
        std::shared_ptr<connection_context> self;
        std::unique_ptr<reply_cache> cache;
    } of_parent_;
    routing::question_memory any_node_;
};

}  // namespace valkeyxx::clients
