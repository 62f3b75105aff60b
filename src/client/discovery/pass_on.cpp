#include "client/discovery/pass_on.hpp"

#include <algorithm>
#include <utility>

#include "client/engine/engine.hpp"

namespace valkeyxx::clients {

routing::node_id next_after(engine& e, routing::node_id last) {
    const auto others = e.router().replicas_of(e.router().primary(0));
    if (others.empty()) return routing::no_node;
    // First those that answer or were not tried yet. Several that have failed take turns in the order of their IDs, so
    // that none is left out: one of them may be back.
    const auto rank = [&](routing::node_id node) { return std::pair{e.nodes().unreachable(node), node - last - 1}; };
    return *std::min_element(others.begin(), others.end(),
                             [&](auto left, auto right) { return rank(left) < rank(right); });
}

void pass_on(engine& e, routing::node_id from) {
    const routing::node_id next = from == e.router().primary(0) ? next_after(e, from) : routing::no_node;
    if (next == routing::no_node) return;
    e.router().promoted(next);
    e.topology().changed();  // commands that wait for a server that hangs continue
}

}  // namespace valkeyxx::clients
