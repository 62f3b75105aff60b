// Keyspace notifications in a cluster: of all shards and once each, also of a shard that is added later.
#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <functional>
#include <set>
#include <string>
#include <vector>

#include "integration/fixtures/clients/client_world.hpp"
#include "support/world.hpp"

#include <valkeyxx/testing/poll.hpp>
#include <valkeyxx/valkeyxx.hpp>

namespace valkeyxx::testing::pubsub_notifications_test {
namespace {

using namespace std::chrono_literals;
using texts = std::multiset<std::string>;

constexpr const char* sets = "__keyevent@0__:set";

cluster_options notifying(int shards, int replicas) {
    return {.shards = shards, .replicas = replicas, .node_timeout = 20s, .extra = {"--notify-keyspace-events", "E$g"}};
}

struct notifying_cluster {
    valkey_cluster nodes{notifying(3, 1)};
    void wait() { nodes.wait(); }
};
const auto* const notifying_cluster_registered = use_world<notifying_cluster>();

// Adds the payloads that have arrived.
template <class Subscriber>
void take_into(texts& heard, Subscriber& feed) {
    while (const auto m = feed.try_next_message()) heard.insert(m->payload);
}

void wait_ready(subscriber& feed) {
    feed.ready(stretched(15s)).value();
}
void wait_ready(async_subscriber& feed) {
    poll_until("the subscriptions", [&] { return feed.statistics().live != 0; });
}

struct notifications : ::testing::TestWithParam<int> {
    notifications() { settings.protocol = GetParam(); }

    static valkey_cluster& shards() { return world<notifying_cluster>().nodes; }

    // Sets a key on each shard, and returns the keys.
    static texts set_everywhere(const std::string& prefix) {
        texts keys;
        for (int shard = 0; shard < shards().shards(); ++shard) {
            valkey_server& primary = shards().primary(shard);
            const std::string key = key_served_by(shards(), primary, prefix);
            primary.admin()({"SET", key, "v"});
            keys.insert(key);
        }
        return keys;
    }
    // Duplicates of the first round would arrive before the second.
    template <class Subscriber>
    static void expect_each_once(Subscriber& feed, texts expected = {}) {
        texts heard;
        for (const char* const round : {"first", "second"}) {
            expected.merge(set_everywhere(round));
            poll_until("the events of all shards", [&] {
                take_into(heard, feed);
                return heard.size() >= expected.size();
            });
        }
        EXPECT_EQ(heard, expected);
    }
    template <class Subscriber>
    static void expect_all_left(Subscriber& feed) {
        poll_until("the end to be confirmed", [&] { return !feed.try_next_message() && !feed.subscribed(); });
        for (int i = 0; i < shards().size(); ++i) {
            auto node = shards().node(i).admin();
            poll_until("no subscription to be left", [&] {
                return node.call({"PUBSUB", "CHANNELS"}).items.empty() && node({"PUBSUB", "NUMPAT"}) == "0";
            });
        }
    }
    template <class Client>
    void expect_channels_and_patterns_to_work() {
        Client c{settings};
        auto feed = c.subscriber();
        feed.subscribe(sets);
        wait_ready(feed);
        expect_each_once(feed);
        feed.unsubscribe(sets);
        expect_all_left(feed);
        for (const char* const pattern : {"__keyevent@*__:set", "__key*__:*"}) {
            feed.psubscribe(pattern);
            wait_ready(feed);
            expect_each_once(feed);
            feed.punsubscribe();
            expect_all_left(feed);
        }
    }

    config settings = config_for(shards());
};

INSTANTIATE_TEST_SUITE_P(resp, notifications, ::testing::Values(2, 3));

TEST_P(notifications, of_all_shards_reach_plain_subscriptions) {
    expect_channels_and_patterns_to_work<cluster>();
}

TEST_P(notifications, of_all_shards_reach_plain_asynchronous_subscriptions) {
    expect_channels_and_patterns_to_work<async_cluster>();
}

TEST_P(notifications, and_published_messages_come_once_by_the_same_pattern) {
    cluster c{settings};
    auto feed = c.subscriber();
    feed.psubscribe("__*");
    wait_ready(feed);
    c.execute(commands::publish("__news", "published"));
    expect_each_once(feed, {"published"});
}

TEST_P(notifications, go_on_while_one_of_two_ways_to_subscribe_is_left) {
    cluster c{settings};
    auto feed = c.subscriber();
    feed.psubscribe(sets);
    feed.subscribe_keyspace(sets);
    wait_ready(feed);
    expect_each_once(feed);
    feed.unsubscribe_keyspace();
    expect_each_once(feed);
    feed.subscribe_keyspace(sets);
    feed.punsubscribe();
    expect_each_once(feed);
}

TEST_P(notifications, of_a_named_node_come_alone) {
    cluster c{settings};
    auto feed = c.subscriber();
    feed.use_node({"127.0.0.1", shards().primary(1).port()});
    feed.subscribe(sets);
    wait_ready(feed);
    set_everywhere("named");
    const auto heard = feed.next_message(stretched(15s));
    ASSERT_TRUE(heard);
    EXPECT_EQ(heard->node.port, shards().primary(1).port());
    poll_until("no subscription at another node", [] {
        return shards().primary(0).admin().call({"PUBSUB", "CHANNELS"}).items.empty();
    });
}

// Makes the server a shard of its own, with the slot of the key.
void add_shard(valkey_cluster& to, valkey_server& added, const std::string& key) {
    auto fresh = added.admin();
    const std::string id = fresh({"CLUSTER", "MYID"});
    const std::string slot = std::to_string(key_slot(key));
    const std::string owner = to.id_of(to.node_serving(key_slot(key)));
    for (int i = 0; i < to.size(); ++i) {
        to.node(i).admin()({"CLUSTER", "MEET", "127.0.0.1", std::to_string(added.port())});
    }
    poll_until("the new node to know the cluster", [&] {
        return fresh({"CLUSTER", "INFO"}).find("cluster_state:ok") != std::string::npos;
    });
    fresh({"CLUSTER", "SETSLOT", slot, "IMPORTING", owner});
    fresh({"CLUSTER", "SETSLOT", slot, "NODE", id});
}

bool is_event(const message& m) {
    return !m.is_message();
}
bool is_event(const monitored_command& m) {
    return !m.is_command();
}

// The clients run no commands, so no redirect tells them. All share one test, since they ask only every few seconds.
TEST(added_shard, is_noticed_by_keyspace_subscriptions_and_monitors) {
    valkey_server added{{.extra = {"--cluster-enabled", "yes", "--notify-keyspace-events", "E$g"}}};
    valkey_cluster before{notifying(2, 0)};
    before.wait();
    added.wait();
    const config settings = with_usual_timers(config_for(before));
    cluster for_channel{settings};
    cluster for_monitor{settings};
    async_cluster for_pattern{settings};
    async_cluster for_async_monitor{settings};
    auto channel = for_channel.subscriber();
    channel.subscribe(sets);
    auto pattern = for_pattern.subscriber();
    pattern.subscribe_keyspace(sets);
    auto commands = for_monitor.command_monitor();
    auto async_commands = for_async_monitor.command_monitor();
    wait_ready(channel);
    wait_ready(pattern);
    commands.ready(stretched(15s)).value();
    poll_until("the monitor to be ready", [&] { return async_commands.statistics().live == 2; });

    add_shard(before, added, "late");

    const auto hears_it = [&](auto& feed) {
        return [&] {
            while (const auto m = feed.try_next()) {
                if (!is_event(*m) && m->node.port == added.port()) return true;
            }
            return false;
        };
    };
    std::vector<std::function<bool()>> deaf{hears_it(channel), hears_it(pattern), hears_it(commands),
                                            hears_it(async_commands)};
    auto writer = added.admin();
    poll_until(
        "all of them to hear the new shard",
        [&] {
            writer({"SET", "late", "v"});
            std::erase_if(deaf, [](const auto& hears) { return hears(); });
            return deaf.empty();
        },
        60s);
    EXPECT_NE(channel.statistics().gaps, 0U);
}

}  // namespace
}  // namespace valkeyxx::testing::pubsub_notifications_test
