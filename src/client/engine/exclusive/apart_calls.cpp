#include "client/engine/exclusive/apart_calls.hpp"

#include <algorithm>
#include <chrono>
#include <new>
#include <utility>

#include "base/brief_error.hpp"
#include "client/engine/engine.hpp"
#include "client/engine/exclusive/call_leases.hpp"

namespace valkeyxx::clients {

using routing::lease_reason;

void apart_calls::review() noexcept {
    transfers_.review();
    engine_.set_tracks_all(is_active());
}

void apart_calls::describe(const command_facts& command, routing::call_traits& call) const noexcept {
    call.add(command);
    if (!call.asked && !call.behind_given_up) call.behind_given_up = engine_.fences().precede(command);
}

lease_reason apart_calls::way_of(const routing::call_traits& call) const noexcept {
    // A side_channel keeps the order with the shared connection only.
    const config& settings = engine_.settings();
    const bool confirms = settings.confirmed_by != 0 || settings.min_replicas_acknowledging != 0;
    return routing::way_of(call, confirms);
}

bool apart_calls::runs_apart(const request& r) const noexcept {
    if (r.leases() != nullptr) return r.leases()->reason() == lease_reason::apart;
    return r.own().apart() && !r.has_caller();
}

bool apart_calls::send_unusual(request& r, const routing::step& s) {
    if (!r.terms().like_shared || !r.is_from_user()) return false;
    if (r.leases() != nullptr) return send_with_lease(r, s);
    if (s.apart) return false;
    // The way of a pipeline was chosen at its start.
    if (!r.has_caller() && (r.own().apart() || !transfers_.empty())) {
        routing::call_traits call{.asked = r.own().apart()};
        describe(r.facts(), call);
        const lease_reason way = way_of(call);
        const bool passes = way == lease_reason::past_transfer && transfers_.is_passed_by(r, s);
        if (passes) r.order.detour = routing::detour::taken;
        if (passes || way == lease_reason::apart) {
            engine_.exclusive().send(r, s.node, s.reading, s.asking);
            return true;
        }
    }
    transfers_.note_request(r, s);
    return false;
}

// The first request of the call for a node decides for all of them, so that they keep their order.
bool apart_calls::send_with_lease(request& r, const routing::step& s) {
    if (s.asking) return false;
    connection_lease& lease = r.leases()->lease_for(s.node, s.reading);
    if (r.terms().prefers_shared && !lease.on && lease.queued == 0 && !lease.declined) {
        lease.declined = !transfers_.is_passed_by(r, s);
    }
    if (lease.declined) {
        transfers_.note_request(r, s);
        engine_.nodes().connection_to(s.node, s.reading).submit(r, false);
    } else {
        if (r.terms().prefers_shared && r.order.detour == routing::detour::none)
            r.order.detour = routing::detour::taken;
        engine_.exclusive().send(r, s.node, s.reading, s.asking);
    }
    return true;
}

}  // namespace valkeyxx::clients
