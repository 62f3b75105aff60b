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
    /// `replicas` and `primaries`. An empty address stands for all that are `unnamed`.
    [[nodiscard]] std::vector<endpoint> missed() const;
    /// For a command that succeeds without them. Empty if there are none.
    [[nodiscard]] std::string warning_for(std::string_view command) const;

    // Why a command that must reach them was not sent.
    static constexpr const char* not_in_service = "the node has failed or is not in service";
    static constexpr const char* without_names =
        "the cluster has nodes that are not in service, and the user may not ask for them with CLUSTER NODES";
};

}  // namespace valkeyxx::topology
