// The latency that a node has had at least, lately. Single slow commands do not raise it, nor do many, as long as the
// node answers the client's own check quickly: a replica is often there to take expensive reads.
#pragma once

#include <algorithm>
#include <array>
#include <chrono>
#include <cstddef>
#include <optional>

namespace valkeyxx::routing {

class latency_floor {
  public:
    using duration = std::chrono::steady_clock::duration;

    /// So many measurements in a row must be slow.
    static constexpr std::size_t samples = 3;
    /// Measurements are forgotten after so many rounds of checks without a new one.
    static constexpr int rounds_kept = 5;

    /// Users' commands have taken this long.
    void measured(duration latency) noexcept {
        recent_.at(count_++ % samples) = latency;
        rounds_ = 0;
    }
    /// The client's own check has taken this long.
    void checked(duration latency) noexcept {
        measured(latency);
        check_ = latency;
    }
    /// The check has taken at most this long: its reply may have waited until the client was called again.
    void checked_within(duration latency) noexcept { check_ = latency; }
    void next_round() noexcept {
        if (++rounds_ <= rounds_kept) return;
        recent_.fill(duration::max());
        count_ = 0;
        rounds_ = 0;
    }

    /// The lowest of the recent measurements; nullopt: there is none.
    [[nodiscard]] std::optional<duration> value() const noexcept {
        const duration least = std::min(*std::min_element(recent_.begin(), recent_.end()), check_);
        return least == duration::max() ? std::nullopt : std::optional{least};
    }
    /// Whether there are enough measurements to call the node slow.
    [[nodiscard]] bool is_settled() const noexcept { return count_ >= samples; }

  private:
    std::array<duration, samples> recent_{duration::max(), duration::max(), duration::max()};
    duration check_ = duration::max();
    std::size_t count_ = 0;
    int rounds_ = 0;
};

}  // namespace valkeyxx::routing
