// Which of the sampled keys are a problem.
#include "cli/doctor/rules/rules.hpp"
#include "cli/output/amounts.hpp"
#include "cli/output/text.hpp"

namespace valkeyxx::cli::doctor {

namespace {

constexpr std::int64_t big_bytes = 1 << 20;
constexpr std::int64_t hot_counter = 50;  // about 10,000 uses with the default lfu-log-factor
constexpr std::int64_t hot_uses = 200;    // within a second

std::string short_key(const std::string& key) {
    constexpr std::size_t longest = 200;
    // The prompt refuses text directly after a quote, so a shortened name cannot stand for another key.
    return quoted_text(key.substr(0, longest)) + (key.size() > longest ? "..." : "");
}

}  // namespace

void check_keys(const sample::key_sample& sample, diagnosis& found) {
    for (const auto& [type, keys] : sample.types) {
        for (const auto& key : keys.biggest) {
            if (key.amount < big_bytes) continue;
            found.add(
                finding_kind::big_keys, severity::warning, key.node,
                "the " + type + " " + short_key(key.name) + " takes " + short_bytes(static_cast<double>(key.amount)));
        }
    }
    for (const auto& key : sample.most_frequent) {
        if (key.amount < hot_counter) continue;
        found.add(finding_kind::hot_keys, severity::warning, key.node,
                  short_key(key.name) + " has the LFU counter " + std::to_string(key.amount) + " of 255");
    }
    for (const auto& key : sample.most_used) {
        if (key.amount < hot_uses || key.amount * 10 < key.among) continue;
        found.add(finding_kind::hot_keys, severity::warning, key.node,
                  short_key(key.name) + " was in " + std::to_string(key.amount) + " of " + std::to_string(key.among) +
                      " commands");
    }
    for (const auto& [node, reason] : sample.failures) found.not_checked("keys", node, reason);
    for (const auto& node : sample.unfinished)
        found.not_checked("some keys", node, "the time was over; see --sample-time");
}

}  // namespace valkeyxx::cli::doctor
