#include "cli/doctor/rules/layout.hpp"

#include <algorithm>
#include <functional>

namespace valkeyxx::cli::doctor {

namespace {

const examined_node* node_at(const examination& exam, const endpoint& address) {
    const auto found = std::ranges::find(exam.nodes, address, &examined_node::address);
    return found == exam.nodes.end() ? nullptr : &*found;
}

// Of several addresses of a server, the one that it announces or that others name.
std::vector<const examined_node*> distinct_servers(const examination& exam) {
    std::vector<const examined_node*> servers;
    std::map<std::string, std::size_t> positions;
    for (const examined_node& node : exam.nodes) {
        const auto identity = node.id + node.info.text("run_id");
        const auto [known, is_new] = positions.emplace(identity.empty() ? node.name() : identity, servers.size());
        const listed_node* own = node.id.empty() ? nullptr : line_of(node, node.id);
        if (is_new) {
            servers.push_back(&node);
        } else if (own != nullptr ? own->address == node.address : !node.is_seed) {
            servers[known->second] = &node;
        }
    }
    return servers;
}

void note_opinion(member& about, const examined_node& viewer, const listed_node& line) {
    const bool suspects = line.has_flag("fail") || line.has_flag("fail?") || line.has_flag("s_down");
    if (suspects) about.suspected_by.add(viewer);
    (suspects || !line.is_connected || line.has_flag("disconnected") ? about.lost_by : about.linked_from).add(viewer);
}

// The cluster is that of the first node that knows others, with all nodes that share an ID with it.
void set_strangers_apart(layout& plan) {
    auto first = std::ranges::find_if(plan.nodes, [](const auto* n) { return !n->id.empty() && n->view.size() > 1; });
    if (first == plan.nodes.end())
        first = std::ranges::find_if(plan.nodes, [](const auto* n) { return !n->id.empty(); });
    if (first == plan.nodes.end()) return;
    std::unordered_set<std::string_view> ids{(*first)->id};
    const auto belongs = [&ids](const examined_node* node) {
        return std::ranges::any_of(node->view, [&ids](const listed_node& line) { return ids.contains(line.id); });
    };
    for (std::size_t known = 0; known != ids.size();) {
        known = ids.size();
        for (const examined_node* node : plan.nodes) {
            if (!belongs(node)) continue;
            for (const listed_node& line : node->view) ids.insert(line.id);
        }
    }
    const auto is_stranger = [&](const examined_node* node) {
        return node->id.empty() ? node->info.text("cluster_enabled") == "0" : !belongs(node);
    };
    std::ranges::copy_if(plan.nodes, std::back_inserter(plan.strangers), is_stranger);
    std::erase_if(plan.nodes, is_stranger);
}

// The nodes of the URL come first, and only their views have the host names that clients are told. If they tell
// different addresses, a wrong one matters most.
void note_address(member& about, const examined_node& viewer, const listed_node& line, const examination& exam) {
    if (about.at_address != nullptr &&
        (!viewer.is_seed || about.at_address->id != line.id || line.address.host.empty()))
        return;
    about.address = line.address;
    about.at_address = node_at(exam, line.address);
}

struct described_member {
    member who{};
    const listed_node* line = nullptr;  // its own, or else the newest
};

std::map<std::string, described_member> cluster_members(const examination& exam, const layout& plan) {
    std::map<std::string, described_member> all;
    for (const examined_node* viewer : plan.nodes) {
        const std::unordered_set<std::string_view> callers(viewer->callers.begin(), viewer->callers.end());
        for (const listed_node& line : viewer->view) {
            if (line.has_flag("handshake") || line.id.empty()) continue;
            auto& [who, best] = all[line.id];
            note_address(who, *viewer, line, exam);
            if (line.id == viewer->id) {
                who.node = viewer;
                best = &line;
                continue;
            }
            note_opinion(who, *viewer, line);
            who.calls_others = who.calls_others || callers.contains(line.id);
            if (who.node == nullptr && (best == nullptr || line.epoch > best->epoch)) best = &line;
        }
    }
    for (auto& [id, one] : all) {
        member& who = one.who;
        who.id = id;
        who.never_promoted = one.line->has_flag("nofailover");
        const bool may_be_it = who.at_address != nullptr && who.at_address->id.empty() &&
                               !std::ranges::contains(plan.strangers, who.at_address);
        if (who.node == nullptr && may_be_it) who.node = who.at_address;
    }
    return all;
}

void find_cluster(const examination& exam, layout& plan) {
    set_strangers_apart(plan);
    const auto all = cluster_members(exam, plan);
    std::multimap<std::int64_t, const described_member*, std::greater<>> newest_first;
    for (const auto& [id, one] : all) {
        if (one.line->role == node_role::primary) newest_first.emplace(one.line->epoch, &one);
    }
    slot_set taken;
    for (const auto& [epoch, one] : newest_first) {
        const slot_set own = slots_of(*one->line) & ~taken;
        taken |= own;
        plan.shards.push_back({.primary = one->who, .slots = own, .has_keys = own.any()});
    }
    for (const auto& [id, one] : all) {
        if (one.line->role == node_role::primary) continue;
        const auto its =
            std::ranges::find(plan.shards, one.line->primary_id, [](const shard& s) { return s.primary.id; });
        if (its != plan.shards.end()) {
            its->replicas.push_back(one.who);
        } else {
            plan.shards.push_back({.primary = one.who, .has_keys = false});
        }
    }
    std::ranges::sort(plan.shards, {}, [](const shard& s) { return s.primary.address; });
}

// From lines such as "slave0:ip=10.0.0.2,port=6379,state=online,offset=7,lag=0". Replicas report once a second.
bool hears_replica_at(const examined_node& viewer, const endpoint& address) {
    return std::ranges::any_of(viewer.info.starting_with("slave"), [&address](const auto& line) {
        const auto replica = fields::of_list(line.second);
        return replica.text("ip") == address.host && replica.text("port") == std::to_string(address.port) &&
               replica.text("state") == "online" && replica.number("lag") <= 1;
    });
}

// With Sentinel, only the opinions of sentinels count. But they know a replica only at the address that it announces.
member member_for(const examined_node& node, const layout& plan) {
    member who{.address = node.address, .node = &node, .at_address = &node};
    for (const examined_node* viewer : plan.nodes) {
        who.acknowledges = who.acknowledges || hears_replica_at(*viewer, node.address);
        if (viewer == &node || viewer->is_sentinel != (plan.kind == deployment_kind::service)) continue;
        const auto line = std::ranges::find(viewer->view, node.address, &listed_node::address);
        const bool unlinked = viewer->info.text("master_link_status") == "down";
        if (line != viewer->view.end() && !unlinked) note_opinion(who, *viewer, *line);
    }
    return who;
}

const examined_node* primary_of_service(const examination& exam, const layout& plan) {
    std::map<endpoint, std::pair<double, int>> support;  // the epoch, then the votes
    for (const examined_node* node : plan.nodes) {
        const listed_node* named = node->is_sentinel ? named_primary(*node) : nullptr;
        if (named == nullptr) continue;
        auto& [epoch, votes] = support[named->address];
        epoch = std::max(epoch, node->watched.primary.number("config-epoch"));
        ++votes;
    }
    const auto best = std::ranges::max_element(support, {}, [](const auto& one) { return one.second; });
    return best == support.end() ? nullptr : node_at(exam, best->first);
}

const examined_node* top_of_replication(const examination& exam) {
    const auto first = std::ranges::find_if(exam.nodes, [](const examined_node& n) { return n.info.has("role"); });
    const examined_node* top = first == exam.nodes.end() ? nullptr : &*first;
    for (std::size_t steps = 0; top != nullptr && top->is_replica() && steps < exam.nodes.size(); ++steps) {
        const listed_node* named = named_primary(*top);
        top = named == nullptr ? nullptr : node_at(exam, named->address);
    }
    return top;
}

void find_one_shard(const examination& exam, layout& plan) {
    const examined_node* primary =
        plan.kind == deployment_kind::service ? primary_of_service(exam, plan) : top_of_replication(exam);
    if (primary == nullptr) return;
    shard only{.primary = member_for(*primary, plan)};
    for (const examined_node* node : plan.nodes) {
        if (node == primary || (node->info.has("run_id") && node->info.text("run_id") == primary->info.text("run_id")))
            continue;
        const member who = member_for(*node, plan);
        const bool only_in_url = node->view.empty() && who.linked_from.empty() && who.lost_by.empty();
        if (node->is_sentinel && only_in_url) continue;
        (node->is_sentinel ? plan.sentinels : only.replicas).push_back(who);
    }
    plan.shards.push_back(std::move(only));
}

}  // namespace

void witnesses::add(const examined_node& node) {
    if (node.is_sentinel || names.size() < most_shown_names) {
        names.push_back(node.name());
    } else {
        ++unnamed;
    }
}

const fields& member::info() const {
    static const fields nothing;
    return node == nullptr ? nothing : node->info;
}

bool member::is_down() const {
    if (node == nullptr) return true;
    const contact state = node->state;
    return state != contact::answers && state != contact::full && state != contact::login_refused &&
           state != contact::certificate_refused;
}

std::vector<member> layout::members() const {
    std::vector<member> all = sentinels;
    for (const shard& one : shards) {
        all.push_back(one.primary);
        all.insert(all.end(), one.replicas.begin(), one.replicas.end());
    }
    return all;
}

std::vector<member> layout::voters() const {
    std::vector<member> all = sentinels;
    for (const shard& one : shards) {
        if (one.slots.any()) all.push_back(one.primary);
    }
    return all;
}

// One sentinel whose quorum is reached begins the failover.
std::size_t layout::votes_needed() const {
    std::set<std::size_t> quorums;
    for (const member& one : sentinels) {
        if (const double quorum = one.node->watched.primary.number("quorum"); quorum > 0)
            quorums.insert(static_cast<std::size_t>(quorum));
    }
    return std::max((voters().size() / 2) + 1, quorums.empty() ? 0 : *quorums.begin());
}

layout layout_of(const examination& exam) {
    layout plan{.kind = exam.kind, .nodes = distinct_servers(exam)};
    if (exam.kind == deployment_kind::cluster) {
        find_cluster(exam, plan);
    } else {
        find_one_shard(exam, plan);
    }
    return plan;
}

slot_set slots_of(const listed_node& line) {
    slot_set slots;
    for (const slot_range& range : line.slots) {
        for (std::size_t slot = range.first; slot <= range.last && slot < slot_count; ++slot) slots.set(slot);
    }
    return slots;
}

const listed_node* line_of(const examined_node& viewer, const std::string& id) {
    const auto found = std::ranges::find(viewer.view, id, &listed_node::id);
    return found == viewer.view.end() ? nullptr : &*found;
}

std::unordered_set<std::string_view> ids_known_to(const examined_node& viewer) {
    std::unordered_set<std::string_view> ids(viewer.view.size());
    for (const listed_node& line : viewer.view) ids.insert(line.id);
    return ids;
}

const listed_node* named_primary(const examined_node& viewer) {
    const auto found = std::ranges::find(viewer.view, node_role::primary, &listed_node::role);
    return found == viewer.view.end() ? nullptr : &*found;
}

std::string names_of(std::span<const member> members) {
    std::vector<std::string> names;
    for (const member& one : members) names.push_back(one.name());
    return some_of(names);
}

}  // namespace valkeyxx::cli::doctor
