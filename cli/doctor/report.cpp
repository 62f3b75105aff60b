#include "cli/doctor/report.hpp"

#include <algorithm>
#include <cstddef>
#include <map>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

#include <nlohmann/json.hpp>

#include <valkeyxx/print.hpp>

#include "cli/common/split.hpp"
#include "cli/doctor/rules/phrases.hpp"
#include "cli/output/text.hpp"

namespace valkeyxx::cli::doctor {

namespace {

using json = nlohmann::ordered_json;

// Indented lines of about 100 characters.
std::string wrapped(std::string_view text) {
    constexpr std::size_t width = 100;
    std::string all;
    std::string line = " ";
    for (const auto word : parts_of(text, " ")) {
        if (line.size() + word.size() >= width) all += std::exchange(line, "   ") + "\n";
        line += " " + std::string{word};
    }
    return all + line + "\n";
}

// A line for each of the first `most` facts.
std::string fact_lines(const std::string& start, const std::vector<evidence>& facts, std::size_t most) {
    std::string text;
    for (const evidence& fact : std::span{facts}.first(std::min(most, facts.size()))) {
        text += start + to_line((fact.nodes.empty() ? "" : some_of(fact.nodes) + ": ") + fact.text) + "\n";
    }
    return facts.size() <= most
               ? text
               : text + start + "and " + std::to_string(facts.size() - most) + " more; --json has all\n";
}

// The evidence, the advice and the steps.
std::string finding_lines(const finding& one, const std::string& advice) {
    std::string text = fact_lines("  ", one.facts, 6) + wrapped("What to do: " + to_line(advice));
    for (const std::string& step : one.steps) text += "      " + step + "\n";
    return text;
}

json evidence_json(const std::vector<evidence>& facts) {
    auto all = json::array();
    for (const evidence& fact : facts) all.push_back({{"nodes", fact.nodes}, {"text", fact.text}});
    return all;
}

json unchecked_json(const std::map<std::string, std::vector<evidence>>& unchecked) {
    auto all = json::array();
    for (const auto& [subject, reasons] : unchecked) {
        for (const evidence& reason : reasons)
            all.push_back({{"subject", subject}, {"nodes", reason.nodes}, {"reason", reason.text}});
    }
    return all;
}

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

std::string answer_name(possible answer) {
    if (answer == possible::no) return "no";
    return answer == possible::yes ? "yes" : "unknown";
}

std::string answer_lines(const std::string& asked, const outcome& it) {
    return wrapped(to_line(asked + ": " + answer_name(it.answer) + (it.reason.empty() ? "" : " (" + it.reason + ")")));
}

std::string outlook_lines(const shard_outlook& one) {
    return "with " + counted(one.replicas, "replica") + "\n" +
           answer_lines("Writes can be lost if one server dies", one.loss) +
           answer_lines("Writes can be lost in a partition, or if a primary hangs", one.partition_loss) +
           answer_lines("Writes stop if one server dies", one.stop);
}

std::string advice_for(promise_problem what, const finding& one) {
    std::string all{describe(what).advice};
    for (const std::string& sentences : one.advice) all += " " + sentences;
    return all;
}

// For the first line of the report; empty if there is nothing to point to.
std::string promise_summary(const promise_verdict& verdict) {
    if (!verdict.problems.empty())
        return " The promise of the URL has " + counted(verdict.problems.size(), "problem") + ".";
    return verdict.unchecked.empty() ? "" : " The promise of the URL could not be checked fully.";
}

json promise_json(const promise_verdict& verdict) {
    const auto of_outcome = [](const outcome& it) {
        return json{{"answer", answer_name(it.answer)}, {"reason", it.reason}};
    };
    json shards = json::array();
    for (const shard_outlook& one : verdict.shards) {
        shards.push_back({{"primary", one.primary},
                          {"replicas", one.replicas},
                          {"loses_writes", of_outcome(one.loss)},
                          {"loses_writes_in_partition", of_outcome(one.partition_loss)},
                          {"stops_writes", of_outcome(one.stop)}});
    }
    json problems = json::array();
    for (const auto& [what, one] : verdict.problems) {
        problems.push_back({{"name", describe(what).name},
                            {"title", describe(what).title},
                            {"evidence", evidence_json(one.facts)},
                            {"advice", advice_for(what, one)},
                            {"steps", one.steps}});
    }
    return {{"options", verdict.of.options()},
            {"writer", verdict.of.user},
            {"no_loss", verdict.meets(requirement::no_loss)},
            {"no_stop", verdict.meets(requirement::no_stop)},
            {"shards", shards},
            {"problems", problems},
            {"not_checked", unchecked_json(verdict.unchecked)}};
}

}  // namespace

std::string promise_text(const promise_verdict& verdict) {
    std::string text = "\nThe promise of the URL: " + verdict.of.options() + "\n";
    if (verdict.of.confirmed_by == 0 && verdict.of.min_replicas_acknowledging > 0)
        text +=
            "  It covers only exactly-once writes. A write without a record waits for no replica, and can be lost.\n";
    std::vector<evidence> groups;
    for (const shard_outlook& one : verdict.shards) merge_fact(groups, severity::ok, one.primary, outlook_lines(one));
    for (const evidence& group : groups) {
        text += (group.nodes.size() == 1 ? "\nThe shard of " : "\nThe shards of ") + to_line(some_of(group.nodes)) +
                (group.nodes.size() == 1 ? ", " : ", each ") + group.text;
    }
    for (const auto& [what, one] : verdict.problems) {
        const description about = describe(what);
        text += "\nPROBLEM " + std::string{about.title} + " [" + std::string{about.name} + "]\n" +
                finding_lines(one, advice_for(what, one));
    }
    if (verdict.unchecked.empty()) return text;
    text += "\nNot checked for the promise\n";
    for (const auto& [subject, reasons] : verdict.unchecked)
        text += fact_lines("  " + to_line(subject) + ": ", reasons, 2);
    return text + wrapped(
                      "What to do: All servers must answer, and allow INFO, CONFIG GET, ACL DRYRUN and CLUSTER NODES. "
                      "If the user of your program may not run these, log in as another one, and name the first with "
                      "--writer.");
}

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
