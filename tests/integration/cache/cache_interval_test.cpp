// cache_options::check_interval, and other hits that need no tracked request.
#include <gtest/gtest.h>

#include <atomic>
#include <chrono>
#include <cstdint>
#include <functional>
#include <future>
#include <optional>
#include <string>
#include <vector>

#include "integration/fixtures/clients/cache_world.hpp"
#include "integration/fixtures/servers/one_server.hpp"
#include "support/features.hpp"

#include <valkeyxx/cancel.hpp>
#include <valkeyxx/testing/deployment.hpp>
#include <valkeyxx/testing/poll.hpp>

namespace valkeyxx::testing::cache_interval_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;

config checking(std::chrono::milliseconds interval) {
    config c = caching();
    c.cache.max_silence = 1h;
    c.cache.check_interval = interval;
    return c;
}

struct check_interval : ::testing::Test {
    void SetUp() override {
        SKIP_WITHOUT("client-side caching");
        admin({"SET", "k", "old"});
    }
    testing::admin admin = server().admin();
};

TEST_F(check_interval, bounds_the_time_until_a_notification_is_read) {
    client c{checking(5ms)};
    for (int i = 0; i < 10; ++i) {
        settle(c, "k");
        admin({"SET", "k", std::to_string(i)});
        admin({"PING"});  // the server has written the notification
        const auto due = std::chrono::steady_clock::now() + 5ms;
        while (std::chrono::steady_clock::now() < due) read_cached(c, "k");
        EXPECT_EQ(read_cached(c, "k"), std::to_string(i));
    }
}

TEST_F(check_interval, delays_notifications_but_nothing_that_the_program_does) {
    client c{checking(1h)};
    settle(c, "k");
    admin({"SET", "k", "by another"});
    admin({"PING"});
    EXPECT_EQ(read_cached(c, "k"), "old");
    c.forget_cached("k");
    EXPECT_EQ(settle(c, "k"), "by another");
    c.execute(set("k", "own"));
    EXPECT_EQ(read_cached(c, "k"), "own");
    settle(c, "k");
    {
        cancel_source source;
        source.cancel();
        const cancel_scope scope{source};
        EXPECT_EQ(c.try_execute(get("k").cached(60s)).error(), errc::cancelled);
    }
    c.close();
    EXPECT_EQ(c.try_execute(get("k").cached(60s)).error(), errc::client_closed);
}

TEST_F(check_interval, does_not_outlast_the_silence_of_a_server) {
    local_server hung;
    client c{hung.url("cache=yes&cache_check_interval=3600s&cache_max_silence=500ms")};
    settle(c, "k");
    hung.hang_primary("k");
    poll_until("the reply to be refused", [&] { return !c.try_execute(get("k").cached(1h).within(10ms)); });
}

TEST_F(check_interval, lets_threads_read_at_the_same_time) {
    client c{checking(1h)};
    settle(c, "k");
    std::atomic<int> arrived = 0;
    const auto meet = [&](int all) {
        ++arrived;
        poll_until("the other thread", [&] { return arrived >= all; });
    };
    const auto read = [&] {
        read_cached(c, "k");
        meet(2);
        return c.visit(get("k").cached(60s), [&](reply_view) { meet(4); }).has_value();
    };
    auto one = std::async(std::launch::async, read);
    auto another = std::async(std::launch::async, read);
    EXPECT_TRUE(one.get());
    EXPECT_TRUE(another.get());
}

TEST_F(check_interval, shows_each_finished_write_to_all_threads_and_counts_their_reads) {
    config small = checking(1ms);
    small.cache.max_bytes = 4000;
    client c{small};
    constexpr int writes = 200;
    c.execute(set("k", "0"));
    std::atomic<int> written = 0;
    std::vector<std::future<std::uint64_t>> readers(4);
    for (auto& one : readers) {
        one = std::async(std::launch::async, [&] {
            std::uint64_t reads = 0;
            for (int least = 0; least != writes; ++reads) {
                least = written;
                EXPECT_GE(std::stoi(read_cached(c, "k").value_or("-1")), least);
            }
            return reads;
        });
    }
    for (int i = 1; i <= writes; ++i) {
        EXPECT_TRUE(c.try_execute(set("k", std::to_string(i))));
        written = i;
        EXPECT_TRUE(c.try_execute(get("evicts:" + std::to_string(i)).cached(60s)));
    }
    std::uint64_t reads = writes;
    for (auto& one : readers) reads += one.get();
    EXPECT_EQ(c.cache_statistics().hits + c.cache_statistics().misses, reads);
    EXPECT_EQ(c.statistics().commands, reads + writes + 1);
}

TEST_F(check_interval, a_hit_that_cannot_be_decoded_names_its_command) {
    const auto check = [](auto&& c) {
        settle(c, "k");
        const auto number = try_execute(c, get("k").cached(60s).as<std::int64_t>());
        ASSERT_FALSE(number);
        EXPECT_EQ(number.error(), errc::unexpected_reply);
        EXPECT_EQ(number.error().command(), "GET");
        EXPECT_EQ(try_execute(c, get("k").cached(60s).within(0ms)).error(), errc::invalid_argument);
    };
    check(client{checking(0ms)});
    check(client{checking(1h)});
    check(async_client{checking(0ms)});
}

TEST_F(check_interval, a_callback_reads_what_it_has_just_written) {
    std::promise<std::optional<std::string>> before;
    std::promise<std::optional<std::string>> after;
    async_client c{checking(0ms)};
    settle(c, "k");
    using text = result<std::optional<std::string>>;
    c.execute(get("k"), [&](const text&) {
        c.execute(get("k").cached(60s), [&](const text& found) { before.set_value(found.value()); });
        c.execute(set("k", "new"), [](const auto& done) { EXPECT_TRUE(done); });
        c.execute(get("k").cached(60s), [&](const text& found) { after.set_value(found.value()); });
    });
    EXPECT_EQ(before.get_future().get(), "old");
    EXPECT_EQ(after.get_future().get(), "new");
}

}  // namespace
}  // namespace valkeyxx::testing::cache_interval_test
