#include "client/engine/topology/other_lanes.hpp"

#include <new>

#include "client/connection/authentication/loop_inbox.hpp"
#include "client/engine/engine.hpp"

namespace valkeyxx::clients {

void other_lanes::connect(std::span<const std::shared_ptr<engine>> lanes) {
    for (const auto& one : lanes) {
        const auto inbox = one->topology().lanes().own_ = std::make_shared<loop_inbox>(one->loop());
        for (const auto& other : lanes) {
            if (other != one) other->topology().lanes().others_.push_back({one->weak_self(), inbox});
        }
    }
}

void other_lanes::post(const std::function<void(engine&)>& piece) const {
    for (const lane& other : others_) {
        other.inbox->post([there = other.there, piece] {
            const auto e = there.lock();
            if (!e) return;
            const engine::turn turn{*e};
            try {
                if (!e->closed()) piece(*e);
            } catch (const std::bad_alloc&) {
                // The lane learns the same from its own commands.
            }
        });
    }
}

void other_lanes::leave() const noexcept {
    if (own_) own_->leave();
}

}  // namespace valkeyxx::clients
