#include "chaos/hanging_replica.hpp"

#include <chrono>
#include <functional>
#include <numeric>
#include <thread>

#include <valkeyxx/slot.hpp>

namespace valkeyxx::chaos {
namespace {

using namespace std::chrono_literals;

void hang(testing::valkey_server& replica, const std::vector<std::size_t>& tags, risks& unreplicated,
          const std::function<void()>& end_connections) {
    replica.pause();
    for (const auto tag : tags) unreplicated.begin(tag);
    for (int i = 0; i < 3; ++i) {
        std::this_thread::sleep_for(400ms);  // writes wait for the replica meanwhile
        if (i < 2) end_connections();
    }
    unreplicated.end_all();
    replica.resume();
}

void hang_in_shard(cluster_under_test& cluster, int shard, const std::vector<std::size_t>& tags, risks& unreplicated) {
    auto& nodes = cluster.nodes();
    auto& proxy = nodes.proxy_of(nodes.primary(shard));
    hang(nodes.replica(shard), tags, unreplicated, [&proxy] { proxy.reset_all(); });
    nodes.wait_replicated();
}

// All keys have moved, and the slot has not: each write gets ASK from a primary whose replica is well.
void hang_behind_redirect(cluster_under_test& cluster, risks& unreplicated) {
    auto& nodes = cluster.nodes();
    const auto tag = cluster.random().below(tag_count);
    const auto slot = key_slot(tag_text(tag));
    int shard = cluster.any_shard();
    if (&nodes.primary(shard) == &nodes.node_serving(slot)) shard = (shard + 1) % nodes.shards();
    auto& to = nodes.primary(shard);
    cluster.while_slots_move([&] {
        nodes.begin_migration(slot, to);
        nodes.migrate_keys(slot, to);
        hang_in_shard(cluster, shard, {tag}, unreplicated);
        nodes.finish_migration(slot, to);
    });
}

}  // namespace

std::vector<fault> hanging_replica_faults(cluster_under_test& cluster, risks& unreplicated) {
    return {
        {"a replica hangs",
         [&] {
             const int shard = cluster.any_shard();
             hang_in_shard(cluster, shard, cluster.tags_of(shard), unreplicated);
         }},
        {"a replica hangs while a slot moves to its shard", [&] { hang_behind_redirect(cluster, unreplicated); }},
    };
}

std::vector<fault> hanging_replica_faults(service_under_test& service, risks& unreplicated) {
    return {{"service: the replica hangs", [&] {
                 std::vector<std::size_t> all(tag_count);
                 std::iota(all.begin(), all.end(), std::size_t{0});
                 auto primary = service.servers().primary().admin();
                 hang(service.servers().replica(), all, unreplicated, [&] {
                     primary({"CLIENT", "KILL", "TYPE", "normal"});
                 });
                 service.heal();
             }}};
}

}  // namespace valkeyxx::chaos
