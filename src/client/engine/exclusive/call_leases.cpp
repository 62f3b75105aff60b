#include "client/engine/exclusive/call_leases.hpp"

#include "client/engine/engine.hpp"

namespace valkeyxx::clients {

connection_lease& call_leases::lease_for(routing::node_id node, bool reading) {
    connection_lease& lease = leases_[{node, reading}];
    const connection* const on = lease.on.get();
    if (on == nullptr || on->connecting()) return lease;
    // An incomplete handshake is repeated after the call: writes on this connection may still need their WAIT.
    if (!on->ready() || (on->is_at_useless_server() && on->unused())) engine_.exclusive().give_back(lease);
    return lease;
}

void call_leases::left_queue(routing::node_id node, bool reading) noexcept {
    const auto found = leases_.find({node, reading});
    if (found != leases_.end() && found->second.queued != 0) --found->second.queued;
}

void call_leases::decline(routing::node_id node) noexcept {
    for (const bool reading : {false, true}) {
        const auto found = leases_.find({node, reading});
        if (found == leases_.end() || (found->second.on && found->second.on->ready())) continue;
        found->second.declined = true;
        engine_.exclusive().give_back(found->second);
    }
}

void call_leases::give_back() noexcept {
    if (engine_.inherited()) return;
    for (auto& [place, lease] : leases_) {
        const bool stays_open = lease.on && lease.on->ready() && engine_.fences().keeps_open(*lease.on);
        engine_.exclusive().give_back(lease, stays_open);
    }
}

}  // namespace valkeyxx::clients
