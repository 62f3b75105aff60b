#include "topology/left_out_nodes.hpp"

#include <set>

namespace valkeyxx::topology {

void left_out_nodes::follow(const shard_map& before, const shard_map& now) {
    if (before == now) return;
    std::set<endpoint> seen;
    for (const node_info& node : now.nodes()) seen.insert(node.address);
    const auto update = [&seen](std::vector<endpoint>& missing, const std::vector<node_info>& former) {
        for (const node_info& node : former) missing.push_back(node.address);
        std::erase_if(missing, [&seen](const endpoint& node) { return !seen.insert(node).second; });
    };
    update(new_replicas, {});
    update(replicas, before.replicas());
    update(primaries, before.primaries());
}

std::vector<endpoint> left_out_nodes::missed() const {
    std::vector<endpoint> all = replicas;
    all.append_range(primaries);
    if (unnamed != 0) all.emplace_back();
    return all;
}

std::string left_out_nodes::warning_for(std::string_view command) const {
    std::string list;
    for (const endpoint& node : missed()) {
        if (!list.empty()) list += ", ";
        list += node.host.empty() ? std::to_string(unnamed) + " of those in CLUSTER NODES" : node.text();
    }
    if (list.empty()) return list;
    return std::string{command} + " is not sent to nodes that have failed or are not in service (" + list +
           "): if they need it, repeat it when they are in the topology";
}

}  // namespace valkeyxx::topology
