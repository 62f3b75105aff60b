// The nodes whose commands a monitor reports: those that its target selects in the topology of the moment.
#pragma once

#include <vector>

#include "routing/router.hpp"

#include <valkeyxx/target.hpp>

namespace valkeyxx::features {

/// Whether the target selects the same nodes as long as the topology stays the same.
[[nodiscard]] bool can_be_monitored(const target& to) noexcept;

struct monitored_nodes {
    std::vector<routing::node_id> nodes = {};
    std::vector<endpoint> missing = {};  ///< that the target names, and the topology does not have
};

/// Requires routes.ready() and can_be_monitored(to).
[[nodiscard]] monitored_nodes find_monitored_nodes(routing::router& routes, const target& to);

}  // namespace valkeyxx::features
