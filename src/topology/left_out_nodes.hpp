// Nodes that a cluster or the sentinels know, but that a command for all nodes does not reach.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include <valkeyxx/endpoint.hpp>
#include <valkeyxx/shard_map.hpp>

namespace valkeyxx::topology {

struct left_out_nodes {
    std::vector<endpoint> replicas = {};
    std::vector<endpoint> primaries = {};  ///< without slots
    std::size_t unnamed = 0;               ///< the user may not ask for their addresses

    /// For a new topology that comes without a list of all nodes.
    void follow(const shard_map& before, const shard_map& now);
    /// Empty if the command misses no node.
    [[nodiscard]] std::string warning_for(std::string_view command, bool only_replicas) const;
};

}  // namespace valkeyxx::topology
