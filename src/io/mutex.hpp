// Locks a mutex for which hundreds of threads may wait.
//
// A mutex wakes one waiter at a time, and that one wakes the next only after it has had a processor. On a busy machine,
// 500 waiters thus need 500 rounds of the scheduler. Here they wake by themselves now and then, and so need only one.
#pragma once

#include <mutex>

namespace valkeyxx::io {

/// The slow path of lock(), after try_lock() has failed.
void wait_for_mutex(std::mutex& m) noexcept;

[[gnu::always_inline]] inline void lock(std::mutex& m) noexcept {
    if (!m.try_lock()) [[unlikely]]
        wait_for_mutex(m);
}

[[nodiscard, gnu::always_inline]] inline std::unique_lock<std::mutex> locked(std::mutex& m) noexcept {
    lock(m);
    return std::unique_lock{m, std::adopt_lock};
}

/// Requires that `released` does not own its mutex.
[[gnu::always_inline]] inline void lock_again(std::unique_lock<std::mutex>& released) noexcept {
    released = locked(*released.mutex());
}

}  // namespace valkeyxx::io
