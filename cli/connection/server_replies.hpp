// Reads what servers report about themselves and each other. No I/O.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <valkeyxx/shard_map.hpp>
#include <valkeyxx/value.hpp>

namespace valkeyxx::cli {

/// The value in a line "name:value" of INFO or CLUSTER INFO; empty if there is none.
std::string_view info_field(std::string_view info, std::string_view name);
std::optional<std::int64_t> info_number(std::string_view info, std::string_view name);
/// The value of a key in a map, which in RESP2 is an array of keys and values. Null if the key is missing.
reply_view map_field(reply_view map, std::string_view key);

enum class node_role : std::uint8_t { primary, replica, sentinel };

/// A slot whose migration has begun and not ended.
struct open_slot {
    std::uint16_t slot = 0;
    bool is_importing = false;  ///< false: it is migrating
    std::string peer_id{};

    bool operator==(const open_slot&) const = default;
};

/// A node as one server describes it.
struct listed_node {
    std::string id{};    ///< empty outside of clusters
    endpoint address{};  ///< the announced one, see reached_at(); the host is empty if there is none
    std::string hostname{};
    node_role role = node_role::primary;
    std::string primary_id{};          ///< of a replica in a cluster
    std::vector<std::string> flags{};  ///< myself, fail?, fail, handshake, noaddr ...; from sentinels: s_down ...
    std::int64_t epoch = 0;
    bool is_connected = true;  ///< the describing node has a link to it on the cluster bus
    std::vector<slot_range> slots{};
    std::vector<open_slot> open_slots{};   ///< a node lists only its own
    std::vector<std::string> shard_ids{};  ///< of all nodes of its shard, if CLUSTER SHARDS was read
    std::string run_id{};                  ///< from sentinels

    [[nodiscard]] bool has_flag(std::string_view flag) const;
    bool operator==(const listed_node&) const = default;
};

/// Skips lines that it cannot read.
/// @param by  where the program has reached the node that replied
std::vector<listed_node> read_cluster_nodes(std::string_view text, const endpoint& by);

/// The replies of one node; null for those that it has refused.
struct cluster_replies {
    reply_view nodes{};
    reply_view slots{};
    reply_view shards{};
};
/// All nodes in these replies, with the addresses that clients are told, which may be host names.
std::vector<listed_node> read_cluster(const cluster_replies& replies, const endpoint& by, bool tls);

/// The reply to SENTINEL MASTER, or an element of that to SENTINEL REPLICAS or SENTINEL SENTINELS.
listed_node read_sentinel_entry(reply_view entry, node_role role, const endpoint& by);
/// The primary and the connected replicas that INFO names.
std::vector<listed_node> read_replication(std::string_view info, const endpoint& by);

}  // namespace valkeyxx::cli
