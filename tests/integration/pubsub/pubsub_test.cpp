// Subscriptions to channels, patterns, the channels of shards, and changes of keys: what is confirmed, and what comes.
#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "integration/fixtures/pubsub/pubsub_place.hpp"
#include "integration/fixtures/servers/three_primaries.hpp"
#include "support/features.hpp"
#include "support/thrown.hpp"
#include "testing/servers/server.hpp"
#include "testing/system/network.hpp"

#include <valkeyxx/testing/poll.hpp>

namespace valkeyxx::testing::pubsub_test {
namespace {

using namespace std::chrono_literals;
using namespace valkeyxx::commands;
using texts = std::vector<std::string>;

struct pubsub : pubsub_place {};

INSTANTIATE_TEST_SUITE_P(places, pubsub, all_places(), name_of_place);

// One for each of the three shards.
texts channels_of_all_shards(const std::string& prefix) {
    texts all;
    for (int shard = 0; shard < 3; ++shard) {
        for (int i = 0;; ++i) {
            std::string name = prefix + std::to_string(i);
            if (key_slot(name) / 5462 != shard) continue;
            all.push_back(name);
            break;
        }
    }
    return all;
}

texts sorted(texts t) {
    std::sort(t.begin(), t.end());
    return t;
}

/// Connections that have subscribed to something.
int pubsub_connections(const std::vector<valkey_server*>& servers) {
    std::ptrdiff_t all = 0;
    for (const valkey_server* const s : servers) {
        const std::string list = s->admin()({"CLIENT", "LIST", "TYPE", "PUBSUB"});
        all += std::count(list.begin(), list.end(), '\n');
    }
    return static_cast<int>(all);
}

TEST_P(pubsub, messages_of_channels_come_with_all_that_belongs_to_them) {
    auto feed = commands().subscriber();
    const std::string odd{"\0\r\n\xff\xc3\xa4", 6};
    feed.subscribe(odd, "news");
    EXPECT_TRUE(feed.subscribed());
    EXPECT_EQ(sorted(next(feed, 2)), sorted({"subscribed " + odd, "subscribed news"}));
    say(odd, odd);
    say("news", "");
    const auto m = feed.next();
    EXPECT_EQ(std::tie(m.channel, m.payload, m.pattern), std::tuple(odd, odd, ""));
    EXPECT_EQ(m.kind, channel_kind::channel);
    EXPECT_NE(m.node.port, 0);
    EXPECT_EQ(m.node.host, "127.0.0.1");
    EXPECT_EQ(next(feed), "channel news");
    feed.unsubscribe(odd);
    EXPECT_EQ(next(feed), "unsubscribed " + odd);
    EXPECT_TRUE(feed.subscribed());
    feed.unsubscribe();
    EXPECT_TRUE(feed.subscribed()) << "until it is confirmed";
    EXPECT_EQ(next(feed), "unsubscribed news");
    EXPECT_FALSE(feed.subscribed());
}

// Each node counts its own subscribers: the client publishes where it listens.
TEST_P(pubsub, subscribers_of_the_client_that_publishes_are_counted) {
    for (int i = 0; i < 3; ++i) {
        const std::string channel = "counted" + std::to_string(i);
        subscriber feed = commands().subscriber();
        feed.subscribe(channel);
        ASSERT_TRUE(feed.ready());
        EXPECT_EQ(commands().execute(publish(channel, "x")), 1);
    }
}

TEST_P(pubsub, patterns_and_channels_both_bring_a_message) {
    auto feed = commands().subscriber();
    feed.psubscribe("n*s", "p?");
    feed.subscribe("news");
    ASSERT_TRUE(feed.ready());
    EXPECT_EQ(sorted(next(feed, 3)), (texts{"subscribed n*s", "subscribed news", "subscribed p?"}));
    say("news", "x");
    EXPECT_EQ(sorted(next(feed, 2)), (texts{"channel news x", "pattern n*s news x"}));
    feed.punsubscribe();
    EXPECT_EQ(sorted(next(feed, 2)), (texts{"unsubscribed n*s", "unsubscribed p?"}));
    EXPECT_TRUE(feed.subscribed());
}

TEST_P(pubsub, channels_of_all_shards_come_by_one_subscriber) {
    SKIP_WITHOUT("sharded Pub/Sub");
    auto feed = commands().subscriber();
    const auto channels = channels_of_all_shards("shard");
    feed.ssubscribe(channels);
    feed.ssubscribe("{" + channels[0] + "}2");
    ASSERT_TRUE(feed.ready());
    next(feed, 4);
    for (const auto& c : channels) {
        EXPECT_EQ(commands().execute(spublish(c, "to " + c)), 1);
        EXPECT_EQ(next(feed), ("shard " + c).append(" to ").append(c));
    }
    EXPECT_EQ(pubsub_connections(servers()), clustered() ? 3 : 1);
    feed.sunsubscribe(channels[1]);
    EXPECT_EQ(next(feed), "unsubscribed " + channels[1]);
    EXPECT_EQ(commands().execute(spublish(channels[1], "x")), 0);
    feed.sunsubscribe();
    EXPECT_EQ(sorted(next(feed, 3)), sorted({"unsubscribed " + channels[0], "unsubscribed " + channels[2],
                                             "unsubscribed {" + channels[0] + "}2"}));
    EXPECT_FALSE(feed.subscribed());
}

TEST_P(pubsub, one_after_the_other_ends_and_begins_again) {
    SKIP_WITHOUT("sharded Pub/Sub");
    auto feed = commands().subscriber();
    for (int i = 0; i < 3; ++i) {
        feed.subscribe("c");
        feed.ssubscribe("c");
        feed.psubscribe("c");
        EXPECT_EQ(next(feed, 3), (texts{"subscribed c", "subscribed c", "subscribed c"}));
        feed.unsubscribe("c");
        feed.sunsubscribe("c");
        feed.punsubscribe("c");
        EXPECT_EQ(next(feed, 3), (texts{"unsubscribed c", "unsubscribed c", "unsubscribed c"}));
    }
    // And without waiting for what comes of it.
    for (int i = 0; i < 20; ++i) {
        feed.ssubscribe("c");
        feed.sunsubscribe("c");
    }
    feed.ssubscribe("c");
    ASSERT_TRUE(feed.ready());
    EXPECT_EQ(numsub("c"), 1);
    commands().execute(spublish("c", "last"));
    std::string last;
    while (last != "shard c last") ASSERT_NE(last = next(feed), "nothing");
    EXPECT_EQ(feed.next(50ms), std::nullopt);
}

TEST_P(pubsub, subscribers_of_one_client_share_a_subscription) {
    auto one = commands().subscriber();
    auto two = commands().subscriber();
    one.subscribe("both", "mine");
    two.subscribe("both");
    ASSERT_TRUE(one.ready() && two.ready());
    EXPECT_EQ(numsub("both"), 1);
    EXPECT_EQ(pubsub_connections(servers()), 1);
    say("both", "a");
    say("mine", "b");
    next(one, 2);
    next(two, 1);
    EXPECT_EQ(next(one, 2), (texts{"channel both a", "channel mine b"}));
    EXPECT_EQ(next(two), "channel both a");
    two.unsubscribe("both");
    EXPECT_EQ(next(two), "unsubscribed both");
    say("both", "c");
    EXPECT_EQ(next(one), "channel both c");
    EXPECT_EQ(two.try_next(), std::nullopt);
    one.close();
    poll_until("the server to know", [&] {
        static_cast<void>(two.try_next());
        return numsub("both") == 0;
    });
}

TEST_P(pubsub, many_channels_are_subscribed_to_at_once) {
    SKIP_WITHOUT("sharded Pub/Sub");
    auto feed = commands().subscriber();
    texts names;
    for (int i = 0; i < 1500; ++i) names.push_back("many" + std::to_string(i));
    feed.ssubscribe(names);
    feed.subscribe(names);
    ASSERT_TRUE(feed.ready(stretched(10s)));
    EXPECT_EQ(feed.statistics().live, 3000U);
    EXPECT_EQ(numsub("many77"), 2);
    feed.unsubscribe();
    feed.sunsubscribe();
    poll_until("all to be confirmed", [&] {
        static_cast<void>(feed.next(10ms));
        return numsub("many77") == 0 && numsub("many1499") == 0;
    });
}

TEST_P(pubsub, commands_of_the_same_client_go_on) {
    auto feed = commands().subscriber();
    feed.subscribe("c");
    ASSERT_TRUE(feed.ready());
    next(feed);
    for (int i = 0; i < 200; ++i) {
        commands().execute(set("k" + std::to_string(i), std::to_string(i)));
        say("c", std::to_string(i));
        EXPECT_EQ(commands().execute(get("k" + std::to_string(i))), std::to_string(i));
    }
    for (int i = 0; i < 200; ++i) ASSERT_EQ(next(feed), "channel c " + std::to_string(i));
}

TEST_P(pubsub, commands_do_not_use_the_connections_of_messages) {
    SKIP_WITHOUT("sharded Pub/Sub");
    const auto both = made(settings());
    auto feed = both->subscriber();
    const auto channels = channels_of_all_shards("both");
    feed.ssubscribe(channels);
    feed.psubscribe("p*");
    ASSERT_TRUE(feed.ready());
    next(feed, 4);
    for (int i = 0; i < 50; ++i) {
        for (const auto& name : channels) {
            EXPECT_EQ(both->execute(spublish(name, std::to_string(i))), 1);
            EXPECT_EQ(next(feed), "shard " + name + " " + std::to_string(i));
            EXPECT_EQ(both->execute(incr("n" + name)), i + 1);
        }
    }
    for (const auto& name : channels) both->execute(del("n" + name));
    EXPECT_GE(both->statistics().connects, clustered() ? 6U : 2U) << "two for each primary";
    feed.sunsubscribe();
    texts ends;
    for (const auto& name : channels) ends.push_back("unsubscribed " + name);
    EXPECT_EQ(sorted(next(feed, 3)), sorted(ends));
}

TEST_P(pubsub, keys_of_all_primaries_are_told_of) {
    auto feed = commands().subscriber({.events = false});
    const auto keys = channels_of_all_shards("key");
    const auto configure = [&](const std::string& what) {
        commands().execute(raw("CONFIG", "SET", "notify-keyspace-events", what));
    };
    configure("KEA");
    feed.subscribe_keyspace("__keyevent@0__:set", "__keyspace@0__:key*");
    ASSERT_TRUE(feed.ready());
    texts seen;
    for (const auto& key : keys) {
        commands().execute(set(key, "v"));
        for (const auto& text : next(feed, 2)) seen.push_back(text);
    }
    texts expected;
    for (const auto& key : keys) {
        expected.push_back("pattern __keyevent@0__:set __keyevent@0__:set " + key);
        expected.push_back("pattern __keyspace@0__:key* __keyspace@0__:" + key + " set");
    }
    EXPECT_EQ(sorted(seen), sorted(expected));
    EXPECT_EQ(thrown_by([&] { return feed.subscribe_keyspace("__keyevent@0__:del", "key*"); }), errc::invalid_argument);
    commands().execute(del(keys.front()));
    EXPECT_EQ(next(feed, 1).front(), "pattern __keyspace@0__:key* __keyspace@0__:" + keys.front() + " del");
    commands().execute(set("last", "v"));
    EXPECT_EQ(next(feed, 1).front(), "pattern __keyevent@0__:set __keyevent@0__:set last");
    feed.unsubscribe_keyspace("__keyevent@0__:set");
    feed.unsubscribe_keyspace();
    configure("");
    for (const auto& key : keys) commands().execute(del(key));
    commands().execute(del("last"));
}

struct pubsub_of_a_cluster : pubsub_place {};

INSTANTIATE_TEST_SUITE_P(places, pubsub_of_a_cluster,
                         ::testing::Combine(::testing::Values(place::on_a_cluster), ::testing::Values(2, 3)),
                         name_of_place);

TEST_P(pubsub_of_a_cluster, who_subscribes_is_told_over_all_nodes) {
    SKIP_WITHOUT("sharded Pub/Sub");
    std::vector<std::unique_ptr<client>> clients;
    std::vector<subscriber> feeds;
    const std::array<texts, 3> wanted{texts{"foo", "bar", "baz"}, texts{"bar", "baz"}, texts{"baz"}};
    for (const auto& names : wanted) {
        clients.push_back(std::make_unique<cluster>(settings()));
        feeds.push_back(clients.back()->subscriber());
        feeds.back().subscribe(names);
        feeds.back().ssubscribe(names);
        feeds.back().psubscribe("p" + std::to_string(feeds.size()));
        ASSERT_TRUE(feeds.back().ready());
    }
    using counts = std::vector<std::pair<std::string, std::int64_t>>;
    const counts each{{"foo", 1}, {"bar", 2}, {"baz", 3}};
    const auto all = on_all_nodes();
    EXPECT_EQ(commands().execute(pubsub_numsub("foo", "bar", "baz"), all), each);
    EXPECT_EQ(commands().execute(pubsub_shardnumsub("foo", "bar", "baz"), all), each);
    EXPECT_EQ(commands().execute(pubsub_numpat(), all), 3);
    EXPECT_EQ(sorted(commands().execute(pubsub_channels(), all)), (texts{"bar", "baz", "foo"}));
    EXPECT_EQ(sorted(commands().execute(pubsub_shardchannels(), all)), (texts{"bar", "baz", "foo"}));
}

TEST_P(pubsub, refusal_of_one_channel_is_told_whatever_becomes_of_the_others) {
    for (const valkey_server* const s : servers()) {
        s->admin()({"ACL", "SETUSER", "half", "on", ">pw", "~*", "resetchannels", "&mine", "+@all"});
    }
    config c = settings();
    c.username = "half";
    c.password = "pw";
    const auto half = made(c);
    auto feed = half->subscriber();
    feed.subscribe("others");
    EXPECT_EQ(feed.ready(stretched(2s)).error().which(), errc::access_denied);
    feed.subscribe("mine");
    poll_until("the other channel", [&] {
        static_cast<void>(feed.try_next());  // reads what has come
        return feed.statistics().live == 1;
    });
    EXPECT_EQ(feed.ready(stretched(2s)).error().which(), errc::access_denied);
    feed.unsubscribe("others");
    EXPECT_TRUE(feed.ready(stretched(2s)));
}

TEST_P(pubsub, nobody_there_is_told_with_the_reason) {
    config c = settings();
    c.seeds = {{"127.0.0.1", next_port()}};
    const auto lost = made(c);
    auto feed = lost->subscriber();
    feed.subscribe("c");
    const auto r = feed.ready(stretched(300ms));
    ASSERT_FALSE(r);
    EXPECT_EQ(r.error(), errc::timed_out);
    if (clustered()) return;  // the topology is asked for by others
    EXPECT_NE(r.error().message().find("refused"), std::string::npos) << r.error().message();
}

}  // namespace
}  // namespace valkeyxx::testing::pubsub_test
