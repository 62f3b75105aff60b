// Where a client keeps its client_extension.
#pragma once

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

  private:
    std::shared_ptr<detail::client_extension> kept_;  // is set once
};

}  // namespace valkeyxx::clients
