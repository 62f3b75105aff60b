// What a client asks of a cluster with many shards.
#include <deque>
#include <set>
#include <string>

#include "scenarios/support/scenario.hpp"

#include <valkeyxx/observer.hpp>
#include <valkeyxx/slot.hpp>
#include <valkeyxx/topology_refresh.hpp>

namespace valkeyxx::scenarios::large_cluster_test {
namespace {

struct large_cluster {
    static void read_everywhere(either_client& c) {
        constexpr std::size_t ranges = 250;  // of slots; several for each shard
        std::set<std::size_t> read;
        for (int i = 0; read.size() < ranges; ++i) {
            const std::string key = std::to_string(i);
            if (read.insert(key_slot(key) * ranges / slot_count).second) call(c, get(key)).value();
        }
    }
};

// The reply takes up to twice as long as the client waits for a node that is silent.
SCENARIO_FOR(large_cluster, slow_reply_to_cluster_slots_makes_no_call_fail, int milliseconds_per_packet, 20, 60, 90) {
    deployment servers{{.shards = 200, .replicas = 1}};
    async_client c{servers.settings()};
    call(c, get("b")).value();
    pass(5s);
    const int before = servers.count_of("CLUSTER SLOTS");
    servers.world().net.time_per_packet = std::chrono::milliseconds{milliseconds_per_packet};

    const auto refreshed = start(c, topology_refresh());
    std::deque<pending_text> reads;
    for (int i = 0; i < 300; ++i, pass(20ms)) reads.push_back(start(c, get("b")));
    EXPECT_EQ(ending_of(refreshed.get()), "ok");
    EXPECT_GT(refreshed.took(), 20ms * milliseconds_per_packet);
    for (const auto& read : reads) ASSERT_EQ(ending_of(read.get()), "ok");
    EXPECT_LE(servers.count_of("CLUSTER SLOTS") - before, 3);
}

SCENARIO(large_cluster, refresh_succeeds_although_a_slow_reply_in_the_handshake_comes_first) {
    deployment servers{{.shards = 200, .replicas = 1}};
    config settings = servers.settings("dynamic_seeds=no&command_timeout=20s");
    settings.seeds = {servers.primary().address()};
    async_client c{settings};
    call(c, get("b")).value();
    pass(5s);
    servers.world().net.time_per_packet = 150ms;
    servers.primary().connections.close();
    pass(10ms);
    const int before = servers.count_of("CLUSTER SLOTS");
    EXPECT_EQ(ending_of(call(c, topology_refresh())), "ok");
    EXPECT_LE(servers.count_of("CLUSTER SLOTS") - before, 3);
}

// A new connection asks for the slots if the client has not heard of the members for a while.
SCENARIO(large_cluster, slow_reply_in_a_handshake_makes_no_call_fail) {
    deployment servers{{.shards = 500, .replicas = 1}};
    async_client c{servers.settings()};
    call(c, get("b")).value();
    pass(5s);
    const int before = servers.count_of("CLUSTER SLOTS");
    servers.world().net.time_per_packet = 40ms;

    std::deque<pending_text> reads;
    for (int i = 0; i < 100; ++i) reads.push_back(start(c, get(std::to_string(i))));
    for (const auto& read : reads) ASSERT_EQ(ending_of(read.get()), "ok");
    EXPECT_EQ(servers.count_of("CLUSTER SLOTS") - before, 1);
}

SCENARIO_FOR(large_cluster, only_the_shards_that_are_read_are_checked, client_kind kind, synchronous, asynchronous) {
    deployment servers{{.shards = 40, .replicas = 1}};
    either_client c{kind, servers.settings("read_from=prefer_replica")};
    read_everywhere(c);
    const int before = servers.count_of("ROLE");
    for (int i = 0; i < 20; ++i, pass(300ms)) call(c, get("b")).value();
    EXPECT_GE(servers.count_of("ROLE") - before, 2 * 4);
    EXPECT_LE(servers.count_of("ROLE") - before, 2 * 7);
}

SCENARIO_FOR(large_cluster, replica_that_has_lost_its_primary_is_not_read_after_a_pause, client_kind kind, synchronous,
             asynchronous) {
    deployment servers{{.shards = 40, .replicas = 1}};
    either_client c{kind, servers.settings("read_from=prefer_replica")};
    read_everywhere(c);
    for (std::size_t shard = 0; shard < 40; ++shard) {
        servers.replica(shard).node().stream.unlinked_until = simulation::time_point::max();
        servers.world().nodes.replicate(servers.replica(shard).node());
    }
    pass(5s);
    const auto before = statistics_of(c).reads.replica;
    EXPECT_GT(before, 0U);
    read_everywhere(c);
    EXPECT_EQ(statistics_of(c).reads.replica, before);
}

SCENARIO(large_cluster, observer_hears_of_many_promotions_together) {
    struct listener final : observer {
        void topology_changed(const shard_map& now) override {
            ++reports;
            last = now;
        }
        int reports = 0;
        shard_map last;
    };
    constexpr std::size_t lost = 30;
    deployment servers{{.shards = 90, .replicas = 1}};
    config settings = servers.settings("auto_refresh=no");
    const auto seen = std::make_shared<listener>();
    settings.watcher = seen;
    either_client c{asynchronous, settings};
    read_everywhere(c);
    const int before = seen->reports;
    for (std::size_t shard = 0; shard < lost; ++shard) servers.primary(shard).crash();
    pass(100ms);
    for (std::size_t shard = 0; shard < lost; ++shard) servers.replica(shard).take_over();
    pass(2s);

    EXPECT_LE(seen->reports - before, 5);
    for (std::size_t shard = 0; shard < lost; ++shard) {
        const auto is_promoted = [&](const shard_info& s) {
            return s.primary.address == servers.replica(shard).address();
        };
        EXPECT_TRUE(std::ranges::any_of(seen->last.shards(), is_promoted)) << shard;
    }
}

}  // namespace
}  // namespace valkeyxx::scenarios::large_cluster_test
