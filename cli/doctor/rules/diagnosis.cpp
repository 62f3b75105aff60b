#include "cli/doctor/rules/diagnosis.hpp"

#include <algorithm>

namespace valkeyxx::cli::doctor {

void merge_fact(std::vector<evidence>& facts, severity level, const std::string& node, const std::string& text) {
    auto at = std::ranges::find_if(
        facts, [&](const evidence& e) { return e.level < level || (e.level == level && e.text == text); });
    if (at == facts.end() || at->level != level) at = facts.insert(at, {.text = text, .level = level});
    if (!node.empty() && !std::ranges::contains(at->nodes, node)) at->nodes.push_back(node);
}

void diagnosis::add(finding_kind what, severity level, const std::string& node, const std::string& fact) {
    finding& found = findings_[what];
    found.level = std::max(found.level, level);
    merge_fact(found.facts, level, node, fact);
}

void diagnosis::advise(finding_kind what, const std::string& sentences) {
    const auto found = findings_.find(what);
    if (found != findings_.end() && !std::ranges::contains(found->second.advice, sentences))
        found->second.advice.push_back(sentences);
}

void diagnosis::add_step(finding_kind what, const std::string& line) {
    const auto found = findings_.find(what);
    if (found != findings_.end() && !std::ranges::contains(found->second.steps, line))
        found->second.steps.push_back(line);
}

void diagnosis::not_checked(const std::string& subject, const std::string& node, const std::string& reason) {
    merge_fact(unchecked_[subject], severity::ok, node, reason);
}

severity diagnosis::worst() const {
    severity level = severity::ok;
    for (const auto& [what, found] : findings_) level = std::max(level, found.level);
    return level;
}

}  // namespace valkeyxx::cli::doctor
