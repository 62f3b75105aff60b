#include "client/discovery/pass_on.hpp"

#include <algorithm>
#include <utility>

#include "client/engine/engine.hpp"

namespace valkeyxx::clients {

void pass_on(engine& e, routing::node_id from) {
    if (from != e.router().primary(0)) return;
    const auto others = e.router().replicas_of(from);
    if (others.empty()) return;
    // First those that answer or were not tried yet. Several that have failed take turns in the order of their IDs, so
    // that none is left out: one of them may be back.
    const auto rank = [&](routing::node_id node) { return std::pair{e.nodes().unreachable(node), node - from}; };
    const auto next = *std::min_element(others.begin(), others.end(),
                                        [&](auto left, auto right) { return rank(left) < rank(right); });
    e.router().promoted(next);
    e.topology().changed();  // commands that wait for a server that hangs continue
}

}  // namespace valkeyxx::clients
