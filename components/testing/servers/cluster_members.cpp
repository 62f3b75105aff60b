// Nodes that join a running cluster, and leave it again.
#include <chrono>
#include <stdexcept>
#include <string>
#include <vector>

#include "testing/servers/cluster.hpp"

#include <valkeyxx/testing/poll.hpp>

namespace valkeyxx::testing {

valkey_server& valkey_cluster::add_shard() {
    const int shard = options_.shards++;
    const auto first = nodes_.size();
    for (int i = 0; i <= options_.replicas; ++i) add_node(shard, {});
    introduce_from(first);
    for (auto i = first + 1; i < nodes_.size(); ++i) follow(nodes_[i], nodes_[first]);
    wait();
    return nodes_[first].server;
}

valkey_server& valkey_cluster::add_replica(int shard) {
    const auto& its_primary = entry_of(primary(shard));
    add_node(shard, {});
    introduce_from(nodes_.size() - 1);
    follow(nodes_.back(), its_primary);
    wait();
    return nodes_.back().server;
}

void valkey_cluster::remove_last_shard() {
    const int shard = shards() - 1;
    if (!parse_nodes(primary(shard).admin()({"CLUSTER", "NODES"})).myself().slots.empty()) {
        throw std::logic_error("the shard still serves slots");
    }
    auto first = nodes_.size();
    while (nodes_[first - 1].shard == shard) --first;
    --options_.shards;
    remove_from(first);
}

void valkey_cluster::remove_last_replica() {
    if (nodes_.back().server.role() != "replica") throw std::logic_error("the last node is not a replica");
    remove_from(nodes_.size() - 1);
}

void valkey_cluster::introduce_from(std::size_t first) {
    for (auto i = first; i < nodes_.size(); ++i) {
        nodes_[i].server.wait();
        nodes_[i].id = nodes_[i].server.admin()({"CLUSTER", "MYID"});
    }
    // Once more if it takes long: a node gives up a greeting that is not answered within node_timeout.
    std::chrono::steady_clock::time_point again{};
    poll_until(
        "new cluster nodes to meet the others",
        [&] {
            if (all_met()) return true;
            if (std::chrono::steady_clock::now() >= again) {
                meet();
                again = std::chrono::steady_clock::now() + stretched(std::chrono::seconds{5});
            }
            return false;
        },
        std::chrono::seconds{30});
}

void valkey_cluster::follow(cluster_node& replica, const cluster_node& primary) {
    poll_until("CLUSTER REPLICATE", [&] {
        return replica.server.admin()({"CLUSTER", "REPLICATE", primary.id}) == "OK";
    });
}

// They end first: a node that runs would greet the others again.
void valkey_cluster::remove_from(std::size_t first) {
    std::vector<std::string> gone;
    while (nodes_.size() > first) {
        gone.push_back(nodes_.back().id);
        nodes_.pop_back();
    }
    poll_until(
        "cluster nodes to forget those that have left",
        [&] {
            for (auto& one : nodes_) {
                auto admin = one.server.admin();
                // An error, if another node has told it to forget that one.
                for (const auto& id : gone) admin.call({"CLUSTER", "FORGET", id});
            }
            return all_met();
        },
        std::chrono::seconds{30});
    wait();
}

}  // namespace valkeyxx::testing
