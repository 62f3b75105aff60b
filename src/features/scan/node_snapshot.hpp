// The state of a node before and after a part of its keys is scanned: its process, and the slots that it owns and does
// not migrate.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "routing/slot_set.hpp"

#include <valkeyxx/command.hpp>
#include <valkeyxx/commands/cluster_admin.hpp>
#include <valkeyxx/result.hpp>
#include <valkeyxx/shard_map.hpp>

namespace valkeyxx::features {

/// The order in which a node scans its keys.
enum class scan_order : std::uint8_t {
    mixed,    ///< the keys of all slots together: nothing is complete before the end
    by_slot,  ///< one slot after the other; the low 14 bits of the cursor are the slot (since Valkey 8.0)
    tagged,   ///< the same with CLUSTERSCAN, whose cursors have a hash tag for the slot (since Valkey 9.1)
};

/// A node that gets commands of the scan.
struct scan_node {
    endpoint at{};
    bool by_cluster = false;  ///< `at` is the address that the cluster uses, since the node is not in the topology
    std::string told_by{};    ///< if by_cluster: the host of the node that has reported the address

    bool operator==(const scan_node& other) const { return at == other.at && by_cluster == other.by_cluster; }
};

struct node_snapshot {
    std::string process{};  ///< empty: the node does not tell its ID
    std::uint64_t epoch = 0;
    bool ready = true;            ///< it is a primary, or a replica if those will do, and sees the cluster working
    routing::slot_set owned{};    ///< slots that are its own or its primary's by its own view
    routing::slot_set leaving{};  ///< those of them that are being migrated to other nodes
    scan_order order = scan_order::mixed;
    std::string id{};
    std::vector<commands::cluster_node> nodes{};  ///< the cluster according to this node

    /// The ID of the node to which the slot is being migrated; empty if it is not migrating.
    [[nodiscard]] std::string target_of(std::uint16_t slot) const;
    /// The slots that are being migrated to the node with this ID.
    [[nodiscard]] routing::slot_set leaving_to(std::string_view target) const;
    /// The node with this ID; nullptr if this node does not know it.
    [[nodiscard]] const commands::cluster_node* find(std::string_view node) const;
};

/// The slots in a node's line of CLUSTER NODES, without invalid ranges.
routing::slot_set slots_of(const commands::cluster_node& node);

/// The commands, in order: CLUSTER NODES, CLUSTER INFO, INFO. For a single server only INFO.
std::vector<encoded_command> look_questions(bool one_server);

/// Reads the replies, in the order of the commands.
class look_reader {
  public:
    /// @param from_replicas  a replica will do; it does not know which slots migrate
    explicit look_reader(bool one_server, bool from_replicas = false)
        : one_server_{one_server}, from_replicas_{from_replicas} {
        if (one_server) look_.owned.insert(0);  // stands for all keys
    }

    /// Error `unexpected_reply`: the reply is invalid.
    result<void> take(std::size_t question, reply_view reply);
    /// Requires that all replies have been read. That to INFO may be missing.
    node_snapshot look() && { return std::move(look_); }

  private:
    result<void> take_nodes(reply_view reply);

    bool one_server_;
    bool from_replicas_;
    node_snapshot look_;
};

/// The address of a node in CLUSTER NODES: from the topology, or as the cluster reports it. nullopt: it has none.
/// @param told_by  the node that has sent CLUSTER NODES
std::optional<scan_node> reach(const commands::cluster_node& node, const shard_map& map, const scan_node& told_by);

}  // namespace valkeyxx::features
