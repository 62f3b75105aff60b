#include "client/discovery/write_hold.hpp"

#include <utility>

#include "base/brief_error.hpp"
#include "client/engine/engine.hpp"

namespace valkeyxx::clients {

void write_hold::announced(const topology::sentinel_event& event, io::time_point now) {
    if (engine_.closed() || engine_.settings().when_down == down_policy::fail) return;
    if (event.kind == topology::sentinel_event::kind::aborted) {
        wait_.aborted(event.told_by, now);
        release_if_over(now);
    } else if (event.primary) {
        wait_.promoted(event.told_by);
    } else if (event.leaving) {
        wait_.elected(event.told_by, engine_.router().meant(*event.leaving, event.told_by.host), now);
        hold_if_due(now);
    }
}

void write_hold::found(const endpoint& primary, std::uint64_t epoch, io::time_point now) {
    wait_.found(primary, epoch);
    hold_if_due(now);
}

void write_hold::hold_if_due(io::time_point now) {
    const routing::node_id primary = engine_.router().primary(0);
    if (now >= wait_.until() || primary == routing::no_node) return;
    engine_.timers().add(*this, wait_.until());
    if (primary == leaving_) return;
    engine_.nodes().connection_to(primary);  // it must exist to be closed to plain requests
    mark(primary);
    engine_.order().release_all_for(primary);  // Its writes wait for the successor from now on, and send no probes.
    engine_.exclusive().route_queued_again(primary);
}

void write_hold::release_if_over(io::time_point now) noexcept {
    if (leaving_ == routing::no_node || now < wait_.until()) return;
    const routing::node_id former = leaving_;
    stop();
    mark(routing::no_node);
    const auto cannot_follow = [this](const order_entry& e) {
        const routing::node_id only = e.who.route.pinned;
        return e.is_in(retry_queue::successor) && only != routing::no_node && !engine_.router().is_primary(only);
    };
    const error why = base::brief_error(errc::connection_lost, "another node has taken over as the primary");
    engine_.order().take_waiting_for(former, cannot_follow, [&](request& r) { engine_.fail(r, why, executed::no); });
    engine_.order().release_line(retry_queue::successor);
}

void write_hold::mark(routing::node_id leaving) noexcept {
    for (const routing::node_id node : {std::exchange(leaving_, leaving), leaving}) {
        if (node == routing::no_node) continue;
        engine_.router().status(node).set_leaving(node == leaving);
        engine_.health().review(node);
    }
}

}  // namespace valkeyxx::clients
