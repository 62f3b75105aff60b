// Commands of the group "server". acl.hpp has those for users.
//
// In a cluster, those that report (INFO, CONFIG GET ...) run on the default node, or on the node of a target such as
// on(node). Those that act on one node (BGSAVE, SHUTDOWN ...) need a target. Those for all nodes or shards (CONFIG SET,
// FLUSHALL, SLOWLOG GET ...) run on all of them. With Sentinel or a single server, they run only on the primary;
// on_all_nodes() adds its replicas.
#pragma once

#include <array>
#include <chrono>
#include <concepts>
#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include <valkeyxx/command.hpp>
#include <valkeyxx/command_id.hpp>
#include <valkeyxx/commands/flush_mode.hpp>
#include <valkeyxx/commands/time_to_live.hpp>
#include <valkeyxx/exact.hpp>
#include <valkeyxx/strings.hpp>

namespace valkeyxx::commands {
struct command_doc;
}  // namespace valkeyxx::commands

namespace valkeyxx::detail {

/// In place of `{}`, which Clang with libstdc++ 14 cannot compile within command_doc: the constructor of the vector and
/// the definition of the pair would each need the other.
std::vector<std::pair<std::string, commands::command_doc>> no_subcommands() noexcept;

}  // namespace valkeyxx::detail

namespace valkeyxx::commands {

// --- keys ------------------------------------------------------------------------------------------------------------

/// Returns the number of keys on all primaries.
/// Source: https://valkey.io/commands/dbsize
[[nodiscard]] inline command<std::int64_t> dbsize() {
    return command<std::int64_t>{std::in_place, command_id::dbsize, std::span<const std::string_view>{},
                                 encoded_command::keys::none};
}

/// Deletes all keys in all databases.
/// Source: https://valkey.io/commands/flushall
[[nodiscard]] command<void> flushall(flush_mode mode = flush_mode::by_config);

/// Deletes all keys in the current database.
/// Source: https://valkey.io/commands/flushdb
[[nodiscard]] command<void> flushdb(flush_mode mode = flush_mode::by_config);

/// Swaps two databases. Errors: ERR in a cluster with only one database.
/// Source: https://valkey.io/commands/swapdb
[[nodiscard]] command<void> swapdb(exact<std::int64_t> one, exact<std::int64_t> other);

// --- server information ----------------------------------------------------------------------------------------------

/// Returns information about the node, in lines `name:value` under `# headings`.
/// Source: https://valkey.io/commands/info
[[nodiscard]] inline command<std::string> info() {
    return command<std::string>{std::in_place, command_id::info, std::span<const std::string_view>{},
                                encoded_command::keys::none};
}

/// The same for these sections only: "server", "clients", "memory", ..., or "all", "default", "everything".
/// Source: https://valkey.io/commands/info
[[nodiscard]] inline command<std::string> info(const strings& sections) {
    return command<std::string>{std::in_place, command_id::info, sections.view(), encoded_command::keys::none};
}
template <std::convertible_to<std::string_view>... More>
[[nodiscard]] command<std::string> info(std::string_view section, const More&... more) {
    return info(strings{section, std::string_view{more}...});
}

/// A time of a server's clock.
using server_time = std::chrono::sys_time<std::chrono::microseconds>;

/// Returns the time of the node.
/// Source: https://valkey.io/commands/time
[[nodiscard]] command<server_time> time();

/// Returns when the node last saved its data, in seconds.
/// Source: https://valkey.io/commands/lastsave
[[nodiscard]] command<server_time> lastsave();

/// The role of a server.
enum class server_role : std::uint8_t { primary, replica, sentinel };

/// A replica, as its primary sees it.
struct attached_replica {
    std::string host;
    std::uint16_t port = 0;
    std::int64_t offset = 0;  ///< the replication offset that it has acknowledged
};

/// The result of ROLE.
struct role_info {
    server_role role = server_role::primary;
    std::int64_t offset = 0;                      ///< the replication offset; -1 for a replica that is not connected
    std::vector<attached_replica> replicas = {};  ///< for a primary
    std::string primary_host = {};                ///< for a replica
    std::uint16_t primary_port = 0;
    std::string link = {};                        ///< for a replica: "connect", "connecting", "sync", "connected" ...
    std::vector<std::string> primary_names = {};  ///< for a sentinel: the services that it monitors
};

/// Returns the role of the node.
/// Source: https://valkey.io/commands/role
[[nodiscard]] command<role_info> role();

/// Options of LOLWUT.
struct lolwut_options {
    std::optional<exact<std::int64_t>> version = {};  ///< the server version whose picture to draw
    std::span<const std::int64_t> parameters = {};    ///< parameters of the picture; the span has to remain valid until
                                                      ///< the command is created
};

/// Returns a picture made of characters, and the server's version.
/// Source: https://valkey.io/commands/lolwut
[[nodiscard]] command<std::string> lolwut(lolwut_options options = {});

// --- configuration ---------------------------------------------------------------------------------------------------

/// Returns the configuration parameters of the node that match one of the glob patterns. Example:
/// `config_get("maxmemory", "save*")`
/// Source: https://valkey.io/commands/config-get
[[nodiscard]] command<std::unordered_map<std::string, std::string>> config_get(const strings& patterns);
template <std::convertible_to<std::string_view>... More>
[[nodiscard]] command<std::unordered_map<std::string, std::string>> config_get(std::string_view pattern,
                                                                               const More&... more) {
    return config_get(strings{pattern, std::string_view{more}...});
}

/// Sets configuration parameters on all nodes of a cluster, or else on the primary. If a node rejects one of them, it
/// changes none. Errors: ERR. Example: `config_set({{"maxmemory", "1gb"}, {"maxmemory-policy", "allkeys-lru"}})`
/// Source: https://valkey.io/commands/config-set
[[nodiscard]] command<void> config_set(const string_pairs& settings);
[[nodiscard]] inline command<void> config_set(std::string_view setting, const argument& to) {
    return config_set({{setting, to}});
}

/// Resets the statistics of INFO on all nodes of a cluster, or else on the primary.
/// Source: https://valkey.io/commands/config-resetstat
[[nodiscard]] command<void> config_resetstat();

/// Rewrites the configuration files with the current parameters: on all nodes of a cluster, or else on the primary.
/// Errors: ERR if a server has no configuration file.
/// Source: https://valkey.io/commands/config-rewrite
[[nodiscard]] command<void> config_rewrite();

// --- persistence -----------------------------------------------------------------------------------------------------

/// Saves the data of the node, which serves no other clients in the meantime. Errors: ERR while a background save is
/// running.
/// Source: https://valkey.io/commands/save
[[nodiscard]] command<void> save();

/// What BGSAVE does while the server rewrites its append-only file.
enum class bgsave_when : std::uint8_t {
    now,       ///< return the error ERR
    possible,  ///< save afterwards
};

/// Starts to save the data of the node in the background, and returns a status text. Errors: ERR while a save is
/// running.
/// Source: https://valkey.io/commands/bgsave
[[nodiscard]] command<std::string> bgsave(bgsave_when when = bgsave_when::now);

/// BGSAVE with CANCEL: cancels a running or scheduled save, and returns a status text. Errors: ERR if there is none.
/// Since Valkey 8.1.
/// Source: https://valkey.io/commands/bgsave
[[nodiscard]] command<std::string> bgsave_cancel();

/// Starts or schedules a rewrite of the node's append-only file in the background, and returns a status text.
/// Source: https://valkey.io/commands/bgrewriteaof
[[nodiscard]] command<std::string> bgrewriteaof();

// --- replication -----------------------------------------------------------------------------------------------------

/// Makes the node a replica of another server, which replaces its data. Errors: ERR in a cluster: use
/// cluster_replicate.
/// Source: https://valkey.io/commands/replicaof
[[nodiscard]] command<void> replicaof(std::string_view host, exact<std::uint16_t> port);

/// Makes the node a primary, which keeps its data. Errors: ERR in a cluster.
/// Source: https://valkey.io/commands/replicaof
[[nodiscard]] command<void> replicaof_no_one();

/// Deprecated: use replicaof.
/// Source: https://valkey.io/commands/slaveof
[[nodiscard]] command<void> slaveof(std::string_view host, exact<std::uint16_t> port);
/// Deprecated: use replicaof_no_one.
/// Source: https://valkey.io/commands/slaveof
[[nodiscard]] command<void> slaveof_no_one();

// --- slow commands and latency ---------------------------------------------------------------------------------------

/// A slow command.
struct slowlog_entry {
    std::int64_t id = 0;  ///< unique while the server runs
    std::chrono::sys_seconds at{};
    std::chrono::microseconds duration{0};
    std::vector<std::string> command = {};  ///< the command and its arguments; long ones are truncated, and only the
                                            ///< first ones are included
    std::string addr = {};                  ///< the address of the client, "host:port"
    std::string client_name = {};
};

/// Returns the latest commands that took longer than `slowlog-log-slower-than`: up to `count` from each node, or all
/// with nullopt.
/// Source: https://valkey.io/commands/slowlog-get
[[nodiscard]] command<std::vector<slowlog_entry>> slowlog_get(std::optional<upper_limit<>> count = 10);

/// Returns the number of entries in the slow logs of all nodes of a cluster, or else of the primary.
/// Source: https://valkey.io/commands/slowlog-len
[[nodiscard]] command<std::int64_t> slowlog_len();

/// Clears the slow logs of all nodes of a cluster, or else of the primary.
/// Source: https://valkey.io/commands/slowlog-reset
[[nodiscard]] command<void> slowlog_reset();

/// The command logs.
enum class commandlog : std::uint8_t {
    slow,           ///< commands that took longer than `commandlog-execution-slower-than`; the same as slowlog_get
    large_request,  ///< commands with requests larger than `commandlog-request-larger-than` bytes
    large_reply,    ///< commands with replies larger than `commandlog-reply-larger-than` bytes
};

/// An entry of a command log.
struct commandlog_entry {
    std::int64_t id = 0;  ///< unique while the server runs
    std::chrono::sys_seconds at{};
    std::int64_t amount = 0;                ///< the duration in microseconds, or the size in bytes
    std::vector<std::string> command = {};  ///< the command and its arguments; long ones are truncated, and only the
                                            ///< first ones are included
    std::string addr = {};                  ///< the address of the client, "host:port"
    std::string client_name = {};
};

/// Returns the latest entries of a command log: up to `count` from each node, or all with nullopt. Since Valkey 8.1.
/// Source: https://valkey.io/commands/commandlog-get
[[nodiscard]] command<std::vector<commandlog_entry>> commandlog_get(commandlog which,
                                                                    std::optional<upper_limit<>> count = 10);

/// Returns the number of entries in a command log on all nodes of a cluster, or else on the primary. Since Valkey 8.1.
/// Source: https://valkey.io/commands/commandlog-len
[[nodiscard]] command<std::int64_t> commandlog_len(commandlog which);

/// Clears a command log on all nodes of a cluster, or else on the primary. Since Valkey 8.1.
/// Source: https://valkey.io/commands/commandlog-reset
[[nodiscard]] command<void> commandlog_reset(commandlog which);

/// A latency that the server measured at one time.
struct latency_sample {
    std::chrono::sys_seconds at{};
    std::chrono::milliseconds took{0};
};

/// The latest occurrence of an event that took longer than `latency-monitor-threshold`.
struct latency_event {
    std::string event = {};  ///< "command", "fork", ...
    latency_sample last = {};
    std::chrono::milliseconds most{0};  ///< the maximum since the last latency_reset
};

/// The distribution of a command's latencies.
struct latency_histogram_of {
    std::int64_t calls = 0;
    /// Upper limits, each with the number of calls that took at most this long.
    std::vector<std::pair<std::chrono::microseconds, std::int64_t>> buckets = {};
};

/// Returns the latency events of the node.
/// Source: https://valkey.io/commands/latency-latest
[[nodiscard]] command<std::vector<latency_event>> latency_latest();

/// Returns up to 160 latencies of an event, the oldest first.
/// Source: https://valkey.io/commands/latency-history
[[nodiscard]] command<std::vector<latency_sample>> latency_history(std::string_view event);

/// Returns the latency distributions of all or of the given commands, without those that were never called. Example:
/// `latency_histogram({"get", "config|set"})`
/// Source: https://valkey.io/commands/latency-histogram
[[nodiscard]] command<std::map<std::string, latency_histogram_of>> latency_histogram(const strings& names = {});
template <std::convertible_to<std::string_view>... More>
[[nodiscard]] command<std::map<std::string, latency_histogram_of>> latency_histogram(std::string_view name,
                                                                                     const More&... more) {
    return latency_histogram(strings{name, std::string_view{more}...});
}

/// Returns the latencies of an event as a text graph. Errors: ERR if there are none.
/// Source: https://valkey.io/commands/latency-graph
[[nodiscard]] command<std::string> latency_graph(std::string_view event);

/// Returns the server's analysis of its latencies as text.
/// Source: https://valkey.io/commands/latency-doctor
[[nodiscard]] command<std::string> latency_doctor();

/// Resets the latencies of all events on all nodes of a cluster, or else on the primary. Returns how many events were
/// reset.
/// Source: https://valkey.io/commands/latency-reset
[[nodiscard]] command<std::int64_t> latency_reset();

/// The same for the given events. Throws `exception` with `invalid_argument` if there are none.
/// Source: https://valkey.io/commands/latency-reset
[[nodiscard]] command<std::int64_t> latency_reset(const strings& events);
template <std::convertible_to<std::string_view>... More>
[[nodiscard]] command<std::int64_t> latency_reset(std::string_view event, const More&... more) {
    return latency_reset(strings{event, std::string_view{more}...});
}

// --- memory ----------------------------------------------------------------------------------------------------------

/// Options of MEMORY USAGE.
struct memory_usage_options {
    std::optional<upper_limit<>> samples = 5;  ///< the number of elements to sample; nullopt: all
};

/// Returns the approximate memory usage of a key and its value in bytes; nullopt if the key does not exist.
/// Source: https://valkey.io/commands/memory-usage
[[nodiscard]] command<std::optional<std::int64_t>> memory_usage(std::string_view key,
                                                                memory_usage_options options = {});

/// Returns the memory usage of the node by name: "peak.allocated", "keys.count", ... Most values are numbers; "db.0"
/// and similar ones are maps.
/// Source: https://valkey.io/commands/memory-stats
[[nodiscard]] command<std::unordered_map<std::string, value>> memory_stats();

/// Returns the server's analysis of its memory usage as text.
/// Source: https://valkey.io/commands/memory-doctor
[[nodiscard]] command<std::string> memory_doctor();

/// Returns the statistics of the memory allocator as text.
/// Source: https://valkey.io/commands/memory-malloc-stats
[[nodiscard]] command<std::string> memory_malloc_stats();

/// Asks the memory allocators of all primaries to release unused memory.
/// Source: https://valkey.io/commands/memory-purge
[[nodiscard]] command<void> memory_purge();

// --- modules ---------------------------------------------------------------------------------------------------------

/// A loaded module.
struct loaded_module {
    std::string name = {};
    std::int64_t version = 0;
    std::string path = {};
    std::vector<std::string> args = {};
};

/// Returns the modules of the node.
/// Source: https://valkey.io/commands/module-list
[[nodiscard]] command<std::vector<loaded_module>> module_list();

/// Loads a module from a file of the node. Errors: ERR if that fails, or if `enable-module-command` does not allow it.
/// Source: https://valkey.io/commands/module-load
[[nodiscard]] command<void> module_load(std::string_view path, const strings& args = {});

/// The same with configuration parameters for the module.
/// Source: https://valkey.io/commands/module-loadex
[[nodiscard]] command<void> module_loadex(std::string_view path, const string_pairs& settings,
                                          const strings& args = {});

/// Unloads a module of the node. Errors: ERR if it does not exist or cannot be unloaded.
/// Source: https://valkey.io/commands/module-unload
[[nodiscard]] command<void> module_unload(std::string_view name);

// --- commands --------------------------------------------------------------------------------------------------------

/// The properties of a command: https://valkey.io/commands/command
struct command_entry {
    std::string name = {};                     ///< in lower case; "client|list" for a subcommand
    std::int64_t arity = 0;                    ///< words including the name; negative: the minimum
    std::vector<std::string> flags = {};       ///< "readonly", "fast", ...
    std::int64_t first_key = 0;                ///< 0: no keys, or their positions vary
    std::int64_t last_key = 0;                 ///< negative: counted from the end
    std::int64_t key_step = 0;                 ///< the distance between two keys
    std::vector<std::string> categories = {};  ///< ACL categories: "@read", ...
    std::vector<std::string> tips = {};        ///< "request_policy:all_shards", ...
    std::vector<value> key_specs = {};
    std::vector<command_entry> subcommands = {};
};

/// The documentation of a command: https://valkey.io/commands/command-docs
struct command_doc {
    std::string summary = {};
    std::string since = {};
    std::string group = {};
    std::string complexity = {};
    std::string module = {};
    std::vector<std::string> flags = {};  ///< "deprecated", "syscmd"
    std::string deprecated_since = {};
    std::string replaced_by = {};
    std::vector<std::pair<std::string, std::string>> history = {};  ///< versions and their changes
    value arguments = {};
    std::vector<std::pair<std::string, command_doc>> subcommands = detail::no_subcommands();
};

/// Returns how many commands the server has.
/// Source: https://valkey.io/commands/command-count
[[nodiscard]] command<std::int64_t> command_count();

/// Returns the properties of these commands ("get", "client|list"), or of all; nullopt for each command that does not
/// exist.
/// Source: https://valkey.io/commands/command-info
[[nodiscard]] command<std::vector<std::optional<command_entry>>> command_info(const strings& names = {});
template <std::convertible_to<std::string_view>... More>
[[nodiscard]] command<std::vector<std::optional<command_entry>>> command_info(std::string_view name,
                                                                              const More&... more) {
    return command_info(strings{name, std::string_view{more}...});
}

/// Returns the documentation of these commands, or of all. Omits commands that do not exist.
/// Source: https://valkey.io/commands/command-docs
[[nodiscard]] command<std::map<std::string, command_doc>> command_docs(const strings& names = {});
template <std::convertible_to<std::string_view>... More>
[[nodiscard]] command<std::map<std::string, command_doc>> command_docs(std::string_view name, const More&... more) {
    return command_docs(strings{name, std::string_view{more}...});
}

/// Options of COMMAND LIST. At most one of them can be set.
struct command_list_options {
    std::string_view module = {};    ///< only commands of this module
    std::string_view category = {};  ///< only commands of this ACL category, such as "read"
    std::string_view pattern = {};   ///< only commands that match this glob pattern
};

/// Returns the names of the server's commands. Throws `exception` with `invalid_argument` if more than one option is
/// set.
/// Source: https://valkey.io/commands/command-list
[[nodiscard]] command<std::vector<std::string>> command_list(command_list_options options = {});

/// Returns the keys of a command. Errors: ERR if it has none or is invalid. Example: `command_getkeys({"mset", "a",
/// "1", "b", "2"})`
/// Source: https://valkey.io/commands/command-getkeys
[[nodiscard]] command<std::vector<std::string>> command_getkeys(const strings& words);

/// The same, with the access flags of each key: "RO", "access", ...
/// Source: https://valkey.io/commands/command-getkeysandflags
[[nodiscard]] command<std::vector<std::pair<std::string, std::vector<std::string>>>> command_getkeysandflags(
    const strings& words);

}  // namespace valkeyxx::commands

namespace valkeyxx {

/// From the two numbers of TIME, or from the single number of LASTSAVE.
template <>
struct reply_to<commands::server_time> {
    static result<commands::server_time> from(reply_view v);
};
template <>
struct reply_to<commands::attached_replica> {
    static result<commands::attached_replica> from(reply_view v);
};
template <>
struct reply_to<commands::role_info> {
    static result<commands::role_info> from(reply_view v);
};
template <>
struct reply_to<commands::slowlog_entry> {
    static result<commands::slowlog_entry> from(reply_view v);
};
template <>
struct reply_to<commands::commandlog_entry> {
    static result<commands::commandlog_entry> from(reply_view v);
};
template <>
struct reply_to<commands::latency_sample> {
    static result<commands::latency_sample> from(reply_view v);
};
template <>
struct reply_to<commands::latency_event> {
    static result<commands::latency_event> from(reply_view v);
};
template <>
struct reply_to<commands::latency_histogram_of> {
    static result<commands::latency_histogram_of> from(reply_view v);
};
template <>
struct reply_to<commands::loaded_module> {
    static result<commands::loaded_module> from(reply_view v);
};
template <>
struct reply_to<commands::command_entry> {
    static result<commands::command_entry> from(reply_view v);
};
template <>
struct reply_to<commands::command_doc> {
    static result<commands::command_doc> from(reply_view v);
};

}  // namespace valkeyxx
