// Decides whether writes wait because a sentinel leads a failover. The old primary still acknowledges writes then,
// which its successor may never get.
//
// The wait begins when the leader announces or reports its failover. It ends when the new primary is found, when the
// leader has given up, or when no sentinel has confirmed the failover for `patience`.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <vector>

#include "topology/sentinel_reply.hpp"

#include <valkeyxx/endpoint.hpp>

namespace valkeyxx::topology {

class failover_wait {
  public:
    using time_point = std::chrono::steady_clock::time_point;

    /// Counts from the first question after which no sentinel has confirmed the failover.
    static constexpr std::chrono::seconds patience{3};
    /// For a user who may ask only for the address, an answer of the leader confirms the failover for so long. It is
    /// the default of failover-timeout. An abort is not always announced: SENTINEL RESET is silent.
    static constexpr std::chrono::minutes longest_unseen{3};
    /// How often tick() is called while writes wait.
    static constexpr std::chrono::milliseconds tick_interval{250};

    /// @param leaving  the primary that this sentinel is about to replace
    void elected(const endpoint& leader, const endpoint& leaving, time_point now);
    /// The sentinel has named a new primary. The wait lasts until that is found.
    void promoted(const endpoint& leader) noexcept;
    void aborted(const endpoint& leader) noexcept;
    /// The client asks all sentinels.
    void asked(time_point now) noexcept;
    /// @param asked  when the questions for this report were sent
    void reported(const endpoint& sentinel, const sentinel_report& says, time_point asked, time_point now);
    /// The result of a round of discovery. A newer epoch at the same address is a new primary, too.
    void found(const endpoint& primary, std::uint64_t epoch);
    /// Forgets each failover that no sentinel has confirmed for `patience`.
    void tick(time_point now) noexcept;

    /// The sentinel for whose failover writes wait; nullptr: they do not wait.
    [[nodiscard]] const endpoint* leader() const noexcept;

  private:
    struct failover {
        endpoint leader;
        endpoint leaving;
        time_point heard;
        std::optional<time_point> unconfirmed_since = {};
        int ticks = 0;  // since `unconfirmed_since`
        bool has_promoted = false;
    };

    [[nodiscard]] bool names_successor(const sentinel_report& says, const endpoint& leaving) const noexcept;

    std::optional<endpoint> primary_;
    std::uint64_t epoch_ = 0;
    // The last one of each sentinel, also about other servers: after a pause, a synchronous client is behind.
    std::vector<failover> failovers_;
};

}  // namespace valkeyxx::topology
