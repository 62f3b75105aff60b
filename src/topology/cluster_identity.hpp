// Tells one cluster from another. A cluster has no ID, but its nodes have, and they keep them when addresses change.
//
//   const cluster_identity known{map};
//   known.has(id);                                 // from CLUSTER MYID
//   known.relation_to(cluster_identity{other});    // from CLUSTER SLOTS of a node that is not known
#pragma once

#include <cstdint>
#include <functional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include <valkeyxx/error.hpp>
#include <valkeyxx/shard_map.hpp>

namespace valkeyxx::topology {

class cluster_identity {
  public:
    enum class relation : std::uint8_t {
        same,     ///< or one of the two has no IDs
        unclear,  ///< they share one node of many: all others were replaced, or that node has changed clusters
        other,
    };

    cluster_identity() = default;
    /// @param teller  the ID of the node that has reported the map, which lacks nodes without slots
    explicit cluster_identity(const shard_map& map, std::string_view teller = {});

    [[nodiscard]] bool empty() const noexcept { return ids_.empty(); }
    /// Whether the ID alone shows that a node is a member.
    [[nodiscard]] bool has(std::string_view id) const noexcept;
    /// That node says that it has left. It keeps its ID, also in the next cluster that it joins.
    void distrust(std::string_view id) { distrusted_.emplace(id); }
    [[nodiscard]] relation relation_to(const cluster_identity& other) const noexcept;

  private:
    std::vector<std::string> ids_;  // sorted
    std::set<std::string, std::less<>> distrusted_;
};

/// Why the client does not use a node.
inline constexpr std::string_view of_other_cluster =
    "the node belongs to another cluster: it knows other nodes than the client does";
inline constexpr std::string_view of_no_cluster = "it knows no node that serves slots";

[[nodiscard]] inline bool is_of_other_cluster(const error& why) noexcept {
    return why.text().ends_with(of_other_cluster);
}

}  // namespace valkeyxx::topology
