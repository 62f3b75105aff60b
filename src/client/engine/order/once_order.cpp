#include "client/engine/order/once_order.hpp"

#include <algorithm>
#include <utility>

#include "client/connection/wrapped_command.hpp"
#include "client/engine/order/request_traits.hpp"

namespace valkeyxx::clients {

void once_order::place::find_earlier(std::vector<const request*>& calls) const {
    calls.clear();
    routing::sequences::for_each_previous(
        *this, [&calls](const member& other) { calls.push_back(static_cast<const place&>(other).call); });
    if (calls.size() < 2) return;
    std::ranges::sort(calls, {}, [](const request* r) { return std::pair{r->number(), r->facts().slot}; });
    calls.erase(std::unique(calls.begin(), calls.end()), calls.end());
}

void once_order::enter(place& p, bool by_key, bool has_record_elsewhere) {
    caller* const whose = p.call->order.caller;
    const auto keys = p.call->wrapped()->keys();
    claims_.clear();
    if (whose != nullptr && p.call->facts().route == key_route::slot) {
        claims_.push_back({.name = {.caller = whose, .of = p.call->facts().slot}});
    } else if (whose != nullptr) {
        claims_.push_back({.name = {.caller = whose, .of = routing::every_slot}});
        for (const routing::key_id key : keys)
            claims_.push_back({.name = {.caller = whose, .of = routing::slot_of(key)}});
        const auto slot = [](const routing::claim& c) { return c.name.of; };
        std::ranges::sort(claims_, {}, slot);
        claims_.erase(std::ranges::unique(claims_, {}, slot).begin(), claims_.end());
    }
    for (const routing::key_id key : keys.first(by_key ? keys.size() : 0)) claims_.push_back({.name = {.of = key}});
    if (claims_.empty()) return;
    sequences_.join(p, p.whole->number(), claims_);
    p.has_record_elsewhere = by_key && has_record_elsewhere;
    p.is_confirmed = p.call->is_confirmed();
    holding_ += holds(p) ? 1 : 0;
    confirmed_ += p.is_confirmed ? 1 : 0;
    if (whose != nullptr) ++whose->once;
}

void once_order::leave(place& p) noexcept {
    sequences_.leave(p);
    holding_ -= holds(p) ? 1 : 0;
    confirmed_ -= p.is_confirmed ? 1 : 0;
    if (p.call->has_caller()) --p.call->order.caller->once;
}

bool once_order::may_precede_sibling(const request& r) const noexcept {
    const caller* const whose = r.order.caller;
    if (whose->once <= (r.is_wrapped() ? 1U : 0U)) return false;
    const routing::order_key slot = r.route.attempt.ordered_by();
    if (slot == routing::every_slot) return true;
    if (only_reads(r)) return false;
    return sequences_.has({.caller = whose, .of = routing::every_slot}) ||
           (!r.is_wrapped() && sequences_.has({.caller = whose, .of = slot}));
}

}  // namespace valkeyxx::clients
