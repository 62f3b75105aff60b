// The state of a cluster: every node that its nodes know, and whether each answers.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include <valkeyxx/config.hpp>
#include <valkeyxx/shard_map.hpp>

#include "valkeyxx_cli/connection/connect.hpp"

namespace valkeyxx::cli {

struct node_report {
    std::string id{};
    endpoint address{};
    bool is_primary = false;
    std::optional<std::size_t> shard{};  ///< in the order of slots; nullopt: the shard has no slots
    std::vector<slot_range> slots{};     ///< of primaries
    bool is_up = false;
    // Only set for nodes that are up.
    std::string availability_zone{};       ///< empty if the node has none
    std::optional<std::int64_t> offset{};  ///< replication offset in bytes: what the node has written or received
    std::string link{};                    ///< of a replica to its primary: "up" or "down"
};

struct cluster_report {
    std::vector<node_report> nodes{};     ///< by shard, primaries first; those without a shard last
    std::size_t covered_slots = 0;        ///< by primaries that answer
    bool of_cluster = true;               ///< false: a single server, or a service that sentinels monitor
    std::vector<std::string> problems{};  ///< sentences about information that is missing
};

/// Queries every node. `settings` are those of the client. Throws `exception` if no node returns the topology.
cluster_report look_at(any_client& nodes, const config& settings);

/// One line.
std::string to_json(const cluster_report& report);
/// A table, with each replica's lag.
std::string to_text(const cluster_report& report);

}  // namespace valkeyxx::cli
