// A command in progress, as the engine sees it. Its owner is a public client class, which keeps it alive until it has
// the result.
#pragma once

#include <algorithm>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include <boost/intrusive/list.hpp>

#include "client/connection/retired.hpp"
#include "client/connection/timer_queue.hpp"
#include "command/table.hpp"
#include "routing/blocking/blocking_call.hpp"
#include "routing/exactly_once/once_script.hpp"
#include "routing/retry/attempt.hpp"

#include <valkeyxx/command.hpp>
#include <valkeyxx/detail/text_reply.hpp>
#include <valkeyxx/slot.hpp>
#include <valkeyxx/value.hpp>

namespace valkeyxx::clients {

class bare_requests;
class connection;
class engine;
class exclusive_pool;
class session_binding;
class scatter;
class once_call;
class once_order;
class replica_wait;
class retry_queue;
class topology_gate;

/// The sender of commands that take effect in their order within a slot: those of one pipeline, or of several that
/// follow each other.
struct caller {
    std::uint64_t since = 0;              ///< the number of its first command; 0: none yet
    std::uint32_t waiting = 0;            ///< how many of its commands wait for a retry, or for others of this caller
    std::uint32_t once = 0;               ///< how many of its calls in a once_order have no result yet
    std::uint32_t awaiting_topology = 0;  ///< how many of its commands are in the topology_gate
    /// The number of its last write whose deadline has passed after it was sent; 0: none. The server may still run it.
    std::uint64_t timed_out = 0;
    std::uint16_t timed_out_slot = 0;  ///< slot_count: there are such writes for several slots

    /// @param slot  slot_count: several
    void has_timed_out(std::uint64_t number, std::uint16_t slot) noexcept {
        timed_out_slot = timed_out == 0 || timed_out_slot == slot ? slot : slot_count;
        timed_out = std::max(timed_out, number);
    }
    /// Whether such a write may have run after the command with this number, for the same slot.
    [[nodiscard]] bool may_have_written_after(std::uint64_t number, std::uint16_t slot) const noexcept {
        return number < timed_out && (timed_out_slot == slot || timed_out_slot == slot_count || slot == slot_count);
    }
};

/// Why a request is given up by its owner.
enum class giving_up : std::uint8_t {
    expired,    ///< the deadline has passed: something may be wrong with the node or the connection
    cancelled,  ///< the caller does not need it any more, which says nothing about the node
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

    /// nullopt: any topology will do.
    [[nodiscard]] virtual std::optional<topology_need> needs() const noexcept { return std::nullopt; }
    /// Starts them. Requires such a topology.
    virtual void start() = 0;
    /// Ends all of them that have no result.
    virtual void give_up(giving_up why) noexcept = 0;
    /// The whole request has another deadline.
    virtual void postpone(io::time_point deadline) noexcept = 0;
    /// Whether engine::unnoticed() holds for all of them.
    [[nodiscard]] virtual bool unnoticed() const noexcept = 0;
    /// The connection on which the only one is in flight; nullptr: there are several, or it is not in flight.
    [[nodiscard]] virtual connection* awaited() const noexcept { return nullptr; }
};

class request : public timed,
                public boost::intrusive::list_base_hook<boost::intrusive::link_mode<boost::intrusive::safe_link>> {
  public:
    /// Where the request is.
    enum class place : std::uint8_t {
        nowhere,              ///< with its owner
        scattered,            ///< its substitute is in progress: the parts of a split command, for example
        queued,               ///< at a connection that is not ready
        in_flight,            ///< written, or about to be
        waiting,              ///< for its retry
        awaiting_connection,  ///< for an exclusive connection
        awaiting_admission,   ///< for room in the client's limits, before it starts
        awaiting_shard,       ///< for room in its shard's limits, before it is first sent
        awaiting_topology,    ///< in the topology_gate, before it is first sent
    };

    /// The result. Exactly one of these is called, once, under the engine's lock. It must not call the engine.
    virtual void on_reply(reply_view reply) noexcept = 0;
    virtual void on_error(error why) noexcept = 0;
    /// In place of on_reply(), for a long bulk string whose memory the result may take over.
    virtual void on_text(std::string text) noexcept { on_reply(detail::text_reply{text}); }

    /// For requests to several nodes: the reply of each, before on_reply(). `node` is the address that the client uses.
    virtual void on_part(const endpoint& /*node*/, reply_view /*reply*/) noexcept {}
    virtual void on_part_error(const endpoint& /*node*/, error /*why*/) noexcept {}

    /// The observer's value for what this request is part of: see started_command::whole.
    [[nodiscard]] virtual void* whole_started() noexcept { return nullptr; }
    /// For handling::once_script, before the bytes are written: sets what depends on the node and its connection.
    /// Returns the script that the request calls.
    /// @param protocol  2 or 3
    virtual const routing::once_script* on_write(routing::node_id /*node*/, int /*protocol*/) noexcept {
        return nullptr;
    }

    /// For a request whose state may be missing: those that it belongs to.
    [[nodiscard]] virtual bare_requests* together() noexcept { return nullptr; }

    /// Sets the command. The bytes belong to the owner, and must outlive the request.
    void set_command(std::string_view bytes, const command_facts& facts) noexcept {
        bytes_ = bytes;
        facts_ = facts;
    }
    /// Sends it only to this node.
    /// @param reading  on the connection for reads from replicas
    void pin(routing::node_id only, bool reading = false) noexcept {
        pinned_ = only;
        by_reader_ = reading;
        wishes_ |= own_way;
    }
    /// Runs it on the connection of a session, which must outlive the request.
    void run_on(session_binding& session) noexcept {
        session_ = &session;
        wishes_ |= own_way;
    }
    [[nodiscard]] session_binding* session() const noexcept { return session_; }
    /// Sends it on the connections of `wait`, which learns of its writes, and must outlive the request.
    void confirm_by(replica_wait& wait) noexcept {
        confirmation_ = &wait;
        wishes_ |= confirmed;
    }
    [[nodiscard]] replica_wait* confirmation() const noexcept { return confirmation_; }
    [[nodiscard]] bool uses_shared_connection() const noexcept {
        return session_ == nullptr && confirmation_ == nullptr && facts_.how != handling::blocks;
    }
    /// For a transaction: the number of commands between MULTI and EXEC.
    void set_inner_commands(std::uint32_t count) {
        queueing_ = std::make_unique<queueing>();
        queueing_->replies = count + 1;
    }
    [[nodiscard]] std::uint32_t inner_commands() const noexcept { return queueing_->replies - 1; }
    [[nodiscard]] std::string_view bytes() const noexcept { return bytes_; }
    [[nodiscard]] const command_facts& facts() const noexcept { return facts_; }
    /// Replaces the facts by those that were found out after the submission.
    void route_by(const command_facts& facts) noexcept { facts_ = facts; }
    /// The name in errors; empty if there is no command yet.
    [[nodiscard]] std::string name() const {
        return facts_.info == nullptr ? std::string{} : request_name(*facts_.info, bytes_);
    }
    /// Numbers are given in the order of submission.
    [[nodiscard]] std::uint64_t number() const noexcept { return number_; }
    [[nodiscard]] bool by_reader() const noexcept { return by_reader_; }
    /// Sends it to the primary of this node's shard, whatever the command's keys are.
    void lead_to_shard_of(routing::node_id member) noexcept {
        shard_ = member;
        facts_.route = key_route::any;
        wishes_ |= own_way;
    }
    /// Sends it to the primary, even if it only reads.
    void insist_on_primary() noexcept { wishes_ |= by_primary; }
    /// Sends a read to a replica even if the client otherwise reads from primaries.
    void prefer_replica() noexcept {
        wishes_ = static_cast<std::uint8_t>((wishes_ & ~by_primary) | by_replica);  // overrides command::read()
    }
    /// Returns MOVED and ASK as errors instead of following them.
    void refuse_redirects() noexcept { wishes_ |= no_redirects; }

    void set_deadline(io::time_point deadline) noexcept { deadline_ = deadline; }
    /// The same while it is in progress. Requires that its owner checks the deadline.
    void postpone(io::time_point deadline) noexcept {
        deadline_ = deadline;
        if (substitute_) substitute_->postpone(deadline);
    }
    [[nodiscard]] io::time_point deadline() const noexcept { return deadline_; }
    [[nodiscard]] place where() const noexcept { return place_; }

    /// What its command says about its own execution.
    [[nodiscard]] detail::call_options own() const noexcept {
        return wants(own_options) ? own_ : detail::call_options{};
    }
    [[nodiscard]] bool has_caller() const noexcept { return caller_ != nullptr; }
    /// The observer's value for it; nullptr: there is none.
    [[nodiscard]] void* started() const noexcept { return is_watched() ? started_ : nullptr; }
    /// Whether an earlier attempt has lost its reply.
    [[nodiscard]] bool may_have_run_before() const noexcept { return attempt_.may_have_run(); }

    /// In on_reply(): the node that has replied.
    [[nodiscard]] routing::node_id answered_by() const noexcept { return attempt_.at(); }
    /// nullptr if it is not in flight.
    [[nodiscard]] connection* in_flight_on() const noexcept {
        if (place_ == place::in_flight) [[likely]]
            return on_;
        return place_ == place::scattered ? substitute_->awaited() : nullptr;
    }

  protected:
    /// @param own_clock  the owner checks the deadline itself and calls engine::expire()
    request(engine& e, bool own_clock) noexcept : engine_{&e}, at_end_{own_clock ? nothing : leave_timers} {}
    explicit request(bool own_clock) noexcept : at_end_{own_clock ? nothing : leave_timers} {}
    /// For a request that is used again, or that gets its engine later. Requires place::nowhere.
    void prepare(engine& e) noexcept {
        engine_ = &e;
        last_error_.reset();
        substitute_.reset();
        queueing_.reset();
        blocking_.reset();
        confirmation_ = nullptr;
        wishes_ &= own_way;
        behind_ = late_ = 0;
        counted_ = false;
    }
    void set_caller(caller& whose) noexcept { caller_ = &whose; }
    /// @param waits  for room, whatever `config::when_full` says
    void set_patient(bool waits) noexcept { patient_ = waits; }
    /// It is sent in place of `whole`, or for a part of it, and on the same conditions.
    void stand_for(const request& whole) noexcept {
        part_ = true;
        patient_ = whole.patient_;
        wishes_ = whole.wishes_ & static_cast<std::uint8_t>(~own_way);
        own_ = whole.own_;
        caller_ = whole.caller_;
        confirmation_ = whole.confirmation_;
    }
    /// It completes a command that has run, so it must not fail for lack of room. If it has to wait, it takes the place
    /// of that command, which has this number.
    void follow_up(std::uint64_t number) noexcept {
        part_ = patient_ = true;
        number_ = number;
    }
    [[nodiscard]] caller* whose() const noexcept { return caller_; }
    ~request() override = default;

    [[nodiscard]] engine& owner() const noexcept { return *engine_; }

  private:
    /// Replies that arrive before the result is known.
    struct queueing {
        // For a transaction: the replies to MULTI and to the commands after it, before that to EXEC.
        std::uint32_t replies = 0;           // due before the reply to EXEC
        std::uint32_t before = 0;            // those of them whose commands were written together with EXEC
        bool multi_refused = false;          // then the server runs the commands after it immediately
        std::optional<std::string> refusal;  // the first error
        std::uint32_t refused = 0;           // the index of the command that got it; 0 is MULTI
        // For a read that was answered before an earlier command of its caller has run: valid only if that one never
        // runs.
        std::optional<value> early_reply;
    };

    friend class engine;
    friend class connection;
    friend class connection_context;
    friend class exclusive_pool;
    friend class reply_barriers;
    friend class retry_queue;
    friend class scatter;
    friend class once_call;
    friend class once_order;
    friend class topology_gate;

    // Flags in at_end_.
    static constexpr std::uint8_t nothing = 0;
    static constexpr std::uint8_t leave_timers = 1;
    static constexpr std::uint8_t tell_watcher = 2;
    static constexpr std::uint8_t tell_cache = 4;    // the request has changed keys
    static constexpr std::uint8_t tell_starter = 8;  // see engine::outlives()
    static constexpr std::uint8_t tell_write = 16;   // to the write_tracker, and to confirmation_

    // Bits of wishes_. Requests without any of them are sent without further checks.
    static constexpr std::uint8_t own_way = 1;  // pinned_, shard_, by_reader_ or session_ is set
    static constexpr std::uint8_t by_primary = 2;
    static constexpr std::uint8_t by_replica = 4;
    static constexpr std::uint8_t no_redirects = 8;
    static constexpr std::uint8_t own_options = 16;  // own_ is set
    static constexpr std::uint8_t only_once = 32;    // it takes effect exactly once
    static constexpr std::uint8_t for_group = 64;    // it is sent for several commands of its slot
    static constexpr std::uint8_t confirmed = 128;   // confirmation_ was set

    [[nodiscard]] bool wants(std::uint8_t wish) const noexcept { return (wishes_ & wish) != 0; }
    [[nodiscard]] bool has_own_clock() const noexcept { return (at_end_ & leave_timers) == 0; }
    [[nodiscard]] bool is_watched() const noexcept { return (at_end_ & tell_watcher) != 0; }
    void on_due(io::time_point now) noexcept final;

    engine* engine_ = nullptr;
    std::string_view bytes_;
    command_facts facts_;
    connection* on_ = nullptr;
    std::uint64_t position_ = 0;
    std::uint64_t number_ = 0;  // in the order of submission
    io::time_point deadline_{};
    routing::attempt attempt_;
    std::optional<error> last_error_;         // why the last attempt failed, for the error text after the deadline
    std::unique_ptr<substitute> substitute_;  // set if the request is not sent itself
    session_binding* session_ = nullptr;
    std::unique_ptr<queueing> queueing_;
    std::unique_ptr<routing::blocking_call> blocking_;  // for a user's command that blocks, if the table knows it
    replica_wait* confirmation_ = nullptr;
    routing::node_id pinned_ = routing::no_node;
    routing::node_id shard_ = routing::no_node;
    routing::node_id waits_for_ = routing::no_node;
    caller* caller_ = nullptr;  // nullptr: its order does not matter
    std::uint32_t behind_ = 0;  // the barrier that it waits for (reply_barriers); 0: none
    std::uint32_t late_ = 0;  // the lost connection on which an earlier attempt may still arrive (late_writes); 0: none
    std::uint16_t waits_in_ = 0;  // its queue in the retry_queue or exclusive_pool
    place place_ = place::nowhere;
    bool by_reader_ = false;
    std::uint8_t wishes_ = 0;
    bool counted_ = false;  // it counts towards the client's limits
    bool asking_ = false;
    bool part_ = false;         // it is a part of another request
    bool patient_ = false;      // it waits for room, whatever config::when_full says
    std::uint8_t at_end_;       // what finished() has to do; mostly nothing
    detail::call_options own_;  // read it with own()
    io::time_point began_{};    // if the observer gets its end
    void* started_;             // if is_watched(): the observer's value for it; otherwise not initialized
};

}  // namespace valkeyxx::clients
