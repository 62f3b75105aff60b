#include "client/engine/order/topology_queue.hpp"

#include <cassert>
#include <iterator>

#include "client/engine/engine.hpp"
#include "client/engine/requests/give_up.hpp"

namespace valkeyxx::clients {

bool topology_queue::keeps_behind(request& r) noexcept {
    if (waiting_.empty() || r.is_part() || r.route.attempt.sends() != 0) return false;
    if (r.number() < waiting_.front().number()) return false;
    if (!holds_all_ && (!r.has_caller() || r.order.caller->awaiting_topology == 0)) return false;
    add(r, !engine_.is_synchronous());
    return true;
}

void topology_queue::add(request& r, bool holds_all) noexcept {
    holds_all_ = holds_all_ || holds_all;
    holds_others_ = holds_others_ || holds_all_ || r.has_caller();
    auto next = waiting_.end();
    while (next != waiting_.begin() && std::prev(next)->number() > r.number()) --next;
    waiting_.insert(next, r);
    r.move_to(*this);
    r.waited.reason = wait_reason::topology;
    if (r.has_caller()) ++r.order.caller->awaiting_topology;
}

void topology_queue::take(line& from, request& r) noexcept {
    assert(r.is_held_by(*this));
    from.erase(line::s_iterator_to(r));
    r.move_to(request::place::nowhere);
    if (waiting_.empty()) holds_all_ = holds_others_ = false;
}

void topology_queue::remove(request& r) noexcept {
    if (r.has_caller()) --r.order.caller->awaiting_topology;
    take(waiting_, r);
    look_again_soon();  // others may have waited only for this one
}

void topology_queue::give_up(engine& e, request& r, giving_up why) {
    remove(r);
    end_unrefreshed(e, r, why);
}

request* topology_queue::take_first() noexcept {
    if (waiting_.empty()) {
        timer_queue::remove(*this);
        return nullptr;
    }
    request& r = waiting_.front();
    remove(r);
    return &r;
}

void topology_queue::look_again_soon() noexcept {
    if (!waiting_.empty()) engine_.timers().add(*this, io::clock::now());
}

void topology_queue::on_due(io::time_point /*now*/) noexcept {
    line all;
    all.swap(waiting_);
    for (const request& r : all) {
        if (r.has_caller()) r.order.caller->awaiting_topology = 0;
    }
    while (!all.empty()) {
        request& r = all.front();
        take(all, r);
        engine_.proceed(r, [&] { engine_.dispatcher().dispatch(r, request_order::origin::submitted); });
    }
}

}  // namespace valkeyxx::clients
