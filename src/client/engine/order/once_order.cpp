#include "client/engine/order/once_order.hpp"

#include <utility>

namespace valkeyxx::clients {

void once_order::enter(place& p) {
    caller* const whose = p.call->order.caller;
    if (whose == nullptr) return;
    const routing::order_key slot =
        p.call->facts().route == key_route::slot ? p.call->facts().slot : routing::every_slot;
    place*& latest = latest_[{whose, slot}];
    if (latest != nullptr) p.sent->run_after(*latest->sent);
    p.whose = whose;
    p.slot = slot;
    p.after_previous = latest != nullptr;
    p.previous = std::exchange(latest, &p);
    if (p.previous != nullptr) p.previous->next = &p;
    ++whose->once;
}

void once_order::leave(place& p) noexcept {
    if (!p.entered()) return;
    if (p.next != nullptr) {
        p.next->previous = p.previous;
        p.next->after_previous = false;
    } else if (p.previous != nullptr) {
        latest_.find({p.whose, p.slot})->second = p.previous;
    } else {
        latest_.erase({p.whose, p.slot});
    }
    if (p.previous != nullptr) p.previous->next = p.next;
    --p.whose->once;
    p.whose = nullptr;
    p.previous = p.next = nullptr;
}

// Calls that wait for a retry are left to the retry_queue. All others are on one connection, so any of them will do.
const request* once_order::before_in_any_slot(const request& r) const noexcept {
    if (r.order.caller->once == 0) return nullptr;
    for (const auto& [of, latest] : latest_) {
        if (of.whose != r.order.caller) continue;
        for (const place* p = latest; p != nullptr; p = p->previous) {
            const auto where = p->call->where();
            const bool has_left = where == request::place::in_flight || where == request::place::queued;
            if (has_left && !p->answered && p->whole->number() < r.number()) return p->call;
        }
    }
    return nullptr;
}

// A call cannot name one that has a record in another slot: a proxy may have the slots on different servers.
const request* once_order::before_across_slots(const request& r) const noexcept {
    const bool only_reads = r.facts().how != handling::once_script && r.facts().info->has(command_flags::readonly);
    const auto found = only_reads ? latest_.end() : latest_.find({r.order.caller, routing::every_slot});
    for (const place* p = found != latest_.end() ? found->second : nullptr; p != nullptr; p = p->previous) {
        if (!p->answered && p->whole->number() < r.number()) return p->call;
    }
    return nullptr;
}

const request* once_order::before(const request& r) const noexcept {
    if (r.route.attempt.ordered_by() == routing::every_slot) return before_in_any_slot(r);
    if (r.facts().route != key_route::slot) return nullptr;
    if (const request* const spanning = before_across_slots(r)) return spanning;
    const auto found = latest_.find({r.order.caller, r.facts().slot});
    if (found == latest_.end()) return nullptr;
    const place* p = found->second;
    while (p != nullptr && p->call != &r && p->whole->number() > r.number()) p = p->previous;
    if (p != nullptr && p->call == &r) {
        if (p->after_previous) return nullptr;
        p = p->previous;
    } else if (r.facts().info->has(command_flags::readonly)) {
        return nullptr;
    }
    while (p != nullptr && p->answered) p = p->previous;
    return p != nullptr ? p->call : nullptr;
}

}  // namespace valkeyxx::clients
