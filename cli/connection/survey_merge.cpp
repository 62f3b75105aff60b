#include "cli/connection/survey_merge.hpp"

#include <algorithm>
#include <set>
#include <string>
#include <tuple>
#include <unordered_map>
#include <utility>

namespace valkeyxx::cli {

namespace survey_merge_detail {
namespace {

void take_place_in_cluster(listed_node& into, const listed_node& from) {
    into.role = from.role;
    into.primary_id = from.primary_id;
    into.epoch = from.epoch;
    into.slots = from.slots;
    into.open_slots = from.open_slots;
}

void add_opinion(listed_node& into, const listed_node& told) {
    if (told.epoch > into.epoch) take_place_in_cluster(into, told);
    if (told.has_flag("myself") || !(into.has_flag("myself") || told.has_flag("fail"))) return;
    into.flags = told.flags;
    into.is_connected = told.is_connected;
}

std::optional<error> problem_of_address(const listed_node& node, const node_visits& visits) {
    const auto wrong = [](std::string why) { return error{errc::unknown_node, std::move(why)}; };
    if (node.address.host.empty()) return wrong("its address is not known");
    const auto found = visits.find(node.address);
    if (found == visits.end()) return wrong("not asked: there are too many nodes");
    const node_visit& there = found->second;
    if (there.failure || node.id.empty()) return there.failure;
    if (!there.id.empty() && there.id != node.id) return wrong("another node answers at this address: " + there.id);
    if (!there.is_in_cluster) return wrong("a server that is in no cluster answers at this address");
    return std::nullopt;
}

void attach_visit(surveyed_node& node, const node_visits& visits) {
    node.failure = problem_of_address(node.listed, visits);
    if (!node.failure) {
        node.visit = visits.at(node.listed.address);
    } else if (!node.listed.id.empty()) {
        const auto other = std::ranges::find_if(visits, [&](const auto& v) { return v.second.id == node.listed.id; });
        if (other != visits.end()) node.visit = other->second;
    }
    if (!node.visit) return;
    for (const listed_node& told : node.visit->view) {
        if (told.has_flag("myself")) take_place_in_cluster(node.listed, told);
    }
}

// As in the cluster, the claim with the highest epoch wins.
void assign_slots(std::vector<surveyed_node>& nodes) {
    std::vector<surveyed_node*> owners(slot_count);
    for (surveyed_node& node : nodes) {
        for (const slot_range range : std::exchange(node.listed.slots, {})) {
            for (auto*& owner : std::span{owners}.subspan(range.first, range.last - range.first + 1U)) {
                if (owner == nullptr || owner->listed.epoch < node.listed.epoch) owner = &node;
            }
        }
    }
    std::size_t shards = 0;
    for (std::uint16_t slot = 0; slot != slot_count; ++slot) {
        surveyed_node* const owner = owners[slot];
        if (owner == nullptr) continue;
        if (!owner->shard) owner->shard = shards++;
        if (slot == 0 || owners[slot - 1U] != owner) owner->listed.slots.push_back({.first = slot});
        owner->listed.slots.back().last = slot;
    }
}

// A primary that has failed and was replaced stays in its shard.
void join_shards(std::vector<surveyed_node>& nodes) {
    std::map<std::string, std::size_t> shard_of;
    for (const surveyed_node& node : nodes) {
        if (node.shard && !node.listed.id.empty()) shard_of.emplace(node.listed.id, *node.shard);
    }
    for (surveyed_node& node : nodes) {
        const auto join = [&](const std::string& id) {
            if (!node.shard && shard_of.contains(id)) node.shard = shard_of.at(id);
        };
        join(node.listed.primary_id);
        std::ranges::for_each(node.listed.shard_ids, join);
    }
}

void sort(std::vector<surveyed_node>& nodes) {
    std::ranges::sort(nodes, {}, [](const surveyed_node& n) {
        return std::tuple{!n.shard,         n.shard.value_or(0), n.listed.role, n.listed.slots.empty(),
                          n.listed.address, n.listed.id};
    });
}

}  // namespace
}  // namespace survey_merge_detail

std::vector<surveyed_node> merge_cluster(const node_visits& visits, std::span<const node_visit* const> sources) {
    std::vector<surveyed_node> nodes;
    std::unordered_map<std::string, std::size_t> places;
    for (const node_visit* source : sources) {
        for (const listed_node& told : source->view) {
            if (told.has_flag("handshake")) continue;  // its ID is made up
            const auto [place, is_new] = told.id.empty() ? places.try_emplace(told.address.text(), nodes.size())
                                                         : places.try_emplace(told.id, nodes.size());
            if (is_new) nodes.push_back({.listed = told});
            survey_merge_detail::add_opinion(nodes[place->second].listed, told);
        }
    }
    if (nodes.empty()) {  // for example, they are busy
        for (const node_visit* source : sources) nodes.push_back({.listed = {.address = source->address}});
    }
    for (surveyed_node& node : nodes) survey_merge_detail::attach_visit(node, visits);
    survey_merge_detail::assign_slots(nodes);
    survey_merge_detail::join_shards(nodes);
    survey_merge_detail::sort(nodes);
    return nodes;
}

std::vector<surveyed_node> merge_servers(const node_visits& visits, std::span<const listed_node> listed) {
    std::vector<surveyed_node> nodes;
    std::set<std::string> seen;  // addresses and run IDs
    for (const listed_node& told : listed) {
        if (!seen.insert(told.address.text()).second) continue;
        surveyed_node node{.listed = told};
        survey_merge_detail::attach_visit(node, visits);
        const auto run_id = node.visit && node.visit->info ? info_field(node.visit->info->text(), "run_id") : "";
        if (!run_id.empty() && !seen.emplace(run_id).second) continue;
        if (told.role != node_role::sentinel) node.shard = 0;
        nodes.push_back(std::move(node));
    }
    const auto head = std::ranges::min_element(nodes, {}, [](const surveyed_node& n) { return n.listed.role; });
    if (head != nodes.end()) head->listed.slots = {{.first = 0, .last = slot_count - 1}};
    survey_merge_detail::sort(nodes);
    return nodes;
}

}  // namespace valkeyxx::cli
