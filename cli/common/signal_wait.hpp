// Lets the main thread wait for signals, other threads, input or a time.
#pragma once

#include <signal.h>

#include <chrono>
#include <cstdint>
#include <optional>

#include "cli/system/native.hpp"
#include "testing/system/native.hpp"

namespace valkeyxx::cli {

/// Receives SIGINT, SIGTERM and SIGHUP while an object exists. Threads that were started before must block them, as
/// those of clients and of metrics_server do. wait() reports the first signal. Another one, a second or more later,
/// ends the program in wait(). (Earlier ones belong to the same request: timeout(1) and terminals signal a program and
/// its group.)
class signal_wait {
  public:
    using clock = std::chrono::steady_clock;
    enum class reason : std::uint8_t { signal, woken, readable, time };

    /// Throws std::system_error.
    signal_wait();
    signal_wait(const signal_wait&) = delete;
    signal_wait& operator=(const signal_wait&) = delete;

    /// Returns when a signal has arrived, wake() was called since the last time, the descriptor `input` (if it is not
    /// negative) is readable or at its end, or the time has come. If several are true, the first of these is returned.
    reason wait(std::optional<clock::time_point> until = std::nullopt, int input = -1);
    /// Can be called from any thread, and from a signal handler.
    void wake() noexcept;

  private:
    bool take_signal();

    std::optional<clock::time_point> first_{};
    system::blocked_signals signals_;
    testing::native::wake_flag woken_{};
};

/// Waits until the descriptor accepts output, or returns early. If it is a pipe or socket that nobody has read for a
/// second, signals end the program here, even if there is a signal_wait, and even if it has reported them already.
void wait_for_reader(int output);

}  // namespace valkeyxx::cli
