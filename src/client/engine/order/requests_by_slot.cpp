#include "client/engine/order/requests_by_slot.hpp"

#include <new>

namespace valkeyxx::clients {

void requests_by_slot::add(request& r) try {
    auto slots = routing::slots_of(r.route.attempt.ordered_by(), r.facts(), r.bytes());
    slots.push_back(all);
    auto& own = entries_[&r];
    own.reserve(slots.size());
    for (const routing::order_key slot : slots) own.push_back(index_.emplace(std::pair{slot, r.number()}, &r));
} catch (const std::bad_alloc&) {
    remove(r);
    throw;
}

void requests_by_slot::remove(const request& r) noexcept {
    const auto found = entries_.find(&r);
    if (found == entries_.end()) return;
    for (const auto entry : found->second) index_.erase(entry);
    entries_.erase(found);
}

request* requests_by_slot::first_under(routing::order_key key, const request& before) const noexcept {
    const auto found = index_.lower_bound({key, 0});
    return found != index_.end() && found->first < std::pair{key, before.number()} ? found->second : nullptr;
}

request* requests_by_slot::first_before(const request& r) const noexcept try {
    const routing::order_key keys = r.route.attempt.ordered_by();
    if (index_.empty() || keys == routing::no_slot) return nullptr;
    request* first = first_under(routing::every_slot, r);
    for (const routing::order_key slot : routing::slots_of(keys, r.facts(), r.bytes())) {
        request* const earlier = first_under(slot == routing::every_slot ? all : slot, first != nullptr ? *first : r);
        if (earlier != nullptr) first = earlier;
    }
    return first;
} catch (const std::bad_alloc&) {
    return first_under(all, r);
}

}  // namespace valkeyxx::clients
