// How long a connection may stop reading for a subscriber whose queue is full.
//
// Reading stops when the queue is full and continues when half of it has been taken, so a subscriber that keeps up
// loses nothing. Others may need the same connection meanwhile. So each subscriber has a limited time budget, and earns
// more only by taking messages. If it takes longer than `for_each` per message, the budget runs out, and messages are
// dropped.
//
//   consumer_patience p;
//   if (p.left()) until = p.begin(now);     // it is full: stop reading until then
//   p.taken(1, size);                       // also meanwhile
//   if (auto more = p.more(now)) ...        // the time has come: wait until then, or continue
//   p.end(now);                             // reading continues
#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <optional>

namespace valkeyxx::protocol {

class consumer_patience {
  public:
    using duration = std::chrono::steady_clock::duration;
    using time_point = std::chrono::steady_clock::time_point;
    static constexpr std::chrono::milliseconds most{100};
    static constexpr std::chrono::milliseconds least{5};  // shorter pauses are not worth it
    static constexpr std::chrono::milliseconds late{20};
    static constexpr std::chrono::microseconds for_each{50};
    static constexpr std::size_t bytes_for_a_microsecond = 1024;

    [[nodiscard]] bool left() const noexcept { return saved_ >= least; }
    /// Requires left(). Returns until when reading may stop.
    [[nodiscard]] time_point begin(time_point now) noexcept {
        since_ = now;
        return now + saved_;
    }
    void taken(std::size_t messages, std::size_t bytes) noexcept {
        const std::chrono::microseconds for_size{bytes / bytes_for_a_microsecond};
        saved_ += for_each * messages + for_size;
        if (!since_) saved_ = std::min<duration>(saved_, most);
    }
    /// Between begin() and end(): until when reading may stop, including what was earned since. nullopt: the time is
    /// up.
    [[nodiscard]] std::optional<time_point> more(time_point now) noexcept {
        const time_point until = *since_ + saved_;
        if (until > now) return until;
        if (now - until < late) return std::nullopt;
        // This call is late: the program gets too little processor time, and so do its subscribers.
        *since_ += now - until + least;
        return now + least;
    }
    void end(time_point now) noexcept {
        saved_ = std::clamp<duration>(saved_ - (now - *since_), duration::zero(), most);
        since_.reset();
    }

  private:
    duration saved_ = most;
    std::optional<time_point> since_;
};

}  // namespace valkeyxx::protocol
