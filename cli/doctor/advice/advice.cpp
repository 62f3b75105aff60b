#include "cli/doctor/advice/advice.hpp"

#include <algorithm>
#include <string>

#include "cli/doctor/rules/promotion.hpp"
#include "cli/doctor/rules/step.hpp"

namespace valkeyxx::cli::doctor {

namespace {

bool is_without_primary(const shard& one) {
    return one.has_keys && one.primary.is_down();
}

void postpone_changes(diagnosis& found) {
    using enum finding_kind;
    for (const auto what : {node_reset, node_forgotten, wrong_primary, failover_disabled, sentinels_disagree,
                            slots_uncovered, slots_disagree, slots_open, keys_stranded, uneven_shards}) {
        found.advise(what,
                     "First bring the primary back or replace it (see primary_unavailable), then run doctor again.");
    }
    found.advise(node_down,
                 "Read its log and the kernel's (out of memory?). If it runs, check the firewall. Before you start a "
                 "primary, see primary_unavailable. Do not make nodes or sentinels forget anything while a primary is "
                 "down: that can prevent its failover.");
}

void allow_failover(const shard& one, const layout& plan, diagnosis& found) {
    const member* newest = newest_replica(one);
    const auto is_barred = [&](const member& who) {
        return who.is_down() || !bar_to_promotion(who, one.primary, plan).empty();
    };
    if (newest == nullptr || !std::ranges::all_of(one.replicas, is_barred)) return;
    if (newest->never_promoted) {
        found.add_step(finding_kind::failover_disabled,
                       step_at(*newest->node, {"CONFIG", "SET", "cluster-replica-no-failover", "no"}));
    } else if (newest->info().text("slave_priority") == "0") {
        found.add_step(finding_kind::failover_disabled,
                       step_at(*newest->node, {"CONFIG", "SET", "replica-priority", "100"}));
    }
}

// It has left the stream of the primary, and has written nothing since.
bool has_only_data_of(const examined_node& stray, const examined_node& primary) {
    return stray.info.text("master_replid2") == primary.info.text("master_replid") &&
           stray.info.number("master_repl_offset") < stray.info.number("second_repl_offset");
}

void correct_roles(const shard& one, diagnosis& found) {
    constexpr auto what = finding_kind::wrong_primary;
    if (one.primary.info().text("role") != "master") return;
    const examined_node& primary = *one.primary.node;
    for (const member& who : one.replicas) {
        const fields& info = who.info();
        const bool follows_another =
            info.text("master_link_status") == "up" && info.text("master_replid") != primary.info.text("master_replid");
        if (info.text("role") != "master" && !follows_another) continue;
        const auto step = step_at(*who.node, {"REPLICAOF", primary.address.host, std::to_string(primary.address.port)});
        if (who.node->keys() == 0 || (who.node->keys() <= primary.keys() && has_only_data_of(*who.node, primary))) {
            found.advise(what, who.name() + " loses its copy (" + whole(who.node->keys()) +
                                   " keys), but no writes of its own, when it follows " + primary.name() +
                                   ", which has the newest data (" + whole(primary.keys()) + " keys).");
            found.add_step(what, step);
        } else {
            found.advise(
                what, who.name() + " loses its " + whole(who.node->keys()) + " keys when it follows " + primary.name() +
                          ", which has " + whole(primary.keys()) +
                          ". Each may have writes that the other lacks. First copy what you need; only then run: " +
                          step + " .");
        }
    }
}

}  // namespace

void add_advice(const layout& plan, diagnosis& found) {
    if (std::ranges::any_of(plan.nodes, &examined_node::expects_tls)) {
        for (const auto what : {finding_kind::node_down, finding_kind::wrong_address})
            found.advise(what,
                         "For a node that expects TLS, run doctor again with --tls, or with a URL for TLS, such as "
                         "valkeys://HOST:PORT.");
    }

    if (std::ranges::any_of(plan.shards, is_without_primary)) {
        postpone_changes(found);
        for (const shard& one : plan.shards) {
            if (is_without_primary(one)) advise_on_outage(one, plan, found);
        }
        return;
    }
    if (plan.shards.empty()) return;
    for (const shard& one : plan.shards) allow_failover(one, plan, found);
    if (plan.kind == deployment_kind::cluster) {
        advise_on_cluster(plan, found);
    } else {
        correct_roles(plan.shards.front(), found);
    }
    if (plan.kind == deployment_kind::service) advise_on_sentinels(plan, found);
}

}  // namespace valkeyxx::cli::doctor
