// A consumer of the group "g" that runs while the object exists, with the kind of client of the test.
#pragma once

#include <optional>

#include <valkeyxx/patterns/group_consumer.hpp>

#include "integration/patterns/function_fixture.hpp"

namespace valkeyxx::testing {

class running_consumer {
  public:
    using function = std::function<result<void>(const job&)>;

    running_consumer(function_fixture& test, const consumer_options& options, function work,
                     const strings& streams = "jobs")
        : work_{std::move(work)} {
        if (function_fixture::is_async()) {
            async_.emplace(test.async_db, streams, "g", options);
        } else {
            sync_.emplace(test.db, streams, "g", options);
        }
        ended_ = std::async(std::launch::async, [this] { return run(); });
    }
    running_consumer(const running_consumer&) = delete;
    running_consumer& operator=(const running_consumer&) = delete;
    ~running_consumer() {
        stop();
        if (!ended_.valid()) return;
        const auto outcome = join();
        EXPECT_TRUE(outcome) << outcome.error();
    }

    void stop() { sync_ ? sync_->stop() : async_->stop(); }
    result<void> join() { return ended_.get(); }

    result<void> run() {
        if (sync_) return sync_->try_run(work_);
        const auto work = [this](const job& one, const std::function<void(result<void>)>& done) {
            threads_.run([this, &one, done] { done(work_(one)); });
        };
        return called_back<void>([&](auto then) { async_->run(work, std::move(then)); });
    }

  private:
    function work_;
    side_threads threads_;
    std::optional<group_consumer> sync_;
    std::optional<async_group_consumer> async_;
    std::future<result<void>> ended_;
};

class consumer_fixture : public function_fixture {
  public:
    static result<void> succeed(const job& /*one*/) { return {}; }
    static result<void> fail(const job& /*one*/) { return error{errc::invalid_argument, "no such user"}; }
    /// Waits for `held`, and then does this.
    running_consumer::function hold_and(running_consumer::function then) {
        return [this, then = std::move(then)](const job& one) {
            held.enter();
            return then(one);
        };
    }
    running_consumer::function expect_attempt(int attempt) {
        return [this, attempt](const job& one) {
            EXPECT_EQ(one.attempt, attempt);
            ++runs;
            return succeed(one);
        };
    }

    std::string add(const std::string& stream = "jobs") { return db.execute(commands::xadd(stream, {{"n", "7"}})); }
    /// Adds an entry that a consumer takes and never finishes.
    std::string add_for_dead_consumer(const std::string& name = "valkeyxx:1:10::dead") {
        static_cast<void>(
            db.try_execute(commands::xgroup_create("jobs", "g", "0", {.create_stream = true})));  // or it exists
        std::string id = add();
        db.execute(commands::xreadgroup("g", name, "jobs", ">"));
        return id;
    }
    stream_lag lag(const std::string& stream = "jobs") {
        if (!is_async()) return group_consumer{db, stream, "g", options}.lag().at(0);
        async_group_consumer asking{async_db, stream, "g", options};
        return called_back<std::vector<stream_lag>>([&](auto then) { asking.lag(std::move(then)); }).value().at(0);
    }
    void await_all_finished(const std::string& stream = "jobs") {
        poll_until("all entries to be finished", [&] {
            const stream_lag behind = lag(stream);
            return behind.waiting == 0 && behind.pending == 0;
        });
    }
    std::vector<commands::pending_entry> pending() {
        return db.execute(commands::xpending("jobs", "g", "-", "+", 100));
    }
    std::vector<commands::stream_entry> dead_letters() { return db.execute(commands::xrange("{jobs}:dead:v1:jobs")); }

    consumer_options options{.lease = std::chrono::hours{1},
                             .retry_pause = {},
                             .check_interval = std::chrono::milliseconds{10},
                             .timeout = std::chrono::minutes{1},
                             .stop_timeout = std::chrono::minutes{1},
                             .on_error = error_log()};
    held_call held;
    std::atomic<int> runs = 0;
};

}  // namespace valkeyxx::testing
