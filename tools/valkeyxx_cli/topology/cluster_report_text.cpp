// A cluster's state as a line of JSON, or as a table.
#include <algorithm>
#include <array>

#include <nlohmann/json.hpp>

#include <valkeyxx/print.hpp>

#include "valkeyxx_cli/output/slots.hpp"
#include "valkeyxx_cli/output/text.hpp"
#include "valkeyxx_cli/topology/cluster_report.hpp"

namespace valkeyxx::cli {

namespace {

using json_value = nlohmann::ordered_json;

json_value to_json(const node_report& node) {
    json_value slots = json_value::array();
    for (const auto& range : node.slots) slots.push_back({range.first, range.last});
    return {{"id", node.id},
            {"address", node.address.host.empty() ? std::string{} : node.address.text()},
            {"role", node.is_primary ? "primary" : "replica"},
            {"shard", node.shard ? json_value(*node.shard) : json_value(nullptr)},
            {"slots", slots},
            {"availability_zone", node.availability_zone},
            {"up", node.is_up}};
}

constexpr std::size_t columns = 9;
constexpr std::size_t widest = 80;  // a long value in one line does not widen all lines
using row = std::array<std::string, columns>;

// How far a replica is behind the primary of its shard. Not exact, since the nodes are queried one after the other.
std::string lag_of(const node_report& replica, const cluster_report& all) {
    const auto primary = std::find_if(all.nodes.begin(), all.nodes.end(), [&](const node_report& n) {
        return n.is_primary && n.shard && n.shard == replica.shard && n.offset;
    });
    if (!replica.offset || primary == all.nodes.end()) return "?";
    return std::to_string(std::max<std::int64_t>(*primary->offset - *replica.offset, 0)) + " bytes";
}

// A node that cannot be reached may have no address.
std::string address_of(const node_report& node) {
    return node.address.host.empty() ? "-" : to_line(node.address.text());
}

row to_row(const node_report& node, const cluster_report& all) {
    return {node.shard ? std::to_string(*node.shard) : "-",
            address_of(node),
            node.is_primary ? "primary" : "replica",
            node.is_up ? "up" : "down",
            node.is_primary     ? "-"
            : node.link.empty() ? "?"
                                : to_line(node.link),
            node.is_primary ? "-" : lag_of(node, all),
            node.availability_zone.empty() ? "-" : to_line(node.availability_zone),
            node.id.empty() ? "-" : to_line(node.id),
            slots_text(node.slots)};
}

}  // namespace

std::string to_json(const cluster_report& report) {
    json_value nodes = json_value::array();
    for (const auto& node : report.nodes) nodes.push_back(to_json(node));
    const json_value all{{"nodes", nodes}, {"covered_slots", report.covered_slots}};
    return json_line(all);
}

std::string to_text(const cluster_report& report) {
    std::vector<row> rows{{"shard", "node", "role", "state", "link", "lag", "zone", "id", "slots"}};
    for (const auto& node : report.nodes) rows.push_back(to_row(node, report));
    std::array<std::size_t, columns> widths{};
    for (const auto& one : rows) {
        for (std::size_t i = 0; i + 1 < columns; ++i) widths[i] = std::max(widths[i], std::min(one[i].size(), widest));
    }
    std::string text;
    for (const auto& one : rows) {
        for (std::size_t i = 0; i + 1 < columns; ++i)
            text += one[i] + std::string(std::max(widths[i], one[i].size()) - one[i].size() + 2, ' ');
        text += one.back() + "\n";
    }
    if (!report.of_cluster) return text;
    return text + std::to_string(report.covered_slots) + " of " + std::to_string(slot_count) + " slots are served\n";
}

}  // namespace valkeyxx::cli
