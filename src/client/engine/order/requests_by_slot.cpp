#include "client/engine/order/requests_by_slot.hpp"

#include <new>

#include "client/connection/wrapped_command.hpp"

namespace valkeyxx::clients {

namespace {

// For the requests that may have any key of the slot.
routing::key_id unnamed_in(routing::order_key slot) noexcept {
    return routing::key_id{1} << 17U | slot;
}

std::vector<routing::key_id> slot_ids_of(const request& r) {
    const auto slots = routing::slots_of(r.route.attempt.ordered_by(), r.facts(), r.bytes());
    return {slots.begin(), slots.end()};
}

}  // namespace

std::vector<routing::key_id> named_keys_of(const request& r) {
    if (!r.is_wrapped()) return routing::keys_named_by(r.facts(), r.bytes());
    const auto keys = r.wrapped()->keys();
    return {keys.begin(), keys.end()};
}

void requests_by_slot::add(request& r) try {
    std::vector<routing::key_id> ids = named_keys_of(r);
    const bool names_keys = !ids.empty();
    for (const routing::key_id slot : slot_ids_of(r)) {
        ids.push_back(slot);
        if (!names_keys) ids.push_back(unnamed_in(routing::slot_of(slot)));
    }
    ids.push_back(all);
    auto& own = entries_[&r];
    own.reserve(ids.size());
    for (const routing::key_id id : ids) own.push_back(index_.emplace(std::pair{id, r.number()}, &r));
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

request* requests_by_slot::first_under(routing::key_id key, const request& before) const noexcept {
    const auto found = index_.lower_bound({key, 0});
    return found != index_.end() && found->first < std::pair{key, before.number()} ? found->second : nullptr;
}

request* requests_by_slot::first_before(const request& r, sharing what) const noexcept try {
    if (index_.empty() || r.route.attempt.ordered_by() == routing::no_slot) return nullptr;
    request* first = first_under(routing::every_slot, r);
    const auto look_under = [&](routing::key_id id) {
        if (request* const earlier = first_under(id, first != nullptr ? *first : r)) first = earlier;
    };
    const auto keys = what == sharing::key ? named_keys_of(r) : std::vector<routing::key_id>{};
    for (const routing::key_id key : keys) {
        look_under(key);
        look_under(unnamed_in(routing::slot_of(key)));
    }
    for (const routing::key_id slot : keys.empty() ? slot_ids_of(r) : std::vector<routing::key_id>{})
        look_under(slot == routing::every_slot ? all : slot);
    return first;
} catch (const std::bad_alloc&) {
    return first_under(all, r);
}

}  // namespace valkeyxx::clients
