// The handshake of a connection: protocol, password, names. Falls back to RESP2 if the server requires it.
//
//   handshake h{settings};
//   send(h.start().bytes);
//   ... on each reply: if (h.on_reply(view) == handshake::status::more) if (auto r = h.pending()) send(r->bytes);
//
// Only what the configuration asks for must succeed: credentials, database and its own commands. The rest may fail,
// because of the server, a proxy or missing permissions, or because the server is loading, busy or cannot save.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "protocol/connect_command.hpp"
#include "protocol/greeting_memory.hpp"
#include "protocol/peer_evidence.hpp"
#include "protocol/server_version.hpp"

#include <valkeyxx/error.hpp>
#include <valkeyxx/value.hpp>

namespace valkeyxx::protocol {

/// Decides whether a node belongs to the client's cluster.
class membership {
  public:
    /// Whether a node needs no further check. @param id  its reply to CLUSTER MYID; empty: it has not told it
    [[nodiscard]] virtual bool is_known(std::string_view id) const noexcept = 0;
    /// Why a node that is not known must not be used; nullopt: it may. @param slots  its reply to CLUSTER SLOTS
    [[nodiscard]] virtual std::optional<error> objection_to(reply_view slots, std::string_view id) = 0;

  protected:
    ~membership() = default;
};

/// Whether the reply says that the server is busy, loads its data or cannot save. It may accept the command later.
[[nodiscard]] bool is_refused_for_now(reply_view reply);

/// When the handshake sends INFO SERVER: see handshake::run_id().
enum class run_id_wish : std::uint8_t {
    never,
    with_client_id,  ///< only together with HELLO 3, whose reply has the ID of the connection
    always,
};

enum class redirected : std::uint8_t {
    all,
    writes,  ///< READONLY follows, which the server may refuse
    nothing,
};

/// What the handshake sends.
struct handshake_settings {
    std::string username = {};     ///< empty: the server's default user
    std::string password = {};     ///< empty, and no user: no authentication
    std::string client_name = {};  ///< for CLIENT LIST; empty: none
    std::string framework = {};    ///< that uses this library; empty: none
    int database = 0;              ///< sent with SELECT, unless it is 0
    bool resp3 = true;             ///< ask for RESP3 first
    bool readonly = false;         ///< send READONLY, so that a replica answers reads
    /// Find out the role, and send CLIENT CAPA redirect, so that a replica redirects commands to its primary (Valkey
    /// 8).
    bool wants_redirect = false;
    /// With `wants_redirect`: which commands a replica is to redirect.
    redirected redirects = redirected::all;
    /// Refuse a node whose ROLE is not that of a primary. If the user may not run ROLE, the node counts as a primary.
    bool must_be_primary = false;
    /// Make the server track the keys that CLIENT CACHING selects, if it supports RESP3: see tracking().
    bool wants_tracking = false;
    /// The connection is only for commands that need neither a database nor `commands`, such as SCRIPT KILL. So these
    /// may be refused because a script runs.
    bool for_busy_server = false;
    bool no_evict = false;  ///< send CLIENT NO-EVICT on
    bool no_touch = false;  ///< send CLIENT NO-TOUCH on
    /// Subscribe to these channels, if the user may and the server supports RESP3: in RESP2, messages could be mistaken
    /// for replies.
    std::span<const std::string_view> channels = {};
    /// Subscribe to these instead if the server refuses `channels`.
    std::span<const std::string_view> fewer_channels = {};
    /// Commands at the end of the handshake, which must succeed.
    std::span<const connect_command> commands = {};
    greeting words = greeting::all;
    bool pings_first = false;  ///< begin with PING, and send the rest after its reply
    /// Refuse a node to which it objects, before `commands` are sent. nullptr: any node will do.
    membership* members = nullptr;
    /// The same for a server that is known by its handshake::run_id(). Empty: any server will do.
    std::function<std::optional<error>()> objection = {};
    run_id_wish wants_run_id = run_id_wish::never;
};

/// AUTH with user and password, or for the default user with the password alone.
void append_auth(std::string& bytes, std::string_view username, std::string_view password);
/// Whether AUTH was refused because the server has no password. Such a server accepts every user.
bool needs_no_password(std::string_view refusal) noexcept;

class handshake {
  public:
    enum class status : std::uint8_t { more, done, failed };

    explicit handshake(const handshake_settings& settings) : settings_{settings} {}

    /// The bytes to send now, and the number of replies to them. Each round is sent in one write.
    struct round {
        std::string bytes;
        int replies = 0;
    };
    round start();

    /// Processes the next reply of the round. `more`: expect another reply, or, if `pending()` returns a round, send
    /// that.
    status on_reply(reply_view reply);
    /// The round to send after `on_reply` returned `more`, if there is one. Returned once.
    std::optional<round> pending();

    /// 2 or 3, once done.
    [[nodiscard]] int protocol() const noexcept { return protocol_; }
    /// The error if the next reply has at least so many bytes, and that is more than any server sends.
    [[nodiscard]] std::optional<error> objection_to_size(std::size_t bytes) const;
    /// Whether the last reply belonged to the request after the expected one, which gets no reply.
    [[nodiscard]] bool skipped_one() const noexcept { return skipped_one_; }
    [[nodiscard]] greeting_memory::plan plan() const noexcept {
        return {.words = settings_.words, .pings_first = settings_.pings_first, .with_info = has_sent_info_};
    }
    [[nodiscard]] bool has_reply() const noexcept { return has_reply_; }
    /// What the other end is, once done. Requires `wants_redirect`, so that ROLE is asked in RESP2.
    [[nodiscard]] peer_kind peer() const noexcept { return peer_.kind(); }
    /// Whether the channels are subscribed, once done.
    [[nodiscard]] bool listening() const noexcept { return listening_; }
    /// The server was too busy to accept an optional command: another connection may get more.
    [[nodiscard]] bool incomplete() const noexcept { return incomplete_; }
    /// The ID of the connection, from the reply to HELLO; 0: unknown, as in RESP2.
    [[nodiscard]] std::int64_t client_id() const noexcept { return client_id_; }
    /// From the reply to HELLO; unknown in RESP2.
    [[nodiscard]] server_version server() const noexcept { return server_; }
    /// Whether the server has reported that it is a replica, once done. Known if `wants_redirect` is set.
    [[nodiscard]] bool at_replica() const noexcept { return at_replica_; }
    [[nodiscard]] bool has_told_role() const noexcept { return has_told_role_; }
    /// Whether the server has accepted CLIENT CAPA redirect.
    [[nodiscard]] bool takes_redirects() const noexcept { return takes_redirects_; }
    /// Whether it has accepted the READONLY of redirected::writes.
    [[nodiscard]] bool reads_at_replica() const noexcept { return reads_at_replica_; }
    /// Whether HELLO has said that the server runs in cluster mode.
    [[nodiscard]] bool in_cluster() const noexcept { return in_cluster_; }
    /// The reply to CLUSTER MYID; empty: there was none.
    [[nodiscard]] const std::string& node_id() const noexcept { return node_id_; }
    /// From INFO; empty: it was not asked, or has not told it.
    [[nodiscard]] const std::string& run_id() const noexcept { return run_id_; }
    /// Whether it was asked, and has not told it for a reason that stays.
    [[nodiscard]] bool hides_run_id() const noexcept { return hides_run_id_; }
    /// The server does not know CLUSTER MYID, as a proxy may. It is not checked.
    [[nodiscard]] bool is_anonymous() const noexcept { return is_anonymous_; }
    /// The server could not say yet whether it is a member.
    [[nodiscard]] bool is_unidentified() const noexcept { return is_unidentified_; }
    /// Whether the server tracks keys, once done.
    [[nodiscard]] bool tracking() const noexcept { return tracking_; }
    /// Why the server does not track keys, if the settings want it to.
    [[nodiscard]] const std::string& why_not_tracking() const noexcept { return not_tracking_; }
    /// Why the handshake failed: the server's error, or `cannot_connect` if it is not the node that is wanted.
    [[nodiscard]] const error& failure() const { return *failure_; }

  private:
    enum class expect : std::uint8_t {
        first_ping,  ///< anything; the password has not been sent yet
        hello,
        auth,
        ok,
        said_again,  ///< ok; an error is ignored if the command is sent again in RESP2
        named,
        alive,  ///< anything but a refusal of the connection
        optional,
        redirect,  ///< optional
        readonly,  ///< anything
        role,
        told_role,  ///< the role, or an error
        tracking,
        node_id,
        run_id,
        slots,
        command,    ///< of the configuration
        subscribe,  ///< an error; no reply if it was accepted
        listened,   ///< of the HELLO after a SUBSCRIBE that was refused
    };
    round first_round();
    status on_hello(reply_view reply);
    // A user may need no password (nopass), but must be named.
    [[nodiscard]] bool has_credentials() const noexcept {
        return !settings_.username.empty() || !settings_.password.empty();
    }
    void say_where(round& r, expect reply);
    [[nodiscard]] bool has_to_listen() const noexcept;
    void listen();
    void say_who(round& r);
    void ask_favours(round& r);
    void want_redirect(round& r);
    void want_tracking(round& r);
    void stop_tracking();
    void ask_for_id(round& r);
    void on_node_id(reply_view reply);
    void ask_for_run_id(round& r);
    void ask_for_slots();

    round resp2_round();
    void run_commands();
    // For the reply to a command that the configuration requires.
    [[nodiscard]] bool ends_attempt(reply_view reply) const noexcept;
    status refused(std::string_view by_server);
    status command_refused(const connect_command& command, std::string_view by_server);

    handshake_settings settings_;
    std::deque<expect> expected_;  // one for each reply still to come
    std::optional<round> pending_;
    std::optional<error> failure_;
    int protocol_ = 2;
    std::int64_t client_id_ = 0;
    server_version server_;
    bool has_reply_ = false;
    peer_evidence peer_;
    bool fell_back_ = false;
    bool asked_to_listen_ = false;
    bool listening_ = false;
    bool skipped_one_ = false;
    bool incomplete_ = false;
    bool tracking_ = false;
    bool sent_commands_ = false;
    std::size_t ran_ = 0;  // of the commands
    bool at_replica_ = false;
    bool has_told_role_ = false;
    bool takes_redirects_ = false;
    bool reads_at_replica_ = false;
    bool in_cluster_ = false;
    bool is_unidentified_ = false;
    bool is_anonymous_ = false;
    bool has_checked_identity_ = false;
    bool has_sent_info_ = false;
    bool hides_run_id_ = false;
    std::string node_id_;
    std::string run_id_;
    std::string not_tracking_ = "RESP2 does not support invalidation messages";
};

/// The name with `_` for each byte that CLIENT SETNAME refuses.
[[nodiscard]] std::string accepted_client_name(std::string name);

}  // namespace valkeyxx::protocol
