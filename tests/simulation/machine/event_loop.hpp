// The handlers of one event loop, which wait until a thread runs them. Their order is that of Asio.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <vector>

#include "machine/machine.hpp"

namespace valkeyxx::simulation {

class event_loop {
  public:
    enum class run_by : std::uint8_t {
        threads,
        scheduler,  ///< each handler runs as soon as it is ready, and nothing can be frozen
    };

    explicit event_loop(run_by who) noexcept : by_threads_{who == run_by::threads} {}

    void post(task<> handler);
    void socket_is_ready(task<> handler) { add(sockets_, std::move(handler)); }
    void timer_is_due(task<> handler) { add(timers_, std::move(handler)); }

    /// Runs a handler if one is ready.
    bool poll_one();
    /// Waits for a handler and runs it. A thread that wakes after the deadline runs none.
    bool run_one_until(time_point deadline);
    void stop();
    [[nodiscard]] bool stopped() const noexcept { return stopped_; }
    /// Destroys all handlers, also those that are added later.
    void shut_down() noexcept;

  private:
    void add(std::vector<task<>>& events, task<> handler);

    std::deque<task<>> ready_;
    // Asio asks the kernel once in each pass over its queue, and takes sockets before timers.
    std::vector<task<>> sockets_;
    std::vector<task<>> timers_;
    std::size_t left_in_pass_ = 0;
    wakeup news_;
    bool by_threads_;
    bool stopped_ = false;
    bool shut_down_ = false;
};

}  // namespace valkeyxx::simulation
