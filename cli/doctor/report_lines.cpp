#include "cli/doctor/report_lines.hpp"

#include <algorithm>
#include <span>
#include <utility>

#include <nlohmann/json.hpp>

#include <valkeyxx/print.hpp>

#include "cli/common/split.hpp"
#include "cli/doctor/rules/phrases.hpp"

namespace valkeyxx::cli::doctor {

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

std::string fact_lines(const std::string& start, const std::vector<evidence>& facts, std::size_t most) {
    std::string text;
    for (const evidence& fact : std::span{facts}.first(std::min(most, facts.size()))) {
        text += start + to_line((fact.nodes.empty() ? "" : some_of(fact.nodes) + ": ") + fact.text) + "\n";
    }
    return facts.size() <= most
               ? text
               : text + start + "and " + std::to_string(facts.size() - most) + " more; --json has all\n";
}

std::string finding_lines(const finding& one, const std::string& advice) {
    std::string text = fact_lines("  ", one.facts, 6) + wrapped("What to do: " + to_line(advice));
    for (const std::string& step : one.steps) text += "      " + step + "\n";
    return text;
}

nlohmann::ordered_json evidence_json(const std::vector<evidence>& facts) {
    auto all = nlohmann::ordered_json::array();
    for (const evidence& fact : facts) all.push_back({{"nodes", fact.nodes}, {"text", fact.text}});
    return all;
}

nlohmann::ordered_json unchecked_json(const std::map<std::string, std::vector<evidence>>& unchecked) {
    auto all = nlohmann::ordered_json::array();
    for (const auto& [subject, reasons] : unchecked) {
        for (const evidence& reason : reasons)
            all.push_back({{"subject", subject}, {"nodes", reason.nodes}, {"reason", reason.text}});
    }
    return all;
}

}  // namespace valkeyxx::cli::doctor
