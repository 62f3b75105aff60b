// Commands without keys for which the default node of a cluster may be the wrong one.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include <boost/asio/use_future.hpp>

#include "integration/testing/deployments.hpp"
#include "support/features.hpp"

#include <valkeyxx/asio.hpp>

namespace valkeyxx::testing::default_node_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;
using ::testing::AllOf;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::Pair;

struct default_node : ::testing::Test {
    local_cluster& servers = fresh<local_cluster>();
    config settings = settings_for(servers);
};

TEST_F(default_node, does_not_count_the_subscribers_of_shard_channels) {
    SKIP_WITHOUT("sharded Pub/Sub");
    cluster c{settings};
    subscriber feed = c.subscriber();
    for (const char* channel : {"a", "b", "c"}) feed.ssubscribe(channel);  // one in each shard
    feed.ready().value();
    for (const char* channel : {"a", "b", "c"})
        EXPECT_THAT(c.execute(pubsub_shardnumsub(channel)), ElementsAre(Pair(channel, 1)));
    const auto all = pubsub_shardnumsub("c", "a", "other", "c", "b");
    const auto counts = ElementsAre(Pair("c", 1), Pair("a", 1), Pair("other", 0), Pair("c", 1), Pair("b", 1));
    EXPECT_THAT(c.execute(all), counts);
    EXPECT_THAT(async_cluster{settings}.execute(all, boost::asio::use_future).get(), counts);
    EXPECT_EQ(c.execute(raw("PUBSUB", "SHARDNUMSUB")).size(), 0U);

    transaction at_one_node;
    at_one_node.add(get("a"));
    const auto there = at_one_node.add(pubsub_shardnumsub("a", "b"));
    EXPECT_THAT(c.execute(at_one_node)[there].value(), ElementsAre(Pair("a", 1), Pair("b", 0)));
    for (const char* channel : {"a", "b", "c"}) {
        transaction without_keys;
        const auto count = without_keys.add(pubsub_shardnumsub(channel));
        EXPECT_THAT(c.execute(without_keys)[count].value(), ElementsAre(Pair(channel, 1)));
    }
}

TEST_F(default_node, gets_no_command_that_acts_only_there) {
    cluster c{settings};
    for (const auto& each : {raw("CLIENT", "KILL", "ID", 1'000'000'000), raw("CLIENT", "UNPAUSE"), raw("SCAN", 0)}) {
        for (const auto& refused : {c.try_execute(each), c.try_execute(each, on_primary())}) {
            EXPECT_EQ(refused.error(), errc::invalid_argument);
            EXPECT_THAT(refused.error().text(), AllOf(HasSubstr("on(node)"), HasSubstr("set_default_node()")));
        }
    }
    EXPECT_TRUE(c.try_execute(raw("INFO")));
    EXPECT_TRUE(c.try_execute(publish("news", "x")));
}

TEST_F(default_node, gets_such_a_command_if_the_caller_has_chosen_or_there_is_no_choice) {
    cluster c{settings};
    for (const target& to : {on(servers.primary_of("a")), on_default_node(), on_all_nodes(), on_slot(1)})
        EXPECT_TRUE(c.try_execute(client_unpause(), to));
    ASSERT_TRUE(c.set_default_node(servers.primary_of("b")));
    EXPECT_TRUE(c.try_execute(client_unpause()));
    local_cluster one_shard{{.shards = 1}};
    for (const deployment* other :
         std::vector<deployment*>{&fresh<local_server>(), &fresh<local_sentinel>(), &one_shard})
        EXPECT_TRUE(client{settings_for(*other)}.try_execute(client_unpause()));
}

TEST_F(default_node, can_be_replaced_by_several_nodes_whose_counts_are_added) {
    cluster c{settings};
    c.execute(acl_setuser("counted", {"on", ">secret", "+@all", "~*"}));
    config of_user = settings_for(servers);
    of_user.username = "counted";
    of_user.password = "secret";
    cluster user{of_user};
    for (const char* key : {"a", "b", "c"}) user.execute(set(key, 1));
    EXPECT_GE(c.execute(client_kill({.user = "counted"}), on_all_nodes()), 3);
    EXPECT_EQ(c.execute(cluster_countkeysinslot(key_slot("a")), on_all_primaries()), 1);
    EXPECT_EQ(c.execute(publish("unused", "text"), on_all_primaries()), 0);
    EXPECT_EQ(c.execute(raw("PUBLISH", "unused", "text"), on_all_primaries()).size(), 3U);
    c.execute(acl_deluser("counted"));
}

TEST_F(default_node, adds_counts_for_pipelines_and_asynchronous_calls_too) {
    cluster c{settings};
    c.execute(set("{counted}", 1));
    const auto count = cluster_countkeysinslot(key_slot("counted"));
    pipeline both;
    const auto number = both.add(count, on_all_primaries());
    const auto of_each = both.add(count.as<value>(), on_all_primaries());
    const pipeline_result replies = c.execute(both);
    EXPECT_EQ(replies[number].value(), 1);
    EXPECT_EQ(replies[of_each].value().size(), 3U);

    async_cluster asynchronous{settings};
    EXPECT_EQ(asynchronous.try_execute(count, on_all_primaries(), boost::asio::use_future).get().value(), 1);
}

}  // namespace
}  // namespace valkeyxx::testing::default_node_test
