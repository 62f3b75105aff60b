#include "client/engine/order/once_order.hpp"

#include <algorithm>
#include <utility>

#include "client/connection/wrapped_command.hpp"

namespace valkeyxx::clients {

void once_order::place::find_earlier(std::vector<const request*>& calls) const {
    calls.clear();
    for (const link& each : links_) {
        if (each.previous != nullptr) calls.push_back(each.previous->owner->call);
    }
    if (calls.size() < 2) return;
    std::ranges::sort(calls, {}, [](const request* r) { return std::pair{r->number(), r->facts().slot}; });
    calls.erase(std::unique(calls.begin(), calls.end()), calls.end());
}

void once_order::enter(place& p, bool by_key, bool holds_writes) {
    caller* const whose = p.call->order.caller;
    const auto keys = p.call->wrapped()->keys();
    std::vector<routing::order_key> slots;
    if (whose != nullptr && p.call->facts().route == key_route::slot) {
        slots = {p.call->facts().slot};
    } else if (whose != nullptr) {
        slots = {routing::every_slot};
        for (const routing::key_id key : keys) slots.push_back(routing::slot_of(key));
        std::ranges::sort(slots);
        slots.erase(std::unique(slots.begin(), slots.end()), slots.end());
    }
    p.links_.reserve(slots.size() + (by_key ? keys.size() : 0));  // Links point to each other.
    for (const routing::order_key slot : slots) insert(p, {whose, slot});
    for (const routing::key_id key : keys.first(by_key ? keys.size() : 0)) insert(p, {nullptr, key});
    p.holds_writes = holds_writes && by_key && p.entered();
    if (p.holds_writes) ++holding_;
}

// By number, as in the retry_queue. Otherwise a call could wait there behind one that names it.
void once_order::insert(place& p, sequence in) {
    place::link*& latest = latest_[in];
    place::link& added = p.links_.emplace_back(place::link{.in = in, .owner = &p, .previous = latest});
    while (added.previous != nullptr && added.previous->owner->whole->number() > p.whole->number())
        added.next = std::exchange(added.previous, added.previous->previous);
    if (added.previous != nullptr) added.previous->next = &added;
    (added.next != nullptr ? added.next->previous : latest) = &added;
    if (in.whose != nullptr) ++p.call->order.caller->once;
}

void once_order::leave(place& p) noexcept {
    if (std::exchange(p.holds_writes, false)) --holding_;
    for (const place::link& each : p.links_) {
        if (each.next != nullptr) {
            each.next->previous = each.previous;
        } else if (each.previous != nullptr) {
            latest_.find(each.in)->second = each.previous;
        } else {
            latest_.erase(each.in);
        }
        if (each.previous != nullptr) each.previous->next = each.next;
        if (each.in.whose != nullptr) --p.call->order.caller->once;
    }
    p.links_.clear();
}

auto once_order::last_before(const request& r, sequence in) const noexcept -> const place::link* {
    const auto found = latest_.find(in);
    const place::link* last = found != latest_.end() ? found->second : nullptr;
    while (last != nullptr && last->owner->whole->number() >= r.number()) last = last->previous;
    return last;
}

const request* once_order::unanswered_before(const request& r, routing::order_key slot) const noexcept {
    const place::link* last = last_before(r, {r.order.caller, slot});
    while (last != nullptr && last->owner->is_answered()) last = last->previous;
    return last != nullptr ? last->owner->call : nullptr;
}

// Calls that wait for a retry are left to the retry_queue. All others are on one connection, so any of them will do.
const request* once_order::before_in_any_slot(const request& r) const noexcept {
    for (const auto& [in, latest] : latest_) {
        if (in.whose != r.order.caller) continue;
        for (const place::link* each = latest; each != nullptr; each = each->previous) {
            const place& p = *each->owner;
            if (p.call->has_left() && p.whole->number() < r.number()) return p.call;
        }
    }
    return nullptr;
}

const request* once_order::before(const request& r) const noexcept {
    if (r.order.caller->once == 0) return nullptr;
    if (r.route.attempt.ordered_by() == routing::every_slot) return before_in_any_slot(r);
    const bool only_reads = !r.is_wrapped() && r.facts().info->has(command_flags::readonly);
    if (r.facts().route != key_route::slot || only_reads) return nullptr;
    if (const request* const spanning = unanswered_before(r, routing::every_slot)) return spanning;
    return r.is_wrapped() ? nullptr : unanswered_before(r, r.facts().slot);
}

const request* once_order::before(const request& r, routing::key_id key) const noexcept {
    const place::link* const last = last_before(r, {nullptr, key});
    return last != nullptr ? last->owner->call : nullptr;
}

}  // namespace valkeyxx::clients
