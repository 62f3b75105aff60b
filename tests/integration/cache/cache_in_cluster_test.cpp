// Replies that a client of a cluster keeps, while slots move and primaries are replaced.
#include <gtest/gtest.h>

#include <atomic>
#include <chrono>
#include <cstddef>
#include <optional>
#include <string>
#include <thread>
#include <type_traits>
#include <vector>

#include "integration/fixtures/clients/cache_world.hpp"
#include "integration/fixtures/servers/replicated_cluster.hpp"
#include "support/features.hpp"
#include "support/world.hpp"
#include "testing/servers/cluster.hpp"
#include "testing/servers/server.hpp"

#include <valkeyxx/testing/poll.hpp>

namespace valkeyxx::testing::cache_in_cluster_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;

valkey_cluster& nodes() {
    return world<replicated_cluster>().nodes;
}

template <class Client>
struct cache_in_cluster : ::testing::Test {
    cache_in_cluster() {
        nodes().heal();
        nodes().flush_all();
    }
    void SetUp() override { SKIP_WITHOUT("client-side caching"); }
    std::optional<std::string> read(const std::string& key) { return read_cached(client, key); }
    static admin owner_of(const std::string& key) { return nodes().node_serving(key_slot(key)).admin(); }

    Client client{caching(with_usual_timers(config_for(nodes())))};
};

using clients = ::testing::Types<cluster, async_cluster>;
TYPED_TEST_SUITE(cache_in_cluster, clients);

TYPED_TEST(cache_in_cluster, keeps_replies_of_every_node) {
    const auto keys = key_for_each_slot("cached:");
    config c = caching(with_usual_timers(config_for(nodes())));
    c.cache.max_silence = stretched(60s);  // so that none is dropped before the news of it
    TypeParam reader{c};
    for (std::size_t slot = 0; slot < keys.size(); slot += 97) {
        EXPECT_EQ(read_cached(reader, keys[slot]), std::nullopt);
    }
    for (std::size_t slot = 0; slot < keys.size(); slot += 97) {
        this->owner_of(keys[slot])({"SET", keys[slot], keys[slot]});
        wait_for_news(reader, keys[slot], keys[slot]);
    }
    EXPECT_GE(reader.cache_statistics().invalidations, 100U);
}

TYPED_TEST(cache_in_cluster, what_is_taken_apart_by_slots_is_kept_by_slot) {
    this->owner_of("a")({"SET", "a", "1"});
    this->owner_of("b")({"SET", "b", "2"});
    using all = std::vector<std::optional<std::string>>;
    const auto c = across_slots(raw<all>("MGET", "a", "b")).cached(60s);
    const auto read = [&] { return execute(this->client, c); };
    for (int i = 0; i < 10; ++i) EXPECT_EQ(read(), (all{"1", "2"}));
    EXPECT_GE(this->client.cache_statistics().hits, 10U);
    this->owner_of("b")({"SET", "b", "3"});
    poll_until("the news to arrive", [&] { return read() == all{"1", "3"}; });
}

// Whoever calls again and again has no other moment to hear of anything.
TYPED_TEST(cache_in_cluster, news_of_what_is_taken_apart_by_slots_is_taken_in_by_each_call) {
    this->owner_of("a")({"SET", "a", "1"});
    this->owner_of("b")({"SET", "b", "2"});
    config c = caching(with_usual_timers(config_for(nodes())));
    c.cache.max_silence = stretched(60s);
    TypeParam reader{c};
    using all = std::vector<std::optional<std::string>>;
    const auto both = across_slots(raw<all>("MGET", "a", "b")).cached(60s);
    const auto read = [&] { return execute(reader, both); };
    while (reader.cache_statistics().hits < 10) EXPECT_EQ(read(), (all{"1", "2"}));
    this->owner_of("b")({"SET", "b", "3"});
    const stopwatch since;
    while (read() != all{"1", "3"} && since.elapsed() < stretched(10s)) continue;
    EXPECT_EQ(read(), (all{"1", "3"}));
}

TYPED_TEST(cache_in_cluster, a_node_that_refuses_everything_confirms_nothing) {
    valkey_server& node = nodes().primary(0);
    const std::string kept = key_served_by(nodes(), node, "kept:");
    const std::string missing = key_served_by(nodes(), node, "missing:");
    const auto lost = std::to_string(key_slot(key_served_by(nodes(), node, "lost:")));
    config c = caching(with_usual_timers(config_for(nodes())));
    c.command_timeout = stretched(1s);  // after which who is refused gives up
    TypeParam hasty{c};
    node.admin()({"SET", kept, "v"});
    EXPECT_EQ(settle(hasty, kept), "v");
    node.admin()({"CLUSTER", "DELSLOTS", lost});  // CLUSTERDOWN, as its cluster has to be whole
    // Somebody asks for something that is not kept, all the time.
    std::atomic<bool> enough = false;
    std::thread misses{[&] {
        while (!enough) static_cast<void>(try_execute(hasty, get(missing).cached(60s)));
    }};
    EXPECT_NO_THROW(poll_until("what is kept not to be given any more",
                               [&] { return !try_execute(hasty, get(kept).cached(60s)); }));
    node.admin()({"CLUSTER", "ADDSLOTS", lost});
    enough = true;
    misses.join();
    poll_until("the cluster to be whole",
               [&] { return try_execute(hasty, get(kept).cached(60s)).value_or(std::nullopt) == "v"; });
}

TYPED_TEST(cache_in_cluster, a_slot_that_moves_takes_its_replies_along_absent_keys_included) {
    const std::string present = "{move}present";
    const std::string absent = "{move}absent";
    const auto slot = key_slot(present);
    this->owner_of(present)({"SET", present, "old"});
    EXPECT_EQ(settle(this->client, present), "old");
    EXPECT_EQ(settle(this->client, absent), std::nullopt);
    valkey_server& from = nodes().node_serving(slot);
    valkey_server& to = other_primary(nodes(), slot);
    nodes().move_slot(slot, to);
    to.admin()({"MSET", present, "new", absent, "new"});
    // The key that was there is told of; one command to the slot tells of its move, and then nothing of it is left.
    wait_for_news(this->client, present, "new");
    EXPECT_EQ(this->read(absent), "new");
    EXPECT_GE(this->client.cache_statistics().moved, 1U);
    nodes().move_slot(slot, from);
}

TYPED_TEST(cache_in_cluster, absence_is_not_believed_for_long_when_nothing_tells_of_a_move) {
    const std::string key = "{quiet}absent";
    const auto slot = key_slot(key);
    EXPECT_EQ(settle(this->client, key), std::nullopt);
    valkey_server& from = nodes().node_serving(slot);
    valkey_server& to = other_primary(nodes(), slot);
    nodes().begin_migration(slot, to);
    // A key that comes about in the middle of a migration comes about at the other node.
    testing::admin there = to.admin();
    there({"ASKING"});
    const auto written = std::chrono::steady_clock::now();
    there({"SET", key, "new"});
    poll_until("the absence to be doubted", [&] {
        const auto asked = std::chrono::steady_clock::now();
        if (this->read(key) == "new") return true;
        EXPECT_LE(asked - written, stretched(1s));
        return false;
    });
    // What is answered after ASK is not kept.
    const auto hits = this->client.cache_statistics().hits;
    for (int i = 0; i < 5; ++i) EXPECT_EQ(this->read(key), "new");
    EXPECT_EQ(this->client.cache_statistics().hits, hits);
    nodes().migrate_keys(slot, to);
    nodes().finish_migration(slot, to);
    EXPECT_EQ(settle(this->client, key), "new");
    nodes().move_slot(slot, from);
}

TYPED_TEST(cache_in_cluster, a_failover_takes_the_shards_replies_along) {
    // One shard for each client: nodes vote for nobody who replaces the same one again soon.
    const int shard = std::is_same_v<TypeParam, cluster> ? 1 : 2;
    const std::string key = key_served_by(nodes(), nodes().primary(shard), "fail:");
    this->owner_of(key)({"SET", key, "old"});
    this->owner_of(key)({"WAIT", "1", "1000"});
    for (const auto mode : {failover_mode::graceful, failover_mode::takeover}) {
        settle(this->client, key);
        nodes().failover(shard, mode);
        const auto now = std::to_string(static_cast<int>(mode));
        const auto written = std::chrono::steady_clock::now();
        this->owner_of(key)({"SET", key, now});
        poll_until("the new value", [&] {
            const auto asked = std::chrono::steady_clock::now();
            if (this->read(key) == now) return true;
            EXPECT_LE(asked - written, stretched(3s));
            return false;
        });
    }
}

}  // namespace
}  // namespace valkeyxx::testing::cache_in_cluster_test
