// Commands of the group "connection", except those that would change the state of the shared connection.
//
// "The client's connection" is the one on which it sends the command. After a reconnect, it is a different one.
#pragma once

#include <array>
#include <chrono>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include <valkeyxx/command.hpp>
#include <valkeyxx/command_id.hpp>
#include <valkeyxx/exact.hpp>
#include <valkeyxx/time_span.hpp>

namespace valkeyxx::commands {

/// Checks whether the node answers. Returns "PONG".
/// Source: https://valkey.io/commands/ping
[[nodiscard]] inline command<std::string> ping() {
    return command<std::string>{std::in_place, command_id::ping, std::span<const std::string_view>{},
                                encoded_command::keys::none};
}

/// The same with a message, which the node returns.
/// Source: https://valkey.io/commands/ping
[[nodiscard]] inline command<std::string> ping(std::string_view message) {
    return command<std::string>{std::in_place, command_id::ping, std::array{message}, encoded_command::keys::none};
}

/// Returns the message.
/// Source: https://valkey.io/commands/echo
[[nodiscard]] inline command<std::string> echo(std::string_view message) {
    return command<std::string>{std::in_place, command_id::echo, std::array{message}, encoded_command::keys::none};
}

/// Returns the name of the client's connection; nullopt if it has none.
/// Source: https://valkey.io/commands/client-getname
[[nodiscard]] command<std::optional<std::string>> client_getname();

/// Returns the ID of the client's connection. IDs are unique while the server runs.
/// Source: https://valkey.io/commands/client-id
[[nodiscard]] command<std::int64_t> client_id();

/// Returns the ID of the connection to which invalidation messages are redirected; 0: they are not redirected, -1:
/// tracking is off.
/// Source: https://valkey.io/commands/client-getredir
[[nodiscard]] command<std::int64_t> client_getredir();

/// The result of CLIENT TRACKINGINFO.
struct tracking_info {
    std::vector<std::string> flags = {};     ///< "off", or "on" and other flags
    std::int64_t redirect = -1;              ///< as client_getredir
    std::vector<std::string> prefixes = {};  ///< the key prefixes of the broadcasting mode
};

/// Returns how the server tracks keys for the client's connection.
/// Source: https://valkey.io/commands/client-trackinginfo
[[nodiscard]] command<tracking_info> client_trackinginfo();

/// A connection of a server, with the names of the server's fields. Fields that the server does not report are 0 or
/// empty.
struct connected_client {
    std::int64_t id = 0;
    std::string addr = {};   ///< the address of the peer, "host:port"
    std::string laddr = {};  ///< the address of the server
    std::int64_t fd = 0;
    std::string name = {};
    std::chrono::seconds age{0};
    std::chrono::seconds idle{0};
    std::string flags = {};  ///< one letter per flag: https://valkey.io/commands/client-list
    std::string capa = {};   ///< the capabilities of the client, one letter each
    std::int64_t db = 0;
    std::int64_t sub = 0;     ///< the number of subscribed channels
    std::int64_t psub = 0;    ///< the number of subscribed patterns
    std::int64_t ssub = 0;    ///< the number of subscribed shard channels
    std::int64_t multi = -1;  ///< the number of commands in its transaction; -1: none
    std::int64_t watch = 0;
    std::int64_t qbuf = 0;  ///< bytes in the query buffer
    std::int64_t qbuf_free = 0;
    std::int64_t argv_mem = 0;
    std::int64_t multi_mem = 0;
    std::int64_t obl = 0;  ///< bytes in the output buffer
    std::int64_t oll = 0;  ///< the number of replies in the output list
    std::int64_t omem = 0;
    std::int64_t tot_mem = 0;
    std::string events = {};
    std::string cmd = {};  ///< the last command
    std::string user = {};
    std::int64_t redir = -1;  ///< as client_getredir
    std::int64_t resp = 0;    ///< the RESP version
    std::string lib_name = {};
    std::string lib_ver = {};
    std::int64_t tot_net_in = 0;
    std::int64_t tot_net_out = 0;
    std::int64_t tot_cmds = 0;
};

/// The types of connections.
enum class client_type : std::uint8_t { any, normal, primary, replica, pubsub };

/// Selects connections for CLIENT LIST and CLIENT KILL; all given conditions have to be met. A text or list that is
/// given must not be empty. Servers before Valkey 9.0 support fewer conditions: CLIENT LIST either `type` or `ids`,
/// CLIENT KILL all up to `older_than`, with one ID.
struct client_filter {
    client_type type = client_type::any;
    /// Any of these IDs. The span must be valid until the command is created. In `except`, it may be empty.
    std::optional<std::span<const std::int64_t>> ids = {};
    std::optional<std::string_view> user = {};
    std::optional<std::string_view> addr = {};   ///< the address of the peer, "host:port"
    std::optional<std::string_view> laddr = {};  ///< the address of the server
    std::optional<time_span> older_than = {};    ///< connected for longer than this
    std::optional<time_span> idle = {};          ///< idle for at least this long
    std::optional<std::string_view> name = {};
    std::optional<std::string_view> flags = {};  ///< has all of these flags: https://valkey.io/commands/client-list
    std::optional<std::string_view> lib_name = {};
    std::optional<std::string_view> lib_ver = {};
    std::optional<exact<std::int64_t>> db = {};
    std::optional<std::string_view> capa = {};  ///< has all of these capabilities
    std::optional<std::string_view> ip = {};    ///< the IP address of the peer
};

/// Options of CLIENT LIST.
struct client_list_options {
    client_filter except = {};  ///< exclude connections that meet any condition; without `older_than` and `idle`
};

/// Returns the connections of the node. Example: `client_list({.type = client_type::pubsub})` Throws
/// `exception` with `invalid_argument` if a condition is empty, or if `except` has `older_than` or `idle`.
/// Source: https://valkey.io/commands/client-list
[[nodiscard]] command<std::vector<connected_client>> client_list(client_filter which = {},
                                                                 client_list_options options = {});

/// Returns the client's connection.
/// Source: https://valkey.io/commands/client-info
[[nodiscard]] command<connected_client> client_info();

/// Options of CLIENT KILL.
struct client_kill_options {
    client_filter except = {};  ///< as for client_list
    bool spare_own = true;      ///< do not close the client's connection
};

/// Closes connections of the node and returns how many. Example: `client_kill({.user = "eve"})` Throws `exception` with
/// `invalid_argument` if there is no condition or an empty one, or if `except` has `older_than` or `idle`.
/// Source: https://valkey.io/commands/client-kill
[[nodiscard]] command<std::int64_t> client_kill(client_filter which, client_kill_options options = {});

/// The commands that CLIENT PAUSE delays.
enum class client_pause_of : std::uint8_t { all, writes };

/// Makes the node delay the commands of all clients, including this one, for a time.
/// Source: https://valkey.io/commands/client-pause
[[nodiscard]] command<void> client_pause(time_span how_long, client_pause_of what = client_pause_of::all);

/// Ends a pause of writes. A pause of all commands delays this command as well.
/// Source: https://valkey.io/commands/client-unpause
[[nodiscard]] command<void> client_unpause();

/// What an unblocked connection receives.
enum class client_unblock_as : std::uint8_t {
    timeout,  ///< the reply as after a timeout
    error,    ///< the error UNBLOCKED
};

/// Unblocks a connection that waits in a blocking command; false if the connection with this ID is not blocked on the
/// node.
/// Source: https://valkey.io/commands/client-unblock
[[nodiscard]] command<bool> client_unblock(exact<std::int64_t> id, client_unblock_as how = client_unblock_as::timeout);

}  // namespace valkeyxx::commands

namespace valkeyxx {

template <>
struct reply_to<commands::tracking_info> {
    static result<commands::tracking_info> from(reply_view v);
};
template <>
struct reply_to<commands::connected_client> {
    static result<commands::connected_client> from(reply_view v);
};
template <>
struct reply_to<std::vector<commands::connected_client>> {
    static result<std::vector<commands::connected_client>> from(reply_view v);
};

}  // namespace valkeyxx
