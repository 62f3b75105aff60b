#include "client/engine/topology_gate.hpp"

#include <iterator>
#include <string>

#include "client/engine/engine.hpp"
#include "routing/fanout/fanout.hpp"

namespace valkeyxx::clients {

bool topology_gate::keeps_behind(request& r) noexcept {
    if (waiting_.empty() || r.is_part() || r.route.attempt.sends() != 0 || r.number() < waiting_.front().number())
        return false;
    if (!holds_all_ && (r.order.caller == nullptr || r.order.caller->awaiting_topology == 0)) return false;
    add(r);
    return true;
}

bool topology_gate::keeps(request& r) {
    const auto need = r.route.substitute->needs();
    topology_updater& updater = engine_.updater();
    if (!need || !updater.refreshes(need->demanded)) return false;
    const topology::age& age = engine_.router().age();
    if (age.refreshed_since(need->since)) return false;
    if (failure_ && age.failed_since(need->since)) {
        if (need->or_known) return false;
        if (!failure_may_pass_) {
            engine_.fail(r, *failure_, executed::no);
            return true;
        }
    }
    // Threads that wait for their replies have no order among each other.
    holds_all_ = holds_all_ || (!engine_.has_waiters() && routing::concerns_later_commands(r.facts()));
    add(r);
    updater.need(need->since, io::clock::now());
    return true;
}

void topology_gate::add(request& r) noexcept {
    auto next = waiting_.end();
    while (next != waiting_.begin() && std::prev(next)->number() > r.number()) --next;
    waiting_.insert(next, r);
    r.move_to(request::place::awaiting_topology);
    if (r.order.caller != nullptr) ++r.order.caller->awaiting_topology;
    if (holds_all_ || r.order.caller != nullptr) engine_.waiting_.expect(retry_queue::expected::topology, true);
}

request& topology_gate::take(line& from, request& r) noexcept {
    from.erase(line::s_iterator_to(r));
    r.move_to(request::place::nowhere);
    if (waiting_.empty()) {
        holds_all_ = false;
        engine_.waiting_.expect(retry_queue::expected::topology, false);
    }
    return r;
}

void topology_gate::remove(request& r) noexcept {
    if (r.order.caller != nullptr) --r.order.caller->awaiting_topology;
    take(waiting_, r);
    look_again_soon();  // others may have waited only for this one
}

void topology_gate::refreshed() noexcept {
    failure_.reset();
    look_again_soon();
}

void topology_gate::failed(const error& why, bool may_pass) noexcept {
    failure_ = why;
    failure_may_pass_ = may_pass;
    look_again_soon();
}

// Not at once: the updater, which calls, may be in the middle of a step.
void topology_gate::look_again_soon() noexcept {
    if (!waiting_.empty()) engine_.timers().add(*this, io::clock::now());
}

// Each request starts again. Those that must still wait come back, in the same order.
void topology_gate::on_due(io::time_point /*now*/) noexcept {
    line all;
    all.swap(waiting_);
    for (const request& r : all) {
        if (r.order.caller != nullptr) r.order.caller->awaiting_topology = 0;
    }
    while (!all.empty()) {
        request& r = take(all, all.front());
        engine_.proceed(r, [&] { engine_.dispatch(r); });
    }
}

error topology_gate::expired() const {
    const std::string text = "not sent, since the topology could not be refreshed within the deadline";
    return error{errc::timed_out, failure_ ? text + ": " + failure_->text() : text};
}

void topology_gate::close(const error& why) noexcept {
    while (!waiting_.empty()) {
        request& r = waiting_.front();
        remove(r);
        engine_.fail(r, why, executed::no);
    }
    timer_queue::remove(*this);
}

}  // namespace valkeyxx::clients
