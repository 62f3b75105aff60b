// Threads that call the user's function until they are stopped, or until one call throws.
#pragma once

#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <functional>
#include <mutex>
#include <optional>
#include <string>
#include <thread>
#include <vector>

namespace valkeyxx::testing {

/// Runs the function, and returns the message of its exception if it throws one.
std::optional<std::string> message_thrown_by(const std::function<void()>& function);

class work_threads {
  public:
    struct failure {
        std::chrono::steady_clock::time_point time;
        std::string text;
    };

    work_threads() = default;
    work_threads(const work_threads&) = delete;
    work_threads& operator=(const work_threads&) = delete;
    ~work_threads();

    /// `work` must outlive this object.
    void start(int count, const std::function<void(int)>& work);

    /// Both return early after a failure.
    void let_run(std::chrono::milliseconds time);
    void await_a_call(std::chrono::milliseconds limit);
    /// No more calls begin. Returns whether those in progress have ended within the limit.
    bool stop(std::chrono::milliseconds limit);

    std::uint64_t calls();
    /// The first one.
    std::optional<failure> failed();

  private:
    void run(int number, const std::function<void(int)>& work);

    std::mutex mutex_;
    std::condition_variable call_ended_;
    std::condition_variable call_failed_;
    std::uint64_t calls_ = 0;
    int in_progress_ = 0;
    bool stopped_ = false;
    std::optional<failure> failure_;
    std::vector<std::thread> threads_;
};

}  // namespace valkeyxx::testing
