// Commands of the group "cluster", which show and change the state of a cluster.
//
// Commands that name slots run on the primaries that serve them, unless their description says otherwise; the others
// run on the default node. A target selects another node. Each node has its own view of the cluster, and a change on
// one node does not run on the others. All of these commands return ERR if the server is not in cluster mode.
//
// Some commands change the node that runs them in a way that only the caller can mean. They "need a target": without
// one that names the node, such as on(node), a cluster client sends nothing and fails with invalid_argument.
#pragma once

#include <chrono>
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
#include <valkeyxx/commands/sort_order.hpp>
#include <valkeyxx/exact.hpp>
#include <valkeyxx/shard_map.hpp>
#include <valkeyxx/time_span.hpp>

// Qt has a macro with this name.
#pragma push_macro("slots")
#undef slots

namespace valkeyxx::commands {

// --- state of the cluster --------------------------------------------------------------------------------------------

/// Returns the state of the cluster as the node sees it, in lines `name:value`.
/// Source: https://valkey.io/commands/cluster-info
[[nodiscard]] inline command<std::string> cluster_info() {
    return command<std::string>{std::in_place, command_id::cluster_info, std::span<const std::string_view>{},
                                encoded_command::keys::none};
}

/// Returns the ID of the node.
/// Source: https://valkey.io/commands/cluster-myid
[[nodiscard]] command<std::string> cluster_myid();

/// Returns the ID of the node's shard.
/// Source: https://valkey.io/commands/cluster-myshardid
[[nodiscard]] command<std::string> cluster_myshardid();

/// A node of the cluster, as another node sees it.
struct cluster_node {
    using time_point = std::chrono::sys_time<std::chrono::milliseconds>;
    std::string id = {};
    std::string host = {};  ///< its IP address; empty if the node does not know its own yet
    std::uint16_t port = 0;
    std::uint16_t bus_port = 0;
    std::string hostname = {};            ///< empty if it does not announce one
    std::vector<std::string> flags = {};  ///< "myself", "master", "slave", "fail?", "fail", "handshake", "noaddr" ...
    std::string primary_id = {};          ///< the primary of a replica; empty for a primary
    std::optional<time_point> ping_sent = {};      ///< when the unanswered ping was sent; nullopt: there is none
    std::optional<time_point> pong_received = {};  ///< nullopt: never, or the node itself
    std::int64_t config_epoch = 0;
    bool linked = false;  ///< whether the node is connected to it
    std::vector<slot_range> slots = {};
    /// slots that are migrating, with the ID of the destination
    std::vector<std::pair<std::uint16_t, std::string>> migrating = {};
    /// slots that are being imported, with the ID of the source
    std::vector<std::pair<std::uint16_t, std::string>> importing = {};

    /// `slots`, for files in which Qt has made that a macro.
    [[nodiscard]] const std::vector<slot_range>& ranges() const noexcept { return slots; }
};

/// Returns all nodes.
/// Source: https://valkey.io/commands/cluster-nodes
[[nodiscard]] command<std::vector<cluster_node>> cluster_nodes();

/// Returns the replicas of a primary. Errors: ERR if there is no node with this ID, or if it is not a primary.
/// Source: https://valkey.io/commands/cluster-replicas
[[nodiscard]] command<std::vector<cluster_node>> cluster_replicas(std::string_view primary_id);
/// Deprecated: use cluster_replicas.
/// Source: https://valkey.io/commands/cluster-slaves
[[nodiscard]] command<std::vector<cluster_node>> cluster_slaves(std::string_view primary_id);

/// A node in the result of CLUSTER SHARDS.
struct cluster_shard_node {
    std::string id = {};
    std::uint16_t port = 0;      ///< 0: not available without TLS
    std::uint16_t tls_port = 0;  ///< 0: not available with TLS
    std::string ip = {};
    std::string endpoint = {};           ///< the address or name that clients should use
    std::string hostname = {};           ///< empty if it does not announce one
    std::string availability_zone = {};  ///< empty if it does not announce one
    std::string role = {};               ///< "master" or "replica"
    std::int64_t replication_offset = 0;
    std::string health = {};  ///< "online", "fail" or "loading"
};

/// A shard: its nodes and slots.
struct cluster_shard {
    std::string id = {};  ///< empty before Valkey 9.1
    std::vector<slot_range> slots = {};
    std::vector<cluster_shard_node> nodes = {};

    /// `slots`, for files in which Qt has made that a macro.
    [[nodiscard]] const std::vector<slot_range>& ranges() const noexcept { return slots; }
};

/// Returns all shards, including those without slots.
/// Source: https://valkey.io/commands/cluster-shards
[[nodiscard]] command<std::vector<cluster_shard>> cluster_shards();

/// A node in the result of CLUSTER SLOTS.
struct cluster_slots_node {
    std::optional<std::string> endpoint = {};  ///< nullopt: the address of the node that answered
    std::uint16_t port = 0;
    std::string id = {};
    std::unordered_map<std::string, std::string> metadata = {};  ///< such as "hostname"
};

/// A range of slots and the nodes that serve it, starting with the primary.
struct cluster_slots_range {
    slot_range slots{};
    std::vector<cluster_slots_node> nodes = {};

    /// `slots`, for files in which Qt has made that a macro.
    [[nodiscard]] const slot_range& range() const noexcept { return slots; }
};

/// Returns all ranges of slots that are served.
/// Source: https://valkey.io/commands/cluster-slots
[[nodiscard]] command<std::vector<cluster_slots_range>> cluster_slots();

/// A connection between two nodes.
struct cluster_link {
    std::string direction = {};  ///< "to" or "from" the other node
    std::string node_id = {};
    std::chrono::sys_time<std::chrono::milliseconds> created{};
    std::string events = {};
    std::int64_t send_buffer_allocated = 0;  ///< bytes
    std::int64_t send_buffer_used = 0;       ///< bytes
};

/// Returns the node's connections to other nodes.
/// Source: https://valkey.io/commands/cluster-links
[[nodiscard]] command<std::vector<cluster_link>> cluster_links();

/// Returns how many nodes report another node as failed, as far as this node knows. Errors: ERR if there is no node
/// with this ID.
/// Source: https://valkey.io/commands/cluster-count-failure-reports
[[nodiscard]] command<std::int64_t> cluster_count_failure_reports(std::string_view node_id);

// --- slots -----------------------------------------------------------------------------------------------------------

/// Returns the slot of a key. key_slot() computes it without a server.
/// Source: https://valkey.io/commands/cluster-keyslot
[[nodiscard]] command<std::uint16_t> cluster_keyslot(std::string_view key);

/// Returns the number of keys in a slot, from the primary that serves it.
/// Source: https://valkey.io/commands/cluster-countkeysinslot
[[nodiscard]] command<std::int64_t> cluster_countkeysinslot(exact<std::uint16_t> slot);

/// Returns up to `count` keys of a slot, from the primary that serves it.
/// Source: https://valkey.io/commands/cluster-getkeysinslot
[[nodiscard]] command<std::vector<std::string>> cluster_getkeysinslot(exact<std::uint16_t> slot, upper_limit<> count);

/// The statistics of a slot.
struct cluster_slot_statistics {
    std::uint16_t slot = 0;
    std::map<std::string, std::int64_t> numbers = {};  ///< by name, such as "key-count"
};

/// Returns the statistics of the served slots from `first` to `last`, from all primaries.
/// Source: https://valkey.io/commands/cluster-slot-stats
[[nodiscard]] command<std::vector<cluster_slot_statistics>> cluster_slot_stats(exact<std::uint16_t> first,
                                                                               exact<std::uint16_t> last);

/// Options of CLUSTER SLOT-STATS ORDERBY.
struct cluster_slot_stats_options {
    std::optional<upper_limit<>> limit = {};  ///< the maximum number of slots from each primary; by default all
    sort_order order = sort_order::descending;
};

/// Returns the statistics of slots, ordered by one value separately for each primary. Example:
/// `cluster_slot_stats("key-count")`
/// Source: https://valkey.io/commands/cluster-slot-stats
[[nodiscard]] command<std::vector<cluster_slot_statistics>> cluster_slot_stats(std::string_view order_by,
                                                                               cluster_slot_stats_options options = {});

/// Assigns slots to the node. Needs a target. Errors: ERR if one of them is assigned already.
/// Source: https://valkey.io/commands/cluster-addslots
[[nodiscard]] command<void> cluster_addslots(std::span<const std::uint16_t> slots);

/// The same for ranges.
/// Source: https://valkey.io/commands/cluster-addslotsrange
[[nodiscard]] command<void> cluster_addslotsrange(std::span<const slot_range> slots);

/// Removes the assignment of slots, at each primary for those that it serves. Errors: ERR if one of them is not
/// assigned. Source: https://valkey.io/commands/cluster-delslots
[[nodiscard]] command<void> cluster_delslots(std::span<const std::uint16_t> slots);

/// The same for ranges.
/// Source: https://valkey.io/commands/cluster-delslotsrange
[[nodiscard]] command<void> cluster_delslotsrange(std::span<const slot_range> slots);

/// Removes the assignment of all slots of the node. Needs a target in a cluster. Errors: ERR if the node has keys.
/// Source: https://valkey.io/commands/cluster-flushslots
[[nodiscard]] command<void> cluster_flushslots();

/// Options of CLUSTER SETSLOT.
struct cluster_setslot_options {
    /// How long the primary waits for its replicas to apply the change; by default 2 s. 0: no limit.
    std::optional<time_span> timeout = {};
};

/// Marks a slot as migrating to another node, at the primary that serves it.
/// Source: https://valkey.io/commands/cluster-setslot
[[nodiscard]] command<void> cluster_setslot_migrating(exact<std::uint16_t> slot, std::string_view to_node_id,
                                                      cluster_setslot_options options = {});

/// Marks a slot as being imported from another node, at the node that is to get it. Needs a target.
/// Source: https://valkey.io/commands/cluster-setslot
[[nodiscard]] command<void> cluster_setslot_importing(exact<std::uint16_t> slot, std::string_view from_node_id,
                                                      cluster_setslot_options options = {});

/// Ends the migration of a slot without changing its owner, at the primary that serves it. To end the import, name the
/// other node in the target.
/// Source: https://valkey.io/commands/cluster-setslot
[[nodiscard]] command<void> cluster_setslot_stable(exact<std::uint16_t> slot, cluster_setslot_options options = {});

/// Assigns a slot to the node `node_id` in the view of the node that runs the command, and ends its migration or
/// import. Needs a target: first the new owner, then the old one. Source: https://valkey.io/commands/cluster-setslot
[[nodiscard]] command<void> cluster_setslot_node(exact<std::uint16_t> slot, std::string_view node_id,
                                                 cluster_setslot_options options = {});

// --- migrating slots -------------------------------------------------------------------------------------------------

/// Slots and their destination.
struct cluster_slot_move {
    std::span<const slot_range> slots = {};  ///< has to remain valid until the command is created
    std::string_view to_node_id = {};
};

/// Starts to migrate slots with all their keys to other nodes, at each primary those that it serves. Errors: ERR if one
/// of the slots is migrating already. Since Valkey 9.0. Source: https://valkey.io/commands/cluster-migrateslots
[[nodiscard]] command<void> cluster_migrateslots(std::span<const cluster_slot_move> moves);
/// The same for one destination. Example: `cluster_migrateslots(std::array{slot_range{0, 99}}, node_id)`
[[nodiscard]] command<void> cluster_migrateslots(std::span<const slot_range> slots, std::string_view to_node_id);

/// Cancels all slot migrations from the node, which keeps the slots. Needs a target in a cluster. Errors: ERR if there
/// are none. Since Valkey 9.0. Source: https://valkey.io/commands/cluster-cancelslotmigrations
[[nodiscard]] command<void> cluster_cancelslotmigrations();

/// A slot migration, in progress or finished.
struct cluster_slot_migration {
    std::string name = {};       ///< the same on both nodes
    std::string operation = {};  ///< "EXPORT" or "IMPORT"
    std::vector<slot_range> slots = {};
    std::string source_node = {};
    std::string target_node = {};
    std::chrono::sys_seconds created{};
    std::chrono::sys_seconds updated{};
    std::chrono::sys_seconds acknowledged{};
    std::string state = {};    ///< "success", "failed", "cancelled", or the current phase
    std::string message = {};  ///< the reason if it failed
    std::int64_t cow_size = 0;
    std::int64_t remaining_repl_size = 0;  ///< bytes that still have to be sent

    /// `slots`, for files in which Qt has made that a macro.
    [[nodiscard]] const std::vector<slot_range>& ranges() const noexcept { return slots; }
};

/// Returns the slot migrations from and to the node, the newest first. Since Valkey 9.0.
/// Source: https://valkey.io/commands/cluster-getslotmigrations
[[nodiscard]] command<std::vector<cluster_slot_migration>> cluster_getslotmigrations();

/// Deletes all keys of a slot, at the primary that serves it. Since Valkey 9.0.
/// Source: https://valkey.io/commands/cluster-flushslot
[[nodiscard]] command<void> cluster_flushslot(exact<std::uint16_t> slot, flush_mode mode = flush_mode::by_config);

// --- nodes -----------------------------------------------------------------------------------------------------------

/// Options of CLUSTER MEET.
struct cluster_meet_options {
    std::optional<exact<std::uint16_t>> bus_port = {};  ///< by default the port plus 10000
};

/// Connects the node to a node of another cluster, which joins the two clusters.
/// Source: https://valkey.io/commands/cluster-meet
[[nodiscard]] command<void> cluster_meet(std::string_view ip, exact<std::uint16_t> port,
                                         cluster_meet_options options = {});

/// Removes another node from the cluster, for at least a minute. Before Redis 7.2, each node needs the command, so it
/// needs a target. Errors: ERR if the node that runs it does not know that node, is that node, or is its replica.
/// Source: https://valkey.io/commands/cluster-forget
[[nodiscard]] command<void> cluster_forget(std::string_view node_id);

/// Makes the node a replica. Needs a target. Errors: ERR if it has slots or keys.
/// Source: https://valkey.io/commands/cluster-replicate
[[nodiscard]] command<void> cluster_replicate(std::string_view primary_id);

/// Makes a replica a primary without slots in its own shard. Its data are deleted. Needs a target. Since Valkey 9.0.
/// Source: https://valkey.io/commands/cluster-replicate
[[nodiscard]] command<void> cluster_replicate_no_one();

/// How a replica replaces its primary.
enum class cluster_failover_how : std::uint8_t {
    graceful,  ///< in coordination with the primary, without data loss
    force,     ///< by an election, without the primary
    takeover,  ///< without an election and without the primary
};

/// Starts a failover on the node, which has to be a replica. Errors: ERR if it is not a replica.
/// Source: https://valkey.io/commands/cluster-failover
[[nodiscard]] command<void> cluster_failover(cluster_failover_how how = cluster_failover_how::graceful);

/// What CLUSTER RESET discards.
enum class cluster_reset_how : std::uint8_t {
    soft,  ///< the other nodes and the assignment of slots; for a replica, also its data
    hard,  ///< also the node's ID and all epochs
};

/// Removes the node from its cluster. Needs a target. Errors: ERR if it is a primary that has keys. Source:
/// https://valkey.io/commands/cluster-reset
[[nodiscard]] command<void> cluster_reset(cluster_reset_how how = cluster_reset_how::soft);

/// Increases the node's config epoch, unless it is the highest already. Returns "BUMPED n" or "STILL n".
/// Source: https://valkey.io/commands/cluster-bumpepoch
[[nodiscard]] command<std::string> cluster_bumpepoch();

/// Sets the config epoch of a node. Errors: ERR if the node knows other nodes or has an epoch already.
/// Source: https://valkey.io/commands/cluster-set-config-epoch
[[nodiscard]] command<void> cluster_set_config_epoch(exact<std::int64_t> epoch);

/// Saves the node's cluster configuration on disk, which it also does after each change.
/// Source: https://valkey.io/commands/cluster-saveconfig
[[nodiscard]] command<void> cluster_saveconfig();

}  // namespace valkeyxx::commands

namespace valkeyxx {

template <>
struct reply_to<commands::cluster_node> {
    static result<commands::cluster_node> from(reply_view v);
};
/// From lines, or from an array of lines.
template <>
struct reply_to<std::vector<commands::cluster_node>> {
    static result<std::vector<commands::cluster_node>> from(reply_view v);
};
template <>
struct reply_to<commands::cluster_shard_node> {
    static result<commands::cluster_shard_node> from(reply_view v);
};
template <>
struct reply_to<commands::cluster_shard> {
    static result<commands::cluster_shard> from(reply_view v);
};
template <>
struct reply_to<commands::cluster_slots_node> {
    static result<commands::cluster_slots_node> from(reply_view v);
};
template <>
struct reply_to<commands::cluster_slots_range> {
    static result<commands::cluster_slots_range> from(reply_view v);
};
template <>
struct reply_to<commands::cluster_slot_statistics> {
    static result<commands::cluster_slot_statistics> from(reply_view v);
};
template <>
struct reply_to<commands::cluster_slot_migration> {
    static result<commands::cluster_slot_migration> from(reply_view v);
};
template <>
struct reply_to<commands::cluster_link> {
    static result<commands::cluster_link> from(reply_view v);
};

}  // namespace valkeyxx

#pragma pop_macro("slots")
