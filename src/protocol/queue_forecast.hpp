// Foresees that the commands which a connection sends now will time out. With long deadlines, the first timeouts come
// much later, and by then the server has queued seconds of commands that will time out.
//
// The connection is looked at regularly while commands are in flight. Positions are those of the multiplexer.
#pragma once

#include <chrono>
#include <cstdint>

namespace valkeyxx::protocol {

class queue_forecast {
  public:
    using time_point = std::chrono::steady_clock::time_point;

    /// Returns true if the queue has grown at this look and the one before, and both times was too long for the rate of
    /// the replies. One look is not enough: the server may have paused during most of the interval.
    /// @param oldest   the first command that has no reply
    /// @param next     the position that the next command will get
    /// @param allowed  the time that the last command has for its reply
    bool is_too_long(std::uint64_t oldest, std::uint64_t next, time_point::duration allowed, time_point now) noexcept {
        // A server that has answered all that it had may have been idle since, so its rate says nothing.
        const bool was_busy = oldest > oldest_ && oldest < next_;
        const bool has_grown = next - oldest > next_ - oldest_;
        bool too_long = false;
        if (was_busy && has_grown) {
            const double intervals = static_cast<double>(next - oldest) / static_cast<double>(oldest - oldest_);
            too_long = (now - looked_at_) * intervals > allowed;
        }
        const bool again = too_long && was_too_long_;
        was_too_long_ = too_long;
        oldest_ = oldest;
        next_ = next;
        looked_at_ = now;
        return again;
    }

  private:
    std::uint64_t oldest_ = 0;
    std::uint64_t next_ = 0;
    time_point looked_at_{};
    bool was_too_long_ = false;
};

}  // namespace valkeyxx::protocol
