// A function that one thread runs while another waits for it. Unlike a std::future, it uses a mutex, which the thread
// sanitizer of a program sees even if this library was built without it.
#pragma once

#include <condition_variable>
#include <exception>
#include <functional>
#include <mutex>
#include <utility>

namespace valkeyxx::testing {

class awaited_job {
  public:
    explicit awaited_job(std::function<void()> work) : work_{std::move(work)} {}

    /// The waiting thread may destroy the job as soon as this ends.
    void run() {
        try {
            work_();
        } catch (...) {
            thrown_ = std::current_exception();
        }
        const std::lock_guard guard{mutex_};
        has_run_ = true;
        ended_.notify_one();
    }
    /// Throws what the function has thrown.
    void wait() {
        std::unique_lock lock{mutex_};
        ended_.wait(lock, [this] { return has_run_; });
        if (thrown_) std::rethrow_exception(thrown_);
    }

  private:
    std::function<void()> work_;
    std::exception_ptr thrown_;
    std::mutex mutex_;
    std::condition_variable ended_;
    bool has_run_ = false;
};

}  // namespace valkeyxx::testing
