// How to replace a primary that is down, without losing what another node still has.
#include <algorithm>
#include <string>
#include <vector>

#include "cli/doctor/advice/advice.hpp"
#include "cli/doctor/rules/promotion.hpp"
#include "cli/doctor/rules/step.hpp"

namespace valkeyxx::cli::doctor {

namespace {

constexpr auto outage = finding_kind::primary_unavailable;

// Offsets say nothing about which is newer once a replica has been promoted by hand, and another had gone further.
std::string diverged_replicas(const shard& one) {
    for (const member& promoted : one.replicas) {
        const fields& own = promoted.info();
        if (own.text("role") != "master" || promoted.node->keys() == 0) continue;
        for (const member& other : one.replicas) {
            const auto history = other.info().text("master_replid");
            if (history.empty() || history == own.text("master_replid") || other.node->keys() == 0) continue;
            if (history == own.text("master_replid2") &&
                other.info().number("master_repl_offset") < own.number("second_repl_offset"))
                continue;
            return "A failover loses data: " + promoted.name() + " is a primary already, and it and " + other.name() +
                   " may each have writes that the other lacks. First copy what you need to one of them, and let the "
                   "other follow it.";
        }
    }
    return "";
}

// Empty if a replica may take over.
std::string reason_to_wait(const shard& one, const member* newest) {
    const member& primary = one.primary;
    const contact state = primary.node == nullptr ? contact::unreachable : primary.node->state;
    if ((state != contact::unreachable && state != contact::silent) || primary.is_heard() ||
        (primary.node != nullptr && primary.node->expects_tls)) {
        return primary.name() +
               " has the newest data, and seems to run: mend the cause above. If it has just failed, run doctor again "
               "when the others have noticed.";
    }
    for (const member& replica : one.replicas) {
        if (replica.node == nullptr || replica.node->state == contact::unreachable ||
            replica.node->state == contact::silent)
            continue;
        if (replica.is_down() || !replica.info().has("role"))
            return "A failover could lose data: " + replica.name() +
                   " may have the newest, but does not tell now. Mend that first, and run doctor again.";
    }
    if (auto diverged = diverged_replicas(one); !diverged.empty()) return diverged;
    const std::string start =
        "Start " + primary.name() + " with its files, which have the newest data, or with a backup.";
    if (newest == nullptr) return start + " If it starts empty, its replicas lose their data when they connect.";
    // Servers before version 7 count from 1970 if the link has never been up.
    const double down = newest->info().number("master_link_down_since_seconds");
    const bool was_linked = down >= 0 && down <= newest->info().number("uptime_in_seconds") + 1;
    if (newest->node->keys() > 0 || was_linked) return "";
    return "Do not promote " + newest->name() + ": it is empty, and all keys would be lost. " + start;
}

// A primary gives no vote for slots that it assigns to a node with a newer epoch.
bool would_vote(const member& voter, const shard& one) {
    if (voter.is_down()) return voter.is_heard();
    const listed_node* failed = line_of(*voter.node, one.primary.id);
    return failed == nullptr || std::ranges::none_of(voter.node->view, [&](const listed_node& line) {
               return line.epoch > failed->epoch && (slots_of(line) & one.slots).any();
           });
}

void promote_in_cluster(const member& newest, const shard& one, const layout& plan, diagnosis& found) {
    const auto votes =
        std::ranges::count_if(plan.voters(), [&one](const member& voter) { return would_vote(voter, one); });
    const bool can_elect = static_cast<std::size_t>(votes) >= plan.votes_needed();
    if (!can_elect)
        found.advise(outage,
                     "TAKEOVER holds no election: if the old primaries still run behind a broken network, their writes "
                     "are lost.");
    found.add_step(outage, step_at(*newest.node, {"CLUSTER", "FAILOVER", can_elect ? "FORCE" : "TAKEOVER"}));
}

// nullptr if none would promote this replica.
const examined_node* sentinel_that_promotes(const member& newest, const shard& one, const layout& plan) {
    if (!newest.node->is_replica() ||
        std::ranges::contains(newest.node->refused_to_sentinels, std::string{}, &refused_command::user) ||
        is_too_old_for_sentinels(newest, plan))
        return nullptr;
    for (const member& sentinel : plan.sentinels) {
        const listed_node* named = named_primary(*sentinel.node);
        if (named != nullptr && named->address == one.primary.address &&
            std::ranges::contains(newest.linked_from.names, sentinel.name()))
            return sentinel.node;
    }
    return nullptr;
}

// Sentinels choose by priority before they look at the data.
bool is_passed_over(const member& newest, const shard& one) {
    const double own = newest.info().number("slave_priority");
    return own == 0 || std::ranges::any_of(one.replicas, [&](const member& other) {
               const double priority = other.info().number("slave_priority");
               return priority > 0 && priority < own &&
                      other.info().number("slave_repl_offset") < newest.info().number("slave_repl_offset");
           });
}

// Sentinels often accept such a promotion by themselves, and then keep their settings.
void promote_by_hand(const member& newest, const shard& one, const layout& plan, diagnosis& found) {
    const endpoint& address = newest.address;
    found.advise(outage, "Let " + one.primary.name() + " come back only as a replica of " + newest.name() + ".");
    found.advise(outage, plan.sentinels.empty()
                             ? "Give the applications the new address."
                             : "If the sentinels do not name it within their failover-timeout, run doctor again.");
    found.add_step(outage, step_at(*newest.node, {"REPLICAOF", "NO", "ONE"}));
    for (const member& other : one.replicas) {
        if (&other != &newest && !other.is_down() && other.node->is_replica())
            found.add_step(outage, step_at(*other.node, {"REPLICAOF", address.host, std::to_string(address.port)}));
    }
    if (newest.node->is_replica()) return;
    // All first, since a sentinel that still has the old primary would spread it again.
    for (const member& sentinel : plan.sentinels) {
        if (const fields& service = sentinel.node->watched.primary; service.has("name"))
            found.add_step(outage, step_at(*sentinel.node, {"SENTINEL", "REMOVE", service.text("name")}));
    }
    for (const member& sentinel : plan.sentinels)
        add_monitor_steps(outage, *sentinel.node, address, sentinel.node->watched.primary, found);
}

bool is_failing_over(const member& sentinel) {
    return sentinel.node->watched.primary.text("flags").contains("failover_in_progress");
}

void force_failover(const examined_node& sentinel, const layout& plan, diagnosis& found) {
    for (const examined_node* node : plan.nodes) {
        if (!node->is_sentinel) grant_rights(*node, found);
    }
    for (const auto what : {finding_kind::vote_refused, finding_kind::sentinel_quorum})
        found.advise(what,
                     "First replace the primary (see primary_unavailable), then run doctor again. An election during "
                     "that step can promote a second replica, with older data.");
    found.advise(outage,
                 "SENTINEL FAILOVER holds no election: if the old primary still runs behind a broken network, its "
                 "writes are lost. If the sentinel answers NOGOODSLAVE or INPROG, run doctor again.");
    found.add_step(outage, step_at(sentinel, {"SENTINEL", "FAILOVER", sentinel.watched.primary.text("name")}));
}

}  // namespace

void advise_on_outage(const shard& one, const layout& plan, diagnosis& found) {
    const member* newest = newest_replica(one);
    if (const auto reason = reason_to_wait(one, newest); !reason.empty()) {
        found.advise(outage, reason);
        return;
    }
    found.advise(outage,
                 "A failover loses the writes that no running replica has. To keep them, start the primary instead, "
                 "but only if its files are recent: its replicas copy what it starts with, even nothing.");
    found.advise(outage, "Of the running replicas of " + one.primary.name() + ", " + newest->name() +
                             " has the newest data (" +
                             counted(static_cast<std::size_t>(std::max(0.0, newest->node->keys())), "key") + ").");
    if (plan.kind == deployment_kind::cluster) {
        promote_in_cluster(*newest, one, plan, found);
        return;
    }
    const examined_node* sentinel = sentinel_that_promotes(*newest, one, plan);
    const bool needs_priority = sentinel != nullptr && is_passed_over(*newest, one);
    if (!needs_priority && newest->node->refused_to_sentinels.empty() &&
        std::ranges::any_of(plan.sentinels, is_failing_over)) {
        found.advise(outage, "A sentinel is trying a failover now. Run doctor again in some seconds.");
    } else if (sentinel == nullptr) {
        promote_by_hand(*newest, one, plan, found);
    } else if (needs_priority) {
        found.advise(outage,
                     "Its priority keeps the sentinels from choosing it. Change that, and run doctor again. After the "
                     "failover, set it back to " +
                         newest->info().text("slave_priority") + ".");
        found.add_step(outage, step_at(*newest->node, {"CONFIG", "SET", "replica-priority", "1"}));
    } else {
        force_failover(*sentinel, plan, found);
    }
}

}  // namespace valkeyxx::cli::doctor
