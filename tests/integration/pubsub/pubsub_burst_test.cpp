// More messages at once than a subscriber's queue holds: who takes them gets them all, who does not holds up nobody.
#include <gtest/gtest.h>

#include <algorithm>
#include <atomic>
#include <functional>
#include <future>
#include <optional>
#include <string>
#include <thread>

#include "integration/fixtures/clients/client_world.hpp"
#include "support/features.hpp"
#include "support/processor_wait.hpp"
#include "support/sanitizer.hpp"
#include "support/world.hpp"
#include "testing/servers/cluster.hpp"

#include <valkeyxx/asio.hpp>
#include <valkeyxx/testing/poll.hpp>
#include <valkeyxx/valkeyxx.hpp>

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/asio/use_future.hpp>

namespace valkeyxx::testing::pubsub_burst_test {
namespace {

using namespace std::chrono_literals;
using namespace valkeyxx::commands;
namespace asio = boost::asio;

struct servers {
    valkey_cluster nodes{{.shards = 2, .replicas = 0, .node_timeout = stretched(5s)}};
    valkey_server one;
    void wait() {
        one.wait();
        nodes.wait();
    }
};
const auto registered = use_world<servers>();

constexpr int burst = sanitized ? 20'000 : 100'000;
constexpr subscriber_options small{.max_messages = 2'000, .events = false};  // ten times the burst and more

config settings() {
    config c{.seeds = {{"127.0.0.1", world<servers>().one.port()}}};
    c.command_timeout = stretched(20s);
    return c;
}

void send_burst() {
    client sending{settings()};
    pipeline batch;
    for (int i = 0; i < 1000; ++i) batch.add(publish("burst", "abc"));
    for (int i = 0; i < burst / 1000; ++i) sending.execute(batch).throw_first_error();
}

TEST(a_burst, is_taken_whole_by_a_thread_that_does_nothing_else) {
    if (sanitized) GTEST_SKIP() << "it does not keep up: a message costs it more than it may";
    client listening{settings()};
    auto feed = listening.subscriber(small);
    feed.subscribe("burst");
    ASSERT_TRUE(feed.ready());
    std::thread sender{send_burst};
    int taken = 0;
    while (taken < burst && feed.next(stretched(10s))) ++taken;
    sender.join();
    EXPECT_EQ(taken, burst);
    EXPECT_EQ(feed.statistics().dropped, 0U);
}

TEST(a_burst, is_taken_whole_by_callbacks) {
    if (sanitized) GTEST_SKIP() << "it does not keep up: a message costs it more than it may";
    async_client listening{settings()};
    auto feed = listening.subscriber(small);
    feed.subscribe("burst");
    feed.ready(asio::use_future).get();
    std::promise<void> all;
    int taken = 0;
    std::function<void()> next = [&] {
        feed.next([&](const result<message>& m) {
            if (!m) return;
            if (++taken == burst) all.set_value();
            next();
        });
    };
    next();
    send_burst();
    EXPECT_EQ(all.get_future().wait_for(stretched(10s)), std::future_status::ready);
    EXPECT_EQ(feed.statistics().dropped, 0U);
    feed.close();
    listening.close();
}

TEST(a_burst, is_taken_whole_by_a_handler) {
    if (sanitized) GTEST_SKIP() << "it does not keep up: a message costs it more than it may";
    async_client listening{settings()};
    auto feed = listening.subscriber(small);
    std::promise<void> all;
    int taken = 0;
    feed.listen([&](const message& m) {
        if (m.is_message() && ++taken == burst) all.set_value();
    });
    feed.subscribe("burst");
    feed.ready(asio::use_future).get();
    send_burst();
    EXPECT_EQ(all.get_future().wait_for(stretched(10s)), std::future_status::ready);
    EXPECT_EQ(feed.statistics().dropped, 0U);
}

asio::awaitable<int> take_all(async_subscriber& feed) {
    int taken = 0;
    while (taken < burst) {
        const message m = co_await feed.next(asio::use_awaitable);
        if (m.is_message()) ++taken;
    }
    co_return taken;
}

TEST(a_burst, is_taken_whole_by_a_coroutine) {
    if (sanitized) GTEST_SKIP() << "it does not keep up: a message costs it more than it may";
    asio::io_context loop;
    async_client listening{loop, settings()};
    auto feed = listening.subscriber(small);
    feed.subscribe("burst");
    auto ready = feed.ready(asio::use_future);
    while (ready.wait_for(0s) != std::future_status::ready) loop.run_one();
    auto taken = asio::co_spawn(loop, take_all(feed), asio::use_future);
    std::thread sender{send_burst};
    const auto begin = std::chrono::steady_clock::now();
    const auto waited_before = processor_wait();
    const auto over = [&] { return taken.wait_for(0s) == std::future_status::ready || feed.statistics().dropped != 0; };
    while (!over() && std::chrono::steady_clock::now() - begin < stretched(20s)) loop.run_one_for(100ms);
    const auto waited = processor_wait() - waited_before;
    const auto elapsed = std::chrono::steady_clock::now() - begin;
    sender.join();
    if (feed.statistics().dropped != 0 && waited > elapsed / 10) {
        GTEST_SKIP() << "other programs had the processors, so that it could not keep up";
    }
    EXPECT_EQ(taken.wait_for(0s), std::future_status::ready);
    EXPECT_EQ(feed.statistics().dropped, 0U);
}

// On one connection with commands and with somebody who takes his messages.
TEST(a_burst, that_is_not_taken_holds_up_nobody_for_long) {
    config c = settings();
    c.pushes = push_connection::shared;
    async_client listening{c};
    auto away = listening.subscriber(small);
    // With a sanitizer, a handler may not keep up.
    auto there = listening.subscriber(sanitized ? subscriber_options{.max_messages = burst, .events = false} : small);
    std::promise<void> all;
    int taken = 0;
    there.listen([&](const message& m) {
        if (m.is_message() && ++taken == burst) all.set_value();
    });
    for (auto* const s : {&away, &there}) {
        s->subscribe("burst");
        s->ready(asio::use_future).get();
    }
    std::thread sender{send_burst};
    auto end = all.get_future();
    std::chrono::milliseconds longest{};
    do {
        const stopwatch since;
        listening.execute(get("k"), asio::use_future).get();
        longest = std::max(longest, since.elapsed());
    } while (end.wait_for(1ms) != std::future_status::ready && longest < stretched(10s) &&
             there.statistics().dropped == 0);
    sender.join();
    EXPECT_LT(longest, stretched(5s));
    EXPECT_EQ(taken, burst);
    EXPECT_EQ(there.statistics().dropped, 0U);
    EXPECT_EQ(away.statistics().queued, small.max_messages);
    EXPECT_EQ(away.statistics().dropped, burst - small.max_messages);
}

// The same words, published once to the old shard and once to the new one, are two messages.
TEST(a_channel_of_a_shard, hears_what_is_said_again_after_its_slot_has_moved) {
    SKIP_WITHOUT("sharded Pub/Sub");
    valkey_cluster& nodes = world<servers>().nodes;
    cluster c{with_usual_timers(config_for(nodes))};
    auto feed = c.subscriber();
    const std::string channel = "moving";
    const auto slot = key_slot(channel);
    feed.ssubscribe(channel);
    ASSERT_TRUE(feed.ready());
    const auto next = [&](message_kind what) {
        for (;;) {
            const auto m = feed.next(stretched(10s));
            if (!m) return std::string{"nothing"};
            if (m->what == what) return m->payload;
        }
    };
    auto& from = nodes.node_serving(slot);
    for (int i = 0; i < 4; ++i) {
        const std::string said = std::to_string(i / 2);
        c.execute(spublish(channel, said));
        EXPECT_EQ(next(message_kind::message), said) << i;
        nodes.move_slot(slot, i % 2 == 0 ? other_primary(nodes, slot) : from);
        next(message_kind::gap);
    }
}

}  // namespace
}  // namespace valkeyxx::testing::pubsub_burst_test
