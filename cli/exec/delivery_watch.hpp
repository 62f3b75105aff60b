// Collects the nodes at which commands and their parts have ended.
#pragma once

#include <mutex>
#include <utility>

#include <valkeyxx/observer.hpp>

#include "cli/connection/roster.hpp"

namespace valkeyxx::cli {

class delivery_watch final : public observer {
  public:
    [[nodiscard]] bool wants_commands() const override { return true; }
    void command_ended(const ended_command& what) override {
        const std::scoped_lock lock{mutex_};
        if (what.node != nullptr && what.of != ended_command::scope::several) note_delivery(all_, *what.node, what.why);
    }
    deliveries take() {
        const std::scoped_lock lock{mutex_};
        return std::exchange(all_, {});
    }

  private:
    std::mutex mutex_;
    deliveries all_;
};

}  // namespace valkeyxx::cli
