// A thread of the load, and the count of its calls.
#pragma once

#include <algorithm>
#include <atomic>
#include <chrono>
#include <cstdint>
#include <exception>
#include <functional>
#include <mutex>
#include <string>
#include <thread>
#include <utility>

#include <valkeyxx/result.hpp>

#include "report.hpp"

namespace networks {

/// Thread-safe.
class tally {
  public:
    using clock = std::chrono::steady_clock;

    void succeeded() {
        const std::scoped_lock guard{mutex_};
        const auto now = clock::now();
        longest_pause_ = std::max(longest_pause_, now - std::exchange(last_success_, now));
        ++successes_;
    }

    void failed(const valkeyxx::error& why) {
        const std::scoped_lock guard{mutex_};
        if (failures_++ == 0) first_failure_ = why.message();
    }

    /// Notes a result that no outage excuses.
    void wrong(const std::string& what) {
        const std::scoped_lock guard{mutex_};
        if (first_wrong_.empty()) first_wrong_ = what;
    }

    [[nodiscard]] std::int64_t successes() const {
        const std::scoped_lock guard{mutex_};
        return successes_;
    }

    /// Throws if a result was wrong, or if a call has failed and that is not allowed.
    [[nodiscard]] std::string summary(bool failures_allowed) const {
        const std::scoped_lock guard{mutex_};
        require(first_wrong_.empty(), first_wrong_);
        const auto pause = std::chrono::duration_cast<std::chrono::milliseconds>(longest_pause_);
        std::string text = std::to_string(successes_) + " succeeded, longest pause " + std::to_string(pause.count()) +
                           " ms, " + std::to_string(failures_) + " failed";
        if (failures_ > 0) text += ", first: " + first_failure_;
        require(failures_ == 0 || failures_allowed, text);
        return text;
    }

  private:
    mutable std::mutex mutex_;
    std::int64_t successes_ = 0;
    std::int64_t failures_ = 0;
    std::string first_failure_;
    std::string first_wrong_;
    clock::time_point last_success_ = clock::now();
    clock::duration longest_pause_{};
};

/// Calls a function again and again, until it is destroyed.
class worker {
  public:
    worker(tally& calls, std::function<void()> round)
        : thread_{[this, &calls, round = std::move(round)] { repeat(calls, round); }} {}
    worker(const worker&) = delete;
    worker& operator=(const worker&) = delete;
    ~worker() {
        stopped_ = true;
        thread_.join();
    }

  private:
    void repeat(tally& calls, const std::function<void()>& round) const {
        while (!stopped_) {
            try {
                round();
            } catch (const valkeyxx::exception& failure) {
                calls.failed(failure.error());
            } catch (const std::exception& failure) {
                calls.wrong(failure.what());
            }
            std::this_thread::sleep_for(std::chrono::milliseconds{5});  // the pace of the load
        }
    }

    std::atomic<bool> stopped_ = false;
    std::thread thread_;
};

}  // namespace networks
