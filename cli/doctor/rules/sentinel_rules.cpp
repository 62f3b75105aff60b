// Whether the sentinels see the service, agree on its primary, and could replace it.
#include <algorithm>
#include <map>

#include "cli/doctor/rules/rules.hpp"

#include "cli/doctor/rules/promotion.hpp"

namespace valkeyxx::cli::doctor {

namespace {

void check_sight(const layout& plan, diagnosis& found) {
    for (const member& who : plan.members()) {
        if (who.node->state != contact::answers || who.node->watched.is_unknown) continue;
        for (const auto& sentinel : who.lost_by.names) {
            found.add(finding_kind::sentinel_blind, severity::warning, sentinel,
                      "cannot reach " + who.name() + ", which answers this program");
        }
    }
    for (const member& sentinel : plan.sentinels) {
        const fields& service = sentinel.node->watched.primary;
        const auto running =
            std::ranges::count_if(plan.sentinels, [](const member& one) { return !one.node->view.empty(); });
        if (service.has("num-other-sentinels") &&
            service.number("num-other-sentinels") + 1 < static_cast<double>(running)) {
            found.add(finding_kind::sentinel_blind, severity::warning, sentinel.name(),
                      "knows " + service.text("num-other-sentinels") + " of the " + std::to_string(running - 1) +
                          " other sentinels");
        }
    }
}

// CKQUORUM counts a dead sentinel until down-after-milliseconds have passed.
void check_quorum(const layout& plan, const member& primary, diagnosis& found) {
    const auto usable = static_cast<std::size_t>(std::ranges::count_if(plan.sentinels, [](const member& one) {
        const bool only_hidden = one.node->state == contact::unreachable && one.is_heard();
        return (!one.is_down() || only_hidden) && !one.node->watched.is_unknown;
    }));
    const severity level = critical_if(primary.is_down());
    if (usable < plan.votes_needed()) {
        found.add(finding_kind::sentinel_quorum, level, "",
                  std::to_string(usable) + " of " + counted(plan.sentinels.size(), "sentinel") +
                      " can vote, and a failover needs " + std::to_string(plan.votes_needed()));
        return;
    }
    for (const member& one : plan.sentinels) {
        if (const auto& refusal = one.node->watched.no_quorum; !refusal.empty())
            found.add(finding_kind::sentinel_quorum, level, one.name(), refusal);
    }
}

void check_refusals(const layout& plan, const member& primary, diagnosis& found) {
    for (const examined_node* node : plan.nodes) {
        const auto what = node->is_sentinel ? finding_kind::vote_refused : finding_kind::promotion_refused;
        for (const refused_command& refused : node->refused_to_sentinels) {
            if (refused.user.empty() && !primary.is_down()) {
                found.not_checked("failover", node->name(),
                                  refusal_phrase(refused) +
                                      ". A failover fails unless each has the new name in its setting rename-command, "
                                      "which they do not show");
            } else {
                found.add(what, critical_if(primary.is_down()), node->name(), refusal_phrase(refused));
            }
        }
    }
}

void check_sentinel_ids(const layout& plan, const member& primary, diagnosis& found) {
    std::map<std::string, std::vector<std::string>> by_id;
    for (const member& one : plan.sentinels) {
        // Without a run ID, two addresses may be those of one process.
        if (one.info().has("run_id")) by_id[one.node->watched.own_id].push_back(one.name());
    }
    for (const auto& [id, names] : by_id) {
        if (id.empty() || names.size() < 2) continue;
        for (const auto& name : names)
            found.add(finding_kind::sentinel_id_shared, critical_if(primary.is_down()), name,
                      "have the same ID, " + id);
    }
}

}  // namespace

void check_sentinels(const layout& plan, diagnosis& found) {
    for (const examined_node* node : plan.nodes) {
        if (node->watched.is_unknown)
            found.add(finding_kind::sentinel_blind, critical_if(plan.shards.empty()), node->name(),
                      "monitors no service of this name");
        if (node->info.number("sentinel_tilt") > 0)
            found.add(finding_kind::sentinel_blind, severity::warning, node->name(),
                      "is in TILT mode, and takes no action");
    }
    if (plan.shards.empty()) return;
    const member& primary = plan.shards.front().primary;
    check_sight(plan, found);
    check_refusals(plan, primary, found);
    check_sentinel_ids(plan, primary, found);
    check_quorum(plan, primary, found);
    for (const member& one : plan.sentinels) {
        if (const listed_node* named = named_primary(*one.node);
            named != nullptr && named->address != primary.address) {
            found.add(finding_kind::sentinels_disagree, severity::critical, one.name(),
                      "names " + named->address.text() + ", while others name " + primary.name());
        }
    }
}

}  // namespace valkeyxx::cli::doctor
