// The delay between attempts, with decorrelated jitter: a random time between the first delay and three times the last
// one. So clients that failed together do not retry together.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>

#include "base/random.hpp"

#include <valkeyxx/config.hpp>

namespace valkeyxx::routing {

/// @param last  the previous delay; less than `first`: there was none
/// @return a delay from `first` to `longest`; requires first <= longest
template <class Duration>
Duration decorrelated(Duration last, Duration first, Duration longest, base::random& dice) noexcept {
    const Duration high = std::max(first, std::min(std::max(last, first) * 3, longest));
    return Duration{static_cast<typename Duration::rep>(
        dice.between(static_cast<std::uint64_t>(first.count()), static_cast<std::uint64_t>(high.count())))};
}

/// The same in another shape, by the number of the attempt that has failed (1, 2 ...).
template <class Duration>
Duration pause_after(int failures, Duration last, Duration first, Duration longest, retry_pauses shape,
                     base::random& dice) noexcept {
    if (shape == retry_pauses::spread) return decorrelated(last, first, longest, dice);
    Duration limit = std::min(first, longest);
    for (int i = 1; i < failures && limit < longest; ++i) limit = std::min(limit * 2, longest);
    if (shape == retry_pauses::doubling) return limit;
    const Duration least = shape == retry_pauses::equal_jitter ? limit / 2 : Duration{1};
    return Duration{static_cast<typename Duration::rep>(
        dice.between(static_cast<std::uint64_t>(least.count()), static_cast<std::uint64_t>(limit.count())))};
}

/// The pause of calls that try again together. Each adds a millisecond, up to `longest`, so that a backlog makes as few
/// attempts as the options allow.
/// @param own  the pause that one of them would make alone; the result is never shorter
template <class Duration>
Duration shared_pause(Duration own, std::size_t calls, Duration longest) noexcept {
    const std::chrono::milliseconds for_all{static_cast<std::chrono::milliseconds::rep>(calls)};
    return std::max(own, std::min<Duration>(for_all, longest));
}

/// The delays between repeated attempts.
class backoff {
  public:
    using duration = std::chrono::steady_clock::duration;

    constexpr backoff(duration first, duration longest) noexcept : first_{first}, longest_{longest} {}

    duration next(base::random& dice) noexcept { return last_ = decorrelated(last_, first_, longest_, dice); }
    /// After a success: the next delay is a first one.
    void reset() noexcept { last_ = {}; }

  private:
    duration first_;
    duration longest_;
    duration last_{};
};

}  // namespace valkeyxx::routing
