// Locks that processes share, and streams of commands in bounded memory.
#include <gtest/gtest.h>

#include <atomic>
#include <chrono>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include <boost/asio/co_spawn.hpp>

#include "integration/fixtures/clients/client_world.hpp"
#include "integration/fixtures/servers/replicated_cluster.hpp"
#include "support/features.hpp"
#include "support/world.hpp"
#include "testing/servers/cluster.hpp"

#include <valkeyxx/asio/command_stream.hpp>
#include <valkeyxx/asio/lock.hpp>

namespace valkeyxx::testing::lock_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;
namespace asio = boost::asio;

class shared_locks : public ::testing::Test {
  protected:
    shared_locks() { world<replicated_cluster>().nodes.flush_all(); }

    config settings = config_for(world<replicated_cluster>().nodes);
    cluster c{settings};
};

// It needs no scripts.
constexpr lock_options plain{.lease = 1min, .wait_for_replicas = false};

using command_streams = shared_locks;

TEST_F(shared_locks, have_one_owner) {
    lock mine{c, "l"};
    lock other{c, "l", plain};
    EXPECT_FALSE(mine.locked());
    EXPECT_TRUE(mine.try_acquire());
    EXPECT_TRUE(mine.try_acquire());  // it is ours already
    EXPECT_FALSE(other.try_acquire());
    EXPECT_TRUE(other.locked());
    EXPECT_TRUE(mine.owned());
    EXPECT_FALSE(other.owned());
    EXPECT_EQ(c.execute(get("l")), mine.token());
    EXPECT_NE(mine.token(), other.token());
    EXPECT_TRUE(mine.release().has_value());
    EXPECT_FALSE(mine.held());
    EXPECT_TRUE(other.try_acquire());
    EXPECT_FALSE(mine.try_acquire());
}

TEST_F(shared_locks, end_with_their_object_or_their_lease) {
    { EXPECT_TRUE((lock{c, "l"}.try_acquire())); }
    EXPECT_EQ(c.execute(exists("l")), 0);
    lock shortly{c, "l", {.lease = 500ms}};
    ASSERT_TRUE(shortly.try_acquire());
    lock next{c, "l", {.lease = 0ms}};
    ASSERT_TRUE(next.acquire(5s));
    // The first one has lost it, and does the second no harm.
    EXPECT_EQ(shortly.extend(10s).error().which(), errc::lock_lost);
    EXPECT_EQ(shortly.release().error().which(), errc::lock_lost);
    EXPECT_TRUE(next.owned());
    EXPECT_FALSE(c.execute(pttl("l")).left.has_value());  // for good
    EXPECT_EQ(next.prolong(1s).error().which(), errc::lock_lost);
    EXPECT_TRUE(next.extend(10s).has_value());
    EXPECT_TRUE(next.prolong(10s).has_value());
    EXPECT_GT(c.execute(pttl("l")).left.value(), 15s);
}

TEST_F(shared_locks, refuse_what_was_never_acquired) {
    lock never{c, "l"};
    EXPECT_EQ(never.release().error().which(), errc::invalid_argument);
    EXPECT_EQ(never.extend(1s).error().which(), errc::invalid_argument);
    lock first{c, "l"};
    ASSERT_TRUE(first.try_acquire());
    const stopwatch clock;
    EXPECT_FALSE(never.acquire(200ms));
    EXPECT_LT(clock.elapsed(), stretched(10s));
}

TEST_F(shared_locks, are_not_given_away_by_an_extension_that_is_none) {
    lock mine{c, "l", {.lease = 10s}};
    ASSERT_TRUE(mine.try_acquire());
    for (const auto time : {0ms, -5ms}) {
        EXPECT_EQ(mine.extend(time).error(), errc::invalid_argument);
        EXPECT_TRUE(mine.owned());
    }
    EXPECT_EQ(mine.prolong(-20s).error(), errc::invalid_argument);
    EXPECT_TRUE(mine.prolong(0ms));
    EXPECT_TRUE(mine.owned());
}

TEST_F(shared_locks, are_tried_for_once_more_when_the_patience_is_over) {
    lock other{c, "l", {.lease = 200ms}};
    ASSERT_TRUE(other.try_acquire());
    lock patient{c, "l", {.retry_every = std::chrono::milliseconds::max()}};
    EXPECT_TRUE(patient.acquire(stretched(1s)));
    EXPECT_TRUE(patient.release());
    // For ever is no time that has passed.
    ASSERT_TRUE(other.try_acquire());
    lock tireless{c, "l", {.retry_every = 300ms}};
    EXPECT_TRUE(tireless.acquire(std::chrono::milliseconds::max()));
}

// What is true with scripts is true without.
void expect_one_owner(client& c) {
    lock mine{c, "l", plain};
    lock other{c, "l", plain};
    ASSERT_TRUE(mine.try_acquire());
    EXPECT_TRUE(mine.try_acquire());
    EXPECT_FALSE(other.try_acquire());
    EXPECT_TRUE(mine.owned());
    EXPECT_FALSE(other.owned());
    EXPECT_TRUE(mine.extend(20s));
    EXPECT_TRUE(mine.prolong(20s));
    EXPECT_GT(c.execute(pttl("l")).left.value(), 35s);
    EXPECT_TRUE(mine.release());
    EXPECT_EQ(c.execute(exists("l")), 0);
    ASSERT_TRUE(mine.try_acquire());
    c.execute(set("l", "taken"));
    EXPECT_EQ(mine.extend(1s).error(), errc::lock_lost);
    EXPECT_EQ(mine.prolong(1s).error(), errc::lock_lost);
    EXPECT_EQ(mine.release().error(), errc::lock_lost);
    EXPECT_EQ(c.execute(get("l")), "taken");
    c.execute(del("l"));
}

TEST(locks_without_scripts, are_what_they_are_with_them) {
    const auto program = server_with("Lua as a module");
    if (!program) GTEST_SKIP() << needs_text("Lua as a module");
    valkey_server one{{.extra = {"--enable-module-command", "local"}, .program = *program}};
    one.wait();
    client c{config{.seeds = {{"127.0.0.1", one.port()}}}};
    expect_one_owner(c);
    one.admin()({"MODULE", "UNLOAD", "lua"});
    expect_one_owner(c);
    expect_one_owner(c);
    one.admin()({"ACL", "SETUSER", "default", "-@scripting"});
    expect_one_owner(c);
    // Neither way is left: the first refusal says what is missing.
    one.admin()({"ACL", "SETUSER", "default", "-delifeq"});
    lock mine{c, "l", plain};
    ASSERT_TRUE(mine.try_acquire());
    const auto refused = mine.release();
    EXPECT_EQ(refused.error(), errc::access_denied) << refused.error().message();
    EXPECT_NE(refused.error().message().find("eval"), std::string::npos) << refused.error().message();
}

TEST_F(shared_locks, keep_threads_apart) {
    std::atomic<int> inside{0};
    std::atomic<int> done{0};
    std::vector<std::thread> threads;
    for (int i = 0; i < 4; ++i) {
        threads.emplace_back([&] {
            for (int n = 0; n < 5; ++n) {
                lock l{c, "apart", {.retry_every = 2ms}};
                ASSERT_TRUE(l.acquire(stretched(20s)));
                EXPECT_EQ(++inside, 1);
                c.execute(incr("in the middle"));
                --inside;
                ++done;
            }
        });
    }
    for (auto& t : threads) t.join();
    EXPECT_EQ(done, 20);
}

TEST_F(shared_locks, work_in_coroutines) {
    asio::io_context loop;
    async_cluster a{loop, settings};
    int inside = 0;
    int left = 3;
    for (int i = 0; i < 3; ++i) {
        asio::co_spawn(
            loop,
            [&]() -> asio::awaitable<void> {
                async_lock l{a, "co", lock_options{.retry_every = 2ms}};
                auto acquiring = l.acquire(stretched(20s));
                const bool ours = co_await std::move(acquiring);
                EXPECT_TRUE(ours);
                EXPECT_EQ(++inside, 1);
                auto extending = l.extend(10s);
                const auto extended = co_await std::move(extending);
                EXPECT_TRUE(extended.has_value());
                auto asking = l.owned();
                const bool owned = co_await std::move(asking);
                EXPECT_TRUE(owned);
                async_lock other{a, "co"};
                auto asking_other = other.owned();
                const bool others = co_await std::move(asking_other);
                EXPECT_FALSE(others);
                auto asking_any = other.locked();
                const bool locked = co_await std::move(asking_any);
                EXPECT_TRUE(locked);
                --inside;
                auto releasing = l.release();
                const auto released = co_await std::move(releasing);
                EXPECT_TRUE(released.has_value());
                if (--left == 0) a.close();
            },
            [](std::exception_ptr e) {
                if (e) std::rethrow_exception(e);
            });
    }
    loop.run();
    EXPECT_EQ(left, 0);
}

// --- streams
// ----------------------------------------------------------------------------------------------------------

TEST_F(command_streams, tell_every_result_in_order) {
    int made = 0;
    const auto next = [&]() -> std::optional<command<std::int64_t>> {
        if (made == 10'000) return std::nullopt;
        return incr("n" + std::to_string(made++ % 100));
    };
    std::size_t told = 0;
    const auto ran = execute_stream(c, next,
                                    [&](std::size_t n, const result<std::int64_t>& r) {
                                        EXPECT_EQ(n, told++);
                                        EXPECT_EQ(r.value(), static_cast<std::int64_t>(n) / 100 + 1);
                                    },
                                    {.chunk = 300});
    EXPECT_EQ(ran, 10'000U);
    EXPECT_EQ(told, 10'000U);
}

TEST_F(command_streams, run_a_range_and_an_empty_one) {
    const std::vector<command<bool>> all{set("a", "1"), set("b", "2"), set("c", "3")};
    int told = 0;
    EXPECT_EQ(execute_stream(c, all, [&](std::size_t, const result<bool>& r) { told += r.value(); }), 3U);
    EXPECT_EQ(told, 3);
    EXPECT_EQ(execute_stream(c, std::vector<command<bool>>{}, [&](std::size_t, const result<bool>&) { ++told; }), 0U);
    EXPECT_EQ(told, 3);
}

TEST_F(command_streams, run_everything_in_the_smallest_chunks) {
    const std::vector<command<std::int64_t>> all(3, incr("n"));
    std::int64_t last = 0;
    const auto tell = [&](std::size_t, const result<std::int64_t>& r) { last = r.value(); };
    EXPECT_EQ(execute_stream(c, all, tell, {.chunk = 0}), 3U);
    EXPECT_EQ(execute_stream(c, all, tell, {.chunk_bytes = 0}), 3U);
    EXPECT_EQ(last, 6);
}

TEST_F(command_streams, tell_errors_as_results_and_pass_exceptions_on) {
    c.execute(set("text", "x"));
    const std::vector<command<std::int64_t>> mixed{incr("n"), incr("text"), incr("n")};
    std::vector<bool> fine;
    execute_stream(c, mixed, [&](std::size_t, const result<std::int64_t>& r) { fine.push_back(r.has_value()); });
    EXPECT_EQ(fine, (std::vector<bool>{true, false, true}));
    EXPECT_THROW(
        execute_stream(c, mixed, [](std::size_t, const result<std::int64_t>&) { throw std::runtime_error{"enough"}; },
                       {.chunk = 1}),
        std::runtime_error);
    EXPECT_TRUE(c.execute(set("text", "y")));
}

TEST_F(command_streams, lose_no_reply_while_the_next_command_is_waited_for) {
    settings.command_timeout = stretched(2s);
    for (const int slow : {1, 2}) {  // after the first command, the client has not connected yet
        cluster impatient{settings};
        int made = 0;
        const auto next = [&]() -> std::optional<command<std::int64_t>> {
            if (made == 3) return std::nullopt;
            const stopwatch clock;
            while (made == slow && clock.elapsed() < settings.command_timeout * 3 / 2)
                c.execute(get("elsewhere"));  // a source that takes its time
            ++made;
            return incr("slow");
        };
        int fine = 0;
        const auto tell = [&](std::size_t, const result<std::int64_t>& r) {
            EXPECT_TRUE(r) << r.error().message();
            fine += r ? 1 : 0;
        };
        execute_stream(impatient, next, tell, {.chunk = 1});
        EXPECT_EQ(fine, 3) << slow;
    }
}

TEST_F(command_streams, run_in_coroutines) {
    asio::io_context loop;
    async_cluster a{loop, settings};
    std::int64_t sum = 0;
    asio::co_spawn(
        loop,
        [&]() -> asio::awaitable<void> {
            int made = 0;
            auto next = [&]() -> std::optional<command<std::int64_t>> {
                if (made == 1000) return std::nullopt;
                ++made;
                return incr("co");
            };
            auto tell = [&](std::size_t, const result<std::int64_t>& r) { sum += r.value(); };
            auto run = execute_stream(a, next, tell, stream_options{.chunk = 64});
            const auto ran = co_await std::move(run);
            EXPECT_EQ(ran, 1000U);
            a.close();
        },
        [](std::exception_ptr e) {
            if (e) std::rethrow_exception(e);
        });
    loop.run();
    EXPECT_EQ(sum, 1000 * 1001 / 2);
}

}  // namespace
}  // namespace valkeyxx::testing::lock_test
