#include "chaos/lagging_replica.hpp"

#include <chrono>
#include <thread>

#include "support/stalled_replica.hpp"

#include <valkeyxx/slot.hpp>

namespace valkeyxx::chaos {
namespace {

using namespace std::chrono_literals;

// Half of the time, clients have to connect to the replica again meanwhile.
void stall_for_a_while(testing::valkey_server& replica, base::random& random) {
    const testing::stalled_replica stalled{replica};
    std::this_thread::sleep_for(std::chrono::milliseconds{random.between(300, 1500)});
    if (random.below(2) == 0) replica.admin()({"CLIENT", "KILL", "TYPE", "normal"});
    std::this_thread::sleep_for(std::chrono::milliseconds{random.between(300, 1500)});
}

// The slot itself moves afterwards: servers wait for their replicas before they accept that.
void stall_while_keys_move(cluster_under_test& cluster) {
    auto& nodes = cluster.nodes();
    const auto slot = key_slot(tag_text(cluster.random().below(tag_count)));
    int from = 0;
    while (&nodes.primary(from) != &nodes.node_serving(slot)) ++from;
    const int to = (from + 1) % nodes.shards();
    auto& target = nodes.primary(to);
    cluster.while_slots_move([&] {
        nodes.begin_migration(slot, target);
        {
            const testing::stalled_replica stalled{nodes.replica(cluster.random().below(2) == 0 ? from : to)};
            nodes.migrate_keys(slot, target);
            std::this_thread::sleep_for(cluster.between(500, 2000));
        }
        nodes.finish_migration(slot, target);
    });
}

}  // namespace

std::vector<fault> lagging_replica_faults(cluster_under_test& cluster) {
    auto& nodes = cluster.nodes();
    return {
        {"replication stalls",
         [&] {
             stall_for_a_while(nodes.replica(cluster.any_shard()), cluster.random());
             nodes.wait_replicated();
         }},
        {"replication stalls while keys move", [&] { stall_while_keys_move(cluster); }},
        {"replication stalls, and the replica is killed and comes back",
         [&] {
             auto& replica = nodes.replica(cluster.any_shard());
             testing::stall_replication(replica);
             std::this_thread::sleep_for(cluster.between(100, 1000));
             replica.restart();
             nodes.wait();
             nodes.wait_replicated();
         }},
        {"a replica is far away",
         [&] {
             auto& proxy = nodes.proxy_of(nodes.replica(cluster.any_shard()));
             proxy.set([](testing::toxics& t) { t.delay = 100ms; });
             std::this_thread::sleep_for(cluster.between(1000, 3000));
             proxy.clear();
         }},
    };
}

std::vector<fault> lagging_replica_faults(service_under_test& service) {
    return {{"service: replication stalls", [&] {
                 stall_for_a_while(service.servers().replica(), service.random());
                 service.heal();
             }}};
}

}  // namespace valkeyxx::chaos
