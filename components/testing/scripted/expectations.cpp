#include "testing/scripted/expectations.hpp"

#include <algorithm>
#include <cstddef>
#include <stdexcept>
#include <utility>

#include "testing/protocol/words.hpp"

namespace valkeyxx::testing {
namespace {

std::string report_section(const std::string& title, const std::vector<std::string>& lines) {
    constexpr std::size_t most = 30;
    if (lines.empty()) return {};
    std::string text = title + ":\n";
    for (std::size_t i = 0; i < std::min(lines.size(), most); ++i) text += "  " + lines[i] + '\n';
    if (lines.size() > most) text += "  and " + std::to_string(lines.size() - most) + " more\n";
    return text;
}

}  // namespace

void expectations::expect(command_pattern which, reply with, int times) {
    if (times < 1) {
        throw std::invalid_argument{
            "expect(" + which.text() +
            "): `times` must be positive. For a command that must not come, leave out the expectation"};
    }
    expected_.push_back({std::move(which), std::move(with), times});
}

void expectations::allow(command_pattern which, reply with) {
    allowed_.insert(allowed_.begin(), {std::move(which), std::move(with)});
}

std::optional<reply> expectations::take(const command_words& words) {
    for (rule& one : expected_) {
        if (one.used == one.times || !one.which.matches(words)) continue;
        ++one.used;
        return one.with;
    }
    for (const rule& one : allowed_) {
        if (one.which.matches(words)) return one.with;
    }
    return std::nullopt;
}

reply expectations::take_or_refuse(const command_words& words) {
    if (auto given = take(words)) return *std::move(given);
    const bool is_used_up =
        std::any_of(expected_.begin(), expected_.end(), [&](const rule& one) { return one.which.matches(words); });
    unexpected_.push_back(command_text(words) + (is_used_up ? "  (more often than expected)" : ""));
    return reply::error("ERR the scripted server does not expect " + unexpected_.back());
}

void expectations::check(const command_words& words) {
    const auto matches = [&words](const rule& one) { return one.which.matches(words); };
    if (is_upkeep(words) || frames_transaction(words) || std::any_of(expected_.begin(), expected_.end(), matches) ||
        std::any_of(allowed_.begin(), allowed_.end(), matches)) {
        return;
    }
    unexpected_.push_back(command_text(words));
}

void expectations::record(const command_words& words, std::string remark) {
    received_.push_back({words, std::move(remark)});
}

std::vector<command_words> expectations::received() const {
    std::vector<command_words> all;
    all.reserve(received_.size());
    for (const entry& one : received_) all.push_back(one.words);
    return all;
}

std::string expectations::problems() const {
    std::vector<std::string> missing;
    for (const rule& one : expected_) {
        if (one.used == one.times) continue;
        const std::string count =
            "  (came " + std::to_string(one.used) + " of " + std::to_string(one.times) + " times)";
        missing.push_back(one.which.text() + (one.times > 1 ? count : ""));
    }
    if (missing.empty() && unexpected_.empty()) return {};
    std::vector<std::string> all;
    all.reserve(received_.size());
    for (const entry& one : received_)
        all.push_back(command_text(one.words) + (one.remark.empty() ? "" : "  (" + one.remark + ")"));
    if (all.empty()) all.emplace_back("nothing");
    return report_section("unexpected", unexpected_) + report_section("expected, but missing", missing) +
           report_section("received", all);
}

}  // namespace valkeyxx::testing
