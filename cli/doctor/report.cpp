#include "cli/doctor/report.hpp"

#include <algorithm>

#include <nlohmann/json.hpp>

#include "cli/doctor/promise_report.hpp"
#include "cli/doctor/report_lines.hpp"
#include "cli/output/text.hpp"

namespace valkeyxx::cli::doctor {

namespace {

std::string level_name(severity level) {
    if (level == severity::ok) return "ok";
    return level == severity::warning ? "warning" : "critical";
}

std::string kind_name(const layout& plan) {
    if (plan.kind == deployment_kind::single_server) return plan.shards.empty() ? "unknown" : "server";
    return plan.kind == deployment_kind::cluster ? "cluster" : "sentinel";
}

std::size_t known_nodes(const layout& plan) {
    return plan.shards.empty() ? plan.nodes.size() : plan.members().size();
}

std::size_t answering_nodes(const layout& plan) {
    return static_cast<std::size_t>(std::ranges::count(plan.nodes, contact::answers, &examined_node::state));
}

std::string advice_of(finding_kind what, const finding& one) {
    std::string all;
    for (const std::string& sentences : one.advice) all += (all.empty() ? "" : " ") + sentences;
    return all.empty() ? std::string{describe(what).advice} : all;
}

std::string summary(const layout& plan, const diagnosis& found) {
    const auto& all = found.findings();
    const bool is_partial = std::ranges::any_of(plan.nodes, [](const auto* node) { return !node->unanswered.empty(); });
    const auto critical = static_cast<std::size_t>(
        std::ranges::count(all, severity::critical, [](const auto& f) { return f.second.level; }));
    return std::to_string(answering_nodes(plan)) + " of " + counted(known_nodes(plan), "node") + " answered. " +
           (all.empty() ? "No findings."
                        : counted(all.size(), "finding") + ", " + std::to_string(critical) + " critical.") +
           (is_partial ? " The check is incomplete: see \"Not checked\"." : "");
}

}  // namespace

std::string report_text(const layout& plan, const diagnosis& found, const std::optional<promise_verdict>& promised) {
    std::string text = summary(plan, found) + (promised ? promise_summary(*promised) : "") + "\n";
    for (const auto& [what, one] : found.findings()) {
        const description about = describe(what);
        text += (one.level == severity::critical ? "\nCRITICAL " : "\nWARNING ") + std::string{about.title} + " [" +
                std::string{about.name} + "]\n";
        text += finding_lines(one, advice_of(what, one));
    }
    if (!found.findings().empty())
        text += "\nTo send a command to one node: valkeyxx exec --url URL --node HOST:PORT COMMAND\n";
    if (!found.unchecked().empty()) text += "\nNot checked\n";
    for (const auto& [subject, reasons] : found.unchecked()) text += fact_lines("  " + subject + ": ", reasons, 2);
    return promised ? text + promise_text(*promised) : text;
}

std::string report_json(const layout& plan, const diagnosis& found, const std::optional<promise_verdict>& promised,
                        bool is_unknown) {
    using json = nlohmann::ordered_json;
    json findings = json::array();
    for (const auto& [what, one] : found.findings()) {
        const description about = describe(what);
        findings.push_back({{"name", about.name},
                            {"severity", level_name(one.level)},
                            {"title", about.title},
                            {"evidence", evidence_json(one.facts)},
                            {"advice", advice_of(what, one)},
                            {"steps", one.steps}});
    }
    return json_line({{"severity", is_unknown ? "unknown" : level_name(found.worst())},
                      {"kind", kind_name(plan)},
                      {"nodes", known_nodes(plan)},
                      {"answered", answering_nodes(plan)},
                      {"findings", findings},
                      {"not_checked", unchecked_json(found.unchecked())},
                      {"promise", promised ? promise_json(*promised) : json{}}});
}

}  // namespace valkeyxx::cli::doctor
