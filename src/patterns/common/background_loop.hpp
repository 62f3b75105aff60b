// The one thread on which the patterns of a synchronous client work in the background.
#pragma once

#include <array>
#include <condition_variable>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <vector>

#include "io/thread.hpp"
#include "patterns/common/runner.hpp"

#include <valkeyxx/detail/client_extension.hpp>

namespace valkeyxx::patterns {

/// Its tasks suspend instead of blocking, and run no function of the user, so none of them can delay another.
class background_loop : public std::enable_shared_from_this<background_loop> {
  public:
    /// Starts the thread, unless it runs. Throws std::system_error.
    void start(client& c);
    /// Returns when the client, which is closed, is not used any more. The thread ends with its last task.
    void stop() noexcept;
    [[nodiscard]] bool is_this_thread() const noexcept;

    /// Any thread may call it, after start(). The task must not throw. `ended` is set when it has been destroyed.
    void spawn(task<> work, event ended);
    /// Blocks until these events of spawn() are set.
    void await(const std::vector<event>& ends) noexcept;

    // These are for its tasks.

    /// Ends at that time, or when one of the events is set.
    task<> sleep(time_point until, std::array<event, 4> ends);
    /// Either event cancels it.
    task<result<value>> execute(command<value> c, event stop, event closed);

  private:
    struct alarm;
    struct reply;
    class suspension;
    using timetable = std::multimap<time_point, std::shared_ptr<alarm>>;

    detached run_task(std::optional<task<>> work, event ended, timetable::node_type first_turn);
    /// Makes it due at once.
    void ring(alarm& one) noexcept;
    /// Requires the mutex. Returns whether the caller must notify `changed_`.
    [[nodiscard]] bool wake() noexcept;
    void run();

    std::mutex mutex_;  // that of the client is never locked under it
    std::condition_variable changed_;
    std::condition_variable task_ended_;
    timetable suspended_;                        // all tasks but the one that runs
    std::unique_ptr<detail::call_group> calls_;  // null before start() and after stop()
    bool waits_in_client_ = false;
    bool stops_ = false;
    bool has_ended_ = false;
    io::thread thread_;
};

}  // namespace valkeyxx::patterns
