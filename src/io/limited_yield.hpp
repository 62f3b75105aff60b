// Lets other threads that are ready run first, as long as they give the processor back soon.
//
// A thread that yields is not woken by events: it waits until the others sleep or their time slices end, which takes
// milliseconds if they compute. So a slow yield is followed by a time without any, twenty times as long.
#pragma once

#include <algorithm>
#include <chrono>
#include <thread>

namespace valkeyxx::io {

class limited_yield {
  public:
    using clock = std::chrono::steady_clock;
    /// A yield that takes no longer leads to no pause.
    static constexpr std::chrono::milliseconds quick{1};
    static constexpr int pause_factor = 20;
    /// The whole process may have been stopped.
    static constexpr std::chrono::seconds longest_pause{1};

    [[nodiscard]] bool allowed(clock::time_point now = clock::now()) const noexcept { return now >= allowed_from_; }
    /// Requires allowed().
    void yield() noexcept {
        const auto from = clock::now();
        std::this_thread::yield();
        took(from, clock::now());
    }
    /// Records how long a yield has taken.
    void took(clock::time_point from, clock::time_point until) noexcept {
        if (until - from <= quick) return;
        allowed_from_ = until + std::min<clock::duration>(pause_factor * (until - from), longest_pause);
    }

  private:
    clock::time_point allowed_from_{};
};

}  // namespace valkeyxx::io
