// Metrics and logs say of nodes, slots, connections and subscriptions what has become of them.
#include <gtest/gtest.h>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string>
#include <thread>
#include <vector>

#include "integration/fixtures/clients/client_world.hpp"
#include "integration/fixtures/clients/observability_world.hpp"
#include "integration/fixtures/sentinel/sentinel_world.hpp"
#include "support/exposition_parser.hpp"
#include "support/features.hpp"
#include "support/thrown.hpp"
#include "testing/servers/sentinel_set.hpp"
#include "testing/servers/server.hpp"

#include <valkeyxx/testing/poll.hpp>

namespace valkeyxx::testing::observed_connections_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;

using labels = exposition_parser::label_set;

std::size_t connections_of(const std::vector<node_stats>& all) {
    std::size_t sum = 0;
    for (const auto& n : all) sum += n.connections;
    return sum;
}

TEST_F(observability, redirects_and_moved_slots_are_counted) {
    settings = with_usual_timers(settings);
    const std::string key = "{observed}x";
    const auto slot = key_slot(key);
    settings.auto_refresh = false;  // it learns of the move from MOVED
    cluster client{settings};
    client.execute(set(key, "1"));
    valkey_server& target = other_primary(nodes(), slot);
    nodes().begin_migration(slot, target);
    EXPECT_EQ(client.execute(exists("{observed}new")), 0);  // ASK
    nodes().migrate_keys(slot, target);
    nodes().finish_migration(slot, target);
    client.execute(get(key));  // MOVED
    client.refresh_topology();
    poll_until("the new map", [&] {
        client.execute(get(key));
        return now().sum("valkeyxx_slots_moved_total") >= 1;
    });
    const auto text = now();
    EXPECT_EQ(text.sum("valkeyxx_redirects_total", {{"kind", "ask"}}), 1);
    EXPECT_EQ(text.sum("valkeyxx_redirects_total", {{"kind", "moved"}}), 1);
    EXPECT_EQ(text.sum("valkeyxx_slots_moved_total"), 1);
    EXPECT_EQ(text.sum("valkeyxx_failovers_total"), 0);
    EXPECT_EQ(text.sum("valkeyxx_commands_total"), static_cast<double>(client.statistics().commands));
    EXPECT_EQ(text.sum("valkeyxx_errors_total"), 0);
    EXPECT_EQ(text.sum("valkeyxx_topology_refreshes_total"), static_cast<double>(client.statistics().refreshes));
    EXPECT_EQ(book->count("event=redirected kind=ask"), 1U);
    EXPECT_EQ(book->count("moved_slots=1 covered_slots=16384"), 1U);
}

TEST_F(observability, connections_are_counted_exactly_when_they_are_killed) {
    settings = with_usual_timers(settings);
    settings.connect_timeout = stretched(20s);
    settings.subscription_timeout = stretched(60s);
    cluster client{settings};
    auto feed = client.subscriber();
    feed.subscribe("news");
    ASSERT_TRUE(feed.ready(stretched(5s)));
    const auto all_primaries = [&] {
        for (const auto& r : client.execute_each(ping(), on_all_primaries())) EXPECT_TRUE(r.reply);
    };
    all_primaries();
    session s = client.new_session();
    EXPECT_TRUE(s.try_execute(raw("WATCH", "w")));
    const auto before = now();
    EXPECT_EQ(before.sum("valkeyxx_connections"), static_cast<double>(connections_of(client.node_statistics())));
    EXPECT_GE(before.sum("valkeyxx_connections"), 5) << "three, one for messages and one of the session";
    EXPECT_EQ(before.sum("valkeyxx_reconnects_total"), 0);
    for (int shard = 0; shard < 3; ++shard) nodes().primary(shard).admin()({"CLIENT", "KILL", "TYPE", "normal"});
    poll_until("all to be lost", [&] {
        static_cast<void>(feed.next(1ms));  // turns the loop
        return now().sum("valkeyxx_disconnects_total") - before.sum("valkeyxx_disconnects_total") >= 4;
    });
    poll_until("all to be back", [&] {
        const auto all = client.execute_each(ping(), on_all_primaries());
        return std::all_of(all.begin(), all.end(), [](const auto& r) { return static_cast<bool>(r.reply); });
    });
    const auto after = now();
    EXPECT_EQ(after.sum("valkeyxx_connections"), static_cast<double>(connections_of(client.node_statistics())));
    for (int shard = 0; shard < 3; ++shard) {
        const labels there{{"node", nodes().primary(shard).address()}};
        EXPECT_EQ(after.sum("valkeyxx_reconnects_total", there), 1) << "the session's is not made again";
    }
    double reconnects = 0;
    for (const auto& n : client.node_statistics()) reconnects += static_cast<double>(n.reconnects);
    EXPECT_EQ(after.sum("valkeyxx_reconnects_total"), reconnects);
    EXPECT_EQ(after.sum("valkeyxx_connects_total"), static_cast<double>(client.statistics().connects));
    EXPECT_EQ(after.sum("valkeyxx_disconnects_total"), static_cast<double>(client.statistics().disconnects));

    for (int node = 0; node < nodes().size(); ++node) nodes().node(node).admin()({"CLIENT", "KILL", "TYPE", "PUBSUB"});
    poll_until("the subscription to be back", [&] {
        static_cast<void>(feed.next(10ms));
        return now().sum("valkeyxx_subscription_gaps_ended_total") == 1;
    });
    EXPECT_EQ(now().sum("valkeyxx_subscription_gaps_total"), 1);
    EXPECT_EQ(feed.statistics().gaps, 1U);
    EXPECT_EQ(book->count("event=subscription_lost"), 1U);
    EXPECT_EQ(book->count("event=subscription_back"), 1U);
    EXPECT_EQ(book->text().find("news"), std::string::npos);
    client.close();
    EXPECT_EQ(now().sum("valkeyxx_connections"), 0);
}

// Others replace them, but an alert for lost connections must not count them.
TEST_F(observability, connections_that_the_client_closes_are_not_lost) {
    cluster client{settings};
    client.connect();
    const auto before = now();
    for (int i = 0; i < 3; ++i) {
        session s = client.new_session();
        EXPECT_TRUE(s.try_execute(raw("WATCH", "w")));  // each at the same node
        EXPECT_TRUE(s.try_execute(raw("MULTI")));       // no other session may get this connection
    }
    auto feed = client.subscriber();
    feed.subscribe("ending");  // its last messages may arrive in the next test
    std::atomic<int> heard{0};
    std::thread reader{[&] {
        while (thrown_by([&] { return feed.next(); }) != errc::client_closed) ++heard;
    }};
    poll_until("a message", [&] {
        static_cast<void>(client.execute(publish("ending", "x")));
        return heard >= 2;  // the first event is the subscription
    });
    feed.close();
    reader.join();
    const auto after = now();
    EXPECT_GE(after.sum("valkeyxx_reconnects_total") - before.sum("valkeyxx_reconnects_total"), 2);
    EXPECT_EQ(after.sum("valkeyxx_disconnects_total"), before.sum("valkeyxx_disconnects_total"));
}

TEST_F(observability, a_subscriber_that_drops_messages_is_told_of_once_until_it_has_caught_up) {
    cluster client{settings};
    auto slow = client.subscriber({.max_messages = 3, .when_full = overflow::drop_oldest, .events = false});
    slow.subscribe("news");
    ASSERT_TRUE(slow.ready());
    const auto episodes = [&] { return now().sum("valkeyxx_events_total", {{"kind", "messages_dropped"}}); };
    for (const std::uint64_t episode : {1U, 2U}) {
        for (int i = 0; i < 6; ++i) static_cast<void>(client.execute(publish("news", std::to_string(i))));
        poll_until("all messages", [&] {
            static_cast<void>(client.execute(ping()));
            return slow.statistics().messages == 6 * episode;
        });
        EXPECT_EQ(episodes(), static_cast<double>(episode));
        while (slow.try_next()) {
        }
    }
    EXPECT_EQ(book->count("event=messages_dropped"), 2U);
}

TEST_F(observability, a_hung_node_shows_in_the_levels) {
    valkey_server& hung = locked();
    config c{.seeds = {{"127.0.0.1", hung.port()}}};
    c.password = "open-sesame";
    c.command_timeout = stretched(20s);
    c.suspect_after = stretched(1s);  // after four times as long there would be another connection
    watch(c);
    async_client client{c};
    std::atomic<int> open{1};
    client.try_execute(set("hung", "1"), [&](const result<bool>& r) {
        EXPECT_TRUE(r);
        --open;
    });
    poll_until("the first", [&] { return open == 0; });
    hung.pause();
    open = 7;
    for (int i = 0; i < 7; ++i) client.try_execute(raw("APPEND", "hung", "x"), [&](const result<value>&) { --open; });
    const labels there{{"node", hung.address()}};
    poll_until("the suspicion", [&] { return now().sum("valkeyxx_suspected", there) == 1; });
    const auto text = now();
    EXPECT_EQ(text.sum("valkeyxx_in_flight", there), 7);
    EXPECT_EQ(text.sum("valkeyxx_commands_under_way"), 7);
    EXPECT_EQ(text.sum("valkeyxx_suspicions_total", there), 1);
    EXPECT_EQ(text.sum("valkeyxx_node_role", {{"node", hung.address()}, {"role", "primary"}}), 1);
    const auto seen = client.node_statistics();
    ASSERT_EQ(seen.size(), 1U);
    EXPECT_TRUE(seen[0].suspected);
    EXPECT_EQ(seen[0].in_flight, 7U);
    EXPECT_EQ(seen[0].commands, 8U);
    EXPECT_EQ(seen[0].connections, 1U);
    EXPECT_EQ(seen[0].role, node_role::primary);
    hung.resume();
    poll_until("all to end", [&] { return open == 0; });
    EXPECT_EQ(now().sum("valkeyxx_commands_under_way"), 0);
    EXPECT_EQ(now().sum("valkeyxx_commands_total"), 8);
    EXPECT_EQ(book->count("event=suspected node=" + hung.address()), 1U);
    poll_until("the recovery", [&] { return book->count("event=recovered node=" + hung.address()) == 1; });
    EXPECT_EQ(now().sum("valkeyxx_suspected", there), 0);
}

TEST_F(observability, a_sentinels_switch_is_told) {
    sentinel_set watched{{.sentinels = 1, .replicas = 1, .down_after = 10s}};
    watched.wait();
    config c = with_usual_timers(config_for(watched));
    watch(c);
    client follower{c};
    follower.execute(set("k", "v"));
    const std::string from = watched.primary().address();
    watched.failover();
    const std::string to = watched.primary().address();
    poll_until("the switch", [&] {
        static_cast<void>(follower.try_execute(set("k", "v")));
        return now().sum("valkeyxx_sentinel_switches_total") == 1;
    });
    EXPECT_EQ(book->count("event=primary_switched service=mymaster from=" + from + " to=" + to), 1U);
    EXPECT_EQ(now().sum("valkeyxx_node_role", {{"node", to}, {"role", "primary"}}), 1);
    EXPECT_EQ(now().sum("valkeyxx_node_role", {{"role", "sentinel"}}), 1);
    EXPECT_EQ(now().sum("valkeyxx_failovers_total"), 1);
    follower.execute(set("k", "w"));
}

TEST_F(observability, connections_say_whose_they_are) {
    SKIP_WITHOUT("CLIENT SETINFO");
    for (const int protocol : {2, 3}) {
        settings.protocol = protocol;
        cluster client{settings};
        const std::string list = client.execute(raw<std::string>("CLIENT", "INFO"), on_random_node());
        EXPECT_NE(list.find("lib-name=valkeyxx lib-ver=" + std::string{version}), std::string::npos) << list;
    }
}

}  // namespace
}  // namespace valkeyxx::testing::observed_connections_test
