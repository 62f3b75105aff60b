#include "cli/doctor/promise_report.hpp"

#include <nlohmann/json.hpp>

#include <valkeyxx/print.hpp>

#include "cli/doctor/report_lines.hpp"
#include "cli/doctor/rules/phrases.hpp"

namespace valkeyxx::cli::doctor {

namespace {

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

}  // namespace

std::string promise_summary(const promise_verdict& verdict) {
    if (!verdict.problems.empty())
        return " The promise of the URL has " + counted(verdict.problems.size(), "problem") + ".";
    return verdict.unchecked.empty() ? "" : " The promise of the URL could not be checked fully.";
}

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

nlohmann::ordered_json promise_json(const promise_verdict& verdict) {
    using json = nlohmann::ordered_json;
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

}  // namespace valkeyxx::cli::doctor
