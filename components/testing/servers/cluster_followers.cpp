#include "testing/servers/cluster_followers.hpp"

#include <chrono>
#include <string>

#include <valkeyxx/testing/poll.hpp>

namespace valkeyxx::testing {
namespace {

// Returns whether it did already.
bool make_follow(const valkey_server& node, const std::string& primary_id) {
    auto connection = node.admin();
    const nodes_line self = parse_nodes(connection({"CLUSTER", "NODES"})).myself();
    if (self.primary_id == primary_id) return true;
    if (!self.slots.empty()) return false;  // it has not heard of the failover yet
    if (self.is_primary()) connection({"FLUSHALL"});
    connection({"CLUSTER", "REPLICATE", primary_id});
    return false;
}

}  // namespace

void make_all_follow(valkey_cluster& nodes, int shard) {
    const auto all_follow = [&] {
        const valkey_server& primary = nodes.primary(shard);
        for (int i = 0; i < nodes.size(); ++i) {
            valkey_server& one = nodes.node(i);
            if (nodes.shard_of(one) != shard || &one == &primary || !one.is_answering()) continue;
            if (!make_follow(one, nodes.id_of(primary))) return false;
        }
        return true;
    };
    poll_until("the nodes of a shard to follow their primary", all_follow, std::chrono::seconds{60});
}

}  // namespace valkeyxx::testing
