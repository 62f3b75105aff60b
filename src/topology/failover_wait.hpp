// Decides for how long writes wait after a sentinel has announced that it leads a failover. The old primary still
// acknowledges writes then, which its successor may never get.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <vector>

#include <valkeyxx/endpoint.hpp>

namespace valkeyxx::topology {

class failover_wait {
  public:
    using time_point = std::chrono::steady_clock::time_point;
    using duration = std::chrono::steady_clock::duration;

    /// All waits for one primary together, so that repeated announcements cannot keep writes from it.
    static constexpr std::chrono::seconds longest{3};
    /// After so long without an election, the whole time is available again.
    static constexpr std::chrono::seconds renewed_after{10};

    /// @param leaving  the primary that this sentinel is about to replace
    void elected(const endpoint& leader, const endpoint& leaving, time_point now);
    /// The sentinel has named a new primary. The wait lasts until that is found.
    void promoted(const endpoint& leader) noexcept;
    void aborted(const endpoint& leader, time_point now) noexcept;
    /// The result of a round of discovery. A newer epoch at the same address is a new primary, too.
    void found(const endpoint& primary, std::uint64_t epoch);

    /// Writes wait while this is in the future.
    [[nodiscard]] time_point until() const noexcept { return until_; }

  private:
    struct election {
        endpoint leader;
        endpoint leaving;
        time_point heard;
        bool has_promoted = false;
    };

    void begin(time_point heard) noexcept;
    // Also the elections that are too old to hold writes.
    void forget(const endpoint& leader, time_point now) noexcept;

    std::optional<endpoint> primary_;
    std::uint64_t epoch_ = 0;
    time_point until_ = time_point::min();
    time_point last_heard_ = time_point::min();
    duration left_ = longest;  // for further waits
    // The last one of each sentinel, also about other servers: after a pause, a synchronous client is behind.
    std::vector<election> elections_;
};

}  // namespace valkeyxx::topology
