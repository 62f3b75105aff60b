// When to refresh the topology: one refresh at a time, not too often. Requests that come too early are postponed, not
// dropped. While doubts go on for long, as in an outage, the refreshes for them become rarer.
//
//   if (policy.want(now, random)) ask();   // else: a refresh is running, or `next()` says when to start one
//   policy.done();                         // the answer is in; want() during the run leads to another one, unless it
//                                          // was for news that the answer has confirmed()
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <optional>

#include "base/random.hpp"
#include "topology/outage_pace.hpp"

namespace valkeyxx::topology {

/// The time from the start of one refresh to the next: `interval`, and up to half of it more at random, so that many
/// clients do not refresh at the same time.
inline std::chrono::steady_clock::duration refresh_gap(std::chrono::steady_clock::duration interval,
                                                       base::random& random) noexcept {
    return interval +
           std::chrono::steady_clock::duration{random.below(static_cast<std::uint64_t>(interval.count()) / 2 + 1)};
}

class refresh_policy {
  public:
    using time_point = std::chrono::steady_clock::time_point;
    using duration = std::chrono::steady_clock::duration;

    /// Refreshes start at least `interval` apart: see refresh_gap.
    explicit refresh_policy(duration interval) noexcept : interval_{interval} {}

    /// Why a newer map is needed.
    enum class reason : std::uint8_t {
        doubt,  ///< the current map may be wrong: only a map that is requested from now on helps
        news,   ///< a node reported a change: any map with that change is new enough, whenever it was requested
        due,    ///< the user has asked for it, or its time has come. As `doubt`, but not slowed down in an outage
    };

    /// A newer map is needed. Returns true if the caller must start a refresh now.
    bool want(time_point now, base::random& random, reason why = reason::doubt) noexcept {
        if (why == reason::doubt) doubts_.note(now);
        if (running_ || now < earliest_ || (why == reason::doubt && now < calm_until_)) {
            (why == reason::news ? told_ : why == reason::due ? due_ : wanted_) = true;
            return false;
        }
        begin(now, random);
        return true;
    }

    /// A command waits for the next refresh. It follows the last one within a second, whatever the interval is.
    void hurry() noexcept {
        urgent_ = true;
        earliest_ = std::min(earliest_, began_ + std::chrono::seconds{1});
    }
    /// Whether a refresh is running that began at that time or later.
    [[nodiscard]] bool runs_since(time_point since) const noexcept { return running_ && began_ >= since; }
    /// When the last refresh began.
    [[nodiscard]] time_point began() const noexcept { return began_; }

    /// The running refresh has confirmed all news that arrived while it ran.
    void confirmed() noexcept { told_ = false; }

    /// The running refresh is over, successful or not. If it took several questions, the pause is longer, so that
    /// questions, too, are an interval apart on average.
    void done(std::size_t questions = 1) noexcept {
        running_ = false;
        if (questions > 1) earliest_ += interval_ * static_cast<int>(questions - 1);
        if (urgent_) hurry();
    }

    /// When a postponed refresh is due; nullopt if there is none, or while one is running.
    [[nodiscard]] std::optional<time_point> next() const noexcept {
        if (running_ || !(wanted_ || told_ || due_)) return std::nullopt;
        return told_ || due_ ? earliest_ : std::max(earliest_, calm_until_);
    }

    [[nodiscard]] bool running() const noexcept { return running_; }

  private:
    void begin(time_point now, base::random& random) noexcept {
        running_ = true;
        wanted_ = told_ = due_ = urgent_ = false;
        began_ = now;
        earliest_ = now + refresh_gap(interval_, random);
        calm_until_ = now + pause_in_outage({}, doubts_.age(now), between_refreshes, random);
    }

    duration interval_;
    outage_clock doubts_;
    time_point calm_until_{};  // for doubts
    time_point earliest_{};
    time_point began_{};
    bool running_ = false;
    bool urgent_ = false;
    bool wanted_ = false;  // because of doubt
    bool told_ = false;    // because of news
    bool due_ = false;
};

}  // namespace valkeyxx::topology
