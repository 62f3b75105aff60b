// When the client may connect to a node. All connections to the node share this state.
//
//   node_dialling d;
//   if (!d.too_early(now)) d.begin();      // one more connection attempt
//   ... then one of
//   d.end(), d.answered();                 // connected
//   d.end(), d.failed(began, now, why, dice);
//   d.broke(now, why, dice);               // a working connection was lost
//   d.ended_idle();                        // an idle connection has ended
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>

#include "routing/retry/backoff.hpp"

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
    /// The reason of the last failure. Requires that there was one.
    [[nodiscard]] const error& why() const noexcept { return *why_; }

    void answered() noexcept { failing_ = false; }
    /// A connection could not be made, or was lost before it was useful.
    /// @param began  when the attempt began: if another one has failed since, this failure does not count
    void failed(time_point began, time_point now, const error& why, base::random& dice) {
        why_ = why;
        if (failing_ && began < failed_at_) return;
        failing_ = true;
        pause(now, dice);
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
    std::optional<error> why_;
    std::uint32_t under_way_ = 0;
    bool failing_ = false;
};

}  // namespace valkeyxx::routing
