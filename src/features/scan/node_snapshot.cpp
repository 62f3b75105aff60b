#include "features/scan/node_snapshot.hpp"

#include <algorithm>
#include <array>

#include "features/membership/node_flags.hpp"
#include "topology/node_facts.hpp"

#include <valkeyxx/command_id.hpp>

namespace valkeyxx::features {
namespace {

using commands::cluster_node;

scan_order order_of(const topology::server_facts& server) {
    if (!server.valkey || server.major < 8) return scan_order::mixed;
    const bool has_clusterscan = server.major > 9 || (server.major == 9 && server.minor >= 1);
    return has_clusterscan ? scan_order::tagged : scan_order::by_slot;
}

error not_understood(const char* what) {
    return error{
        {.code = errc::unexpected_reply, .text = std::string{what} + " is invalid", .executed = executed::yes}};
}

}  // namespace

std::string node_snapshot::target_of(std::uint16_t slot) const {
    if (const auto* me = find(id)) {
        for (const auto& [leaves, to] : me->migrating) {
            if (leaves == slot) return to;
        }
    }
    return {};
}

routing::slot_set node_snapshot::leaving_to(std::string_view target) const {
    routing::slot_set slots;
    if (const auto* me = find(id)) {
        for (const auto& [slot, to] : me->migrating) {
            if (slot < slot_count && to == target) slots.insert(slot);
        }
    }
    return slots;
}

const cluster_node* node_snapshot::find(std::string_view node) const {
    const auto found = std::ranges::find(nodes, node, &cluster_node::id);
    return found == nodes.end() ? nullptr : &*found;
}

routing::slot_set slots_of(const cluster_node& node) {
    routing::slot_set slots;
    for (const slot_range& r : node.slots) {
        if (r.first <= r.last && r.last < slot_count) slots.insert(r.first, r.last);
    }
    return slots;
}

std::vector<encoded_command> look_questions(bool one_server) {
    using keys = encoded_command::keys;
    constexpr std::array<std::string_view, 1> section{"server"};
    std::vector<encoded_command> questions;
    if (!one_server) {
        questions.emplace_back(command_id::cluster_nodes, std::span<const std::string_view>{}, keys::none);
        questions.emplace_back(command_id::cluster_info, std::span<const std::string_view>{}, keys::none);
    }
    questions.emplace_back(command_id::info, section, keys::none);
    return questions;
}

result<void> look_reader::take(std::size_t question, reply_view reply) {
    if (one_server_) question = 2;
    if (question == 0) return take_nodes(reply);
    if (question == 1) {
        const auto facts = topology::read_cluster_info(reply);
        if (!facts) return not_understood("the reply to CLUSTER INFO");
        look_.ready = look_.ready && facts->ok;
        return {};
    }
    const auto facts = topology::read_server_info(reply.is_string() ? reply.text() : std::string_view{});
    look_.process = facts.process;
    if (!one_server_) look_.order = order_of(facts);
    return {};
}

result<void> look_reader::take_nodes(reply_view reply) {
    auto nodes = decode<std::vector<cluster_node>>(reply);
    if (!nodes) return std::move(nodes).error();
    look_.nodes = *std::move(nodes);
    const auto found =
        std::find_if(look_.nodes.begin(), look_.nodes.end(), [](const auto& n) { return flagged(n, "myself"); });
    if (found == look_.nodes.end()) return not_understood("the reply to CLUSTER NODES without the node itself");
    const auto owner = from_replicas_ && !found->primary_id.empty()
                           ? std::find_if(look_.nodes.begin(), look_.nodes.end(),
                                          [&](const auto& n) { return n.id == found->primary_id; })
                           : found;
    if (owner == look_.nodes.end()) return not_understood("CLUSTER NODES without the node's primary");
    const cluster_node& me = *owner;
    look_.id = me.id;
    look_.epoch = static_cast<std::uint64_t>(me.config_epoch);
    look_.ready = look_.ready && flagged(me, "master");
    for (const slot_range& r : me.slots) {
        if (r.first > r.last || r.last >= slot_count)
            return not_understood("a slot range in the reply to CLUSTER NODES");
        look_.owned.insert(r.first, r.last);
    }
    for (const auto& [slot, to] : me.migrating) {
        if (slot < slot_count) look_.leaving.insert(slot);
    }
    return {};
}

std::optional<scan_node> reach(const cluster_node& node, const shard_map& map, const scan_node& told_by) {
    const auto is_it = [&node](const node_info& known) { return !node.id.empty() && known.id == node.id; };
    for (const shard_info& shard : map.shards()) {
        if (is_it(shard.primary)) return scan_node{shard.primary.address};
        const auto found = std::find_if(shard.replicas.begin(), shard.replicas.end(), is_it);
        if (found != shard.replicas.end()) return scan_node{found->address};
    }
    if (node.host.empty() || node.port == 0) return std::nullopt;
    return scan_node{{node.host, node.port}, true, told_by.at.host};
}

}  // namespace valkeyxx::features
