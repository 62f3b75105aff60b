// One attempt to connect to a host: tries its addresses in turn, each for a share of the time.
//
// A synchronous client only runs during calls, and TLS and the handshake may need several of them. So the time in which
// nobody calls look() does not count, except while the system connects to an address, for which it needs no client.
//
//   connect_sequence<address> c;
//   c.begin(now, {.whole = 2s, .suspicious = 200ms});
//   c.set_addresses(found);
//   while (const auto* to = c.next(now)) { ... }     // the next one after a failure
//   c.look(now)                                      // at c.due(): what is to be done
#pragma once

#include <algorithm>
#include <chrono>
#include <optional>
#include <utility>
#include <vector>

#include "protocol/address_memory.hpp"

namespace valkeyxx::protocol {

template <class Address>
class connect_sequence {
  public:
    using time_point = std::chrono::steady_clock::time_point;
    using duration = std::chrono::steady_clock::duration;

    struct limits {
        duration whole;       ///< until the connection is ready
        duration suspicious;  ///< after this time, the attempt counts as slow
    };

    void begin(time_point now, limits l) noexcept {
        began_ = now;
        end_ = now + l.whole;
        slow_at_ = now + l.suspicious;
        next_at_ = never;
        between_looks_ = l.whole / 8;
        limits_ = l;
        arrived_ = 0;
        look_at_ = now + between_looks_;
        dialling_ = false;
        tried_ = 0;
        left_.clear();
        trying_.reset();
    }
    /// @param first_has_all_time  the others are only tried if the first one fails before the end
    void set_addresses(std::vector<Address> in_order, bool first_has_all_time = false) {
        first_has_all_time_ = first_has_all_time;
        left_ = std::move(in_order);
        std::reverse(left_.begin(), left_.end());
    }

    /// Returns the next address to try. nullptr: there is none, and trying() keeps returning the last one.
    const Address* next(time_point now) {
        if (left_.empty()) return nullptr;
        leave_out_pause(now);
        dialling_ = true;
        trying_ = std::move(left_.back());
        left_.pop_back();
        const bool has_all_time = (++tried_ == 1 && first_has_all_time_) || left_.empty();
        next_at_ = has_all_time ? never : now + address_share(end_ - now, left_.size());
        return &*trying_;
    }
    /// An address has accepted the connection: TLS and the handshake get the rest of the time.
    void connected() noexcept {
        next_at_ = never;
        dialling_ = false;
    }
    /// The attempt is over.
    void end() noexcept { trying_.reset(); }

    /// The address that was tried last, or that the connection uses.
    [[nodiscard]] const std::optional<Address>& trying() const noexcept { return trying_; }
    /// Whether that address has had only a part of the attempt's time.
    [[nodiscard]] bool has_tried_several() const noexcept { return tried_ > 1; }
    /// Whether that address has accepted the connection.
    [[nodiscard]] bool is_connected() const noexcept { return trying_ && !dialling_; }
    [[nodiscard]] time_point began() const noexcept { return began_; }

    /// When to call look() next.
    [[nodiscard]] time_point due() const noexcept { return std::min({end_, slow_at_, next_at_, look_at_}); }
    struct finding {
        bool timed_out = false;     ///< the whole attempt must be given up
        bool slow = false;          ///< others should no longer wait for it; reported once
        bool next_address = false;  ///< the time for this address is over
    };
    /// @param arrived  bytes of an incomplete reply in the handshake. While that reply grows, it is not late
    finding look(time_point now, std::size_t arrived = 0) noexcept {
        if (!dialling_) leave_out_pause(now);
        if (arrived >= arrived_ + least_growth) {
            arrived_ = arrived;
            end_ = std::max(end_, now + limits_.whole);
            if (slow_at_ != never) slow_at_ = std::max(slow_at_, now + limits_.suspicious);
        }
        look_at_ = now + between_looks_;
        if (now >= end_) return {.timed_out = true};
        const finding found{.slow = now >= slow_at_, .next_address = now >= next_at_};
        if (found.slow) slow_at_ = never;
        if (found.next_address) next_at_ = never;
        return found;
    }

  private:
    static constexpr time_point never = time_point::max();
    static constexpr std::size_t least_growth = 1024;  // as liveness::least_part

    // Each call uses up some of the time, however late it is, so the attempt ends in any case.
    void leave_out_pause(time_point now) noexcept {
        const auto pause = std::max(now - due(), duration::zero());
        end_ += pause;
        if (slow_at_ != never) slow_at_ += pause;
        look_at_ = now + between_looks_;
    }

    std::vector<Address> left_;  // addresses to try, the next one last
    std::optional<Address> trying_;
    time_point began_{};
    time_point end_{};
    time_point slow_at_ = never;
    time_point next_at_ = never;
    time_point look_at_ = never;  // often enough to notice pauses
    duration between_looks_{};
    limits limits_{};
    std::size_t arrived_ = 0;
    int tried_ = 0;
    bool first_has_all_time_ = false;
    bool dialling_ = false;  // the system is connecting to `trying_`
};

}  // namespace valkeyxx::protocol
