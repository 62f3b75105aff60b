#include "features/pubsub/monitored_nodes.hpp"

#include <algorithm>

#include <valkeyxx/slot.hpp>

namespace valkeyxx::features {

bool can_be_monitored(const target& to) noexcept {
    switch (to.to()) {
        case target::where::by_command:
        case target::where::random_node:
            return false;
        case target::where::slot:
            return to.slot() < slot_count;
        default:
            return true;
    }
}

monitored_nodes find_monitored_nodes(routing::router& routes, const target& to) {
    monitored_nodes found;
    const auto add = [&found](routing::node_id node) {
        const bool known = std::find(found.nodes.begin(), found.nodes.end(), node) != found.nodes.end();
        if (node != routing::no_node && !known) found.nodes.push_back(node);
    };
    switch (to.to()) {
        case target::where::all_nodes:
            found.nodes = routes.members();
            break;
        case target::where::primary:
        case target::where::all_primaries:
            found.nodes = routes.primaries();
            break;
        case target::where::replica:
        case target::where::all_replicas:
            found.nodes = routes.replicas();
            break;
        case target::where::slot:
            add(routes.primary(to.slot()));
            break;
        case target::where::node:
        case target::where::some_nodes:
            for (const endpoint& named : to.nodes()) {
                const routing::node_id node = routes.member_at(named);
                if (node == routing::no_node) found.missing.push_back(named);
                add(node);
            }
            break;
        case target::where::default_node:
        case target::where::by_command:
        case target::where::random_node:
            add(routes.default_node());
            break;
    }
    return found;
}

}  // namespace valkeyxx::features
