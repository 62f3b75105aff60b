// One write to a socket, during which its thread does not hold the engine's lock. It is on the stack of that thread.
//
// The write never blocks. So a thread that needs its result, its bytes or its socket can wait for it with the lock
// held.
#pragma once

#include <mutex>
#include <utility>

#include "io/mutex.hpp"
#include "io/transfer.hpp"

namespace valkeyxx::clients {

/// Everything here requires the engine's lock.
class unlocked_write {
  public:
    /// Calls `write`, which returns an io::transfer, while `held` is unlocked.
    template <class Write>
    void run(std::mutex& held, Write write) noexcept {
        in_progress_.lock();
        held.unlock();
        result_ = write();
        in_progress_.unlock();
        io::lock(held);
    }
    /// For other threads: returns when the system call has ended.
    void wait() noexcept { const std::lock_guard ended{in_progress_}; }

    /// Requires that run() or wait() has returned.
    [[nodiscard]] const io::transfer& result() const noexcept { return result_; }
    /// True only for the first call: its caller removes the written bytes from the buffer.
    [[nodiscard]] bool take_result() noexcept { return !std::exchange(is_taken_, true); }

    /// The connection has ended, and may be destroyed before run() returns.
    void detach() noexcept { is_detached_ = true; }
    [[nodiscard]] bool is_detached() const noexcept { return is_detached_; }

  private:
    std::mutex in_progress_;
    io::transfer result_{};
    bool is_taken_ = false;
    bool is_detached_ = false;
};

}  // namespace valkeyxx::clients
