// Events of a client. Two observers are included: metrics.hpp counts events, log.hpp logs them.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <valkeyxx/endpoint.hpp>
#include <valkeyxx/error.hpp>
#include <valkeyxx/message.hpp>

namespace valkeyxx {

class monitor;
class shard_map;

/// Kinds of commands whose durations should be looked at separately.
enum class command_class : std::uint8_t {
    read,         ///< changes nothing
    write,        ///< changes keys
    script,       ///< a call of a `script` (script.hpp)
    transaction,  ///< a whole transaction, from MULTI to EXEC
    blocking,     ///< may block at the server (BLPOP, XREAD BLOCK): its duration does not say anything about the server
    other,        ///< everything else: PING, CONFIG, PUBLISH, EVAL, commands of modules
};

/// "read", "write", "script", "transaction", "blocking", "other".
std::string_view to_string(command_class c) noexcept;

/// A command that starts. Its views are valid only during the call.
struct started_command {
    std::string_view name;  ///< as in ended_command
    command_class what = command_class::other;
    /// The value for the pipeline, or for the command for several nodes, that this command is part of; nullptr: none.
    void* whole = nullptr;
    int database = 0;          ///< config::database; a session may have selected another one
    std::size_t commands = 1;  ///< of a transaction: how many it has between MULTI and EXEC
    /// Of a transaction whose commands all have the same name: that name. Otherwise empty.
    std::string_view all_name = {};
    /// The function that FCALL calls, or the SHA1 digest of the script of EVAL or EVALSHA; also of their _RO forms, and
    /// of a transaction whose commands all call the same one. Otherwise empty.
    std::string_view procedure = {};
};

/// A pipeline of at least two commands that starts.
struct started_pipeline {
    std::size_t commands = 0;
    int database = 0;  ///< config::database
};

/// A command that is handed to a ready connection. Its pointer is valid only during the call.
struct sent_command {
    void* started = nullptr;  ///< what command_started() returned
    /// The other end of the socket: the IP address to which the name of the node has led, or the path of a Unix socket.
    /// With config::proxy, that of the proxy. Never nullptr.
    const endpoint* peer = nullptr;
};

/// A command that will be sent once more. Its pointers are valid only during the call.
struct repeated_command {
    /// `moved` and `ask` are the redirects MOVED and ASK; `retry` follows an error or a lost connection.
    enum class cause : std::uint8_t { moved, ask, retry };

    void* started = nullptr;         ///< what command_started() returned
    cause how = cause::retry;        ///< a redirect, or a retry after an error or a lost connection
    const endpoint* from = nullptr;  ///< the node of the last attempt; nullptr: it was not sent yet
    const endpoint* to = nullptr;    ///< for redirects: the next node
    const error* why = nullptr;      ///< for retries: what went wrong
};

/// A command that has finished. Its pointers and views are valid only during the call.
struct ended_command {
    /// A command for several nodes is reported for each part and as a whole. To count calls, leave out `part`.
    enum class scope : std::uint8_t {
        one,      ///< a command for one node
        part,     ///< the part of a command for several nodes that one node ran
        several,  ///< a command for several nodes as a whole; reported after its parts
    };

    std::string_view name;  ///< "GET", "CLUSTER INFO"; never arguments. For unknown commands, the first word
    command_class what = command_class::other;
    scope of = scope::one;
    const endpoint* node = nullptr;   ///< the node of the last attempt; nullptr: several nodes, or none
    const error* why = nullptr;       ///< nullptr: it succeeded
    int sends = 0;                    ///< attempts to send it: 1 without retries and redirects; 0 for `several`
    std::chrono::nanoseconds took{};  ///< from start to result, including waiting, redirects and retries
    void* started = nullptr;          ///< what command_started() returned
    /// How many such commands have ended. Above 1 only for observers with takes_groups(): then commands of a pipeline,
    /// or parts of a split command, that were answered together are reported together.
    std::size_t count = 1;
    /// Of a command that has failed: it changes nothing, so it does not matter whether it has run.
    bool only_reads = false;
};

/// An event of a subscription. Reported once, even if several subscribers share the subscription.
struct subscription_event {
    message_kind what = message_kind::subscribed;  ///< or unsubscribed, refused, gap_began, gap
    channel_kind kind = channel_kind::channel;
    std::string_view name;           ///< the channel or pattern; it may be secret or contain the name of a key
    const endpoint* node = nullptr;  ///< the node of the subscription, or at which it is missing; nullptr: none
};

enum class log_level : std::uint8_t {
    debug,    ///< single redirects and retries, connections that were closed on purpose
    info,     ///< new connections, changes of the topology
    warning,  ///< problems that the client handles: lost connections, nodes that do not respond
    error,    ///< problems that affect callers: failed commands, refused credentials, shards that stay down
};

/// An event without a function of its own in `observer`. docs/observing.md lists the names.
struct client_event {
    std::string_view name;  ///< such as "messages_dropped"
    log_level level = log_level::info;
    const endpoint* node = nullptr;  ///< nullptr: not specific to one node
    const error* why = nullptr;      ///< nullptr: there is no error
};

/// Receives the events of one or more clients. Override the functions for the events that you need.
///
/// The functions run on any thread that does the client's work, one at a time, while the client holds its lock: they
/// must be quick and must not call the client. If several clients share an observer, their calls can be simultaneous.
/// The client catches exceptions and counts them in `stats::exceptions`. Without an observer, events cost nothing.
class observer {
  public:
    virtual ~observer() = default;

    /// The client is about to make its first connection. Any thread can use `client` to look at it later.
    virtual void attached(const monitor& /*client*/) {}

    /// A connection is ready for commands. `protocol` is the RESP version.
    virtual void connected(const endpoint& /*node*/, int /*protocol*/) {}
    /// Called after connected() if the connection replaces an earlier one.
    virtual void reconnected(const endpoint& /*node*/) {}
    /// A connection broke, or could not be established. `client_closed`: the client has closed it, since it did not
    /// need it any more, or because of disconnect().
    virtual void disconnected(const endpoint& /*node*/, const error& /*why*/) {}
    /// A connection that was ready has closed, for any reason. If it broke, disconnected() precedes this call. The
    /// number of open connections is the number of calls of connected() minus those of closed().
    virtual void closed(const endpoint& /*node*/) {}

    /// An open connection could not authenticate with changed credentials (see credential_source). It stays open with
    /// the previous ones.
    virtual void authentication_failed(const endpoint& /*node*/, const error& /*why*/) {}

    enum class redirect_kind : std::uint8_t { moved, ask };
    /// A node has redirected a command to another node.
    virtual void redirected(redirect_kind /*kind*/, std::uint16_t /*slot*/, const endpoint& /*from*/,
                            const endpoint& /*to*/) {}
    /// A command will be retried. It was rejected, or lost without having run, or may run a second time.
    virtual void retried(std::string_view /*command*/, std::string_view /*reason*/) {}

    /// Whether the client calls command_ended(), for which it reads the clock twice per command. Called once, when the
    /// client is created.
    [[nodiscard]] virtual bool wants_commands() const { return false; }
    /// A command has finished; its caller gets the result next. Includes commands that could not be started
    /// (`queue_full`, `client_closed`), but not those of the client itself. Errors that arise from the reply,
    /// `unexpected_reply` and the conflict of a watched key, count as success here.
    virtual void command_ended(const ended_command& /*what*/) {}
    /// Whether command_ended() may report several commands at once, which costs less: see ended_command::count. Called
    /// once, when the client is created.
    [[nodiscard]] virtual bool takes_groups() const { return false; }

    /// Whether the client also calls the functions below. Requires wants_commands(). Called once, when the client is
    /// created.
    [[nodiscard]] virtual bool wants_starts() const { return false; }
    /// A command starts. Called on the caller's thread, within the call that starts the command. Only the parts of a
    /// command for several nodes may start later, on another thread.
    ///
    /// The client passes the returned value to exactly one call of command_ended(), also if the command fails without
    /// having been sent. If this function throws, the value is nullptr. In a forked child, the commands that the parent
    /// has started do not end.
    virtual void* command_started(const started_command& /*what*/) { return nullptr; }
    /// A command is about to be sent: once for each attempt, and for each further wait of a command that blocks. A
    /// command for several nodes is not sent itself, only its parts.
    virtual void command_sent(const sent_command& /*what*/) {}
    /// A command was redirected, or will be retried. Called in addition to redirected() and retried().
    virtual void command_repeated(const repeated_command& /*what*/) {}
    /// A pipeline starts. Called before command_started() for its first command, whose `whole` is the returned value.
    virtual void* pipeline_started(const started_pipeline& /*what*/) { return nullptr; }
    /// All commands of a pipeline have ended. `started` is what pipeline_started() returned.
    virtual void pipeline_ended(void* /*started*/) {}

    /// A connection is encrypted, but its server was not verified (tls_verify::none), so an attacker could read the
    /// data. Called before connected().
    virtual void unverified(const endpoint& /*node*/) {}
    /// Certificate files have changed but are invalid. New connections use the previous certificates, which may expire
    /// soon. Called once for each change.
    virtual void certificates_not_renewed(const error& /*why*/) {}

    /// A node does not track keys for the client-side cache (config::cache): its replies are not cached.
    virtual void not_tracked(const endpoint& /*node*/, const error& /*why*/) {}

    /// A node does not answer commands (see config::suspect_after).
    virtual void suspected(const endpoint& /*node*/) {}
    /// A suspected node has answered.
    virtual void recovered(const endpoint& /*node*/) {}

    /// A refresh of the topology has started.
    virtual void refresh_started() {}
    /// The client uses a new topology.
    virtual void topology_changed(const shard_map& /*now*/) {}
    /// Called after topology_changed() if the topology differs from the previous one. compare() in topology_change.hpp
    /// finds the differences.
    virtual void topology_replaced(const shard_map& /*before*/, const shard_map& /*now*/) {}
    /// A node could not provide the topology.
    virtual void refresh_failed(const endpoint& /*node*/, const error& /*why*/) {}
    /// The sentinels have named another primary for the service, and its role is confirmed.
    virtual void primary_switched(std::string_view /*service*/, const endpoint& /*from*/, const endpoint& /*to*/) {}

    /// A subscription was confirmed, refused or ended, or a gap in its messages has begun or ended.
    virtual void subscription_changed(const subscription_event& /*what*/) {}

    /// One WAIT has confirmed so many writes at this primary.
    /// The time counts from when the first of them was sent; for a write on its own connection, from its reply.
    virtual void writes_confirmed(const endpoint& /*node*/, std::size_t /*writes*/, std::chrono::nanoseconds /*took*/) {
    }

    /// All other events. The included observers count and log them by name.
    virtual void happened(const client_event& /*what*/) {}
};

/// Forwards all events to several observers, in their order; none may be nullptr. If one of them throws, the others are
/// called as well, and the first exception is thrown at the end. As thread-safe as they are.
class observers final : public observer {
  public:
    explicit observers(std::vector<std::shared_ptr<observer>> all) : all_{std::move(all)} {
        for (const auto& o : all_) {
            curious_.push_back(o->wants_commands());
            if (curious_.back() && o->wants_starts()) starters_.push_back(o.get());
        }
    }

    void attached(const monitor& client) override;
    void connected(const endpoint& node, int protocol) override;
    void reconnected(const endpoint& node) override;
    void disconnected(const endpoint& node, const error& why) override;
    void closed(const endpoint& node) override;
    void authentication_failed(const endpoint& node, const error& why) override;
    void redirected(redirect_kind kind, std::uint16_t slot, const endpoint& from, const endpoint& to) override;
    void retried(std::string_view command, std::string_view reason) override;
    [[nodiscard]] bool wants_commands() const override {
        for (const bool curious : curious_) {
            if (curious) return true;
        }
        return false;
    }
    [[nodiscard]] bool takes_groups() const override {
        for (std::size_t i = 0; i < all_.size(); ++i) {
            if (curious_[i] && !all_[i]->takes_groups()) return false;
        }
        return true;
    }
    void command_ended(const ended_command& what) override;
    [[nodiscard]] bool wants_starts() const override { return !starters_.empty(); }
    void* command_started(const started_command& what) override;
    void command_sent(const sent_command& what) override;
    void command_repeated(const repeated_command& what) override;
    void* pipeline_started(const started_pipeline& what) override;
    void pipeline_ended(void* started) override;
    void unverified(const endpoint& node) override;
    void certificates_not_renewed(const error& why) override;
    void not_tracked(const endpoint& node, const error& why) override;
    void suspected(const endpoint& node) override;
    void recovered(const endpoint& node) override;
    void refresh_started() override;
    void topology_changed(const shard_map& now) override;
    void topology_replaced(const shard_map& before, const shard_map& now) override;
    void refresh_failed(const endpoint& node, const error& why) override;
    void primary_switched(std::string_view service, const endpoint& from, const endpoint& to) override;
    void subscription_changed(const subscription_event& what) override;
    void writes_confirmed(const endpoint& node, std::size_t writes, std::chrono::nanoseconds took) override;
    void happened(const client_event& what) override;

  private:
    std::vector<std::shared_ptr<observer>> all_;
    std::vector<bool> curious_;        // by index: whether the observer wants commands
    std::vector<observer*> starters_;  // those that also want their starts
};

}  // namespace valkeyxx
