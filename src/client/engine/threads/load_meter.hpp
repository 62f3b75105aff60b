// Tells whether a synchronous client is at full load, where its background thread gains: see decision 023.
//
// The thread gains by writing the commands of several callers together. So it starts only if callers meet at the same
// connection, and stays while many of them sleep. On a slow network, they do so at any load. So the rate of calls has
// to be high too, unless they are many.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <utility>

namespace valkeyxx::clients {

struct load_limits {
    std::size_t sample = 1024;  ///< calls, while there is no thread
    /// In a row, to start it. Callers also gather for a moment whenever a server or this process waits for a processor.
    int samples = 4;
    double to_start = 2;  ///< the average number of callers that a caller finds at its connection
    /// The average number of sleeping callers, at all connections. A caller and the two that it finds are enough, or
    /// the load that starts the thread would also end it.
    double to_stay = 3;
    std::chrono::microseconds between_calls{40};  ///< at most, on average
    double at_any_rate = 12;                      ///< so many have to sleep if calls are less frequent
};

template <class Time>
class load_meter {
  public:
    explicit load_meter(const load_limits& limits) noexcept : limits_{limits} {}

    /// A call has ended.
    /// @param asleep  how many callers sleep until a reply comes, including the caller of this one
    void count_call(std::size_t asleep) noexcept {
        ++calls_;
        asleep_ += asleep;
    }
    /// A caller has found others at its connection.
    void count_meeting(std::size_t others) noexcept { met_ += others; }
    [[nodiscard]] bool has_sample() const noexcept { return calls_ >= limits_.sample; }

    /// Both begin a new sample.
    [[nodiscard]] bool needs_thread(Time now) noexcept {
        const bool callers_meet = static_cast<double>(met_) >= limits_.to_start * static_cast<double>(calls_);
        full_samples_ = take_sample(now, 0) && callers_meet ? std::min(full_samples_ + 1, limits_.samples) : 0;
        return full_samples_ == limits_.samples;
    }
    [[nodiscard]] bool still_needs_thread(Time now) noexcept {
        full_samples_ = 0;
        return take_sample(now, limits_.to_stay);
    }

  private:
    bool take_sample(Time now, double least_asleep) noexcept {
        const std::size_t calls = std::exchange(calls_, 0);
        const std::size_t sum = std::exchange(asleep_, 0);
        met_ = 0;
        const Time began = std::exchange(began_, now);
        if (calls == 0) return false;
        const double asleep = static_cast<double>(sum) / static_cast<double>(calls);
        const bool is_fast = now <= began + limits_.between_calls * static_cast<std::int64_t>(calls);
        return asleep >= (is_fast ? least_asleep : limits_.at_any_rate);
    }

    load_limits limits_;
    Time began_{};
    std::size_t calls_ = 0;
    // The sums for all calls.
    std::size_t asleep_ = 0;
    std::size_t met_ = 0;
    int full_samples_ = 0;
};

}  // namespace valkeyxx::clients
