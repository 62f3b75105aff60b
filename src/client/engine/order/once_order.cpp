#include "client/engine/order/once_order.hpp"

#include <utility>

#include "client/connection/wrapped_command.hpp"

namespace valkeyxx::clients {

void once_order::enter(place& p) {
    caller* const whose = p.call->order.caller;
    if (whose == nullptr) return;
    const routing::order_key slot =
        p.call->facts().route == key_route::slot ? p.call->facts().slot : routing::every_slot;
    place*& latest = latest_[{whose, slot}];
    if (latest != nullptr) p.call->wrapped()->run_after(*latest->call->wrapped());
    p.whose_ = whose;
    p.slot_ = slot;
    p.after_previous_ = latest != nullptr;
    p.previous_ = std::exchange(latest, &p);
    if (p.previous_ != nullptr) p.previous_->next_ = &p;
    ++whose->once;
}

void once_order::leave(place& p) noexcept {
    if (!p.entered()) return;
    if (p.next_ != nullptr) {
        p.next_->previous_ = p.previous_;
        p.next_->after_previous_ = false;
    } else if (p.previous_ != nullptr) {
        latest_.find({p.whose_, p.slot_})->second = p.previous_;
    } else {
        latest_.erase({p.whose_, p.slot_});
    }
    if (p.previous_ != nullptr) p.previous_->next_ = p.next_;
    --p.whose_->once;
    p.whose_ = nullptr;
    p.previous_ = p.next_ = nullptr;
}

// Calls that wait for a retry are left to the retry_queue. All others are on one connection, so any of them will do.
const request* once_order::before_in_any_slot(const request& r) const noexcept {
    if (r.order.caller->once == 0) return nullptr;
    for (const auto& [of, latest] : latest_) {
        if (of.whose != r.order.caller) continue;
        for (const place* p = latest; p != nullptr; p = p->previous_) {
            if (p->call->has_left() && p->whole->number() < r.number()) return p->call;
        }
    }
    return nullptr;
}

// A call cannot name one that has a record in another slot: a proxy may have the slots on different servers.
const request* once_order::before_across_slots(const request& r) const noexcept {
    const bool only_reads = !r.is_wrapped() && r.facts().info->has(command_flags::readonly);
    const auto found = only_reads ? latest_.end() : latest_.find({r.order.caller, routing::every_slot});
    for (const place* p = found != latest_.end() ? found->second : nullptr; p != nullptr; p = p->previous_) {
        if (!p->is_answered() && p->whole->number() < r.number()) return p->call;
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
    while (p != nullptr && p->call != &r && p->whole->number() > r.number()) p = p->previous_;
    if (p != nullptr && p->call == &r) {
        if (p->after_previous_) return nullptr;
        p = p->previous_;
    } else if (r.facts().info->has(command_flags::readonly)) {
        return nullptr;
    }
    while (p != nullptr && p->is_answered()) p = p->previous_;
    return p != nullptr ? p->call : nullptr;
}

}  // namespace valkeyxx::clients
