// The memory that the commands for a stopped server take stays within the bound in docs/threads.md.
#include <gtest/gtest.h>

#include <chrono>
#include <cstddef>
#include <functional>
#include <iostream>
#include <string>
#include <utility>

#include <malloc.h>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/use_awaitable.hpp>

#include "support/memory.hpp"
#include "support/sanitizer.hpp"
#include "support/world.hpp"
#include "testing/servers/server.hpp"

#include <valkeyxx/asio.hpp>
#include <valkeyxx/testing/poll.hpp>

namespace valkeyxx::testing::memory_bound_test {
namespace {

using namespace std::chrono_literals;
namespace asio = boost::asio;

constexpr std::size_t for_each_command = 4096;

struct servers {
    valkey_server one;
    void wait() { one.wait(); }
};
const auto registered = use_world<servers>();

// Starts the command, and counts its end.
using way_to_call = std::function<void(asio::io_context&, async_client&, command<value>, std::size_t& ended)>;

asio::awaitable<void> await_call(async_client& c, command<value> what, std::size_t& ended) {
    static_cast<void>(co_await c.try_execute(std::move(what), asio::use_awaitable));  // It fails with close().
    ++ended;
}

void expect_bound(const std::string& options, std::size_t value_size, const way_to_call& call) {
    valkey_server& server = world<servers>().one;
    config settings = parse_url("valkey://127.0.0.1:" + std::to_string(server.port()) + options).value();
    settings.command_timeout = settings.suspect_after = stretched(60s);
    settings.tcp_user_timeout = 0ms;
    asio::io_context loop;
    const auto keeps_running = asio::make_work_guard(loop);
    async_client c{loop, settings};
    std::size_t ended = 0;
    call(loop, c, raw("SET", "k", "v"), ended);
    while (ended == 0) loop.run_one();  // NOLINT(bugprone-infinite-loop): the callbacks count

    server.pause();
    const std::string value(value_size, 'x');
    const std::size_t commands = (std::size_t{32} << 20U) / (value_size + 1000);
    std::size_t bytes = 0;
#ifdef __GLIBC__
    ::malloc_trim(0);  // or the memory of earlier tests would be used again unnoticed
#endif
    const memory_peak peak;
    for (std::size_t i = 0; i < commands; ++i) {
        auto next = raw("SET", "k" + std::to_string(i), value);
        bytes += next.encoded().bytes().size();
        call(loop, c, std::move(next), ended);
        if (i % 100 == 0) loop.poll();
    }
    loop.poll();
    const std::size_t taken = peak.bytes();
    const std::size_t for_each_byte = settings.repeat == repeat_policy::exactly_once ? 5 : 4;
    std::cout << commands << " commands of " << bytes / commands << " bytes take " << taken / commands << " each\n";
    EXPECT_EQ(ended, 1U) << "all are unfinished";
    EXPECT_LE(taken, (for_each_byte * bytes) + (for_each_command * commands)) << value_size << " bytes " << options;
    c.close();
    while (ended <= commands) loop.run_one();  // NOLINT(bugprone-infinite-loop): as above
    server.resume();
}

void expect_bound(const way_to_call& call) {
    if (sanitized) GTEST_SKIP() << "sanitizers add memory to each allocation";
    for (const char* const options : {"", "?repeat=exactly_once"}) {
        for (const std::size_t value_size : {10U, 1000U, 8200U, 70'000U}) expect_bound(options, value_size, call);
    }
}

TEST(memory_bound, holds_for_callbacks) {
    expect_bound([](asio::io_context&, async_client& c, command<value> what, std::size_t& ended) {
        c.try_execute(std::move(what), [&ended](const result<value>&) { ++ended; });
    });
}

TEST(memory_bound, holds_for_tracked_calls) {
    expect_bound([](asio::io_context&, async_client& c, command<value> what, std::size_t& ended) {
        c.try_execute(std::move(what), on_primary(), [&ended](const result<value>&) { ++ended; });
    });
}

TEST(memory_bound, holds_for_coroutines) {
    expect_bound([](asio::io_context& loop, async_client& c, command<value> what, std::size_t& ended) {
        asio::co_spawn(loop, await_call(c, std::move(what), ended), asio::detached);
    });
}

TEST(memory_bound, holds_for_pipelines_of_one_command) {
    expect_bound([](asio::io_context&, async_client& c, const command<value>& what, std::size_t& ended) {
        pipeline batch;
        batch.add(what);
        c.execute(std::move(batch), [&ended](const pipeline_result&) { ++ended; });
    });
}

}  // namespace
}  // namespace valkeyxx::testing::memory_bound_test
