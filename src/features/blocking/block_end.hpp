// Decides when the client ends the block of a pop that its caller has given up, and how long it waits for the reply.
// See decision 029.
//
// A server ends a block when the client shuts down its sending side, but then drops what it has not written yet. So
// that is not done while a reply is likely to be on its way.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>

#include "command_core/table.hpp"

#include <valkeyxx/command.hpp>

namespace valkeyxx::features {

/// Whether the command blocks, and its reply may be the only copy of something: BLPOP or XREADGROUP, but not XREAD.
[[nodiscard]] inline bool is_blocking_pop(const command_facts& command) noexcept {
    return command.how == handling::blocks && !command.info->has(command_flags::readonly) &&
           !counts_replicas(*command.info);
}

class block_end {
  public:
    using time_point = std::chrono::steady_clock::time_point;
    using duration = time_point::duration;

    struct times {
        time_point sent;  ///< of the pop's last slice
        duration round_trip;
        duration longest_wait;
    };
    /// If the list had an element, the reply follows the pop at once. It gets two round trips and a margin for that,
    /// but at most half of the time that the end of the block leaves.
    block_end(time_point now, const times& of) noexcept
        : due_{std::max(now,
                        std::min(of.sent + 2 * of.round_trip + margin, now + (of.longest_wait - of.round_trip) / 2))},
          rest_{now + of.longest_wait - due_} {}

    static constexpr std::chrono::milliseconds margin{10};

    enum class step : std::uint8_t { wait, end_sending, give_up };
    /// Called after all that has arrived was read. If the client is late, the server still gets the rest of the time.
    [[nodiscard]] step next(time_point now, bool reply_has_begun) noexcept {
        if (now < due_) return step::wait;
        if (is_last_wait_) return step::give_up;
        is_last_wait_ = true;
        due_ = now + rest_;
        return reply_has_begun ? step::wait : step::end_sending;
    }
    /// When to call next().
    [[nodiscard]] time_point due() const noexcept { return due_; }

  private:
    time_point due_;
    duration rest_;  // of the wait, after its first part
    bool is_last_wait_ = false;
};

}  // namespace valkeyxx::features
