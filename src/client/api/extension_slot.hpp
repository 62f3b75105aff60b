// Where a client keeps its client_extension.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <mutex>

#include "client/engine/engine.hpp"

#include <valkeyxx/detail/client_extension.hpp>

namespace valkeyxx::clients {

/// Its functions take the engine's lock.
class extension_slot {
  public:
    [[nodiscard]] std::shared_ptr<detail::client_extension> get(engine& e, detail::client_extension::factory make) {
        if (e.inherited()) return make();
        std::unique_lock lock{e.mutex()};
        if (!kept_) kept_ = make();
        const bool is_closed = e.closed();
        lock.unlock();
        if (is_closed) kept_->closed();
        return kept_;
    }

    /// nullptr: there is none to call.
    [[nodiscard]] std::shared_ptr<detail::client_extension> find(engine& e) const noexcept {
        if (e.inherited()) return nullptr;
        const std::lock_guard lock{e.mutex()};
        return kept_;
    }

    [[nodiscard]] static detail::client_extension::shard shard_of(engine& e, std::uint16_t slot) {
        if (e.inherited()) return {};
        const std::lock_guard lock{e.mutex()};
        if (e.one_shard()) {
            const routing::node_id node = e.router().primary(slot);
            return {.hangs_up_at_wait = node != routing::no_node &&
                                        e.connect_state_of(node).withholds(command_id::info, io::clock::now())};
        }
        const auto map = e.topology().current();
        const shard_info* const found = map->shard_of(slot);
        return {.index = found != nullptr ? static_cast<std::size_t>(found - map->shards().data()) : 0};
    }

  private:
    std::shared_ptr<detail::client_extension> kept_;  // is set once
};

}  // namespace valkeyxx::clients
