// Whether slots have stayed with their shards for so long that a command for all shards must find each key once.
#pragma once

#include <atomic>
#include <chrono>

namespace valkeyxx::chaos {

/// A command for all shards may use a topology that was requested about a second before the call.
inline constexpr std::chrono::milliseconds oldest_topology{1500};

/// Thread-safe.
class stillness {
  public:
    using time_point = std::chrono::steady_clock::time_point;

    void begin_change() { since_ = time_point::max(); }
    /// @param now  all nodes know of the change
    void end_change(time_point now) { since_ = now; }
    /// For a call that has just returned.
    [[nodiscard]] bool covers(time_point called_at) const { return since_.load() < called_at - oldest_topology; }

  private:
    std::atomic<time_point> since_{time_point::min()};
};

}  // namespace valkeyxx::chaos
