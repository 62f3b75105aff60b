// How to mend the members and slots of a cluster whose primaries run.
#include <algorithm>
#include <string>
#include <vector>

#include "cli/doctor/advice/advice.hpp"
#include "cli/doctor/rules/step.hpp"

namespace valkeyxx::cli::doctor {

namespace {

constexpr int slots_per_run = 16;  // of one node; the next run of doctor has more

bool is_joined(const examined_node* node) {
    return node->state == contact::answers && node->view.size() > 1;
}

bool is_unused(const examined_node& node) {
    const listed_node* own = line_of(node, node.id);
    return own != nullptr && own->slots.empty() && own->open_slots.empty() && node.info.text("role") == "master" &&
           node.keys() == 0;
}

std::string meet_step(const examined_node& at, const examined_node& other) {
    std::vector<std::string> words{"CLUSTER", "MEET", other.address.host, std::to_string(other.address.port)};
    for (const char* setting : {"cluster-announce-bus-port", "cluster-port"}) {
        if (words.size() == 4 && other.settings.number(setting) > 0) words.push_back(other.settings.text(setting));
    }
    return step_at(at, words);
}

// A node that is not told would spread the ID again, and a replica cannot forget its primary.
void forget_gone_nodes(const layout& plan, diagnosis& found) {
    const auto members = plan.members();
    if (std::ranges::any_of(
            members, [](const member& who) { return !who.is_gone() && (who.is_down() || who.node->view.empty()); }))
        return;
    for (const member& who : members) {
        const auto leads = [&who](const shard& one) { return one.primary.id == who.id && !one.replicas.empty(); };
        if (!who.is_gone() || std::ranges::any_of(plan.shards, leads)) continue;
        auto what = who.node == nullptr ? finding_kind::node_reset : finding_kind::node_down;
        // It may have the keys, as that advice warns. valkey-cli covers no slot while a primary is unreachable.
        if (found.findings().contains(finding_kind::slots_uncovered)) what = finding_kind::slots_uncovered;
        found.advise(what, std::string{describe(what).advice});
        found.advise(what,
                     "A forgotten node takes no part in failovers. Only if it will not come back with its ID, run all "
                     "its steps within a minute; newer servers tell each other, and then answer \"Unknown node\".");
        for (const examined_node* viewer : plan.nodes) {
            if (is_joined(viewer) && line_of(*viewer, who.id) != nullptr)
                found.add_step(what, step_at(*viewer, {"CLUSTER", "FORGET", who.id}));
        }
    }
}

void introduce_nodes(const layout& plan, const examined_node& contact_node, diagnosis& found) {
    auto all = plan.nodes;
    all.insert(all.end(), plan.strangers.begin(), plan.strangers.end());
    for (const examined_node* node : all) {
        if (node->id.empty() || node->view.size() != 1 || !is_unused(*node)) continue;
        found.advise(finding_kind::node_reset, node->name() + " is empty, and can join again. Then run doctor again.");
        found.add_step(finding_kind::node_reset, meet_step(*node, contact_node));
    }
    for (const examined_node* viewer : plan.nodes) {
        const auto known = ids_known_to(*viewer);
        for (const examined_node* node : plan.nodes) {
            if (!known.contains(node->id) && is_joined(viewer) && is_joined(node))
                found.add_step(finding_kind::node_forgotten, meet_step(*viewer, *node));
        }
    }
}

void assign_spare_nodes(const layout& plan, diagnosis& found) {
    std::vector<const examined_node*> spare;
    for (const shard& one : plan.shards) {
        if (one.replicas.empty() && !one.primary.is_down() && is_unused(*one.primary.node))
            spare.push_back(one.primary.node);
    }
    const auto missing = found.findings().find(finding_kind::replica_missing);
    if (missing == found.findings().end()) return;
    for (const shard& one : plan.shards) {
        const auto names_it = [&one](const evidence& fact) {
            return std::ranges::contains(fact.nodes, one.primary.name());
        };
        if (spare.empty() || std::ranges::none_of(missing->second.facts, names_it) ||
            line_of(*spare.back(), one.primary.id) == nullptr)
            continue;
        found.advise(finding_kind::replica_missing,
                     spare.back()->name() +
                         " has neither slots nor keys. Unless it is meant for a new shard, let it follow " +
                         one.primary.name() + ".");
        found.add_step(finding_kind::replica_missing, step_at(*spare.back(), {"CLUSTER", "REPLICATE", one.primary.id}));
        spare.pop_back();
    }
}

// A server refuses to give away a slot in which it has keys.
void correct_owners(const layout& plan, const examined_node& viewer, diagnosis& found) {
    int left = slots_per_run;
    for (const shard& one : plan.shards) {
        const listed_node* line = line_of(viewer, one.primary.id);
        const slot_set wrong = line == nullptr ? slot_set{} : one.slots & ~slots_of(*line);
        for (std::size_t slot = wrong.any() ? 0 : slot_count; slot < slot_count && left > 0; ++slot) {
            if (!wrong[slot]) continue;
            found.add_step(finding_kind::slots_disagree,
                           step_at(viewer, {"CLUSTER", "SETSLOT", std::to_string(slot), "NODE", one.primary.id}));
            --left;
        }
    }
}

// valkey-cli completes an open move. Its --cluster-search-multiple-owners can leave the keys apart.
void reopen_moves(const layout& plan, const examined_node& holder, diagnosis& found) {
    constexpr auto what = finding_kind::keys_stranded;
    if (found.findings().contains(finding_kind::slots_open)) return;
    int left = slots_per_run;
    for (const auto& stranded : holder.stranded_keys) {
        const auto owner =
            std::ranges::find_if(plan.shards, [&](const shard& one) { return one.slots[stranded.first]; });
        if (owner == plan.shards.end() || left-- <= 0) continue;
        const auto slot = std::to_string(stranded.first);
        found.advise(what, std::string{describe(what).advice});
        found.advise(what,
                     "The owner has the newest data. Begin the move to the other node again, and run doctor again to "
                     "complete it.");
        found.add_step(what, step_at(holder, {"CLUSTER", "SETSLOT", slot, "IMPORTING", owner->primary.id}));
        found.add_step(what, step_at(*owner->primary.node, {"CLUSTER", "SETSLOT", slot, "MIGRATING", holder.id}));
    }
}

// The slots that move may hold all keys of their owners.
std::vector<member> receivers_without_room(const layout& plan, std::size_t mean_slots) {
    double may_move = 0;
    for (const shard& one : plan.shards) {
        if (one.slots.count() > mean_slots) may_move += one.primary.info().number("used_memory");
    }
    std::vector<member> small;
    for (const shard& one : plan.shards) {
        const fields& info = one.primary.info();
        const double limit = info.number("maxmemory");
        if (one.slots.any() && one.slots.count() < mean_slots && limit > 0 &&
            info.number("used_memory") + may_move > limit)
            small.push_back(one.primary);
    }
    return small;
}

void even_out_slots(const layout& plan, const examined_node& contact_node, diagnosis& found) {
    const std::size_t mean = slot_count / std::max<std::size_t>(plan.voters().size(), 1);
    if (const auto small = receivers_without_room(plan, mean); !small.empty()) {
        found.advise(
            finding_kind::uneven_shards,
            "Moving slots can lose data: " + names_of(small) +
                " could reach maxmemory, and then evict keys or refuse them. First make sure that the keys fit.");
        found.advise(finding_kind::uneven_shards, std::string{describe(finding_kind::uneven_shards).advice});
        return;
    }
    const auto has_too_many = [mean](const shard& one) { return one.slots.count() > mean + (mean / 2); };
    if (found.worst() != severity::critical && !found.findings().contains(finding_kind::keys_stranded) &&
        std::ranges::any_of(plan.shards, has_too_many))
        found.add_step(finding_kind::uneven_shards, cluster_step_at(contact_node, "rebalance"));
}

}  // namespace

void advise_on_cluster(const layout& plan, diagnosis& found) {
    const auto joined = std::ranges::find_if(plan.nodes, is_joined);
    if (joined == plan.nodes.end()) return;
    forget_gone_nodes(plan, found);
    introduce_nodes(plan, **joined, found);
    assign_spare_nodes(plan, found);
    for (const examined_node* viewer : plan.nodes) {
        if (is_joined(viewer) && !viewer->is_replica()) correct_owners(plan, *viewer, found);
        reopen_moves(plan, *viewer, found);
    }
    const std::string fix = cluster_step_at(**joined, "fix");
    found.add_step(finding_kind::slots_uncovered, fix);
    found.add_step(finding_kind::slots_open, fix);
    even_out_slots(plan, **joined, found);
}

}  // namespace valkeyxx::cli::doctor
