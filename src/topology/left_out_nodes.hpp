// Nodes that a cluster or the sentinels know, but that a command for all nodes does not reach.
#pragma once

#include <algorithm>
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
    /// Replicas that work, but that CLUSTER SLOTS omits until they have an offset. Such a command does reach them.
    std::vector<endpoint> new_replicas = {};
    std::size_t unnamed = 0;  ///< the user may not ask for their addresses

    /// Whether `test(address)` holds for one of the nodes.
    template <class Test>
    [[nodiscard]] bool has(Test test) const {
        return std::ranges::any_of(replicas, test) || std::ranges::any_of(primaries, test) ||
               std::ranges::any_of(new_replicas, test);
    }

    /// For a new topology that comes without a list of all nodes.
    void follow(const shard_map& before, const shard_map& now);
    /// Empty if the command misses no node.
    [[nodiscard]] std::string warning_for(std::string_view command, bool only_replicas) const;
};

}  // namespace valkeyxx::topology
