// Calls that do their whole job in a cluster, or fail.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <future>
#include <set>
#include <string>
#include <vector>

#include <boost/asio/use_future.hpp>

#include "integration/testing/deployments.hpp"
#include "support/features.hpp"

#include <valkeyxx/asio.hpp>
#include <valkeyxx/valkeyxx.hpp>

namespace valkeyxx::testing::whole_results_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;
using ::testing::AllOf;
using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::Pair;

struct whole_results : ::testing::Test {
    static constexpr std::size_t key_count = 300;

    // As a valkey:// URL with one host.
    [[nodiscard]] config plain(const endpoint& seed) const {
        config one = settings;
        one.seeds = {seed};
        one.cluster = one.may_be_cluster = false;
        return one;
    }
    [[nodiscard]] client only(const endpoint& node) const {
        config one = plain(node);
        one.never_cluster = true;
        return client{one};
    }
    void fill() {
        for (std::size_t i = 0; i < key_count; ++i) all.execute(set("k" + std::to_string(i), i));
    }
    static std::set<std::string> scanned(client& c, const key_scan_options& options = {}) {
        std::set<std::string> found;
        for (const std::string& key : valkeyxx::scan(c, options)) found.insert(key);
        return found;
    }

    local_cluster& servers = fresh<local_cluster>();
    config settings = settings_for(servers);
    cluster all{settings};
};

TEST_F(whole_results, come_from_a_client_whose_url_names_any_node) {
    fill();
    for (const endpoint& seed : {servers.primary_of("a"), servers.replicas_of("b").front()}) {
        client scanner{plain(seed)};
        EXPECT_EQ(scanned(scanner).size(), key_count);
        EXPECT_EQ(client{plain(seed)}.execute(keys("*")).size(), key_count);
        EXPECT_EQ(client{plain(seed)}.execute_each(dbsize(), on_all_primaries()).size(), 3U);
        EXPECT_EQ(client{plain(seed)}.execute(cluster_myid()), only(seed).execute(cluster_myid()));
        EXPECT_EQ(client{plain(seed)}.new_session().execute(get("k7")), "7");
    }
    EXPECT_LT(only(servers.primary_of("a")).execute(dbsize()), key_count);
}

TEST_F(whole_results, keep_their_order_around_a_flush_that_was_called_before_the_handshake) {
    fill();
    async_client c{plain(servers.primary_of("a"))};
    auto before = c.execute(set("b", "old"), boost::asio::use_future);
    auto flushed = c.execute(flushall(), boost::asio::use_future);
    auto after = c.execute(set("c", "new"), boost::asio::use_future);
    before.get();
    flushed.get();
    after.get();
    EXPECT_THAT(all.execute(keys("*")), ElementsAre("c"));
}

TEST_F(whole_results, go_on_from_the_cursor_of_another_client) {
    fill();
    auto first = valkeyxx::scan(all, {.count = 10});
    std::set<std::string> found;
    found.insert_range(first.next_page().value());
    const std::string cursor = first.cursor();
    client second{plain(servers.primary_of("a"))};
    found.merge(scanned(second, {.cursor = cursor}));
    EXPECT_EQ(found.size(), key_count);
}

TEST_F(whole_results, of_a_scan_include_the_shards_that_a_redirect_has_shown_meanwhile) {
    fill();
    config without_hello = plain(servers.primary_of("a"));
    without_hello.protocol = 2;
    client c{without_hello};
    std::set<std::string> found;
    for (const std::string& key : valkeyxx::scan(c, {.count = 10})) {
        EXPECT_FALSE(c.execute(get("b")));
        found.insert(key);
    }
    EXPECT_EQ(found.size(), key_count);
}

TEST_F(whole_results, are_not_forged_by_the_error_of_a_script) {
    config without_hello = settings_for(fresh<local_server>());
    without_hello.protocol = 2;
    client c{without_hello};
    EXPECT_FALSE(c.try_execute(eval("return redis.error_reply('MOVED 15495 127.0.0.1:1')", {"a"})));
    EXPECT_EQ(c.execute(incr("a")), 1);
}

TEST_F(whole_results, count_the_subscribers_of_all_nodes) {
    std::vector<client> clients;
    std::vector<subscriber> feeds;
    clients.reserve(servers.nodes().size());
    for (const local_node& node : servers.nodes()) {
        feeds.push_back(clients.emplace_back(only(node.address)).subscriber());
        feeds.back().subscribe("news");
        feeds.back().subscribe(node.address.text());
        feeds.back().ready().value();
    }
    EXPECT_THAT(all.execute(pubsub_numsub("news", "none", "news")),
                ElementsAre(Pair("news", 6), Pair("none", 0), Pair("news", 6)));
    EXPECT_EQ(all.execute(pubsub_channels()).size(), 7U);
}

TEST_F(whole_results, of_randomkey_come_from_each_shard) {
    EXPECT_FALSE(all.execute(randomkey()));
    for (const char* const key : {"a", "b", "c"}) {
        all.execute(set(key, 1));
        EXPECT_EQ(all.execute(randomkey()), key);
        all.execute(del(key));
    }
    for (const char* const key : {"a", "b", "c"}) all.execute(set(key, 1));
    std::set<std::string> drawn;
    poll_until("each key to be drawn",
               [&] { return drawn.insert(all.execute(randomkey()).value()).second && drawn.size() == 3; });
}

TEST_F(whole_results, are_refused_in_a_session_or_a_transaction) {
    session one = all.new_session();
    for (const auto& each :
         {raw("FLUSHALL"), raw("DBSIZE"), raw("ACL", "DELUSER", "eve"), raw("SCAN", 0), raw("PUBSUB", "NUMPAT")}) {
        EXPECT_EQ(one.try_execute(each).error(), errc::invalid_argument);
        transaction alone;
        alone.add(each);
        EXPECT_EQ(all.try_execute(alone).error(), errc::invalid_argument);
        EXPECT_FALSE(client{plain(servers.primary_of("a"))}.try_execute(alone));
    }
    one.execute(get("a"));
    EXPECT_TRUE(one.try_execute(raw("SCAN", 0))) << "the key has chosen the node";
}

TEST_F(whole_results, of_a_change_of_users_name_the_node_that_has_failed) {
    const endpoint down = servers.replicas_of("a").front();
    servers.kill(down);
    const auto is_named = AllOf(HasSubstr(down.text()), HasSubstr("target"), HasSubstr("CLUSTER FORGET"));
    const auto is_unlisted = [&] {
        const error why = all.try_execute(acl_deluser("eve").within(2s)).error();
        EXPECT_EQ(why, errc::partly_failed);
        EXPECT_THAT(why.text(), is_named);
        return !all.find_node(down);
    };
    poll_until("the replica to count as failed", is_unlisted, 60s);
    EXPECT_TRUE(is_unlisted());
    std::vector<endpoint> failed;
    for (const auto& [node, reply] : all.execute_each(acl_deluser("eve"), on_all_nodes())) {
        if (!reply) failed.push_back(node);
    }
    EXPECT_THAT(failed, ElementsAre(down));
    EXPECT_TRUE(all.try_execute(acl_deluser("eve"), on_all_primaries()));
    EXPECT_TRUE(all.try_execute(script_load("return 1")));
    EXPECT_THAT(all.execute(pubsub_numsub("news")), Contains(Pair("news", 0)));
}

// The key goes from a primary that has not yet run FLUSHALL to one that has.
TEST_F(whole_results, of_flushall_fail_if_a_key_has_escaped) {
    all.execute(set("a", 1));
    const endpoint from = servers.primary_of("a");
    const endpoint to = servers.primary_of("b");
    client source = only(from);
    client destination = only(to);
    const auto id_of = [](client& node) { return node.execute(raw<std::string>("CLUSTER", "MYID")); };
    destination.execute(raw("CLUSTER", "SETSLOT", key_slot("a"), "IMPORTING", id_of(source)));
    source.execute(raw("CLUSTER", "SETSLOT", key_slot("a"), "MIGRATING", id_of(destination)));
    EXPECT_TRUE(all.try_execute(flushall())) << "an open slot alone does no harm";

    all.execute(set("b", 1));
    session importer = destination.new_session();
    source.execute(raw("CLIENT", "PAUSE", 60'000, "WRITE"));
    async_cluster flusher{settings};
    auto flushed = flusher.try_execute(flushall().within(60s), boost::asio::use_future);
    poll_until("the destination to be empty", [&] { return destination.execute(dbsize()) == 0; });
    importer.execute(raw("ASKING"));
    importer.execute(set("a", 1));
    source.execute(client_unpause());
    const error why = flushed.get().error();
    EXPECT_EQ(why, errc::partly_failed);
    EXPECT_THAT(why.text(), HasSubstr("slot " + std::to_string(key_slot("a"))));
    EXPECT_TRUE(all.try_execute(flushall()));
    for (client* node : {&source, &destination}) node->execute(raw("CLUSTER", "SETSLOT", key_slot("a"), "STABLE"));
}

}  // namespace
}  // namespace valkeyxx::testing::whole_results_test
