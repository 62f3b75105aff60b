#include "cli/doctor/rules/followers.hpp"

#include <algorithm>

#include "cli/connection/data_history.hpp"
#include "cli/doctor/rules/promotion.hpp"

namespace valkeyxx::cli::doctor {

namespace {

// From lines such as "slave0:ip=10.0.0.2,port=6379,state=online,offset=7,lag=0".
std::vector<endpoint> online_at(const fields& info) {
    std::vector<endpoint> all;
    for (const auto& line : info.starting_with("slave")) {
        const auto its = fields::of_list(line.second);
        const bool only_listens = its.number("port") == 0 && its.number("offset") == 0;  // as valkey-cli --replica
        if (its.text("state") != "online" || only_listens) continue;
        all.push_back(
            {.host = its.text("ip"), .port = static_cast<std::uint16_t>(std::clamp(its.number("port"), 0.0, 65535.0))});
    }
    return all;
}

bool follows_a_replica(const member& replica, const shard& one) {
    return std::ranges::any_of(one.replicas, [&replica](const member& other) {
        const bool is_named = replica.info().text("master_host") == other.address.host &&
                              replica.info().number("master_port") == other.address.port;
        return is_named || std::ranges::count(online_at(other.info()), replica.address) > 0;
    });
}

std::string bar_of(const member& replica, const shard& one, const layout& plan) {
    if (plan.kind == deployment_kind::single_server) return "";
    if (plan.kind == deployment_kind::service && replica.acknowledges && replica.linked_from.empty() &&
        !replica.lost_by.empty())
        return "cannot be reached by the sentinels";
    return bar_to_promotion(replica, one.primary, plan);
}

data_history history_in(const fields& info) {
    const auto offset = [&info](const char* name) {
        return static_cast<std::int64_t>(std::clamp(info.number(name), -1.0, 9e18));
    };
    return {.id = info.text("master_replid"),
            .former_id = info.text("master_replid2"),
            .offset = offset("master_repl_offset"),
            .fork_at = offset("second_repl_offset")};
}

bool has_had_no_link(const fields& info) {
    return info.number("master_link_down_since_seconds") < 0 || info.text("role") == "master";
}

follower follower_for(const member& replica, const shard& one, const layout& plan) {
    const fields& info = replica.info();
    const bool is_linked = info.text("master_link_status") == "up" && !follows_a_replica(replica, one) &&
                           info.text("master_replid") == one.primary.info().text("master_replid");
    const kinship data = kinship_of(history_in(info), history_in(one.primary.info()));
    return {.name = replica.name(),
            .who = &replica,
            .confirms = info.has("role") ? is_linked : replica.acknowledges,
            .is_unsynced = has_had_no_link(info) || data == kinship::foreign || data == kinship::overtaken,
            .may_be_foreign = data == kinship::unknown && info.text("master_link_status") != "up",
            .bar = bar_of(replica, one, plan),
            .priority = plan.kind == deployment_kind::service ? info.number("slave_priority") : 0};
}

}  // namespace

std::vector<follower> followers_of(const shard& one, const layout& plan) {
    std::vector<follower> all;
    auto unmatched = online_at(one.primary.info());
    std::size_t at_other_addresses = 0;
    for (const member& replica : one.replicas) {
        if (plan.kind == deployment_kind::single_server && follows_a_replica(replica, one)) continue;
        const follower& added = all.emplace_back(follower_for(replica, one, plan));
        // The primary may know a replica by another address than clients do.
        if (const auto line = std::ranges::find(unmatched, replica.address); line != unmatched.end()) {
            unmatched.erase(line);
        } else if (added.confirms || !added.is_examined()) {
            ++at_other_addresses;
        }
    }
    // If addresses do not tell which lines are left over, only their number is known.
    for (std::size_t i = at_other_addresses; i < unmatched.size(); ++i) {
        all.push_back({.name = at_other_addresses == 0 ? unmatched[i].text() : "a follower of " + one.primary.name(),
                       .confirms = true,
                       .bar = plan.kind == deployment_kind::cluster ? "is no replica in the cluster" : ""});
    }
    return all;
}

std::vector<const follower*> first_in_line(const std::vector<follower>& followers, deployment_kind kind) {
    std::vector<const follower*> first;
    for (const follower& one : followers) {
        if (!one.is_examined() || !one.bar.empty()) continue;
        // Sentinels accept a replica that has never had a link. A cluster does so only with this setting, but
        // can take the link to an earlier primary for one to this primary.
        if (has_had_no_link(one.who->info()) && kind != deployment_kind::service &&
            (kind != deployment_kind::cluster ||
             one.who->node->settings.text("cluster-replica-validity-factor") != "0"))
            continue;
        if (!first.empty() && one.priority < first.front()->priority) first.clear();
        if (first.empty() || one.priority == first.front()->priority) first.push_back(&one);
    }
    return first;
}

}  // namespace valkeyxx::cli::doctor
