// A subscriber learns of each message that the client drops.
#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <future>
#include <string>
#include <string_view>
#include <vector>

#include <boost/asio/use_future.hpp>

#include "integration/testing/deployments.hpp"

#include <valkeyxx/asio.hpp>

namespace valkeyxx::testing::dropped_messages_test {
namespace {

using namespace std::chrono_literals;
using boost::asio::use_future;

// A gap of the queue is "(channel)", and an interruption "[channel]".
std::string text_of(const message& m) {
    if (m.what == message_kind::gap_began) return m.queue_was_full ? "(" : "[";
    if (m.what == message_kind::gap) return m.channel + (m.queue_was_full ? ")" : "]");
    EXPECT_FALSE(m.queue_was_full);
    if (m.what == message_kind::unsubscribed) return "-" + m.channel;
    if (m.what == message_kind::ended) return ".";
    return m.is_message() ? m.payload : "";
}

template <class Feed>
std::string take(Feed& feed, int most = 100) {
    std::string all;
    for (; most > 0; --most) {
        const auto m = feed.try_next();
        if (!m) break;
        all += text_of(*m);
    }
    return all;
}

// An error for dropped messages is "!".
template <class Feed>
std::string take_messages(Feed& feed) {
    for (std::string all;;) {
        try {
            const auto m = feed.try_next_message();
            if (!m) return all;
            all += m->payload;
        } catch (const exception& e) {
            if (e.error() != errc::queue_full) return all + ".";
            all += '!';
        }
    }
}

struct dropped_messages : ::testing::Test {
    async_subscriber subscribed(const subscriber_options& options) {
        async_subscriber feed = receiver.subscriber(options);
        feed.subscribe({"a", "b"}, {.confirmations = false});
        feed.psubscribe({"p*"}, {.confirmations = false});
        feed.ready(use_future).get();
        return feed;
    }
    // One message for each character.
    void send(const basic_subscriber& to, std::string_view channel, std::string_view payloads) {
        const std::uint64_t all = to.statistics().messages + payloads.size();
        for (const char c : payloads) sender.execute(commands::publish(channel, std::string(1, c)));
        poll_until("the messages", [&] { return to.statistics().messages == all; });
    }

    local_server& server = fresh<local_server>();
    client sender{server.url(patient)};
    async_client receiver{server.url(patient)};
};

TEST_F(dropped_messages, leave_a_gap_in_their_place_for_their_subscription) {
    auto oldest = subscribed({.max_messages = 3});
    send(oldest, "p1", "12");
    send(oldest, "b", "345");
    EXPECT_EQ(take(oldest), "(p*)345");

    auto newest = subscribed({.max_messages = 3, .when_full = overflow::drop_newest});
    send(newest, "a", "123");
    send(newest, "b", "45");
    EXPECT_EQ(take(newest), "123(b)");
}

TEST_F(dropped_messages, were_published_within_their_gap) {
    const auto start = message::clock::now();
    auto feed = subscribed({.max_messages = 1});
    const auto first = message::clock::now();
    send(feed, "a", "12");
    const auto last = message::clock::now();
    send(feed, "a", "3");
    EXPECT_EQ(take(feed, 1), "(");
    const message gap = feed.next(use_future).get();
    EXPECT_GE(gap.from, start);
    EXPECT_LE(gap.from, first);
    EXPECT_GE(gap.to, last);
}

TEST_F(dropped_messages, let_a_subscriber_catch_up_that_is_slow_after_each_gap) {
    auto feed = subscribed({.max_messages = 3});
    send(feed, "a", "1234");
    EXPECT_EQ(take(feed, 2), "(a)");
    send(feed, "a", "56");
    EXPECT_EQ(take(feed), "456(a)");
}

TEST_F(dropped_messages, have_a_gap_after_the_last_older_message) {
    auto feed = subscribed({.max_messages = 2, .when_full = overflow::drop_newest});
    send(feed, "a", "123");
    EXPECT_EQ(take(feed, 1), "1");
    send(feed, "a", "45");
    EXPECT_EQ(take(feed), "2(a)4(a)");
}

TEST_F(dropped_messages, have_a_gap_although_events_are_off) {
    auto quiet = subscribed({.max_messages = 1, .events = false});
    send(quiet, "a", "12");
    EXPECT_EQ(take(quiet), "a)2");
}

TEST_F(dropped_messages, fail_one_call_for_a_message_however_many_channels_they_had) {
    for (const bool events : {true, false}) {
        auto oldest = subscribed({.max_messages = 2, .events = events});
        send(oldest, "a", "12");
        send(oldest, "p1", "3");
        send(oldest, "b", "456");
        EXPECT_EQ(take_messages(oldest), "!56");
        send(oldest, "a", "789");
        EXPECT_EQ(take_messages(oldest), "!89");

        auto newest = subscribed({.max_messages = 2, .when_full = overflow::drop_newest, .events = events});
        send(newest, "a", "123");
        send(newest, "b", "4");
        EXPECT_EQ(take_messages(newest), "12!");
        send(newest, "a", "56");
        EXPECT_EQ(take_messages(newest), "56");
    }
}

TEST_F(dropped_messages, fail_one_asynchronous_call_for_a_message) {
    auto feed = subscribed({.max_messages = 1});
    send(feed, "a", "12");
    std::promise<result<message>> of_callback;
    feed.next_message([&](result<message> m) { of_callback.set_value(std::move(m)); });
    EXPECT_EQ(of_callback.get_future().get().error(), errc::queue_full);
    EXPECT_EQ(feed.next_message(use_future).get().payload, "2");
    send(feed, "a", "34");
    EXPECT_THROW(feed.next_message(use_future).get(), exception);
    EXPECT_EQ(feed.next_message(use_future).get().payload, "4");
}

TEST_F(dropped_messages, have_their_gap_before_the_end_of_their_subscription) {
    for (const overflow policy : {overflow::drop_oldest, overflow::drop_newest}) {
        auto feed = receiver.subscriber({.max_messages = 1, .when_full = policy});
        feed.subscribe("a");
        feed.ready(use_future).get();
        send(feed, "a", "12");
        feed.unsubscribe("a");
        poll_until("the confirmation", [&] { return !feed.subscribed(); });
        EXPECT_EQ(take(feed), policy == overflow::drop_oldest ? "(a)2-a" : "1(a)-a");
    }
}

TEST_F(dropped_messages, have_a_gap_if_their_subscription_had_ended_before) {
    auto feed = receiver.subscriber({.max_messages = 1});
    feed.subscribe("a");
    feed.ready(use_future).get();
    send(feed, "a", "1");
    feed.unsubscribe("a");
    poll_until("the confirmation", [&] { return !feed.subscribed(); });
    feed.subscribe("b");
    feed.ready(use_future).get();
    send(feed, "b", "23");
    EXPECT_EQ(take(feed), "(a)-a(b)3");
}

TEST_F(dropped_messages, are_reported_before_the_end_of_their_client) {
    auto feed = subscribed({.max_messages = 2, .when_full = overflow::drop_newest});
    send(feed, "a", "123");
    receiver.close();
    EXPECT_EQ(take_messages(feed), "12!.");
}

TEST_F(dropped_messages, end_the_handlers_of_a_subscriber_that_fails_unless_they_have_unsubscribed) {
    subscriber feed = sender.subscriber({.max_messages = 3, .when_full = overflow::fail});
    subscriber fast = sender.subscriber();
    std::string handled;
    feed.subscribe({"a", "b"}, [&](const message& m) { handled += text_of(m); });
    fast.subscribe("a", "b");
    ASSERT_TRUE(feed.ready(60s));
    for (const char* channel : {"a", "b", "a", "a"}) {
        sender.execute(commands::publish(channel, channel));
        EXPECT_EQ(fast.next_message().payload, channel);
    }
    feed.unsubscribe("b");
    EXPECT_THROW(feed.next(), exception);
    EXPECT_EQ(handled, "aa.");
}

TEST_F(dropped_messages, do_not_make_a_lost_subscription_seem_active) {
    auto feed = receiver.subscriber({.max_messages = 1, .when_full = overflow::drop_newest});
    feed.subscribe("a");
    feed.ready(use_future).get();
    send(feed, "a", "12");
    server.kill_primary("a");
    poll_until("the interruption", [&] { return feed.statistics().live == 0; });
    EXPECT_EQ(take(feed), "1(a)[");
    server.revive("a");
    poll_until("its end", [&] { return feed.statistics().live == 1; });
    EXPECT_EQ(take(feed), "a]");
}

TEST_F(dropped_messages, are_reported_to_handlers) {
    std::promise<std::string> of_one;
    std::promise<std::string> of_others;
    const auto until_gap = [](std::promise<std::string>& result) {
        return [&result, all = std::string{}](const message& m) mutable {
            all += text_of(m);
            if (m.what == message_kind::gap) result.set_value(all);
        };
    };
    auto feed = subscribed({.max_messages = 2, .when_full = overflow::drop_newest});
    feed.subscribe({"own"}, {.handler = until_gap(of_one)});
    feed.ready(use_future).get();
    send(feed, "a", "123");
    send(feed, "own", "4");
    EXPECT_EQ(of_one.get_future().get(), "(own)");
    feed.listen(until_gap(of_others));
    EXPECT_EQ(of_others.get_future().get(), "12(a)");
}

TEST_F(dropped_messages, are_reported_to_synchronous_subscribers) {
    subscriber slow = sender.subscriber({.max_bytes = 2 * (256 + 2)});
    subscriber fast = sender.subscriber();
    for (subscriber* feed : {&slow, &fast}) {
        feed->subscribe("a");
        ASSERT_TRUE(feed->ready(60s));
    }
    for (const char* payload : {"1", "2", "3"}) {
        sender.execute(commands::publish("a", payload));
        EXPECT_EQ(fast.next_message().payload, payload);
    }
    EXPECT_EQ(take(slow), "(a)23");
    for (const char* payload : {"4", "5", "6"}) {
        sender.execute(commands::publish("a", payload));
        EXPECT_EQ(fast.next_message().payload, payload);
    }
    EXPECT_EQ(take_messages(slow), "!56");
}

TEST_F(dropped_messages, are_reported_to_monitors) {
    auto feed = receiver.command_monitor(on_all_nodes(), {.max_messages = 1});
    feed.ready(use_future).get();
    poll_until("a dropped command",
               [&] { return !sender.execute(commands::get("a")) && feed.statistics().dropped != 0; });
    EXPECT_EQ(feed.next(use_future).get().what, monitor_event::started);
    EXPECT_EQ(feed.next(use_future).get().what, monitor_event::gap_began);
    const monitored_command gap = feed.next(use_future).get();
    EXPECT_EQ(gap.what, monitor_event::gap);
    EXPECT_TRUE(gap.queue_was_full);
    EXPECT_EQ(gap.node, server.primary_of("a"));
}

TEST_F(dropped_messages, are_the_oldest_if_empty_ones_exceed_the_limit_on_bytes) {
    auto feed = subscribed({.max_bytes = 100'000});
    pipeline burst;
    for (int i = 0; i < 1000; ++i) burst.add(commands::publish("a", ""));
    sender.execute(burst).throw_first_error();
    poll_until("the messages", [&] { return feed.statistics().messages == 1000; });
    EXPECT_EQ(feed.statistics().queued, 100'000U / (256 + 1));
    EXPECT_EQ(take_messages(feed), "!");
}

TEST(interruptions, are_reported_for_each_of_very_many_channels) {
    constexpr std::size_t count = 70'000;
    local_server& server = fresh<local_server>();
    async_client receiver{server.url(patient)};
    async_subscriber feed = receiver.subscriber();
    std::vector<std::string> channels;
    for (std::size_t i = 0; i < count; ++i) channels.push_back(std::to_string(i));
    feed.subscribe(channels);
    feed.ready(use_future).get();
    client{server.url(patient)}.execute(raw("CLIENT", "KILL", "TYPE", "pubsub"));
    poll_until(
        "the subscriptions", [&] { return feed.statistics().gaps >= count && feed.statistics().live == count; }, 90s);
    std::vector<std::string> events(count);
    while (const auto m = feed.try_next()) {
        events.at(std::stoul(m->channel)) += m->what == message_kind::subscribed ? "+" : text_of(*m);
    }
    for (std::size_t i = 0; i < count; ++i) ASSERT_TRUE(events[i].starts_with("+[" + channels[i] + "]")) << events[i];
}

TEST(equal_messages, arrive_before_and_after_a_move_to_another_node) {
    local_cluster servers{{.shards = 2, .replicas = 0}};
    async_cluster receiver{servers.url(patient)};
    async_subscriber feed = receiver.subscriber();
    feed.subscribe("a");
    const endpoint first = feed.next(use_future).get().node;
    const endpoint other = servers.primary_of(first == servers.primary_of("a") ? "b" : "a");
    cluster sender{servers.url(patient)};
    sender.execute(commands::publish("a", "tick"), on(other));
    EXPECT_EQ(feed.next(use_future).get().payload, "tick");
    servers.kill(first);
    EXPECT_EQ(feed.next(use_future).get().what, message_kind::gap_began);
    EXPECT_EQ(feed.next(use_future).get().what, message_kind::gap);
    sender.execute(commands::publish("a", "tick"), on(other));
    poll_until("the second message", [&] { return feed.statistics().messages == 2; });
    EXPECT_EQ(take(feed), "tick");
}

}  // namespace
}  // namespace valkeyxx::testing::dropped_messages_test
