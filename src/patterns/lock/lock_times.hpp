// The rules for the times of a lock. They read no clock.
#pragma once

#include <algorithm>
#include <chrono>

#include "base/later.hpp"

namespace valkeyxx::patterns::locking {

using std::chrono::milliseconds;
using time_point = std::chrono::steady_clock::time_point;

inline constexpr milliseconds no_lease{0};
/// What the first attempt gets in any case. It may have to connect.
inline constexpr milliseconds first_attempt_time{1000};
/// What a command gets that starts near or after the end of the patience or the lease.
inline constexpr milliseconds last_command_time{250};

[[nodiscard]] inline milliseconds shorter(milliseconds a, milliseconds b) noexcept {
    return a == no_lease || b == no_lease ? std::max(a, b) : std::min(a, b);
}

/// How long a holder may count on its key. A lease counts from the time at which its command was started.
class lease_term {
  public:
    lease_term(time_point sent, milliseconds lease) noexcept : end_{end_of(sent, lease)}, length_{lease} {}

    /// The server keeps the key at least until then.
    [[nodiscard]] time_point end() const noexcept { return end_; }
    [[nodiscard]] bool has_end() const noexcept { return length_ != no_lease; }
    [[nodiscard]] time_point renew_at() const noexcept { return before_end(length_ / 3 * 2); }
    [[nodiscard]] time_point half_over_at() const noexcept { return before_end(length_ / 2); }
    /// When a holder that wants to know is told of the loss.
    [[nodiscard]] time_point warn_at() const noexcept { return before_end(length_ / 5); }
    [[nodiscard]] bool is_shortened_by(time_point sent, milliseconds lease) const noexcept {
        return !has_end() || end_of(sent, lease) < end_;
    }

    /// The server has confirmed that the lease is at least this long.
    void renewed(time_point sent, milliseconds lease) noexcept {
        reach(sent, end_of(sent, lease));
        if (lease == no_lease && late_lease_ == no_lease) length_ = no_lease;
    }
    /// @param from  end() when the command was started
    void prolonged(time_point sent, time_point from, milliseconds more) noexcept {
        if (more > milliseconds{0}) reach(sent, end_of(from, more));
    }
    /// Before the command is sent, since it may run without a reply.
    void shorten(time_point sent, milliseconds lease) noexcept {
        end_ = std::min(end_, end_of(sent, lease));
        length_ = shorter(length_, lease);
    }
    /// A command that sets this lease may still arrive, even after later ones.
    void may_be_shortened_to(milliseconds lease) noexcept { late_lease_ = shorter(late_lease_, lease); }

  private:
    // The server's clock may be faster by a hundredth.
    static time_point end_of(time_point from, milliseconds lease) noexcept {
        return lease == no_lease ? time_point::max() : base::later(from, lease - lease / 100);
    }
    [[nodiscard]] time_point before_end(milliseconds time) const noexcept {
        return end_ == time_point::max() ? end_ : end_ - time;
    }
    void reach(time_point sent, time_point end) noexcept {
        end_ = std::max(end_, std::min(end, end_of(sent, late_lease_)));
    }

    time_point end_;
    milliseconds length_;  // the shortest lease so far
    milliseconds late_lease_ = no_lease;
};

/// The deadline of a call that has neither a patience nor a running lease.
[[nodiscard]] inline time_point single_call_deadline(time_point now, milliseconds lease) noexcept {
    return lease == no_lease ? time_point::max() : base::later(now, std::max(lease, first_attempt_time));
}

/// The deadlines of the attempts of acquire().
class patience_term {
  public:
    patience_term(time_point start, milliseconds patience) noexcept
        : start_{start}, end_{base::later(start, std::max(patience, milliseconds{0}))} {}

    [[nodiscard]] time_point end() const noexcept { return end_; }
    [[nodiscard]] time_point deadline(time_point now, milliseconds lease) const noexcept {
        return std::min(single_call_deadline(now, lease), std::max({end_, start_ + first_attempt_time, now + least_}));
    }
    /// The last attempt must not fail only because the server is far away.
    void answered_in(time_point::duration time) noexcept {
        least_ = std::clamp(std::chrono::ceil<milliseconds>(2 * time), last_command_time, first_attempt_time);
    }

  private:
    time_point start_;
    time_point end_;
    milliseconds least_ = last_command_time;
};

}  // namespace valkeyxx::patterns::locking
