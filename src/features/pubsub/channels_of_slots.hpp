// The shard channels of each slot, and the primary that they were last planned for. So a slot that moves costs time for
// its own channels only.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <set>
#include <utility>

#include "features/pubsub/subscription_dialogue.hpp"
#include "routing/router.hpp"

namespace valkeyxx::features {

class channels_of_slots {
  public:
    using item_id = subscription_dialogue::item_id;

    void add(std::uint16_t slot, item_id id) { slots_[slot].items.insert(id); }
    void remove(std::uint16_t slot, item_id id) noexcept {
        const auto found = slots_.find(slot);
        if (found == slots_.end()) return;
        found->second.items.erase(id);
        if (found->second.items.empty()) slots_.erase(found);
    }

    /// Calls `moved` with each channel of the slot if that has another primary than at the last call.
    template <class Moved>
    void follow(std::uint16_t slot, const routing::router& routes, Moved moved) {
        if (const auto found = slots_.find(slot); found != slots_.end()) follow(*found, routes, moved);
    }
    template <class Moved>
    void follow_all(const routing::router& routes, Moved moved) {
        for (auto& slot : slots_) follow(slot, routes, moved);
    }

  private:
    struct channels {
        routing::node_id primary = routing::no_node;
        std::set<item_id> items;
    };

    template <class Moved>
    static void follow(std::pair<const std::uint16_t, channels>& slot, const routing::router& routes, Moved moved) {
        const routing::node_id primary = routes.primary(slot.first);
        if (std::exchange(slot.second.primary, primary) != primary) std::ranges::for_each(slot.second.items, moved);
    }

    std::map<std::uint16_t, channels> slots_;
};

}  // namespace valkeyxx::features
