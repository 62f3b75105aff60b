#include "cli/topology/cluster_report.hpp"

#include <algorithm>
#include <string_view>

namespace valkeyxx::cli {

namespace cluster_report_detail {
namespace {

std::string_view info_of(const surveyed_node& node) {
    return node.visit && node.visit->info ? node.visit->info->text() : std::string_view{};
}

std::optional<std::int64_t> lag_of(const surveyed_node& replica, const survey_result& all) {
    const auto primary = std::ranges::find_if(all.nodes, [&](const surveyed_node& n) {
        return n.listed.role == node_role::primary && n.shard && n.shard == replica.shard;
    });
    if (primary == all.nodes.end()) return std::nullopt;
    const auto written = info_number(info_of(*primary), "master_repl_offset");
    const auto received = info_number(info_of(replica), "slave_repl_offset");
    if (!written || !received || *received < 0) return std::nullopt;
    return std::max(*written, *received) - *received;
}

std::string why_down(const surveyed_node& node) {
    if (!node.failure) return node.visit && !node.visit->ping ? node.visit->ping.error().text() : std::string{};
    std::string why = node.failure->text();
    if (node.visit) why += "; it announces this address, but answers at " + node.visit->address.text();
    if (node.listed.has_flag("fail")) why += "; the cluster has marked it as failed";
    return why;
}

node_report describe(const surveyed_node& node, const survey_result& all) {
    const bool is_primary = node.listed.role == node_role::primary;
    return {.id = node.listed.id,
            .address = node.listed.address,
            .is_primary = is_primary,
            .shard = node.shard,
            .slots = node.listed.slots,
            .is_up = !node.failure && node.visit && node.visit->ping,
            .reason = why_down(node),
            .open_slots = node.listed.open_slots,
            .availability_zone = std::string{info_field(info_of(node), "availability_zone")},
            .lag = is_primary ? std::nullopt : lag_of(node, all),
            .link = std::string{is_primary ? "" : info_field(info_of(node), "master_link_status")}};
}

void note_refusals(const listed_node& node, const node_visit& visit, cluster_report& report) {
    if (!visit.info) report.problems.push_back(visit.info.error().message());
    if (!visit.view_refused) return;
    const std::string unknown = visit.id.empty() ? "its ID and open slots are" : "its open slots are";
    // Without CLUSTER SHARDS either, nodes may be missing from the list.
    auto& list = node.shard_ids.empty() ? report.problems : report.remarks;
    list.push_back(visit.view_refused->message() + "; " + unknown + " not checked");
}

bool takes_commands(const surveyed_node& node) {
    return !node.listed.slots.empty() && !node.failure && node.visit &&
           (node.visit->ping || node.visit->ping.error().which() == errc::access_denied);
}

}  // namespace
}  // namespace cluster_report_detail

cluster_report report_of(const survey_result& found) {
    cluster_report report{.of_cluster = found.kind == deployment_kind::cluster};
    for (const surveyed_node& node : found.nodes) {
        if (node.listed.role == node_role::sentinel) continue;
        report.nodes.push_back(cluster_report_detail::describe(node, found));
        if (!node.visit || !report.nodes.back().is_up) continue;
        for (const slot_range range : node.listed.slots) report.covered_slots += range.last - range.first + 1U;
        cluster_report_detail::note_refusals(node.listed, *node.visit, report);
    }
    if (const auto count = report.remarks.size(); count > 1) {
        report.remarks = {report.remarks.front() + ", nor those of " + std::to_string(count - 1) + " more"};
    }
    if (std::ranges::none_of(found.nodes, cluster_report_detail::takes_commands)) {
        report.problems.emplace_back(report.of_cluster ? "no node with slots is up" : "the primary is not up");
    }
    return report;
}

}  // namespace valkeyxx::cli
