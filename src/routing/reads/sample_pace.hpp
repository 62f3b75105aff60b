// When to sample the offsets of a shard between the regular checks. Only reads that a newer sample would help count,
// and the samples never cost more commands than there are such reads.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>

namespace valkeyxx::routing {

class sample_pace {
  public:
    using duration = std::chrono::steady_clock::duration;
    using time_point = std::chrono::steady_clock::time_point;

    /// A read has a bound. Primary and replicas are asked at the same time, so a replica may only be shown to have the
    /// sample before the last one. Two of these pauses must therefore fit into the bound, with time to spare.
    void has_bound(duration bound) noexcept { wanted(std::max<duration>(bound / 3, shortest_pause)); }
    /// The primary has got a read, since no replica was known to have a write of this client.
    void missed_own_write() noexcept { wanted(pause_for_own_writes); }

    /// @param cost  the commands of a sample: one for each node of the shard
    [[nodiscard]] bool is_due(time_point now, std::size_t cost) const noexcept {
        return reads_ >= cost && now - sampled_at_ >= pause_;
    }
    void sampled(time_point now) noexcept {
        sampled_at_ = now;
        pause_ = duration::max();
        reads_ = 0;
    }

  private:
    static constexpr std::chrono::milliseconds shortest_pause{3};
    static constexpr std::chrono::milliseconds pause_for_own_writes{50};

    void wanted(duration pause) noexcept {
        ++reads_;
        pause_ = std::min(pause_, pause);
    }

    time_point sampled_at_{};
    duration pause_ = duration::max();
    std::size_t reads_ = 0;
};

}  // namespace valkeyxx::routing
