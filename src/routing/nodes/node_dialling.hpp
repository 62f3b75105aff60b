// When the client may connect to a node: the part of its node_status that all connections to it share.
//
//   node_dialling d;
//   if (!d.too_early(now)) d.begin();      // one more connection attempt
//   ... then one of
//   d.end(), d.answered();                 // connected
//   d.end(), d.failed({began, now, outage}, why, dice);
//   d.broke(now, why, dice);               // a working connection was lost
//   d.ended_idle();                        // an idle connection has ended
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <optional>

#include "routing/retry/backoff.hpp"
#include "topology/outage_pace.hpp"

#include <valkeyxx/error.hpp>

namespace valkeyxx::routing {

class node_dialling {
  public:
    using time_point = std::chrono::steady_clock::time_point;

    void begin() noexcept { ++under_way_; }
    void end() noexcept { --under_way_; }
    [[nodiscard]] bool under_way() const noexcept { return under_way_ != 0; }

    /// The last attempt has failed. Until one succeeds, one attempt at a time is enough.
    [[nodiscard]] bool failing() const noexcept { return failing_; }
    [[nodiscard]] bool too_early(time_point now) const noexcept { return now < not_before_; }
    /// Whether a command may open one more connection. While attempts fail, only one is made at a time.
    /// @param keeps_pause  false for a command that names this node
    [[nodiscard]] bool may_dial(time_point now, bool keeps_pause) const noexcept {
        return !failing_ || (!under_way() && !(keeps_pause && too_early(now)));
    }
    /// In a long outage, the client's own questions and its subscriptions keep the pause, too.
    [[nodiscard]] bool pauses_all(time_point now) const noexcept { return failing_ && is_long_ && too_early(now); }
    /// Whether it has been down for long, and the client keeps trying it after each pause.
    [[nodiscard]] bool is_tried_regularly(time_point now) const noexcept {
        return failing_ && is_long_ && (under_way() || now < tried_until());
    }
    /// When that ends, unless another attempt has begun by then.
    [[nodiscard]] time_point tried_until() const noexcept { return not_before_ + topology::between_connects.least / 2; }
    /// When the pause ends.
    [[nodiscard]] time_point next_attempt() const noexcept { return not_before_; }
    /// When the outage of a node that is down began.
    /// @param outage  since when the client's attempts fail, at any node. A node that has not worked since is part of
    ///                that outage, also if the client notices only now
    [[nodiscard]] time_point down_since(time_point outage) const noexcept { return std::max(worked_at_, outage); }
    /// The reason of the last failure. Requires that there was one.
    [[nodiscard]] const error& why() const noexcept { return *why_; }

    void answered() noexcept { failing_ = false; }
    /// A connection that was silent has answered. Another one may be made at once, and attempts that have begun
    /// before say nothing if they fail.
    void came_back(time_point now) noexcept {
        came_back_at_ = now;
        answered();
        ended_idle();
    }
    /// A connection of any kind has been of use until now.
    void worked(time_point now) noexcept { worked_at_ = now; }

    struct failure {
        time_point began;  ///< of the attempt: if another one has failed since, this failure does not count
        time_point now;
        time_point outage;  ///< see down_since()
        /// If the attempt was left to another node with the same address: tried_until() of that one.
        time_point left_until = time_point::max();
    };
    /// A connection could not be made, or was lost before it was useful.
    void failed(const failure& at, const error& why, base::random& dice) {
        why_ = why;
        if ((failing_ && at.began < failed_at_) || at.began < came_back_at_) return;
        failing_ = true;
        pause(at.now, dice);
        const auto age = at.now - down_since(at.outage);
        is_long_ = age > topology::short_outage;
        // The time of the attempt counts: an address that does not answer has used up the pause.
        auto longer = topology::pause_in_outage({}, age, topology::between_connects, dice);
        if (at.left_until < at.began + longer) longer = at.left_until - at.began;
        not_before_ = std::max(not_before_, at.began + longer);
    }
    /// A useful connection was lost. The node may be gone, but is tried again after the shortest delay.
    void broke(time_point now, const error& why, base::random& dice) {
        why_ = why;
        delays_.reset();
        pause(now, dice);
    }
    /// A useful connection has ended while no command was on it: servers and proxies close idle ones. Another one may
    /// be made at once.
    void ended_idle() noexcept {
        delays_.reset();
        not_before_ = {};
    }

  private:
    void pause(time_point now, base::random& dice) noexcept {
        failed_at_ = now;
        not_before_ = now + delays_.next(dice);
    }

    backoff delays_{std::chrono::milliseconds{10}, std::chrono::milliseconds{200}};
    time_point failed_at_{};
    time_point not_before_{};
    time_point worked_at_ = time_point::min();
    time_point came_back_at_ = time_point::min();
    std::optional<error> why_;
    std::uint32_t under_way_ = 0;
    bool failing_ = false;
    bool is_long_ = false;  // the outage
};

}  // namespace valkeyxx::routing
