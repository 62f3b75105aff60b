// In the place of the header of src/io. Simulated threads run one at a time, and so never wait for a mutex.
#pragma once

#include <mutex>

namespace valkeyxx::io {

inline void lock(std::mutex& m) noexcept {
    m.lock();
}

[[nodiscard]] inline std::unique_lock<std::mutex> locked(std::mutex& m) noexcept {
    return std::unique_lock{m};
}

inline void lock_again(std::unique_lock<std::mutex>& released) noexcept {
    released.lock();
}

}  // namespace valkeyxx::io
