// Whether enough followers confirm a write, also after a failure, and whether the next primary is one of them.
#include <algorithm>

#include "cli/doctor/rules/promise_rules.hpp"
#include "cli/doctor/rules/promotion.hpp"

namespace valkeyxx::cli::doctor {

namespace {

template <class Test>
std::size_t count_followers(const shard_case& at, Test test) {
    return static_cast<std::size_t>(std::ranges::count_if(at.followers, test));
}

std::string or_wait_for(const shard_case& at, std::size_t confirmations) {
    return "Or set " + at.made.options_for(confirmations) + " in the URL.";
}

void allow_promotion(const shard_case& at, promise_problem what, const follower& barred) {
    if (!barred.is_examined()) return;
    if (barred.who->never_promoted) {
        at.add_step(what, *barred.who->node, {"CONFIG", "SET", "cluster-replica-no-failover", "no"});
    } else if (barred.who->info().text("slave_priority") == "0") {
        const auto first = first_in_line(at.followers, at.plan.kind);
        at.add_step(what, *barred.who->node,
                    {"CONFIG", "SET", "replica-priority", first.empty() ? "100" : whole(first.front()->priority)});
    }
}

void judge_unconfirmed(const shard_case& at) {
    constexpr auto what = promise_problem::not_confirmed;
    const bool has_minimum = at.made.min_replicas_acknowledging > 0;
    at.add(what, "",
           has_minimum ? "the URL has min_replicas_acknowledging, but neither repeat=exactly_once nor confirmed_by"
                       : "the URL has neither confirmed_by nor min_replicas_acknowledging");
    at.advise(what, at.followers.empty() ? "Give each primary a replica, and set confirmed_by=1 in the URL."
                                         : "Set confirmed_by=" + std::to_string(at.followers.size()) + " in the URL.");
    at.outlook.loss.raise(possible::yes, has_minimum ? "only calls with exactly_once() wait for a replica"
                                                     : "no write waits for a replica");
}

void judge_count(const shard_case& at) {
    const std::size_t needed = at.made.most_confirmations();
    const std::size_t working = count_followers(at, [](const follower& one) { return one.confirms; });
    // Of a replica that runs but does not answer, nobody knows whether it confirms.
    const std::size_t doubtful = count_followers(at, [](const follower& one) {
        return !one.confirms && !one.is_examined() && (!one.who->is_down() || one.who->is_heard());
    });
    // Only those that the cluster or the sentinels know turn to the next primary.
    const std::size_t outsiders =
        count_followers(at, [](const follower& one) { return one.confirms && !one.is_examined() && !one.bar.empty(); });
    const std::string waits = "writes wait for " + counted(needed, "replica");
    if (working + doubtful < needed) {
        constexpr auto what = promise_problem::cannot_confirm;
        at.add(what, at.outlook.primary, "has " + counted(working, "working replica") + ", and " + waits);
        at.advise(what, at.followers.size() >= needed ? "Bring back the replicas that are down or have no link."
                                                      : "Give each primary " + counted(needed, "replica") + ".");
        if (!at.followers.empty() && at.followers.size() < needed)
            at.advise(what, or_wait_for(at, at.followers.size()));
        at.outlook.stop.raise(possible::yes, "they fail already, since " + waits);
    } else if (at.plan.kind == deployment_kind::single_server) {
        at.outlook.stop.raise(possible::yes, "nothing replaces the primary of a single server");
    } else if (needed > 0 && working + doubtful - outsiders <= needed) {
        at.outlook.stop.raise(possible::yes, "until it is back, since " + waits +
                                                 ". To keep writing, the shard needs " +
                                                 counted(needed + 1, "working replica"));
    }
}

// A confirmed write is on any N followers. It is safe if each such choice includes one that is first in line.
void judge_successor(const shard_case& at, const std::vector<const follower*>& first) {
    const std::size_t fewest = at.made.fewest_confirmations();
    const std::size_t barred =
        count_followers(at, [](const follower& one) { return one.confirms && !one.bar.empty(); });
    const auto is_second = [&first](const follower& one) {
        return one.is_examined() && one.bar.empty() && one.priority > first.front()->priority;
    };
    const std::size_t second = count_followers(at, [&](const follower& one) { return one.confirms && is_second(one); });
    if (barred >= fewest) {
        constexpr auto what = promise_problem::follower_barred;
        for (const follower& one : at.followers) {
            if (!one.confirms || one.bar.empty()) continue;
            at.add(what, one.name, one.bar);
            allow_promotion(at, what, one);
        }
        at.advise(what, or_wait_for(at, barred + 1));
        at.outlook.loss.raise(possible::yes, "followers that cannot be promoted are enough to confirm a write");
    }
    if (second > 0 && barred + second >= fewest) {
        constexpr auto what = promise_problem::priorities_differ;
        const std::string best = whole(first.front()->priority);
        for (const follower& one : at.followers) {
            if (!is_second(one)) continue;
            at.add(what, one.name,
                   "has replica-priority " + whole(one.priority) + ", and " + first.front()->name + " has " + best);
            at.add_step(what, *one.who->node, {"CONFIG", "SET", "replica-priority", best});
        }
        // It is a replica after the next failover.
        if (const examined_node& primary = *at.one.primary.node; primary.settings.text("replica-priority") != best)
            at.add_step(what, primary, {"CONFIG", "SET", "replica-priority", best});
        at.outlook.loss.raise(possible::yes, "the replica that the sentinels prefer need not have confirmed a write");
    }
}

// The highest offset wins, even if it counts the writes of another primary.
void judge_unsynced(const shard_case& at, const std::vector<const follower*>& first) {
    for (const follower* one : first) {
        const auto beats_it = [one](const follower* other) {
            return !other->is_unsynced && other->offset() > one->offset();
        };
        if (std::ranges::any_of(first, beats_it)) continue;
        if (one->is_unsynced) {
            at.add(
                promise_problem::replica_unsynced, one->name,
                "has " + whole(one->who->node->keys()) + " keys, and has not synchronized with " + at.outlook.primary);
            at.outlook.loss.raise(possible::yes, "a replica that has never synchronized would be promoted");
        } else if (one->may_be_foreign) {
            at.not_checked("the data of a replica", one->name,
                           "it has no link, and its INFO or that of its primary lacks master_replid", at.outlook.loss);
        }
    }
}

void judge_voters(const shard_case& at) {
    constexpr auto what = promise_problem::no_failover;
    const bool in_cluster = at.plan.kind == deployment_kind::cluster;
    const auto votes = static_cast<std::size_t>(std::ranges::count_if(at.plan.voters(), [&at](const member& one) {
        if (one.name() == at.outlook.primary) return false;
        return one.is_down() ? one.is_heard() : !one.node->watched.is_unknown;
    }));
    if (votes >= at.plan.votes_needed()) return;
    at.add(
        what, at.outlook.primary,
        "its failover needs " + counted(at.plan.votes_needed(), "vote") + ", and would get " + std::to_string(votes));
    at.advise(what, in_cluster ? "A cluster needs at least three primaries with slots, all of which run."
                               : "Start the sentinels that are down, and see the finding sentinel_quorum.");
    at.outlook.stop.raise(possible::yes, "a failover would get too few votes");
}

void judge_refusals(const shard_case& at) {
    constexpr auto what = promise_problem::no_failover;
    for (const examined_node* node : at.plan.nodes) {
        if (const auto why = node->unanswered.find(subject_of_sentinel_rights); why != node->unanswered.end())
            at.not_checked(why->first, node->name(), why->second, at.outlook.stop);
        for (const refused_command& refused : node->refused_to_sentinels) {
            if (refused.user.empty()) {  // sentinels do not show whether they know its new name
                at.not_checked("the failover", node->name(), refusal_phrase(refused), at.outlook.stop);
                continue;
            }
            at.add(what, node->name(), refusal_phrase(refused));
            at.advise(what, "Run the steps of the findings promotion_refused and vote_refused.");
            at.outlook.stop.raise(possible::yes, "the sentinels lack rights for a failover");
        }
    }
}

void judge_failover(const shard_case& at, const std::vector<const follower*>& first) {
    constexpr auto what = promise_problem::no_failover;
    judge_voters(at);
    judge_refusals(at);
    const auto may_be_successor = [](const follower& one) { return !one.is_examined() && one.bar.empty(); };
    if (!first.empty() || std::ranges::any_of(at.followers, may_be_successor)) return;
    at.add(what, at.outlook.primary, "has no replica that can be promoted");
    at.advise(what, "Give it a synchronized replica, and let that be promoted, also in its configuration file.");
    for (const follower& one : at.followers) allow_promotion(at, what, one);
    at.outlook.stop.raise(possible::yes, "no replica can be promoted");
}

}  // namespace

void judge_followers(const shard_case& at) {
    const std::size_t fewest = at.made.fewest_confirmations();
    const auto first = first_in_line(at.followers, at.plan.kind);
    judge_count(at);
    if (fewest == 0 || (at.made.confirmed_by == 0 && !at.made.is_exactly_once)) judge_unconfirmed(at);
    if (at.plan.kind == deployment_kind::single_server) {
        if (fewest < at.followers.size())
            at.outlook.loss.raise(possible::no, "if you promote a replica, take the one with the highest offset");
    } else {
        judge_failover(at, first);
        if (fewest > 0 && !first.empty()) {
            judge_successor(at, first);
            judge_unsynced(at, first);
        }
    }
    if (fewest > 0 && fewest < at.followers.size()) {
        at.outlook.partition_loss.raise(possible::yes, "a write needs only " + std::to_string(fewest) + " of the " +
                                                           std::to_string(at.followers.size()) +
                                                           " replicas. To prevent that, set " +
                                                           at.made.options_for(at.followers.size()));
    }
}

}  // namespace valkeyxx::cli::doctor
