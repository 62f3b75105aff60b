// Two replies in the notation of reply_notation.hpp, each read as that of CLUSTER SLOTS and of CLUSTER NODES.
#include <cstddef>
#include <string_view>
#include <vector>

#include "features/scan/node_snapshot.hpp"
#include "fuzz/reply_notation.hpp"
#include "fuzz/target.hpp"
#include "topology/cluster_reply.hpp"

#include <valkeyxx/topology_change.hpp>

namespace valkeyxx::topology_fuzz {
namespace {

using fuzz::require;

void check_map(const shard_map& map) {
    std::size_t covered = 0;
    for (const shard_info& shard : map.shards()) {
        int previous = -1;
        for (const slot_range& range : shard.slots) {
            require(previous < range.first && range.first <= range.last && range.last < slot_count,
                    "ranges ascend within the slots");
            require(map.shard_of(range.first) == &shard && map.shard_of(range.last) == &shard, "a slot has one shard");
            covered += range.last - range.first + 1U;
            previous = range.last;
        }
    }
    require(covered == map.covered_slots() && covered <= slot_count, "no slot is counted twice");
    for (const node_info& node : map.nodes()) {
        require(!node.address.host.empty() && node.address.port != 0, "a node has an address");
        require(map.find(node.address) != nullptr, "a node is found by its address");
    }
}

void compare_maps(const shard_map& before, const shard_map& now) {
    const topology_change change = compare(before, now);
    require(before != now || change.empty(), "equal topologies have no differences");
    require(change.moved_slots() <= slot_count, "no slot moves twice");
    for (const endpoint& node : change.came) require(!before.find(node) && now.find(node), "an added node is new");
    for (const endpoint& node : change.left) require(before.find(node) && !now.find(node), "a removed node is gone");
}

void read_nodes(reply_view reply, bool from_replicas) {
    features::look_reader reader{false, from_replicas};
    if (const auto taken = reader.take(0, reply); !taken) {
        require(taken.error() == errc::unexpected_reply, "CLUSTER NODES is refused with unexpected_reply");
        return;
    }
    const features::node_snapshot look = std::move(reader).look();
    require(look.find(look.id) != nullptr, "a node knows itself");
    const auto first = look.leaving.next(0);
    if (first == slot_count) return;
    const std::string target = look.target_of(first);  // empty if two nodes have its ID
    require(target.empty() || look.leaving_to(target).has(first), "a migrating slot leaves to its target");
}

}  // namespace

void run(std::string_view input) {
    auto replies = fuzz::read_replies(input);
    if (replies.size() > 2) replies.resize(2);
    std::vector<shard_map> maps;
    for (const value& reply : replies) {
        read_nodes(reply, &reply != replies.data());
        if (const auto map = topology::read_cluster_slots(reply, "asked")) {
            check_map(*map);
            maps.push_back(*map);
        } else {
            require(map.error() == errc::no_topology, "CLUSTER SLOTS is refused with no_topology");
        }
    }
    if (maps.size() == 2) compare_maps(maps[0], maps[1]);
}

}  // namespace valkeyxx::topology_fuzz
