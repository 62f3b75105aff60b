// The flags of a node in CLUSTER NODES.
#pragma once

#include <algorithm>
#include <string_view>

#include <valkeyxx/commands/cluster_admin.hpp>

namespace valkeyxx::features {

[[nodiscard]] inline bool flagged(const commands::cluster_node& node, std::string_view flag) {
    return std::ranges::find(node.flags, flag) != node.flags.end();
}

}  // namespace valkeyxx::features
