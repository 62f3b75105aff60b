// The longer an outage lasts, the less often a client asks. All its questions and connection attempts follow one rule:
// the usual pause for three seconds, which then grows within a second to a long, random one.
//
//   outage_clock outage;
//   outage.note(now);                                            // something has failed again
//   const auto pause = pause_in_outage(usual, outage.age(now), between_refreshes, random);
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>

#include "base/random.hpp"

namespace valkeyxx::topology {

/// An outage up to this age is short. Most failovers that are configured to be quick end within it.
inline constexpr std::chrono::milliseconds short_outage{3000};
/// From this age on, pauses have their full length.
inline constexpr std::chrono::milliseconds long_outage{4000};

/// The range of the pauses in a long outage.
struct long_pause {
    std::chrono::steady_clock::duration least;
    std::chrono::steady_clock::duration most;
};

/// Between attempts to connect to a node: at most one a second.
inline constexpr long_pause between_connects{std::chrono::milliseconds{1000}, std::chrono::milliseconds{1100}};
/// Between refreshes. Longer than the above, so that each refresh may connect to the seeds.
inline constexpr long_pause between_refreshes{std::chrono::milliseconds{1100}, std::chrono::milliseconds{1400}};
/// Between questions to a replica whose primary is down: a promotion is found within half a second.
inline constexpr long_pause between_roles{std::chrono::milliseconds{440}, std::chrono::milliseconds{480}};

/// Never less than `usual`.
inline std::chrono::steady_clock::duration pause_in_outage(std::chrono::steady_clock::duration usual,
                                                           std::chrono::steady_clock::duration age, long_pause range,
                                                           base::random& random) noexcept {
    using duration = std::chrono::steady_clock::duration;
    if (age <= short_outage) return usual;
    const duration full{static_cast<duration::rep>(random.between(static_cast<std::uint64_t>(range.least.count()),
                                                                  static_cast<std::uint64_t>(range.most.count())))};
    const auto grown =
        std::chrono::floor<std::chrono::milliseconds>(std::min<duration>(age, long_outage) - short_outage);
    return std::max(usual, full * grown.count() / (long_outage - short_outage).count());
}

/// Since when failures have followed each other. A break of `short_outage` ends an outage.
class outage_clock {
  public:
    using time_point = std::chrono::steady_clock::time_point;

    void note(time_point now) noexcept {
        since_ = since(now);
        ends_at_ = now + short_outage;
    }
    /// `now` if there is no outage.
    [[nodiscard]] time_point since(time_point now) const noexcept { return now < ends_at_ ? since_ : now; }
    [[nodiscard]] std::chrono::steady_clock::duration age(time_point now) const noexcept { return now - since(now); }

  private:
    time_point since_{};
    time_point ends_at_ = time_point::min();
};

}  // namespace valkeyxx::topology
