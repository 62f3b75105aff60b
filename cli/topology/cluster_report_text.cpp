// A cluster's state as a line of JSON, or as a table.
#include <algorithm>
#include <array>

#include <nlohmann/json.hpp>

#include <valkeyxx/print.hpp>

#include "cli/output/slots.hpp"
#include "cli/output/text.hpp"
#include "cli/topology/cluster_report.hpp"

namespace valkeyxx::cli {

namespace {

using json_value = nlohmann::ordered_json;

// The address of the other node of a migration, or its ID if it has none.
std::string peer_of(const open_slot& open, const cluster_report& all) {
    const auto peer = std::ranges::find(all.nodes, open.peer_id, &node_report::id);
    return peer == all.nodes.end() || peer->address.host.empty() ? open.peer_id : peer->address.text();
}

json_value to_json(const node_report& node, const cluster_report& all) {
    json_value open_slots = json_value::array();
    for (const auto& open : node.open_slots) {
        open_slots.push_back({{"slot", open.slot},
                              {"state", open.is_importing ? "importing" : "migrating"},
                              {"peer", peer_of(open, all)}});
    }
    json_value slots = json_value::array();
    for (const auto& range : node.slots) slots.push_back({range.first, range.last});
    return {{"id", node.id},
            {"address", node.address.host.empty() ? std::string{} : node.address.text()},
            {"role", node.is_primary ? "primary" : "replica"},
            {"shard", node.shard ? json_value(*node.shard) : json_value(nullptr)},
            {"slots", slots},
            {"availability_zone", node.availability_zone},
            {"up", node.is_up},
            {"reason", node.is_up ? json_value(nullptr) : json_value(node.reason)},
            {"link", node.link.empty() ? json_value(nullptr) : json_value(node.link)},
            {"lag", node.lag ? json_value(*node.lag) : json_value(nullptr)},
            {"open_slots", open_slots}};
}

constexpr std::size_t columns = 9;
constexpr std::size_t widest = 80;  // a long value in one line does not widen all lines
using row = std::array<std::string, columns>;

std::string lag_text(const node_report& replica) {
    return replica.lag ? std::to_string(*replica.lag) + " bytes" : "?";
}

// A node that cannot be reached may have no address.
std::string address_of(const node_report& node) {
    return node.address.host.empty() ? "-" : to_line(node.address.text());
}

std::string lines_below_table(const cluster_report& all) {
    constexpr std::size_t longest_reason = 500;
    std::string down;
    std::string open_slots;
    for (const auto& node : all.nodes) {
        const auto name = to_line((node.address.host.empty() ? node.id : node.address.text()).substr(0, 2 * widest));
        if (!node.is_up) down += "node " + name + " is down: " + to_line(node.reason.substr(0, longest_reason)) + "\n";
        for (const auto& open : node.open_slots) {
            open_slots += "slot " + std::to_string(open.slot) + " is open: " + name +
                          (open.is_importing ? " is importing it from " : " is migrating it to ") +
                          to_line(peer_of(open, all)) + "\n";
        }
    }
    return down + open_slots;
}

row to_row(const node_report& node) {
    return {node.shard ? std::to_string(*node.shard) : "-",
            address_of(node),
            node.is_primary ? "primary" : "replica",
            node.is_up ? "up" : "down",
            node.is_primary     ? "-"
            : node.link.empty() ? "?"
                                : to_line(node.link),
            node.is_primary ? "-" : lag_text(node),
            node.availability_zone.empty() ? "-" : to_line(node.availability_zone),
            node.id.empty() ? "-" : to_line(node.id),
            slots_text(node.slots)};
}

}  // namespace

std::string to_json(const cluster_report& report) {
    json_value nodes = json_value::array();
    for (const auto& node : report.nodes) nodes.push_back(to_json(node, report));
    const json_value all{{"nodes", nodes}, {"covered_slots", report.covered_slots}};
    return json_line(all);
}

std::string to_text(const cluster_report& report) {
    std::vector<row> rows{{"shard", "node", "role", "state", "link", "lag", "zone", "id", "slots"}};
    for (const auto& node : report.nodes) rows.push_back(to_row(node));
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
    text += lines_below_table(report);
    if (!report.of_cluster) return text;
    return text + std::to_string(report.covered_slots) + " of " + std::to_string(slot_count) + " slots are served\n";
}

}  // namespace valkeyxx::cli
