#include "features/membership/primaries_without_slots.hpp"

#include <algorithm>
#include <string>

#include "features/membership/node_flags.hpp"

#include <valkeyxx/commands/cluster_admin.hpp>

namespace valkeyxx::features {
namespace {

bool may_import(const commands::cluster_node& node) {
    const bool is_unusable = flagged(node, "fail") || flagged(node, "handshake") || flagged(node, "noaddr");
    return flagged(node, "master") && node.slots.empty() && node.port != 0 && !is_unusable;
}

// Whether the cluster tells clients host names instead of IP addresses.
bool uses_host_names(const std::vector<commands::cluster_node>& nodes, const shard_map& map) {
    if (map.shards().empty()) return false;
    const node_info& sample = map.shards().front().primary;
    return std::ranges::any_of(
        nodes, [&](const auto& node) { return node.id == sample.id && node.hostname == sample.address.host; });
}

std::size_t count_unlisted(const topology::view& reported) noexcept {
    std::size_t listed = 0;
    for (const shard_info& shard : reported.map.shards()) listed += 1 + shard.replicas.size();
    return reported.facts && reported.facts->known_nodes > listed ? reported.facts->known_nodes - listed : 0;
}

}  // namespace

bool has_unlisted_nodes(const topology::view& reported) noexcept {
    return count_unlisted(reported) != 0;
}

topology::left_out_nodes unlisted_nodes(const topology::view& reported, reply_view nodes) {
    const auto all = decode<std::vector<commands::cluster_node>>(nodes);
    if (!all || all->empty()) return {.unnamed = count_unlisted(reported)};
    topology::left_out_nodes found;
    const bool by_name = uses_host_names(*all, reported.map);
    for (const commands::cluster_node& node : *all) {
        if (node.port == 0 || flagged(node, "handshake") || reported.map.find_by_id(node.id) != nullptr) continue;
        const bool has_failed = flagged(node, "fail") || flagged(node, "fail?") || flagged(node, "noaddr");
        auto& list = flagged(node, "master") ? found.primaries : has_failed ? found.replicas : found.new_replicas;
        list.push_back({by_name && !node.hostname.empty() ? node.hostname : node.host, node.port});
    }
    return found;
}

void primaries_without_slots::take_list(reply_view nodes, const shard_map& map) {
    found_.clear();
    left_out_.clear();
    const auto all = decode<std::vector<commands::cluster_node>>(nodes);
    if (!all) return;
    const bool by_name = uses_host_names(*all, map);
    for (const commands::cluster_node& node : *all) {
        const std::string& host = by_name && !node.hostname.empty() ? node.hostname : node.host;
        if (may_import(node)) found_.push_back({.id = node.id, .address = {host, node.port}});
    }
}

void primaries_without_slots::take_migrations(reply_view nodes) {
    const auto all = decode<std::vector<commands::cluster_node>>(nodes);
    if (!all) return;
    for (const commands::cluster_node& node : *all) {
        for (const auto& [slot, target] : node.migrating) left_out_.erase(target);
    }
}

shard_map primaries_without_slots::added_to(const shard_map& map) const {
    if (found_.empty()) return map;
    std::vector<shard_info> shards{map.shards().begin(), map.shards().end()};
    for (const node_info& node : found_) {
        if (!left_out_.contains(node.id)) shards.push_back({.primary = node, .replicas = {}, .slots = {}});
    }
    return shard_map{std::move(shards)};
}

}  // namespace valkeyxx::features
