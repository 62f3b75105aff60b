// How to mend sentinels while their primary runs.
#include <algorithm>
#include <string>
#include <vector>

#include "cli/doctor/advice/advice.hpp"
#include "cli/doctor/rules/step.hpp"

namespace valkeyxx::cli::doctor {

namespace {

bool sentinel_lists(const member& sentinel, const member& who) {
    return std::ranges::contains(sentinel.node->view, who.address, &listed_node::address);
}

// After a reset, a sentinel learns of replicas and other sentinels only through the primary.
bool may_reset(const layout& plan) {
    const shard& only = plan.shards.front();
    const auto is_found_again = [](const member& replica) {
        return replica.is_gone() || replica.info().text("master_link_status") == "up";
    };
    const auto members = plan.members();
    const auto knows_all = [&members](const member& sentinel) {
        return sentinel.is_gone() || std::ranges::all_of(members, [&](const member& who) {
                   return who.is_gone() || who.node == sentinel.node || sentinel_lists(sentinel, who);
               });
    };
    return only.primary.lost_by.empty() && std::ranges::all_of(only.replicas, is_found_again) &&
           std::ranges::all_of(plan.sentinels, knows_all);
}

void reset_one_sentinel(const layout& plan, diagnosis& found) {
    constexpr auto what = finding_kind::node_down;
    auto gone = plan.members();
    std::erase_if(gone, [](const member& who) { return !who.is_gone(); });
    for (const member& sentinel : plan.sentinels) {
        if (std::ranges::none_of(gone, [&](const member& who) { return sentinel_lists(sentinel, who); })) continue;
        found.advise(what, std::string{describe(what).advice});
        if (!may_reset(plan)) {
            found.advise(what,
                         "To remove it instead, run doctor again when all sentinels know all running nodes, and these "
                         "are linked.");
            return;
        }
        found.advise(
            what, "A reset prevents a failover if the primary fails before the sentinel has found the others again; " +
                      plan.shards.front().primary.name() + " has the newest data. Only if " + names_of(gone) +
                      " will not come back, reset this one sentinel, and run doctor again for the next.");
        found.add_step(what,
                       step_at(*sentinel.node, {"SENTINEL", "RESET", sentinel.node->watched.primary.text("name")}));
        return;
    }
}

void lower_quorum(const examined_node& sentinel, const layout& plan, diagnosis& found) {
    const fields& service = sentinel.watched.primary;
    if (plan.sentinels.size() < 3 || service.number("quorum") <= static_cast<double>(plan.sentinels.size())) return;
    found.advise(finding_kind::sentinel_quorum,
                 "The quorum is above the number of sentinels. Add sentinels, or lower it.");
    found.add_step(finding_kind::sentinel_quorum, step_at(sentinel, {"SENTINEL", "SET", service.text("name"), "quorum",
                                                                     std::to_string((plan.sentinels.size() / 2) + 1)}));
}

}  // namespace

void add_monitor_steps(finding_kind what, const examined_node& sentinel, const endpoint& primary, const fields& service,
                       diagnosis& found) {
    if (!service.has("name")) return;
    const std::string name = service.text("name");
    found.advise(what,
                 "After SENTINEL MONITOR, a sentinel lacks auth-user, auth-pass, rename-command and its scripts, which "
                 "can prevent a failover. If you use them, set them at once with SENTINEL SET.");
    if (!sentinel.watched.is_unknown) found.add_step(what, step_at(sentinel, {"SENTINEL", "REMOVE", name}));
    found.add_step(what, step_at(sentinel, {"SENTINEL", "MONITOR", name, primary.host, std::to_string(primary.port),
                                            service.text("quorum")}));
    std::vector<std::string> set{"SENTINEL", "SET", name};
    for (const char* setting : {"down-after-milliseconds", "failover-timeout", "parallel-syncs"})
        set.insert(set.end(), {setting, service.text(setting)});
    found.add_step(what, step_at(sentinel, set));
}

void grant_rights(const examined_node& node, diagnosis& found) {
    for (const refused_command& refused : node.refused_to_sentinels) {
        if (refused.user.empty()) continue;
        found.add_step(node.is_sentinel ? finding_kind::vote_refused : finding_kind::promotion_refused,
                       step_at(node, {"ACL", "SETUSER", refused.user, "+" + refused.name}));
    }
}

void advise_on_sentinels(const layout& plan, diagnosis& found) {
    const member& primary = plan.shards.front().primary;
    const auto is_right = [&primary](const examined_node* node) {
        const listed_node* named = named_primary(*node);
        return node->is_sentinel && named != nullptr && named->address == primary.address;
    };
    const auto model = std::ranges::find_if(plan.nodes, is_right);
    if (model == plan.nodes.end() || primary.info().text("role") != "master") return;
    reset_one_sentinel(plan, found);
    for (const examined_node* node : plan.nodes) {
        grant_rights(*node, found);
        if (!node->is_sentinel) continue;
        lower_quorum(*node, plan, found);
        const fields& service = (*model)->watched.primary;
        if (node->watched.is_unknown) {
            add_monitor_steps(finding_kind::sentinel_blind, *node, primary.address, service, found);
        } else if (named_primary(*node) != nullptr && !is_right(node) &&
                   !found.findings().contains(finding_kind::wrong_primary)) {
            found.advise(
                finding_kind::sentinels_disagree,
                "During a failover this lasts for seconds. Otherwise let them monitor " + primary.name() + ".");
            add_monitor_steps(finding_kind::sentinels_disagree, *node, primary.address, service, found);
        }
    }
}

}  // namespace valkeyxx::cli::doctor
