// With channels_by_slot, publishers and subscribers of a channel meet at the primary of its slot.
#include <gtest/gtest.h>

#include <chrono>
#include <string>

#include "integration/fixtures/clients/client_world.hpp"
#include "integration/fixtures/clients/mixed_clients.hpp"
#include "support/server_report.hpp"
#include "testing/servers/cluster.hpp"

#include <valkeyxx/testing/poll.hpp>

namespace valkeyxx::testing::channels_by_slot_test {
namespace {

using namespace std::chrono_literals;
using commands::publish;

struct channels_by_slot : ::testing::Test {
    channels_by_slot() {
        nodes.wait();
        settings = config_for(nodes);
        settings.connect_timeout = stretched(4s);
        settings.cluster = settings.channels_by_slot = true;
    }

    optional_tls tls;
    valkey_cluster nodes{{.shards = 3, .replicas = 0, .node_timeout = 60s, .proxies = true, .filters = tls.filters()}};
    config settings;
};

TEST_F(channels_by_slot, let_publish_count_the_subscribers) {
    mixed_clients publishers{settings, tls};
    for (int shard = 0; shard < nodes.shards(); ++shard) {
        const std::string channel = key_served_by(nodes, nodes.node(shard), "room");
        mixed_clients subscribers{settings, tls};
        subscribers.each([&](any_client& c) { c.subscribe(channel); });
        publishers.each([&](any_client& c) { EXPECT_EQ(c.call(publish(channel, "hello")), mixed_clients::count); });
        EXPECT_EQ(calls_of(nodes.node(shard), "publish"), mixed_clients::count);
    }
}

TEST_F(channels_by_slot, use_another_node_while_their_own_is_down_and_return) {
    settings = with_usual_timers(settings);
    settings.suspect_after = 1h;  // PUBLISH would avoid a node that is late once, and count no subscribers
    valkey_server& owner = nodes.node(1);
    const std::string channel = key_served_by(nodes, owner, "room");
    mixed_clients publishers{settings, tls};
    mixed_clients subscribers{settings, tls};
    subscribers.each([&](any_client& c) { c.subscribe(channel); });
    publishers.each([](any_client& c) { c.call(publish("other", "hello")); });

    owner.kill9();
    subscribers.each([](any_client& c) { poll_until("a gap", [&] { return c.has_heard("gap \n"); }); });
    publishers.each([&](any_client& c) { call_until(c, publish(channel, "elsewhere"), mixed_clients::count); });

    owner.restart();
    const auto is_back = [&] {
        return owner.admin()({"PUBSUB", "NUMSUB", channel}) == channel + " " + std::to_string(mixed_clients::count);
    };
    subscribers.each([&](any_client& c) {
        poll_until(
            "the return", [&] { return !c.has_heard("never") && is_back(); }, time_to_notice);
    });
    publishers.each([&](any_client& c) { call_until(c, publish(channel, "back"), mixed_clients::count); });
}

TEST_F(channels_by_slot, leave_targets_transactions_and_chosen_nodes_alone) {
    const std::string channel = key_served_by(nodes, nodes.node(0), "room");
    const auto address_of = [&](int i) { return endpoint{"127.0.0.1", nodes.client_port(nodes.node(i))}; };
    cluster c{settings};
    subscriber feed = c.subscriber();
    feed.use_node(address_of(1));
    feed.subscribe(channel);
    feed.ready().value();

    EXPECT_EQ(c.execute(publish(channel, "by slot")), 0);
    EXPECT_EQ(c.execute(publish(channel, "by target"), on(address_of(1))), 1);
    transaction with_key;
    with_key.add(commands::incr(key_served_by(nodes, nodes.node(1), "count")));
    const auto counted = with_key.add(publish(channel, "in a transaction"));
    EXPECT_EQ(c.execute(with_key)[counted].value(), 1);
    static_cast<void>(c.set_default_node(address_of(1)));
    EXPECT_EQ(c.execute(publish(channel, "at the default node")), 1);
}

}  // namespace
}  // namespace valkeyxx::testing::channels_by_slot_test
