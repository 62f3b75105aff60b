// When the client gives up the commands that a cluster node still has after it has lost its slots. See decision 022.
//
// A node that works answers them with MOVED, at the latest when its pause ends, and then they are known not to have
// run. So they are only given up if the node does not answer on another connection either. A command that blocks
// without slices has that time only once, since a node that is cut off from its cluster answers and keeps it.
#pragma once

#include <algorithm>
#include <chrono>
#include <optional>

namespace valkeyxx::routing {

class former_primary {
  public:
    using time_point = std::chrono::steady_clock::time_point;
    using duration = std::chrono::steady_clock::duration;

    /// The client has sent a question on another connection.
    void asked(time_point now) noexcept { unanswered_since_ = unanswered_since_.value_or(now); }
    /// The node has replied to one, if only with an error. Or the earlier questions say nothing any more.
    void answered() noexcept { unanswered_since_.reset(); }

    /// From when the node counts as dead, unless it answers; nullopt: it has answered the last question.
    [[nodiscard]] std::optional<time_point> dead_from(duration round_trip) const noexcept {
        if (!unanswered_since_) return std::nullopt;
        return *unanswered_since_ + time_to_answer(round_trip);
    }

    /// @param round_trip  of a connection to the node. A question may need a new connection
    [[nodiscard]] static duration time_to_answer(duration round_trip) noexcept {
        return patience + std::min<duration>(4 * round_trip, std::chrono::seconds{1});
    }

    static constexpr std::chrono::milliseconds patience{400};

  private:
    std::optional<time_point> unanswered_since_;
};

}  // namespace valkeyxx::routing
