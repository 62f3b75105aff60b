// For tests of the patterns that call a user's function, and report errors to another one.
#pragma once

#include <gtest/gtest.h>

#include <atomic>
#include <functional>
#include <future>
#include <memory>
#include <mutex>
#include <string>
#include <utility>
#include <vector>

#include "integration/patterns/both_clients.hpp"

namespace valkeyxx::testing {

/// Lets a test see that a function has begun, and decide when it ends.
class held_call {
  public:
    void enter() {
        ++entered_;
        poll_until(
            "the test to release a call", [this] { return released_.load(); }, std::chrono::seconds{60});
    }
    void await_entry(int count = 1) {
        poll_until("calls to begin", [&] { return entered_ >= count; });
    }
    void release() { released_ = true; }
    [[nodiscard]] int entered() const { return entered_; }

  private:
    std::atomic<int> entered_ = 0;
    std::atomic<bool> released_ = false;
};

/// Threads for functions that block, which must not run on an event loop. The destructor waits for them.
class side_threads {
  public:
    void run(std::function<void()> function) {
        const std::lock_guard lock{mutex_};
        threads_.push_back(std::async(std::launch::async, std::move(function)));
    }

  private:
    std::mutex mutex_;
    std::vector<std::future<void>> threads_;
};

/// The parameter selects the asynchronous client, which speaks RESP2. Shards go on while another one is down.
class function_fixture : public ::testing::TestWithParam<bool> {
  public:
    static bool is_async() { return GetParam(); }

    std::function<void(const error&)> error_log() {
        return [this](const error& why) {
            const std::lock_guard lock{mutex_};
            errors_ += why.message() + '\n';
        };
    }
    std::string errors() {
        const std::lock_guard lock{mutex_};
        return errors_;
    }
    void await_error(const std::string& part) {
        poll_until("an error with: " + part, [&] { return errors().find(part) != std::string::npos; });
    }

    local_cluster& servers = cluster_that_fails_on_cue();
    cluster db{servers.url(patient)};
    async_cluster async_db{servers.url(std::string{patient} + "&protocol=2")};

  private:
    static local_cluster& cluster_that_fails_on_cue() {
        static local_cluster shared{
            {.arguments = {"--cluster-require-full-coverage", "no"}, .automatic_failover = false}};
        shared.reset();
        return shared;
    }

    std::mutex mutex_;
    std::string errors_;
};

}  // namespace valkeyxx::testing
