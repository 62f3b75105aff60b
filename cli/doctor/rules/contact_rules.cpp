// Why a node does not answer, and whether it is where clients look for it.
#include <algorithm>

#include "cli/doctor/rules/rules.hpp"

#include "cli/doctor/rules/step.hpp"

namespace valkeyxx::cli::doctor {

namespace {

void report_state(const examined_node& node, severity level, const std::string& role, const std::string& opinion,
                  diagnosis& found) {
    const auto report = [&](finding_kind what, const std::string& fact) {
        found.add(what, level, node.name(), fact + " (" + role + ")");
    };
    switch (node.state) {
        case contact::answers:
            if (!node.holds_writes) return;
            report(finding_kind::clients_paused, "answers reads, but holds writes back");
            found.add_step(finding_kind::clients_paused, step_at(node, {"CLIENT", "UNPAUSE"}));
            return;
        case contact::unreachable:
            report(finding_kind::node_down, node.problem + opinion);
            return;
        case contact::silent:
            report(finding_kind::node_hung, node.problem + opinion);
            return;
        case contact::paused:
            report(finding_kind::clients_paused, "its process reacts, but it runs no command");
            break;
        case contact::busy:
            report(finding_kind::script_busy, "answers BUSY");
            found.add_step(finding_kind::script_busy,
                           step_at(node, {node.problem.contains("FUNCTION KILL") ? "FUNCTION" : "SCRIPT", "KILL"}));
            break;
        case contact::loading:
            report(finding_kind::loading,
                   "answers LOADING" + (node.info.has("loading_loaded_perc")
                                            ? ", at " + whole(node.info.number("loading_loaded_perc")) + " %"
                                            : ""));
            return;
        case contact::full:
            report(finding_kind::clients_full, node.problem);
            break;
        case contact::login_refused:
            report(finding_kind::login_refused, node.problem);
            break;
        case contact::certificate_refused:
            report(finding_kind::certificate, node.problem);
            break;
    }
    found.not_checked("everything else", node.name(), "it cannot be asked");
}

// Empty if the announced address leads to the node, or if the node is down.
std::string address_problem(const member& who) {
    const examined_node* there = who.at_address;
    const auto subject = who.id.empty() ? "a node" : "node " + who.id;
    if (there == nullptr)
        return who.node != nullptr || who.is_heard() ? "announces no address that clients can use" : "";
    const bool is_elsewhere = who.node != nullptr && who.node != there;
    const auto announced =
        "is announced for " + subject + (is_elsewhere ? ", which answers at " + who.node->name() : "");
    if (there->state == contact::unreachable) {
        if (is_elsewhere) return announced + ", but: " + there->problem;
        return who.is_heard() ? announced + ", which other nodes still hear, but: " + there->problem : "";
    }
    if (who.node == there || there->id == who.id) return "";
    const listed_node* other = there->id.empty() ? nullptr : line_of(*there, there->id);
    const bool is_shared = who.is_heard() && other != nullptr && other->address == who.address;
    return announced + ", but leads to " + (there->id.empty() ? "something else" : "node " + there->id) +
           (is_shared ? ": both announce this address" : "");
}

void check_member(const member& who, severity level, const std::string& role, diagnosis& found) {
    if (const auto problem = address_problem(who); !problem.empty()) {
        found.add(finding_kind::wrong_address, level, who.name(), problem + " (" + role + ")");
        if (who.node == nullptr || who.node == who.at_address) return;
    }
    if (who.node == nullptr) {
        found.add(finding_kind::node_reset, level, who.name(),
                  "has no address any more, since another ID answered there (" + role + ")");
        return;
    }
    const auto opinion =
        who.suspected_by.empty() ? "" : "; marked as failing by " + counted(who.suspected_by.size(), "node");
    const bool needs_id = who.node->state == contact::unreachable && !who.id.empty();  // for CLUSTER FORGET
    report_state(*who.node, level, needs_id ? role + ", ID " + who.id : role, opinion, found);
}

void check_seeds(const examination& exam, const layout& plan, diagnosis& found) {
    const std::vector<member> members = plan.members();
    for (const examined_node& node : exam.nodes) {
        const auto is_it = [&node](const member& who) { return who.node == &node || who.at_address == &node; };
        if (!node.is_seed || std::ranges::any_of(members, is_it)) continue;
        if (node.state != contact::answers || members.empty())
            report_state(node, critical_if(members.empty()), "in the URL", "", found);
    }
    if (members.empty())
        found.not_checked("other nodes", "", "no node has named them. If there are any, put several into the URL");
}

}  // namespace

void check_contact(const examination& exam, const layout& plan, diagnosis& found) {
    for (const shard& one : plan.shards) {
        check_member(one.primary, critical_if(one.has_keys),
                     one.has_keys ? "primary" : "no slots: replaced in a failover, or unused", found);
        for (const member& replica : one.replicas) check_member(replica, severity::warning, "replica", found);
    }
    for (const member& sentinel : plan.sentinels) check_member(sentinel, severity::warning, "sentinel", found);
    check_seeds(exam, plan, found);
}

}  // namespace valkeyxx::cli::doctor
