// The deadlines of asynchronous commands that may be plain, without within(). Unless the timeout is short, or an
// observer gets the times of commands, they come from a coarse clock, which is faster to read. They are never early,
// and at most io::longest_tick late. Does not require the lock.
#pragma once

#include <chrono>

#include "io/clock.hpp"

namespace valkeyxx::clients {

class call_clock {
  public:
    call_clock(std::chrono::milliseconds timeout, bool observed) noexcept
        : exact_{observed || timeout < std::chrono::seconds{1}},
          timeout_{timeout + (exact_ ? std::chrono::milliseconds{} : io::longest_tick)} {}

    [[nodiscard]] io::time_point now() const noexcept { return exact_ ? io::clock::now() : io::recent_time(); }
    /// For a command that is called now.
    [[nodiscard]] io::time_point deadline() const noexcept { return now() + timeout_; }
    /// What now() was when deadline() returned this.
    [[nodiscard]] io::time_point now_for(io::time_point deadline) const noexcept { return deadline - timeout_; }

  private:
    bool exact_;
    io::clock::duration timeout_;  // with the time by which the coarse clock may be behind
};

}  // namespace valkeyxx::clients
