#include "client/discovery/write_hold.hpp"

#include <chrono>
#include <utility>

#include "base/brief_error.hpp"
#include "client/engine/engine.hpp"

#include <valkeyxx/observer.hpp>

namespace valkeyxx::clients {

void write_hold::announced(const topology::sentinel_event& event, io::time_point now) {
    if (engine_.closed()) return;
    if (event.kind == topology::sentinel_event::kind::aborted) {
        wait_.aborted(event.told_by);
    } else if (event.primary) {
        wait_.promoted(event.told_by);
    } else if (event.leaving) {
        wait_.elected(event.told_by, engine_.router().meant(*event.leaving, event.told_by.host), now);
    }
    hold_if_due(now);
    release_if_over();
}

void write_hold::asked(io::time_point now) noexcept {
    wait_.asked(now);
    next_question_ = now + topology::age::polling_period;
}

// The end of the wait is left to the timer: the round that has this answer may be about to find another primary.
void write_hold::told(const sentinel_answer& answer, io::time_point now) {
    wait_.reported(answer.sentinel, answer.report, answer.asked_at, now);
    hold_if_due(now);
}

void write_hold::found(const endpoint& primary, std::uint64_t epoch, io::time_point now) {
    wait_.found(primary, epoch);
    hold_if_due(now);
}

void write_hold::on_due(io::time_point now) {
    constexpr const char* stuck =
        "this sentinel has led a failover for 3 s without a new primary: writes wait, and time out, until it is "
        "finished or aborted (failover-timeout). Check the replica that it tries to promote";
    engine_.timers().add(*this, now + topology::failover_wait::tick_interval);
    wait_.tick(now);
    const endpoint* const leader = wait_.leader();
    if (leader == nullptr) return release_if_over();
    if (++ticks_ == std::chrono::seconds{3} / topology::failover_wait::tick_interval) {
        const error why = base::brief_error(errc::timed_out, stuck);
        engine_.report().tell(&observer::happened,
                              {.name = "failover_stuck", .level = log_level::error, .node = leader, .why = &why});
    }
    if (now >= next_question_) engine_.updater().demand(now);
}

void write_hold::hold_if_due(io::time_point now) {
    const routing::node_id primary = engine_.router().primary(0);
    if (wait_.leader() == nullptr || primary == routing::no_node || primary == leaving_) return;
    engine_.timers().add(*this, now + topology::failover_wait::tick_interval);
    next_question_ = now + topology::age::polling_period;
    ticks_ = 0;
    engine_.nodes().connection_to(primary);  // it must exist to be closed to plain requests
    mark(primary);
    engine_.order().release_all_for(primary);  // Its writes wait for the successor from now on, and send no probes.
    engine_.exclusive().route_queued_again(primary);
}

void write_hold::release_if_over() noexcept {
    if (leaving_ == routing::no_node || wait_.leader() != nullptr) return;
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
