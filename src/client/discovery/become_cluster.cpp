#include "client/discovery/become_cluster.hpp"

#include <algorithm>

#include "base/brief_error.hpp"
#include "client/discovery/server_kinds.hpp"
#include "client/engine/engine.hpp"
#include "client/engine/nodes/all_connections.hpp"
#include "routing/layout_rule.hpp"
#include "routing/reads/primary_rule.hpp"

namespace valkeyxx::clients {

void become_cluster(engine& e, connection& on) {
    const routing::node_id primary = e.router().primary(0);
    const error why = base::brief_error(errc::client_closed, routing::server_is_in_cluster);
    auto all = all_connections(e);
    for (const auto& c : all) c->track_plain();  // while they can still note that they were meant for one server
    // Each ready connection has reached another server if HELLO has told, since it would have told before. After
    // READONLY, it would answer reads even if its node became a replica.
    const bool keeps_ready = on.ready() && !routing::reads_at_named_server(e.settings());
    std::erase_if(all, [keeps_ready](const auto& c) { return c->ready() ? keeps_ready : !c->connecting(); });
    const auto leave = [&why](const auto& c) { c->ready() ? c->leave_server(why) : c->fail(why); };

    e.decide_layout(whole_cluster);
    e.health().forget_failures(on.node());
    // The first request that comes back asks for the topology, on a shared connection.
    const auto exclusive = std::ranges::partition(all, [](const auto& c) { return !c->exclusive(); });
    std::for_each(all.begin(), exclusive.begin(), leave);
    e.exclusive().route_queued_again(primary);
    std::ranges::for_each(exclusive, leave);
    e.nodes().end_hold();
    e.go_on_in_layout();
}

}  // namespace valkeyxx::clients
