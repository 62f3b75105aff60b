// Subscribers as queues of messages: shared by threads, full, closed, read by handlers and coroutines.
#include <gtest/gtest.h>

#include <array>
#include <atomic>
#include <chrono>
#include <cstddef>
#include <exception>
#include <future>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <thread>
#include <vector>

#include <boost/asio/awaitable.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/experimental/awaitable_operators.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/asio/use_future.hpp>

#include "integration/fixtures/pubsub/pubsub_place.hpp"
#include "integration/fixtures/servers/three_primaries.hpp"
#include "support/thrown.hpp"

#include <valkeyxx/asio.hpp>
#include <valkeyxx/testing/poll.hpp>

namespace valkeyxx::testing::pubsub_subscriber_test {
namespace {

using namespace std::chrono_literals;
using namespace valkeyxx::commands;
namespace asio = boost::asio;
using texts = std::vector<std::string>;

struct subscribers : pubsub_place {};

INSTANTIATE_TEST_SUITE_P(places, subscribers, all_places(), name_of_place);

TEST_P(subscribers, thread_that_waits_is_found_by_a_subscription_of_another_one) {
    auto feed = commands().subscriber();
    EXPECT_EQ(feed.try_next(), std::nullopt);
    EXPECT_EQ(feed.next(20ms), std::nullopt);
    auto waiting = std::async(std::launch::async, [&] { return next(feed, 2); });
    feed.subscribe("late");
    poll_until("the subscription", [&] { return numsub("late") == 1; });
    say("late", "x");
    EXPECT_EQ(waiting.get(), (texts{"subscribed late", "channel late x"}));
}

TEST_P(subscribers, threads_share_a_subscriber_and_each_message_goes_to_one) {
    auto feed = commands().subscriber({.events = false});
    feed.subscribe("c");
    ASSERT_TRUE(feed.ready());
    constexpr int count = 2000;
    std::vector<std::future<texts>> threads;
    for (int i = 0; i < 4; ++i) {
        threads.push_back(std::async(std::launch::async, [&] {
            texts mine;
            for (;;) {
                const auto m = feed.next();
                if (m.payload == "end") return mine;
                mine.push_back(m.payload);
            }
        }));
    }
    for (int i = 0; i < count; ++i) say("c", std::to_string(i));
    for (int i = 0; i < 4; ++i) say("c", "end");
    std::set<std::string> all;
    for (auto& t : threads) {
        for (auto& text : t.get()) EXPECT_TRUE(all.insert(text).second) << text;
    }
    EXPECT_EQ(all.size(), static_cast<std::size_t>(count));
}

TEST_P(subscribers, end_wakes_who_waits) {
    auto feed = commands().subscriber();
    feed.subscribe("c");
    auto waiting = std::async(std::launch::async, [&] {
        for (;;) feed.next();
    });
    poll_until("the subscription", [&] { return numsub("c") == 1; });
    feed.close();
    EXPECT_EQ(thrown_by([&] { waiting.get(); }), errc::client_closed);
    EXPECT_FALSE(feed.ready());
    auto another = commands().subscriber();
    commands().close();
    EXPECT_EQ(thrown_by([&] { return another.next(); }), errc::client_closed);
    another.subscribe("c");
    EXPECT_EQ(another.ready().error(), errc::client_closed);
    EXPECT_EQ(commands().subscriber().ready().error(), errc::client_closed);
}

TEST_P(subscribers, full_queue_drops_what_its_policy_says) {
    constexpr auto kept = [](subscriber& feed) {
        std::string all;
        while (auto m = feed.try_next()) all += m->payload;
        return all;
    };
    auto oldest = commands().subscriber({.max_messages = 3, .when_full = overflow::drop_oldest});
    auto newest = commands().subscriber({.max_messages = 3, .when_full = overflow::drop_newest});
    auto failing = commands().subscriber({.max_messages = 3, .when_full = overflow::fail});
    auto bytes = commands().subscriber({.max_bytes = 2 * (256 + 2), .when_full = overflow::drop_newest});
    auto all = commands().subscriber();
    for (auto* feed : {&oldest, &newest, &failing, &bytes, &all}) {
        feed->subscribe("c");
        ASSERT_TRUE(feed->ready());
        next(*feed);
    }
    for (int i = 0; i < 6; ++i) say("c", std::to_string(i));
    poll_until("all messages", [&] {
        static_cast<void>(commands().execute(ping()));
        return all.next(10ms) && all.statistics().messages == 6;
    });
    EXPECT_EQ(oldest.statistics().dropped, 3U);
    EXPECT_EQ(kept(oldest), "345");
    EXPECT_EQ(newest.statistics().dropped, 3U);
    EXPECT_EQ(kept(newest), "012");
    EXPECT_EQ(kept(bytes), "01");
    std::string before_the_end;
    try {
        for (;;) before_the_end += failing.next().payload;
    } catch (const exception& e) {
        EXPECT_EQ(e.error(), errc::queue_full);
    }
    EXPECT_EQ(before_the_end, "012");
    EXPECT_FALSE(failing.subscribed());
}

TEST_P(subscribers, subscriber_that_waits_loses_nothing_and_holds_up_nobody) {
    auto slow = commands().subscriber({.max_messages = 10, .when_full = overflow::wait});
    auto quick = commands().subscriber();
    slow.subscribe("c");
    quick.subscribe("c");
    ASSERT_TRUE(slow.ready() && quick.ready());
    constexpr int count = 5000;
    const std::string filling(200, 'x');
    for (int i = 0; i < count; ++i) say("c", std::to_string(i) + filling);
    next(quick);
    for (int i = 0; i < count; ++i) ASSERT_EQ(next(quick), "channel c " + std::to_string(i) + filling);
    EXPECT_LE(slow.statistics().queued, 11U);
    EXPECT_EQ(next(slow), "subscribed c");
    for (int i = 0; i < count; ++i) ASSERT_EQ(next(slow), "channel c " + std::to_string(i) + filling);
    EXPECT_EQ(slow.statistics().dropped, 0U);
}

TEST_P(subscribers, handler_gets_everything_in_order_and_nothing_after_the_end) {
    const auto client = started();
    std::atomic<int> calls = 0;
    {
        auto feed = client->subscriber();
        std::promise<void> last;
        int expected = 0;
        feed.listen([&](message& m) {
            ++calls;
            if (!m.is_message()) return;
            EXPECT_EQ(m.payload, std::to_string(expected));
            if (++expected == 1000) last.set_value();
        });
        EXPECT_EQ(thrown_by([&] { feed.listen([](message&) {}); }), errc::invalid_argument);
        feed.subscribe("c");
        poll_until("the subscription", [&] { return numsub("c") == 1; });
        for (int i = 0; i < 1000; ++i) say("c", std::to_string(i));
        ASSERT_EQ(last.get_future().wait_for(stretched(5s)), std::future_status::ready);
    }
    const int before = calls;
    say("c", "x");
    EXPECT_EQ(client->execute(ping(), asio::use_future).get(), "PONG");
    EXPECT_EQ(calls, before);
}

TEST_P(subscribers, handler_may_end_its_subscriber_and_is_told_of_the_clients_end) {
    const auto client = started();
    auto feed = std::make_unique<async_subscriber>(client->subscriber());
    std::promise<void> ended;
    feed->listen([&](message& m) {
        if (m.is_message()) {
            feed.reset();
            ended.set_value();
        }
    });
    feed->subscribe("c");
    poll_until("the subscription", [&] { return numsub("c") == 1; });
    say("c", "x");
    EXPECT_EQ(ended.get_future().wait_for(stretched(5s)), std::future_status::ready);

    auto other = client->subscriber();
    std::promise<std::string> last;
    other.listen([&](message& m) {
        if (m.what == message_kind::ended) last.set_value(m.payload);
    });
    client->close();
    EXPECT_NE(last.get_future().get().find("closed"), std::string::npos);
}

TEST_P(subscribers, calls_for_the_next_message_are_served_in_their_order) {
    const auto client = started();
    auto feed = client->subscriber({.events = false});
    feed.subscribe("c");
    feed.ready(asio::use_future).get();
    std::array<std::promise<std::string>, 3> got;
    for (auto& g : got) {
        feed.next([&g](result<message> m) { g.set_value(m ? m->payload : m.error().message()); });
    }
    say("c", "0");
    say("c", "1");
    EXPECT_EQ(got[0].get_future().get(), "0");
    EXPECT_EQ(got[1].get_future().get(), "1");
    client->close();
    EXPECT_NE(got[2].get_future().get().find("closed"), std::string::npos);
    EXPECT_TRUE(brings(feed.next(asio::use_future), errc::client_closed));
}

TEST_P(subscribers, coroutine_that_is_cancelled_loses_nothing) {
    asio::io_context loop;
    texts seen;
    const auto story = [&]() -> asio::awaitable<void> {
        using namespace asio::experimental::awaitable_operators;
        std::unique_ptr<async_client> client;
        if (clustered()) {
            client = std::make_unique<async_cluster>(loop, settings());
        } else {
            client = std::make_unique<async_client>(loop, settings());
        }
        const subscriber_options only_messages{.events = false};
        auto feed = client->subscriber(only_messages);
        feed.subscribe("c");
        co_await feed.ready(asio::use_awaitable);
        asio::steady_timer timer{loop};
        // Nothing is published yet, so this wait always ends by its timer; those below may or may not.
        timer.expires_after(1ms);
        const auto first = co_await (feed.next(asio::use_awaitable) || timer.async_wait(asio::use_awaitable));
        EXPECT_EQ(first.index(), 1U);
        std::thread publisher{[&] {
            for (int i = 0; i < 300; ++i) say("c", std::to_string(i));
        }};
        while (seen.size() < 300) {
            timer.expires_after(seen.size() % 2 == 0 ? 50us : stretched(20ms));
            auto either = co_await (feed.next(asio::use_awaitable) || timer.async_wait(asio::use_awaitable));
            if (auto* const m = std::get_if<message>(&either)) seen.push_back(m->payload);
        }
        publisher.join();
    };
    asio::co_spawn(loop, story, [](const std::exception_ptr& e) {
        if (e) std::rethrow_exception(e);
    });
    loop.run();
    ASSERT_EQ(seen.size(), 300U);
    for (std::size_t i = 0; i < seen.size(); ++i) ASSERT_EQ(seen[i], std::to_string(i));
}

}  // namespace
}  // namespace valkeyxx::testing::pubsub_subscriber_test
