// What the loss of one host or zone would take with it.
#include <algorithm>
#include <functional>

#include "cli/doctor/rules/rules.hpp"

namespace valkeyxx::cli::doctor {

namespace {

using place_of = std::function<std::string(const member&)>;  // empty: not known

void check_copies(const layout& plan, const place_of& place, diagnosis& found) {
    for (const shard& one : plan.shards) {
        const auto here = place(one.primary);
        if (here.empty() || one.replicas.empty() || !one.has_keys) continue;
        if (std::ranges::all_of(one.replicas, [&](const member& replica) { return place(replica) == here; })) {
            found.add(finding_kind::replica_beside_primary, severity::warning, one.primary.name(),
                      "shares " + here + " with " + names_of(one.replicas));
        }
    }
}

// Voters that are down now have findings of their own.
void check_voters(const layout& plan, const place_of& place, diagnosis& found) {
    const std::vector<member> voters = plan.voters();
    std::map<std::string, std::vector<std::string>> by_place;
    for (const member& voter : voters) by_place[place(voter)].push_back(voter.name());
    by_place.erase("");
    const std::size_t needed = plan.votes_needed();
    for (const auto& [where, lost] : by_place) {
        const std::size_t left = voters.size() - lost.size();
        if (left >= needed) continue;
        const auto fact = "without " + where + ", " + std::to_string(left) + " of " + counted(voters.size(), "vote") +
                          " would be left, and a failover needs " + std::to_string(needed);
        for (const auto& node : lost) found.add(finding_kind::majority_at_risk, severity::warning, node, fact);
    }
}

std::string zone_of(const member& one) {
    const auto zone = one.info().text("availability_zone");
    return zone.empty() ? "" : "the zone " + zone;
}

std::string host_of(const member& one) {
    return one.address.host.empty() ? "" : "the host " + one.address.host;
}

bool is_local(const member& one) {
    return one.address.host.empty() || one.address.host == "127.0.0.1" || one.address.host == "::1" ||
           one.address.host == "localhost" || one.address.is_unix_socket();
}

}  // namespace

void check_placement(const layout& plan, diagnosis& found) {
    slot_set covered;
    for (const shard& one : plan.shards) covered |= one.slots;
    if (plan.kind == deployment_kind::cluster && !covered.all()) {
        found.not_checked("hosts", "", "not all slots have a known primary");
        return;
    }
    const std::vector<member> all = plan.members();
    // One node that announces a wrong address does not make a second host.
    if (std::ranges::all_of(all, [](const member& one) {
            return is_local(one) || one.is_down() || one.node->address != one.address;
        })) {
        if (all.size() > 1) found.not_checked("hosts", "", "all nodes are on localhost");
        check_voters(
            plan, [](const member& one) { return "the node " + one.name(); }, found);
    } else {
        check_copies(plan, host_of, found);
        check_voters(plan, host_of, found);
    }
    check_copies(plan, zone_of, found);
    check_voters(plan, zone_of, found);
}

}  // namespace valkeyxx::cli::doctor
