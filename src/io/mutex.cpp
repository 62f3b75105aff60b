#include "io/mutex.hpp"

#include <atomic>
#include <chrono>

#include "io/system/system.hpp"

namespace valkeyxx::io {

// A wait with a limit costs a timer of the kernel, so the first few have none.
void wait_for_mutex(std::mutex& m) noexcept {
    constexpr int few_waiters = 8;
    constexpr std::chrono::milliseconds between_tries{50};
    static constinit std::atomic<int> waiters{0};  // for all mutexes
    if (waiters.fetch_add(1, std::memory_order_relaxed) < few_waiters) {
        m.lock();
    } else {
        while (!system::try_lock_for(m, between_tries)) continue;
    }
    waiters.fetch_sub(1, std::memory_order_relaxed);
}

}  // namespace valkeyxx::io
