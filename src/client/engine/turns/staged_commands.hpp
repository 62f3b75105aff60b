// Commands that callbacks have started without the engine's lock.
//
// A callback often starts the next command, and that is not sent before the other callbacks of the turn have run. So
// the thread that runs them only adds the command to this queue, and the engine starts many under one lock.
//
// Whoever locks the engine to start or count commands, or to close it, starts these first. So a command never overtakes
// one whose call has returned, whichever threads have started them. For the same reason only one thread at a time adds
// commands: two queues would have no order between them.
#pragma once

#include <array>
#include <atomic>
#include <cstddef>
#include <span>
#include <utility>

#include "base/annotated_atomic.hpp"
#include "client/connection/request.hpp"
#include "io/thread_id.hpp"

namespace valkeyxx::clients {

class staged_commands {
  public:
    /// So few that they are still in the fastest cache when they start.
    static constexpr std::size_t most = 64;

    /// Whether this thread may add a command. Does not require the lock.
    [[nodiscard]] bool open_here() const noexcept {
        return adder_.load(std::memory_order_relaxed) == io::this_thread_id() &&
               added_.load(std::memory_order_relaxed) != most;
    }
    /// Requires open_here(), but not the lock. Another thread may take the command at once.
    void add(request& c) noexcept {
        const std::size_t next = added_.load(std::memory_order_relaxed);
        commands_[next] = &c;
        added_.store(next + 1, std::memory_order_release);
    }

    // The others require the lock.

    /// Lets this thread add commands until close(). False: a thread does already, perhaps this one.
    [[nodiscard]] bool open() noexcept {
        if (adder_.load(std::memory_order_relaxed) != io::thread_id{}) return false;
        adder_.store(io::this_thread_id(), std::memory_order_relaxed);
        return true;
    }
    /// Requires take() by the same thread.
    void close() noexcept { adder_.store({}, std::memory_order_relaxed); }

    [[nodiscard]] bool empty() const noexcept { return added_.load(std::memory_order_relaxed) == 0; }
    /// Returns the commands that were not taken yet, in their order. Valid until this thread adds one, or unlocks.
    [[nodiscard]] std::span<request* const> take() noexcept {
        const std::size_t first = std::exchange(taken_, added_.load(std::memory_order_acquire));
        const auto commands = std::span{commands_}.subspan(first, taken_ - first);
        if (adder_.load(std::memory_order_relaxed) == io::this_thread_id()) rewind();
        return commands;
    }
    /// For a forked child: the commands belong to the parent.
    void inherit() noexcept {
        close();
        rewind();
    }

  private:
    void rewind() noexcept {
        added_.store(0, std::memory_order_relaxed);
        taken_ = 0;
    }

    std::atomic<io::thread_id> adder_{};
    base::annotated_atomic<std::size_t> added_{0};
    std::size_t taken_ = 0;
    std::array<request*, most> commands_{};
};

}  // namespace valkeyxx::clients
