// Decides for how long writes wait after a sentinel has announced that it leads a failover. The old primary still
// acknowledges writes then, which its successor may never get.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>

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
    };

    std::optional<endpoint> primary_;
    std::uint64_t epoch_ = 0;
    endpoint leader_;
    time_point until_ = time_point::min();
    time_point last_heard_ = time_point::min();
    duration left_ = longest;  // for further waits
    // About another server. The client may be one failover behind, as a synchronous one is after a pause.
    std::optional<election> early_;
};

}  // namespace valkeyxx::topology
