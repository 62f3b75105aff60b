// Locks whose commands get lost on the way, and locks that move.
#include <gtest/gtest.h>

#include <chrono>
#include <optional>
#include <string>
#include <utility>

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/thread_pool.hpp>
#include <boost/asio/use_future.hpp>

#include "integration/fixtures/clients/client_world.hpp"
#include "integration/fixtures/servers/one_server.hpp"
#include "support/features.hpp"
#include "support/server_report.hpp"
#include "support/thrown.hpp"
#include "testing/proxy/fault_proxy.hpp"

#include <valkeyxx/asio/lock.hpp>

namespace valkeyxx::testing::lock_lease_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;
namespace asio = boost::asio;

struct lock_lease : ::testing::Test {
    lock_lease() {
        server().admin()({"FLUSHALL"});
        settings.command_timeout = stretched(2s);
    }
    static std::chrono::milliseconds left() {
        return std::chrono::milliseconds{std::stoll(server().admin()({"PTTL", "l"}))};
    }
    static void wait_for_the_end_of(std::chrono::milliseconds part, std::chrono::milliseconds lease) {
        poll_until(
            "a part of the lease to pass", [&] { return left() < lease - part; }, lease);
    }
    void lose_requests(bool on) {
        if (!on) proxy.reset_all();  // what was held back never arrives
        proxy.set([on](toxics& t) { t.blackhole_up = on; });
    }

    fault_proxy proxy{server().port()};
    config settings = with_usual_timers(config_to(proxy.port()));
    const std::chrono::milliseconds lease = stretched(8s);
};

TEST_F(lock_lease, starts_again_if_the_lock_is_taken_after_a_release_that_got_lost) {
    client c{settings};
    lock mine{c, "l", lease};
    ASSERT_TRUE(mine.try_acquire());
    lose_requests(true);
    EXPECT_FALSE(mine.release());
    EXPECT_FALSE(mine.held());
    wait_for_the_end_of(lease / 4, lease);
    lose_requests(false);
    ASSERT_TRUE(mine.acquire(stretched(5s)));
    EXPECT_GT(left(), lease * 3 / 4);
}

TEST_F(lock_lease, starts_again_in_coroutines) {
    async_client c{settings};
    async_lock mine{c, "l", lease};
    asio::thread_pool pool{1};
    const auto run = [&](auto call) { return asio::co_spawn(pool, std::move(call), asio::use_future).get(); };
    ASSERT_TRUE(run(mine.try_acquire()));
    wait_for_the_end_of(lease / 4, lease);
    ASSERT_TRUE(run(mine.try_acquire()));
    EXPECT_GT(left(), lease * 3 / 4);
    EXPECT_TRUE(run(mine.release()));
    EXPECT_FALSE(mine.held());
    pool.join();  // the client's thread may still be waking the pool
}

TEST_F(lock_lease, never_becomes_shorter_by_another_attempt) {
    client c{settings};
    lock mine{c, "l", lease};
    ASSERT_TRUE(mine.try_acquire());
    ASSERT_TRUE(mine.extend(1h));
    EXPECT_TRUE(mine.try_acquire());
    EXPECT_GT(left(), 30min);
    lock endless{c, "l", 0ms};
    ASSERT_TRUE(mine.release());
    ASSERT_TRUE(endless.try_acquire());
    ASSERT_TRUE(endless.extend(lease));
    EXPECT_TRUE(endless.try_acquire());
    EXPECT_EQ(left(), -1ms);
    EXPECT_TRUE(endless.try_acquire());
    EXPECT_EQ(left(), -1ms);
}

TEST_F(lock_lease, may_be_as_long_as_possible) {
    constexpr auto longest = std::chrono::milliseconds::max();
    client c{settings};
    lock mine{c, "l", longest};
    ASSERT_TRUE(mine.try_acquire());
    EXPECT_GT(left(), 24h * 365);
    EXPECT_TRUE(mine.try_acquire());
    EXPECT_TRUE(mine.extend(1h));
    EXPECT_TRUE(mine.extend(longest));
    EXPECT_GT(left(), 24h * 365);
    EXPECT_TRUE(mine.prolong(longest));
    EXPECT_GT(left(), 24h * 365);
}

TEST_F(lock_lease, lock_that_may_have_been_acquired_ends_with_its_object) {
    SKIP_WITHOUT("SET NX GET");
    client c{settings};
    c.execute(ping());
    {
        lock endless{c, "l", 0ms};
        proxy.set([](toxics& t) { t.blackhole_down = true; });
        EXPECT_EQ(thrown_by([&] { return endless.try_acquire(); }), errc::timed_out);
        EXPECT_EQ(left(), -1ms);  // it has the lock, and does not know it
        EXPECT_FALSE(endless.held());
        proxy.clear();
    }
    EXPECT_EQ(server().admin()({"EXISTS", "l"}), "0");
}

TEST_F(lock_lease, object_that_was_moved_from_releases_nothing) {
    client c{settings};
    std::optional<lock> source{std::in_place, c, "l", lease};
    ASSERT_TRUE(source->try_acquire());
    lock mine{std::move(*source)};
    const auto scripts = [] { return calls_of(server(), "eval") + calls_of(server(), "evalsha"); };
    const int before = scripts();
    source.reset();
    EXPECT_EQ(scripts(), before);
    EXPECT_TRUE(mine.held());
    EXPECT_TRUE(mine.owned());
}

}  // namespace
}  // namespace valkeyxx::testing::lock_lease_test
