// Measures the time from a write to the reply to its last command, when somebody wants to know it. Positions are those
// of the multiplexer.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <limits>

namespace valkeyxx::protocol {

class latency_sample {
  public:
    using time_point = std::chrono::steady_clock::time_point;

    struct measured {
        std::chrono::steady_clock::duration latency;
        std::size_t in_flight;  ///< as begin() has got it
    };

    /// The next write is to be measured, unless a measurement is in progress.
    void want() noexcept { wanted_ = last_ == none; }
    /// The same, in place of a measurement in progress.
    void restart() noexcept {
        last_ = none;
        wanted_ = true;
    }
    [[nodiscard]] bool is_wanted() const noexcept { return wanted_; }

    void begin(std::uint64_t last, std::size_t in_flight, time_point now) noexcept {
        wanted_ = false;
        last_ = last;
        in_flight_ = in_flight;
        began_ = now;
    }
    /// Whether end() is due. @param oldest  the first command that has no reply
    [[nodiscard]] bool is_answered(std::uint64_t oldest) const noexcept { return oldest > last_; }
    [[nodiscard]] measured end(time_point now) noexcept {
        last_ = none;
        return {.latency = now - began_, .in_flight = in_flight_};
    }

  private:
    static constexpr std::uint64_t none = std::numeric_limits<std::uint64_t>::max();

    std::uint64_t last_ = none;
    std::size_t in_flight_ = 0;
    time_point began_{};
    bool wanted_ = true;
};

}  // namespace valkeyxx::protocol
