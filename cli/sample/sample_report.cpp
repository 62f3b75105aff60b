#include "cli/sample/sample_report.hpp"

#include <valkeyxx/print.hpp>

#include "cli/output/amounts.hpp"
#include "cli/output/text.hpp"

namespace valkeyxx::cli::sample {

namespace {

std::string rows(const ranking& keys, bool in_bytes) {
    constexpr std::size_t width = 14;
    std::string text;
    for (const ranked_key& key : keys) {
        auto amount = in_bytes ? short_bytes(static_cast<double>(key.amount)) : std::to_string(key.amount);
        if (key.among > 0) amount += " of " + std::to_string(key.among);
        text += std::string(width - std::min(width, amount.size()), ' ') + amount + "  " + to_line(key.node) + "  " +
                quoted_text(key.name) + "\n";
    }
    return text;
}

void add_element(std::string& list, const std::string& element) {
    list += (list.empty() ? "" : ",") + element;
}

// json_text() keeps the bytes of binary keys, which a JSON library would replace.
std::string json_rows(const ranking& keys, std::string_view amount) {
    std::string list;
    for (const ranked_key& key : keys) {
        add_element(list, R"({"key":)" + json_text(key.name) + R"(,"node":)" + json_text(key.node) + "," +
                              json_text(amount) + ":" + std::to_string(key.amount) +
                              (key.among > 0 ? R"(,"commands":)" + std::to_string(key.among) : "") + "}");
    }
    return "[" + list + "]";
}

}  // namespace

std::string sample_text(const key_sample& found, const sample_plan& plan) {
    std::string text;
    for (const auto& [type, keys] : found.types) {
        text += "Biggest keys of type " + to_line(type) + " (" + std::to_string(keys.count) + " in all, " +
                short_bytes(static_cast<double>(keys.bytes)) + ")\n" + rows(keys.biggest, true);
    }
    if (!found.most_frequent.empty()) text += "Most used keys, by LFU counter\n" + rows(found.most_frequent, false);
    if (!found.most_used.empty())
        text += "Most used keys, among the commands of their node\n" + rows(found.most_used, false);
    if (!found.failures.empty()) return text;
    if (plan.big && found.types.empty()) text += "No keys were found.\n";
    if (plan.hot && found.most_frequent.empty() && found.most_used.empty()) text += "No keys were seen in use.\n";
    return text;
}

std::string sample_json(const key_sample& found) {
    std::string types;
    for (const auto& [type, keys] : found.types) {
        add_element(types, json_text(type) + R"(:{"keys":)" + std::to_string(keys.count) + R"(,"bytes":)" +
                               std::to_string(keys.bytes) + R"(,"biggest":)" + json_rows(keys.biggest, "bytes") + "}");
    }
    const bool complete = found.failures.empty() && found.unfinished.empty();
    return R"({"types":{)" + types + R"(},"most_frequent":)" + json_rows(found.most_frequent, "counter") +
           R"(,"most_used":)" + json_rows(found.most_used, "uses") + R"(,"complete":)" + (complete ? "true" : "false") +
           "}\n";
}

}  // namespace valkeyxx::cli::sample
