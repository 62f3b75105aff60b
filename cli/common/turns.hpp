// Limits how many threads do something at the same time. Unlike with a semaphore, threads that hang keep the others
// waiting only for a given time.
#pragma once

#include <chrono>
#include <condition_variable>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>

namespace valkeyxx::cli {

/// Thread-safe. It must outlive its turns.
class turns {
    struct ender {
        std::uint64_t number;
        void operator()(turns* of) const { of->end(number); }
    };

  public:
    /// Ends when it is destroyed.
    using turn = std::unique_ptr<turns, ender>;

    /// @param counted_for  a turn that takes longer no longer counts
    explicit turns(std::chrono::milliseconds counted_for = std::chrono::milliseconds::max());

    /// Waits until fewer than `most` turns count.
    [[nodiscard]] turn take(std::size_t most);
    /// Waits until fewer than `most` threads wait in take().
    void wait_for_queue_below(std::size_t most);

  private:
    using clock = std::chrono::steady_clock;

    void end(std::uint64_t number);

    std::chrono::milliseconds counted_for_;
    std::mutex mutex_;
    std::condition_variable has_ended_;
    std::condition_variable has_begun_;
    std::map<std::uint64_t, clock::time_point> counted_until_;  // by number, so the oldest is first
    std::uint64_t taken_ = 0;
    std::size_t waiting_ = 0;
};

}  // namespace valkeyxx::cli
