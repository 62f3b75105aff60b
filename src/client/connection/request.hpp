// A command from its call to its result. Its owner is a public client class, which keeps it alive until then.
// Subclasses say where the result goes.
//
// Nearly all commands are written to a ready connection, and get a scalar reply. To keep track of them would cost more
// than the rest of the work. So a request is *plain* at first, if it can be: it has no routing state, no timer of its
// own, and is in no queue. request_events::track() gives it these when anything else happens: an error, a long or
// nested reply, a lost connection, a deadline, cancellation, or when gaps are closed. A *tracked* request never becomes
// plain again.
#pragma once

#include <algorithm>
#include <cassert>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include <boost/intrusive/list.hpp>

#include "base/flag_set.hpp"
#include "client/connection/request_holder.hpp"
#include "client/connection/retired.hpp"
#include "client/connection/timer_queue.hpp"
#include "command_core/table.hpp"
#include "features/blocking/blocking_call.hpp"
#include "routing/apart/lease_reason.hpp"
#include "routing/plain_rule.hpp"
#include "routing/reads/key_reach.hpp"
#include "routing/reads/read_reason.hpp"
#include "routing/retry/attempt.hpp"
#include "routing/retry/timeout_error.hpp"

#include <valkeyxx/command.hpp>
#include <valkeyxx/detail/text_reply.hpp>
#include <valkeyxx/slot.hpp>
#include <valkeyxx/value.hpp>

namespace valkeyxx::clients {

class call_leases;
class connection;
class engine;
class order_entry;
class session_binding;
class wrapped_command;
struct unread_replies;

/// The sender of commands that take effect in their order within a slot: those of one pipeline, or of several that
/// follow each other.
struct caller {
    std::uint32_t once = 0;               ///< how many of its calls are in the once_order
    std::uint32_t awaiting_topology = 0;  ///< how many of its commands are in the topology_queue
    bool has_begun = false;               ///< it has started commands
};

/// How recent the topology must be for a request.
struct topology_need {
    io::time_point since;   ///< it must have been requested at this time or later
    bool or_known = false;  ///< if a refresh fails, the known one will do
    bool demanded = false;  ///< by the user: also if config::auto_refresh is off
};

/// The requests that are sent in place of one that is not sent itself.
class substitute : public retirable<std::unique_ptr<substitute>> {
  public:
    substitute() = default;
    substitute(const substitute&) = delete;
    substitute& operator=(const substitute&) = delete;
    virtual ~substitute() = default;

    /// Whether they cannot start before the client has its first topology.
    [[nodiscard]] virtual bool needs_topology() const noexcept { return true; }
    /// nullopt: any topology will do.
    [[nodiscard]] virtual std::optional<topology_need> needs() const noexcept { return std::nullopt; }
    /// Starts them. Requires such a topology.
    virtual void start() = 0;
    /// Ends all of them that have no result.
    virtual void give_up(giving_up why) noexcept = 0;
    /// The whole request has another deadline.
    virtual void postpone(io::time_point deadline) noexcept = 0;
    /// Whether is_unnoticed() holds for all of them.
    [[nodiscard]] virtual bool unnoticed() const noexcept = 0;
    /// A connection on which one of them is in flight, and which a thread may read by itself; otherwise nullptr.
    [[nodiscard]] virtual connection* awaited() const noexcept { return nullptr; }
};

/// What the caller demands of a request. One without any of these is sent without further checks.
enum class demand : std::uint8_t {
    own_target = 1,     ///< it has a node, a shard or a session
    primary = 2,        ///< the primary answers, even if the command only reads
    replica = 4,        ///< a replica answers a read, even if the client otherwise reads from primaries
    no_redirects = 8,   ///< MOVED and ASK are returned as errors
    own_options = 16,   ///< request::own() is set
    exactly_once = 32,  ///< it takes effect exactly once
    for_group = 64,     ///< it is sent for several commands, whose owners tell the observer of them
    leased = 128,       ///< request::leases() is set
};

/// What the engine has to do when a request ends; mostly nothing.
enum class on_end : std::uint8_t {
    leave_timers = 1,     ///< the engine checks its deadline
    tell_observer = 2,    ///< the observer gets its end
    tell_cache = 4,       ///< it has changed keys, or others may wait for it: see joined_reads
    tell_order = 8,       ///< it has an order_entry
    tell_node = 16,       ///< it is the probe of its node: see node_gate
    tell_read = 32,       ///< replicas were allowed to answer it: see replica_reads
    tell_own_write = 64,  ///< later reads must see it: see replica_reads
};

using routing::wait_reason;

class request : public timed,
                public boost::intrusive::list_base_hook<boost::intrusive::link_mode<boost::intrusive::safe_link>> {
  public:
    /// Where the request is.
    enum class place : std::uint8_t {
        nowhere,      ///< with its owner, or with the code that decides its next step
        plain,        ///< written without being tracked
        substituted,  ///< its substitute is in progress: the parts of a split command, for example
        queued,       ///< at a connection that is not ready
        in_flight,    ///< written, or about to be
        held,         ///< in the container of holder()
    };

    /// The replies to MULTI and to the commands after it, which arrive before that to EXEC.
    struct transaction_replies {
        std::uint32_t replies = 0;           ///< due before the reply to EXEC
        std::uint32_t before = 0;            ///< those of them whose commands were written together with EXEC
        bool multi_refused = false;          ///< then the server runs the commands after it immediately
        std::optional<std::string> refusal;  ///< the first error
        std::uint32_t refused = 0;           ///< the index of the command that got it; 0 is MULTI
    };

    // The state of a request in progress, by the part of the engine that keeps it. Owners do not use it.

    /// Kept by its connection.
    struct wire_state {
        connection* on = nullptr;  ///< the connection that it was last given to
        std::unique_ptr<transaction_replies> transaction;
        std::unique_ptr<features::blocking_call> blocking;  ///< for a user's command that blocks, if the table knows it
    };
    /// Where it may go, and what has happened to it so far.
    struct route_state {
        [[gnu::always_inline]] route_state() = default;

        routing::attempt attempt;
        std::optional<error> last_error;                  ///< why the last attempt failed
        std::unique_ptr<clients::substitute> substitute;  ///< set if the request is not sent itself
        session_binding* session = nullptr;
        call_leases* leases = nullptr;
        detail::call_options own;  ///< read it with request::own()
        routing::node_id pinned = routing::no_node;
        routing::node_id shard = routing::no_node;
        base::flag_set<demand> demands;
        bool by_reader = false;  ///< if pinned: on the connection for reads from replicas
        bool asking = false;     ///< it waits for a connection, and needs ASKING there
        routing::read_reason read = routing::read_reason::none;
    };
    /// Which requests it must not overtake, and where it waits.
    struct order_state {
        clients::caller* caller = nullptr;  ///< nullptr: its order does not matter
        order_entry* entry = nullptr;       ///< nullptr: it has not waited, and request_order does not follow it
        routing::node_id waits_for = routing::no_node;  ///< the node for which its holder keeps it
        bool named : 1 = false;  ///< it takes effect once under a user's name, so another call may have run it
        bool has_unnamed_keys : 1 = false;  ///< for the cache: see features::changed_keys::unnamed
        bool follows_write : 1 = false;     ///< for the cache: a write of the client for its keys is in progress
        bool may_arrive : 1 = false;        ///< an earlier attempt was on a connection that the client has closed
        bool after_multi : 1 = false;       ///< of its session: the server only queues it
        bool shares_request : 1 = false;    ///< it may be sent together with other calls: see gathered_writes
        bool was_overtaken : 1 = false;     ///< as its order_entry, when it has ended
        bool was_early : 1 = false;         ///< it was last refused before an earlier call that had to be sent again
        routing::detour detour = routing::detour::none;           ///< whether it passes a large transfer
        routing::key_reach writes = routing::key_reach::nothing;  ///< with on_end::tell_own_write
    };
    /// How it has waited in the client.
    struct wait_state {
        std::uint32_t left_ms = 0;        ///< until its deadline, when it was written after a wait
        std::uint16_t failed_probes = 0;  ///< the count of its node when it began to wait: see retry_queue
        wait_reason reason = wait_reason::none;
        bool has_run : 1 = false;       ///< it has had a reply, and has waited for replicas
        bool is_cancelled : 1 = false;  ///< but it waits for the element that it may have taken: see pop_ending
    };

    /// For the observer.
    struct trace_state {
        io::time_point began{};
        void* started = nullptr;  ///< the observer's value for it
    };
    /// For the client's limits.
    struct room_state {
        bool counted = false;          ///< it counts towards them
        bool waits : 1 = false;        ///< for room, whatever config::when_full says
        bool began_plain : 1 = false;  ///< then only its bytes count: its connection had sent the text of its script
    };

    /// The result of a tracked request. One of these is called, under the engine's lock. It runs no code of the user
    /// but decoders.
    virtual void on_reply(reply_view reply) noexcept = 0;
    virtual void on_error(error why) noexcept = 0;
    /// In place of on_reply(), for a long bulk string whose memory the result may take over.
    virtual void on_text(std::string text) noexcept { on_reply(detail::text_reply{text}); }

    /// For requests to several nodes: the reply of each, before on_reply(). `node` is the address that the client uses.
    virtual void on_part(const endpoint& /*node*/, reply_view /*reply*/) noexcept {}
    virtual void on_part_error(const endpoint& /*node*/, error /*why*/) noexcept {}

    /// The observer's value for what this request is part of: see started_command::whole.
    [[nodiscard]] virtual void* whole_started() noexcept { return nullptr; }
    /// Requires is_wrapped().
    [[nodiscard]] virtual wrapped_command* wrapped() const noexcept { return nullptr; }
    /// The requests whose attempts the observer is told of in place of this one's.
    [[nodiscard]] virtual std::span<request* const> stands_for() const noexcept { return {}; }

    /// With demand::for_group: the bytes of one of its commands; empty after the last one.
    [[nodiscard]] virtual std::string_view grouped(std::size_t /*nth*/) const noexcept { return {}; }

    /// What take_replies() has taken.
    struct taken {
        std::size_t replies = 0;
        std::size_t bytes = 0;          ///< of these replies
        std::size_t request_bytes = 0;  ///< of the requests that they belong to
    };
    /// For a plain request, in place of on_reply(): takes its reply, and perhaps those of the plain requests after it.
    /// Stops before a reply that is incomplete, an error, or neither a scalar nor a short array of them. A single
    /// synchronous call takes only scalars, and an asynchronous one nothing that the user's decoder may get. The
    /// requests may be gone when this returns.
    virtual taken take_replies(const unread_replies& /*offered*/) noexcept { return {}; }
    /// In place of on_reply(), for a request that gets a cached reply before it is tracked.
    virtual void take_cached(reply_view reply) noexcept { on_reply(reply); }
    /// A plain request on this connection is about to be tracked. A part of a pipeline sets its command only now.
    virtual void before_tracking(const connection& /*on*/) noexcept {}
    /// Whether routing::may_be_plain() holds, it has no target, and it has take_replies().
    [[nodiscard]] bool may_be_plain() const noexcept {
        if (route.demands.empty() && detail::is_plain(facts_, {})) [[likely]]
            return takes_replies_;
        return takes_replies_ && !route.demands.has_other_than(demand::own_options) && !route.substitute &&
               routing::may_be_plain(facts_, own(), memory_);
    }

    /// Sets the command. The bytes belong to the owner, and must outlive the request.
    void set_command(std::string_view bytes, const command_facts& facts) noexcept {
        bytes_ = bytes;
        facts_ = facts;
    }
    [[nodiscard]] std::string_view bytes() const noexcept { return bytes_; }
    /// The command refers to this memory of its caller, if it is not nullptr. Then only a script call is plain.
    void set_memory(const detail::caller_memory* memory) noexcept {
        memory_ = memory;
        if (memory != nullptr && !memory->script) takes_replies_ = false;
    }
    [[nodiscard]] const detail::caller_memory* memory() const noexcept { return memory_; }
    /// Whether bytes() lack a borrowed value.
    [[nodiscard]] bool borrows() const noexcept { return memory_ != nullptr && !memory_->value.empty(); }
    /// The size of bytes() with that value, or with the text of its script.
    [[nodiscard]] std::size_t whole_size() const noexcept {
        return memory_ == nullptr ? bytes_.size() : bytes_.size() + memory_->added;
    }
    /// What counts for the client's limits. It does not change while the request is counted.
    [[nodiscard]] std::size_t wire_size() const noexcept {
        return memory_ == nullptr || room.began_plain ? bytes_.size() : whole_size();
    }
    /// What its last attempt has written.
    [[nodiscard]] std::size_t sent_size() const noexcept {
        return facts_.how == handling::script && !route.attempt.has_sent_script() ? bytes_.size() : whole_size();
    }
    /// Its last attempt had the text of a script, and not only the digest.
    [[nodiscard]] bool has_sent_whole_script() const noexcept {
        return (facts_.how == handling::script || is_wrapped()) && route.attempt.has_sent_script();
    }
    /// Requires handling::script.
    [[nodiscard]] const detail::shared_script& script() const noexcept { return memory_->script; }
    /// Whether its reply belongs in the buffer of memory(). Not so for a part, whose reply may not be the result.
    [[nodiscard]] bool fills_buffer() const noexcept { return memory_ != nullptr && memory_->buffer && !part_; }
    /// Requires fills_buffer().
    [[nodiscard]] std::span<char> buffer() const noexcept { return memory_->buffer.value_or(std::span<char>{}); }
    [[nodiscard]] const command_facts& facts() const noexcept { return facts_; }
    /// For what is found out after the submission.
    [[nodiscard]] command_facts& facts() noexcept { return facts_; }
    /// The name in errors; empty if there is no command yet.
    [[nodiscard]] std::string name() const {
        return facts_.info == nullptr ? std::string{} : request_name(*facts_.info, bytes_);
    }
    /// For a transaction: the number of commands between MULTI and EXEC.
    void set_inner_commands(std::uint32_t count) {
        wire.transaction = std::make_unique<transaction_replies>();
        wire.transaction->replies = count + 1;
    }
    [[nodiscard]] std::uint32_t inner_commands() const noexcept { return wire.transaction->replies - 1; }

    /// The substitute has a route of its own, so the keys of this request no longer choose a node.
    void substitute_by(std::unique_ptr<clients::substitute> other) noexcept {
        route.substitute = std::move(other);
        facts_.route = key_route::any;
    }
    /// Sends it only to this node.
    /// @param reading  on the connection for reads from replicas
    void pin(routing::node_id only, bool reading = false) noexcept {
        route.pinned = only;
        route.by_reader = reading;
        route.demands.add(demand::own_target);
    }
    /// Sends it to the primary of this node's shard, whatever the command's keys are.
    void lead_to_shard_of(routing::node_id member) noexcept {
        route.shard = member;
        facts_.route = key_route::any;
        route.demands.add(demand::own_target);
    }
    /// Runs it on the connection of a session, which must outlive the request.
    void run_on(session_binding& session) noexcept {
        route.session = &session;
        route.demands.add(demand::own_target);
    }
    /// Sends it on the connections of its call, which must outlive the request.
    void run_on(call_leases& leases) noexcept {
        route.leases = &leases;
        route.demands.add(demand::leased);
    }
    void ask_for_call() noexcept { author_ = author::client_for_call; }
    void insist_on_primary() noexcept { route.demands.add(demand::primary); }
    void prefer_replica() noexcept {
        route.demands.remove(demand::primary);  // of command::read() for a command that is no read
        route.demands.add(demand::replica);
    }
    void refuse_redirects() noexcept { route.demands.add(demand::no_redirects); }
    void set_own(const detail::call_options& options) noexcept {
        route.own = options;
        route.demands.add(demand::own_options);
    }
    /// As command::confirmed_by().
    void need_replicas(int count) noexcept {
        route.own = own();
        route.own.set_replicas(count);
        route.demands.add(demand::own_options);
    }

    [[nodiscard]] bool is_confirmed() const noexcept { return wants(demand::own_options) && route.own.replicas() != 0; }
    [[nodiscard]] bool wants(demand what) const noexcept { return route.demands.has(what); }
    /// What its command says about its own execution.
    [[nodiscard]] detail::call_options own() const noexcept {
        return wants(demand::own_options) ? route.own : detail::call_options{};
    }
    [[nodiscard]] session_binding* session() const noexcept { return route.session; }
    [[nodiscard]] call_leases* leases() const noexcept { return route.leases; }
    /// Why it does not use the shared connection. Set before it is routed.
    [[nodiscard]] routing::lease_reason lease_reason() const noexcept { return lease_reason_; }
    void set_lease_reason(routing::lease_reason why) noexcept { lease_reason_ = why; }
    [[nodiscard, gnu::always_inline]] const routing::lease_terms& terms() const noexcept {
        return routing::terms_of(lease_reason_);
    }
    /// False for a query that the client sends for itself.
    [[nodiscard]] bool is_from_user() const noexcept { return author_ != author::client; }
    /// Whether the client has chosen the command: such a query, or what a call of the user asks about a node.
    [[nodiscard]] bool is_question() const noexcept { return author_ != author::user; }
    /// Whether it is a wrapped_command. The server keeps the order of such requests of one caller: see once_order.
    [[nodiscard]] bool is_wrapped() const noexcept { return facts_.how == handling::once_script; }
    /// Whether it is sent for another request.
    [[nodiscard]] bool is_part() const noexcept { return part_; }
    [[nodiscard]] bool has_caller() const noexcept { return order.caller != nullptr; }

    /// Numbers are given in the order of submission.
    [[nodiscard]] std::uint64_t number() const noexcept { return number_; }
    void set_number(std::uint64_t number) noexcept { number_ = number; }

    [[nodiscard]] io::time_point deadline() const noexcept { return deadline_; }
    void set_deadline(io::time_point deadline) noexcept { deadline_ = deadline; }
    /// The same while it is in progress. Requires has_own_clock().
    void postpone(io::time_point deadline) noexcept {
        deadline_ = deadline;
        if (route.substitute) route.substitute->postpone(deadline);
    }
    /// Whether its owner checks the deadline.
    [[nodiscard]] bool has_own_clock() const noexcept { return !at_end.has(on_end::leave_timers); }

    [[nodiscard]] place where() const noexcept { return place_; }
    /// For every place but `held`.
    void move_to(place next) noexcept { place_ = next; }
    void move_to(request_holder& next) noexcept {
        place_ = place::held;
        holder_ = &next;
    }
    /// Requires place::held.
    [[nodiscard]] request_holder& holder() const noexcept { return *holder_; }
    [[nodiscard]] bool is_held_by(const request_holder& one) const noexcept {
        return place_ == place::held && holder_ == &one;
    }
    /// Whether it is held, and has come exactly so far.
    [[nodiscard]] bool is_held(send_progress stage) const noexcept {
        return place_ == place::held && holder_->how_far() == stage;
    }
    /// nullptr if it is not in flight, and does not wait for replicas.
    [[nodiscard]] connection* in_flight_on() const noexcept {
        if (place_ == place::plain || place_ == place::in_flight) [[likely]]
            return wire.on;
        if (is_held(send_progress::answered)) return wire.on;
        return place_ == place::substituted ? route.substitute->awaited() : nullptr;
    }

    /// The observer's value for it; nullptr: there is none.
    [[nodiscard]] void* started() const noexcept { return at_end.has(on_end::tell_observer) ? trace.started : nullptr; }
    /// Whether an earlier attempt has lost its reply.
    [[nodiscard]] bool may_have_run_before() const noexcept { return route.attempt.may_have_run(); }
    /// Whether the server may have recorded the result of such an attempt.
    [[nodiscard]] bool may_have_record() const noexcept { return is_wrapped() && may_have_run_before(); }
    /// For a request that waits for a connection to this node: whether another one serves its slot by now.
    [[nodiscard]] bool is_for_other_node(const routing::router& router, routing::node_id awaited) const noexcept {
        const routing::attempt& tried = route.attempt;
        return tried.has_slot() && !tried.reads() && !route.asking && router.primary(tried.slot()) != awaited;
    }
    /// In on_reply(): the node that has replied.
    [[nodiscard]] routing::node_id answered_by() const noexcept { return route.attempt.at(); }

  protected:
    /// @param own_clock  the owner checks the deadline itself and calls engine::expire()
    [[gnu::always_inline]] request(engine& e, bool own_clock) noexcept : request{own_clock} { engine_ = &e; }
    [[gnu::always_inline]] explicit request(bool own_clock) noexcept {
        if (!own_clock) at_end.add(on_end::leave_timers);
    }
    [[gnu::always_inline]] ~request() override = default;

    /// It has take_replies(), and its bytes are those of an encoded_command.
    void allow_plain() noexcept { takes_replies_ = true; }
    /// For a request that is used again, or that gets its engine later. Requires place::nowhere.
    void prepare(engine& e) noexcept {
        assert(place_ == place::nowhere && order.entry == nullptr);
        engine_ = &e;
        wire.transaction.reset();
        wire.blocking.reset();
        route.last_error.reset();
        route.substitute.reset();
        route.leases = nullptr;
        lease_reason_ = routing::lease_reason::none;
        route.read = routing::read_reason::none;
        order.detour = routing::detour::none;
        route.demands.keep_only(demand::own_target);
        order.named = order.may_arrive = order.after_multi = order.follows_write = order.shares_request = false;
        order.was_overtaken = order.was_early = false;
        waited = {};
        at_end.remove(on_end::tell_node);
        room.counted = room.began_plain = false;
    }
    /// It is sent for the request with this number.
    void become_part(std::uint64_t number) noexcept {
        part_ = true;
        number_ = number;
    }
    void become_query() noexcept { author_ = author::client; }
    void set_owner(engine& e) noexcept { engine_ = &e; }
    [[nodiscard]] engine& owner() const noexcept { return *engine_; }

  private:
    enum class author : std::uint8_t { user, client_for_call, client };

    void on_due(io::time_point now) noexcept override;

    engine* engine_ = nullptr;
    std::string_view bytes_;
    command_facts facts_;
    const detail::caller_memory* memory_ = nullptr;
    request_holder* holder_;  // set by move_to(); a plain request does not pay for a value
    std::uint64_t number_ = 0;
    io::time_point deadline_{};
    place place_ = place::nowhere;
    bool part_ = false;
    bool takes_replies_ = false;
    author author_ = author::user;
    routing::lease_reason lease_reason_ = routing::lease_reason::none;

  public:
    base::flag_set<on_end> at_end;
    room_state room;
    /// Its position in the container that where() names. Only that container sets it. After the reply,
    /// it is still the position on the connection, until the request enters another container.
    std::uint64_t position = 0;
    wire_state wire;
    wait_state waited;
    trace_state trace;
    route_state route;
    order_state order;
};

}  // namespace valkeyxx::clients
