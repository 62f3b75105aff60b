// co_execute() in a coroutine type that knows nothing of Asio.
#include <valkeyxx/coroutine.hpp>
#include <valkeyxx/testing/poll.hpp>

#include <gtest/gtest.h>

#include <atomic>
#include <chrono>
#include <coroutine>
#include <cstdint>
#include <exception>
#include <string>
#include <thread>
#include <utility>

#include "integration/fixtures/clients/client_world.hpp"
#include "integration/fixtures/servers/three_primaries.hpp"

namespace valkeyxx::testing::any_coroutine_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;

using counter = std::atomic<int>;

// Starts at once, and counts its end in its first argument.
struct task {
    // NOLINTBEGIN(readability-convert-member-functions-to-static): the compiler calls them on an object
    struct promise_type {
        template <class... Others>
        explicit promise_type(counter* ends, Others&... /*others*/) : ended{ends} {}

        task get_return_object() noexcept { return {}; }
        std::suspend_never initial_suspend() noexcept { return {}; }
        std::suspend_never final_suspend() noexcept {
            ++*ended;
            return {};
        }
        void return_void() noexcept {}
        void unhandled_exception() noexcept { ADD_FAILURE() << "the coroutine has thrown"; }

        counter* ended;
    };
    // NOLINTEND(readability-convert-member-functions-to-static)
};

class any_coroutine : public ::testing::Test {
  protected:
    any_coroutine() { nodes().flush_all(); }

    void wait_for(int coroutines) {
        poll_until("the coroutines to end", [&] { return ended_ == coroutines; });
    }

    counter ended_ = 0;
    async_cluster client_{config_for(nodes())};
};

task each_kind_of_call(counter* /*ended*/, async_cluster* client) {
    const bool stored = co_await co_execute(*client, set("a", "1"));
    EXPECT_TRUE(stored);
    const auto keys = co_await co_execute(*client, dbsize(), on_all_primaries());
    EXPECT_EQ(keys, 1);

    pipeline batch;
    const auto counted = batch.add(incr("a"));
    const auto refused = batch.add(llen("a"));
    const pipeline_result results = co_await co_execute(*client, batch);
    EXPECT_EQ(results[counted].value(), 2);
    EXPECT_EQ(results[refused].error().server_code(), "WRONGTYPE");

    transaction together;
    const auto again = together.add(incr("a"));
    const pipeline_result first = co_await co_execute(*client, together);
    EXPECT_EQ(first[again].value(), 3);
    const result<pipeline_result> second = co_await co_try_execute(*client, together);
    EXPECT_EQ(second.value()[again].value(), 4);

    async_session own = client->new_session();
    const auto text = co_await co_execute(own, get("a"));
    EXPECT_EQ(text, "4");
    co_await co_execute(own, del("a").as<void>());
    const auto left = co_await co_try_execute(*client, dbsize(), on_all_primaries());
    EXPECT_EQ(left.value(), 0);
}

TEST_F(any_coroutine, gets_the_result_of_each_kind_of_call) {
    each_kind_of_call(&ended_, &client_);
    wait_for(1);
}

task fail_in_both_ways(counter* /*ended*/, async_cluster* client) {
    co_await co_execute(*client, set("a", "text"));
    const auto returned = co_await co_try_execute(*client, incr("a"));
    EXPECT_EQ(returned.error().server_code(), "ERR");
    std::string thrown;
    try {
        co_await co_execute(*client, llen("a"));
    } catch (const exception& e) {
        thrown = e.error().server_code();
    }
    EXPECT_EQ(thrown, "WRONGTYPE");
}

TEST_F(any_coroutine, gets_errors_as_results_or_exceptions) {
    fail_in_both_ways(&ended_, &client_);
    wait_for(1);
}

task count(counter* /*ended*/, async_cluster* client, std::string key) {
    const auto starter = std::this_thread::get_id();
    for (std::int64_t expected = 1; expected <= 3; ++expected) {
        const std::int64_t n = co_await co_execute(*client, incr(key));
        EXPECT_EQ(n, expected);
        EXPECT_NE(std::this_thread::get_id(), starter);
    }
}

// The client's thread may resume a coroutine while this one is still starting its call.
TEST_F(any_coroutine, always_continues_on_the_thread_of_the_client) {
    constexpr int many = 2000;
    for (int i = 0; i < many; ++i) count(&ended_, &client_, "counter:" + std::to_string(i));
    wait_for(many);
}

task expect_closed(counter* /*ended*/, async_cluster* client, int calls) {
    const auto job = blpop({"jobs"}, 0s);
    int closed = 0;
    for (int i = 0; i < calls; ++i) {
        const auto outcome = co_await co_try_execute(*client, job);
        if (!outcome && outcome.error() == errc::client_closed) ++closed;
    }
    EXPECT_EQ(closed, calls);
}

TEST_F(any_coroutine, is_resumed_when_the_client_closes) {
    expect_closed(&ended_, &client_, 1);
    EXPECT_EQ(ended_, 0);
    client_.close();
    EXPECT_EQ(ended_, 1);
}

TEST_F(any_coroutine, needs_no_stack_for_calls_that_fail_at_once) {
    const async_cluster other = std::move(client_);
    expect_closed(&ended_, &client_, 100'000);  // nested calls would overflow it
    EXPECT_EQ(ended_, 1);
}

}  // namespace
}  // namespace valkeyxx::testing::any_coroutine_test
