// Decides when a primary has been down for so long that the client reports an error. That happens once for each outage.
// Unlike a shard_outage, this one goes on while no call tries the node, so that a client with rare calls reports it.
#pragma once

#include <chrono>
#include <optional>
#include <utility>

namespace valkeyxx::routing {

class outage_alarm {
  public:
    using time_point = std::chrono::steady_clock::time_point;

    /// Restarts and quick failovers end sooner, and calls with the default timeout fail later.
    static constexpr std::chrono::seconds patience{3};

    /// An attempt has just shown that the node is down. True: report it now. Time alone gives no alarm, since a node
    /// that the client does not try may be back.
    [[nodiscard]] bool found_down(time_point now) noexcept {
        if (!since_) since_ = now;
        return now - *since_ > patience && !std::exchange(is_given_, true);
    }
    /// The node serves again, or is no primary any more.
    void end() noexcept { *this = {}; }

  private:
    std::optional<time_point> since_;
    bool is_given_ = false;
};

}  // namespace valkeyxx::routing
