// Subscribers and monitors of nodes that are made up, for what a real cluster does not do on cue.
#include <gtest/gtest.h>

#include <array>
#include <atomic>
#include <chrono>
#include <cstddef>
#include <future>
#include <optional>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/use_future.hpp>

#include "integration/fixtures/clients/client_world.hpp"
#include "integration/fixtures/fakes/fake_node.hpp"
#include "integration/fixtures/fakes/fake_service.hpp"
#include "support/thrown.hpp"

#include <valkeyxx/asio.hpp>
#include <valkeyxx/command_stream.hpp>
#include <valkeyxx/testing/poll.hpp>

namespace valkeyxx::testing::pubsub_fake_nodes_test {
namespace {

using namespace std::chrono_literals;
namespace asio = boost::asio;
using clock = std::chrono::steady_clock;
using request = fake_node::request;

/// What a server says to a client that listens: it confirms each subscription, and answers PING and MONITOR.
answer listened_to(const request& r) {
    if (is_command(r, "PING")) return resp::status("PONG");
    if (is_command(r, "MONITOR")) return resp::status("OK");
    for (const char* verb : {"subscribe", "psubscribe", "ssubscribe", "unsubscribe", "punsubscribe", "sunsubscribe"}) {
        if (!is_command(r, verb)) continue;
        std::string all;
        for (std::size_t i = 1; i < r.size(); ++i) {
            all += resp::push({resp::bulk(verb), resp::bulk(r[i]), resp::integer(1)});
        }
        return all;
    }
    return resp::error("ERR unexpected: " + r.at(0));
}

config config_of(fake_node& node) {
    return with_usual_timers(config_to(static_cast<std::uint16_t>(node.port())));
}

/// What comes next within some seconds; `ended` if nothing does.
message_kind next_kind(subscriber& feed) {
    const auto m = feed.next(stretched(10s));
    return m ? m->what : message_kind::ended;
}

/// Both say that each serves one half of the slots, the first one the lower half.
void share_slots(fake_node& a, fake_node& b) {
    const std::string both = resp::array({slots_at(0, 8191, a.port()), slots_at(8192, 16383, b.port())});
    a.tell(both);
    b.tell(both);
}

/// A shard channel in the lower or upper half of the slots.
std::string channel_in(bool upper, const std::string& prefix) {
    for (int i = 0;; ++i) {
        std::string name = prefix + std::to_string(i);
        if ((key_slot(name) > 8191) == upper) return name;
    }
}

TEST(pubsub_fake_nodes, client_that_only_listens_finds_a_node_that_was_added) {
    fake_node old{listened_to};
    fake_node added{listened_to};
    async_cluster subscribed{config_of(old)};
    async_cluster monitoring{config_of(old)};
    async_subscriber feed = subscribed.subscriber();
    feed.subscribe_keyspace("__keyevent@0__:expired");
    feed.ready(asio::use_future).get();
    async_command_monitor commands = monitoring.command_monitor();
    commands.ready(asio::use_future).get();
    const auto changed = clock::now();
    share_slots(old, added);
    poll_until("both to listen there, too",
               [&] { return added.count("PSUBSCRIBE") != 0 && added.count("MONITOR") != 0; });
    message m = feed.next(asio::use_future).get();
    while (m.what != message_kind::gap) m = feed.next(asio::use_future).get();
    EXPECT_LE(m.from, changed) << "its events have been missing since then";
}

// The first write is still at the old node when a subscription learns that the slot has moved.
TEST(pubsub_fake_nodes, move_that_a_subscription_learns_of_keeps_the_order_of_writes) {
    fake_node next{[](const request& r) { return is_command(r, "SET") ? answer{resp::status("OK")} : listened_to(r); }};
    const std::string moved =
        resp::error("MOVED " + std::to_string(key_slot("eu")) + " 127.0.0.1:" + std::to_string(next.port()));
    fake_node old{[&](const request& r) {
        if (is_command(r, "SET")) return answer{moved}.after(stretched(300ms));
        return is_command(r, "SSUBSCRIBE") ? answer{moved} : listened_to(r);
    }};
    config settings = config_of(old);
    settings.auto_refresh = false;  // only the redirect tells of the move
    cluster c{settings};
    subscriber feed = c.subscriber();
    int number = 0;
    const auto write = [&]() -> std::optional<command<bool>> {
        if (++number > 2) return std::nullopt;
        if (number == 2) {
            feed.ssubscribe("orders:{eu}");
            feed.ready().value();
        }
        return commands::set("{eu}", std::to_string(number));
    };
    execute_stream(c, write, [](std::size_t, const result<bool>& r) { EXPECT_TRUE(r) << r.error(); }, {.chunk = 1});
    std::vector<std::string> values;
    for (const request& r : next.server().requests()) {
        if (is_command(r, "SET")) values.push_back(r.at(2));
    }
    EXPECT_EQ(values, (std::vector<std::string>{"1", "2"}));
}

TEST(pubsub_fake_nodes, refusal_is_told_to_each_who_wants_the_channel) {
    fake_node node{[](const request& r) {
        return is_command(r, "SUBSCRIBE") ? answer{resp::error("NOPERM not this channel")} : listened_to(r);
    }};
    cluster c{config_of(node)};
    async_cluster started{config_of(node)};
    for (int i = 0; i < 2; ++i) {
        subscriber feed = c.subscriber();
        subscriber other = c.subscriber();
        for (subscriber* const each : {&feed, &other}) {
            each->subscribe("evil");
            const auto ready = each->ready(stretched(10s));
            ASSERT_FALSE(ready);
            EXPECT_EQ(ready.error(), errc::access_denied) << ready.error();
            EXPECT_EQ(next_kind(*each), message_kind::refused);
        }
    }
    async_subscriber first = started.subscriber();
    async_subscriber second = started.subscriber();
    for (async_subscriber* const each : {&first, &second}) {
        each->subscribe("evil");
        auto ready = each->ready(asio::use_future);
        ASSERT_EQ(ready.wait_for(stretched(10s)), std::future_status::ready);
        EXPECT_TRUE(brings(std::move(ready), errc::access_denied));
    }
}

TEST(pubsub_fake_nodes, subscription_of_each_begins_with_its_confirmation) {
    fake_node node{listened_to};
    cluster c{config_of(node)};
    subscriber early = c.subscriber();
    early.subscribe("news");
    EXPECT_EQ(next_kind(early), message_kind::subscribed);
    node.server().refuse(true);
    node.server().close_all();
    EXPECT_EQ(next_kind(early), message_kind::gap_began);
    subscriber late = c.subscriber();
    late.subscribe("news");
    node.server().refuse(false);
    EXPECT_EQ(next_kind(late), message_kind::subscribed) << "it has missed nothing";
    EXPECT_EQ(next_kind(early), message_kind::gap);
    EXPECT_EQ(late.statistics().gaps, 0U);
}

TEST(pubsub_fake_nodes, full_queue_drops_the_oldest_message_whoever_it_is_for) {
    fake_node node{listened_to};
    async_cluster c{config_of(node)};
    const auto publish = [&](const std::string& channel, int count) {
        std::string all;
        for (int i = 0; i < count; ++i) {
            all += resp::push({resp::bulk("message"), resp::bulk(channel), resp::bulk(std::to_string(i))});
        }
        node.server().broadcast(all);
    };
    async_subscriber feed = c.subscriber({.max_messages = 4, .events = false});
    std::atomic<int> handled = 0;
    feed.subscribe("fast", [&](message&) { ++handled; });
    feed.subscribe("slow");
    feed.ready(asio::use_future).get();
    publish("slow", 4);
    poll_until("a full queue", [&] { return feed.statistics().queued == 4; });
    publish("fast", 3);
    poll_until("all to have come", [&] { return feed.statistics().messages == 7; });
    poll_until("the handler to have got all of them", [&] { return handled == 3; });
    EXPECT_GT(feed.statistics().dropped, 0U);
}

TEST(pubsub_fake_nodes, confirmations_that_the_queue_does_not_keep_are_counted) {
    fake_node node{listened_to};
    cluster c{config_of(node)};
    subscriber other = c.subscriber();
    other.subscribe("news");
    ASSERT_TRUE(other.ready());
    // The client stays subscribed because of the other one, so each call leads to an event at once.
    subscriber feed = c.subscriber();
    for (int i = 0; i < 70'000; ++i) {
        feed.subscribe("news");
        feed.unsubscribe("news");
    }
    std::uint64_t kept = 0;
    while (feed.try_next()) ++kept;
    EXPECT_LT(kept, 100'000U);
    EXPECT_EQ(kept + feed.statistics().dropped, 140'000U);
}

TEST(pubsub_fake_nodes, subscriber_stays_at_its_node_when_that_has_become_a_replica) {
    std::atomic<bool> replaced = false;
    const auto serving = [&replaced](bool is_primary_first) {
        return fake_server::handler{[&replaced, is_primary_first](const request& r) -> answer {
            if (is_command(r, "SUBSCRIBE")) return listened_to(r);
            if (!is_command(r, "ROLE")) return answer_greeting(r).value_or(resp::status("OK"));
            const bool is_primary = is_primary_first != replaced.load();
            if (is_primary) return resp::array({resp::bulk("master"), resp::integer(0), resp::array({})});
            return resp::array({resp::bulk("slave"), resp::bulk("127.0.0.1"), resp::integer(1), resp::bulk("connected"),
                                resp::integer(1)});
        }};
    };
    fake_server chosen{serving(true)};
    fake_server other{serving(false)};
    const auto name_replica = [&](int /*connection*/, const request& r) -> std::optional<answer> {
        if (!is_command(r, "SENTINEL") || r[1] != "REPLICAS") return std::nullopt;
        const fake_server& replica = replaced ? chosen : other;
        return resp::array({resp::array({resp::bulk("ip"), resp::bulk("127.0.0.1"), resp::bulk("port"),
                                         resp::bulk(std::to_string(replica.port())), resp::bulk("flags"),
                                         resp::bulk("slave"), resp::bulk("master-link-status"), resp::bulk("ok")})});
    };
    fake_sentinel watcher{'1', chosen.port(), name_replica};
    client c{url_of("127.0.0.1", watcher)};
    subscriber feed = c.subscriber();
    feed.use_node({"127.0.0.1", chosen.port()});
    feed.subscribe("news");
    ASSERT_TRUE(feed.ready(stretched(5s)));
    replaced = true;
    watcher.name(other.port(), 2);
    chosen.close_all();
    poll_until("the subscription to be back", [&] {
        const auto m = feed.next(50ms);
        return m && m->what == message_kind::gap && m->node.port == chosen.port();
    });
}

// The sentinels are out of reach for a while. Meanwhile another node takes over, and the old primary still answers.
TEST(pubsub_fake_nodes, gap_of_a_service_begins_before_a_failover_that_the_client_learns_of_late) {
    const auto serving = [](const std::string& name) {
        return fake_server::handler{[rest = primary_called(name)](const request& r) {
            return is_command(r, "SUBSCRIBE") || is_command(r, "UNSUBSCRIBE") ? listened_to(r) : rest(r);
        }};
    };
    fake_server old{serving("old")};
    fake_server promoted{serving("promoted")};
    fake_sentinel watcher{'1', old.port()};
    config settings = parse_url(url_of("127.0.0.1", watcher)).value();
    settings.subscription_timeout = stretched(500ms);
    async_client c{settings};
    async_subscriber feed = c.subscriber();
    feed.subscribe("news");
    feed.ready(asio::use_future).get();
    watcher.server().refuse(true);
    watcher.server().close_all();
    const auto replaced = clock::now();
    poll_until("the failover to be older than what PINGs tell",
               [&] { return clock::now() - replaced > 2s + settings.subscription_timeout; });
    watcher.name(promoted.port(), 2);
    watcher.server().refuse(false);
    message m = feed.next(asio::use_future).get();
    while (m.what != message_kind::gap) m = feed.next(asio::use_future).get();
    EXPECT_LE(m.from, replaced);
}

answer flood(const request& r) {
    answer said = listened_to(r);
    if (!is_command(r, "SUBSCRIBE")) return said;
    for (int i = 0; i < 1000; ++i) {
        said.pieces.front() += resp::push({resp::bulk("message"), resp::bulk("news"), resp::bulk("x")});
    }
    return said;
}

TEST(pubsub_fake_nodes, handler_of_many_messages_lets_the_event_loop_do_other_work_in_between) {
    fake_node node{flood};
    asio::io_context loop;
    int handled = 0;
    std::optional<int> handled_before;
    async_cluster c{loop, config_of(node)};
    async_subscriber feed = c.subscriber({.max_messages = 2, .events = false});
    feed.listen([&](const message&) {
        if (++handled == 1) asio::post(loop, [&] { handled_before = handled; });
    });
    feed.subscribe("news");
    poll_until("other work to be done", [&] {
        loop.run_for(10ms);
        return handled_before.has_value();
    });
    EXPECT_LT(*handled_before, 100);
}

TEST(pubsub_fake_nodes, handler_of_many_messages_is_not_called_after_the_client_is_closed) {
    fake_node node{flood};
    std::atomic<bool> closed = false;
    std::atomic<int> calls = 0;
    std::atomic<int> late = 0;
    {
        async_cluster c{config_of(node)};  // has its own thread, which calls the handler
        async_subscriber feed = c.subscriber({.max_messages = 2, .events = false});
        feed.listen([&](const message&) {
            ++calls;
            std::this_thread::sleep_for(5ms);  // so that close() meets a call
            if (closed) ++late;
        });
        feed.subscribe("news");
        poll_until("a call", [&] { return calls > 0; });
        c.close();
        closed = true;
    }
    EXPECT_EQ(late, 0);
}

/// Two nodes with one half of the slots each, and a shard channel at each of them.
struct two_shards {
    two_shards() { share_slots(lower, upper); }
    void publish(std::size_t where, int count) {
        std::string all;
        for (int i = 0; i < count; ++i) {
            all += resp::push({resp::bulk("smessage"), resp::bulk(channels[where]), resp::bulk("x")});
        }
        at[where]->server().broadcast(all);
        at[where]->server().accepted();  // returns after they were sent
    }

    fake_node lower{listened_to};
    fake_node upper{listened_to};
    std::array<fake_node*, 2> at{&lower, &upper};
    std::array<std::string, 2> channels{channel_in(false, "c"), channel_in(true, "c")};
};

TEST(pubsub_fake_nodes, many_messages_of_one_node_do_not_hold_up_those_of_another) {
    two_shards nodes;
    async_cluster c{config_of(nodes.lower)};
    async_subscriber feed = c.subscriber({.max_messages = 2, .when_full = overflow::wait, .events = false});
    feed.ssubscribe(nodes.channels[0], nodes.channels[1]);
    feed.ready(asio::use_future).get();
    for (const std::size_t busy : {0U, 1U}) {
        nodes.publish(busy, 1000);
        poll_until("a full queue", [&] { return feed.statistics().queued == 2; });
        nodes.publish(1 - busy, 1);
        int before = 0;
        while (feed.next(asio::use_future).get().channel == nodes.channels[busy]) ++before;
        EXPECT_LT(before, 500);
        for (int i = before; i < 1000; ++i) feed.next(asio::use_future).get();
    }
}

TEST(pubsub_fake_nodes, thread_that_never_has_to_wait_gets_messages_of_all_nodes) {
    two_shards nodes;
    cluster c{config_of(nodes.lower)};
    subscriber feed = c.subscriber({.max_messages = 2, .when_full = overflow::wait, .events = false});
    feed.ssubscribe(nodes.channels[0], nodes.channels[1]);
    ASSERT_TRUE(feed.ready());
    for (const std::size_t busy : {0U, 1U}) {
        nodes.publish(busy, 1000);
        EXPECT_EQ(feed.next().channel, nodes.channels[busy]);
        nodes.publish(1 - busy, 1);
        int before = 1;
        while (feed.next().channel == nodes.channels[busy]) ++before;
        EXPECT_LT(before, 500);
        for (int i = before; i < 1000; ++i) feed.next();
    }
}

TEST(pubsub_fake_nodes, many_commands_at_one_node_do_not_hold_up_those_at_another) {
    for (const bool lower_is_busy : {true, false}) {
        std::atomic<bool> full = false;
        // The node that is not busy can only be monitored when the other one has filled the queue.
        const auto reporting = [&full](bool busy) {
            return [&full, busy](const request& r) {
                if (!is_command(r, "MONITOR")) return listened_to(r);
                if (!busy && !full) return answer{resp::error("LOADING the dataset")};
                answer said = listened_to(r);
                for (int i = 0; i < (busy ? 1000 : 1); ++i) {
                    said.pieces.front() += "+1700000000.000001 [0 127.0.0.1:1] \"GET\" \"k\"\r\n";
                }
                return said;
            };
        };
        fake_node lower{reporting(lower_is_busy)};
        fake_node upper{reporting(!lower_is_busy)};
        share_slots(lower, upper);
        const int busy_port = (lower_is_busy ? lower : upper).port();
        async_cluster c{config_of(lower)};
        async_command_monitor feed =
            c.command_monitor(on_all_nodes(), {.max_messages = 2, .when_full = overflow::wait, .events = false});
        poll_until("a full queue", [&] { return feed.statistics().queued == 2; });
        full = true;
        poll_until("the other node to be monitored, too", [&] { return feed.statistics().live == 2; });
        int before = 0;
        while (feed.next(asio::use_future).get().node.port == busy_port) ++before;
        EXPECT_LT(before, 500);
    }
}

TEST(pubsub_fake_nodes, wait_for_subscriptions_ends_when_the_last_one_that_is_missing_is_given_up) {
    fake_node up{listened_to};
    fake_node down{listened_to};
    share_slots(up, down);
    down.server().refuse(true);
    async_cluster c{config_of(up)};
    async_subscriber feed = c.subscriber();
    feed.ssubscribe(channel_in(false, "live"));
    feed.ready(asio::use_future).get();
    const std::string missing = channel_in(true, "missing");
    feed.ssubscribe(missing);
    auto ready = feed.ready(asio::use_future);
    EXPECT_EQ(ready.wait_for(100ms), std::future_status::timeout);
    feed.sunsubscribe(missing);
    ASSERT_EQ(ready.wait_for(stretched(10s)), std::future_status::ready);
    EXPECT_NO_THROW(ready.get());
}

TEST(pubsub_fake_nodes, gap_of_a_monitor_does_not_begin_when_old_commands_are_read) {
    fake_node node{[](const request& r) {
        if (!is_command(r, "MONITOR")) return listened_to(r);
        const std::string line = R"(+1700000000.000001 [0 127.0.0.1:1] "GET" "k")";
        answer last = answer::in_pieces({resp::status("OK"), line + "\r\n"}, stretched(300ms));
        last.end = answer::ending::close;
        return last;
    }};
    cluster c{config_of(node)};
    command_monitor feed = c.command_monitor();
    feed.ready().value();
    // The program does not read meanwhile.
    poll_until("the node to leave", [&] { return node.server().open_connections() < node.server().accepted(); });
    const auto left = clock::now();
    monitored_command m = feed.next();
    while (m.what != monitor_event::gap_began) m = feed.next();
    EXPECT_LT(m.from, left);
}

TEST(pubsub_fake_nodes, monitor_that_has_ended_leaves_the_node_without_another_call) {
    fake_node node{[](const request& r) {
        answer said = listened_to(r);
        if (!is_command(r, "MONITOR")) return said;
        for (int i = 0; i < 10; ++i) said.pieces.front() += "+1700000000.000001 [0 127.0.0.1:1] \"GET\" \"k\"\r\n";
        return said;
    }};
    cluster c{config_of(node)};
    command_monitor feed =
        c.command_monitor(on_all_nodes(), {.max_messages = 2, .when_full = overflow::fail, .events = false});
    feed.ready().value();
    ASSERT_EQ(feed.statistics().queued, 2U);
    const int connections = node.server().open_connections();
    std::this_thread::sleep_for(200ms);  // the program is busy for longer than the client stops reading for it
    EXPECT_EQ(thrown_by([&] {
                  for (;;) feed.next();
              }),
              errc::queue_full);
    poll_until("the node to be left", [&] { return node.server().open_connections() < connections; });
}

TEST(pubsub_fake_nodes, ping_waits_for_connections_that_are_missing) {
    fake_node up{listened_to};
    fake_node down{listened_to};
    share_slots(up, down);
    cluster c{config_of(up)};
    subscriber feed = c.subscriber();
    const std::string missing = channel_in(true, "missing");
    feed.ssubscribe(channel_in(false, "live"), missing);
    ASSERT_TRUE(feed.ready());
    EXPECT_TRUE(feed.ping());
    down.server().refuse(true);
    down.server().close_all();
    while (next_kind(feed) == message_kind::subscribed) continue;
    for (int i = 0; i < 5; ++i) {
        const auto time = feed.ping(50ms);
        ASSERT_FALSE(time) << "of the other node alone";
        EXPECT_EQ(time.error(), errc::timed_out);
    }
    feed.sunsubscribe(missing);
    EXPECT_TRUE(feed.ping()) << "nobody needs the connection";
    feed.ssubscribe(missing);
    down.server().refuse(false);
    EXPECT_TRUE(feed.ping());
}

}  // namespace
}  // namespace valkeyxx::testing::pubsub_fake_nodes_test
