#include "cli/prompt/command_guide.hpp"

#include <algorithm>
#include <cctype>
#include <set>

#include <valkeyxx/print.hpp>

#include "cli/connection/server_replies.hpp"
#include "cli/prompt/typed_line.hpp"

namespace valkeyxx::cli::prompt {

namespace {

constexpr std::string_view general_help =
    "Type a command of the server. Tab completes commands and their options.\n"
    "  HELP command, HELP @group   syntax and purpose, as in HELP SET or HELP @hash\n"
    "  5 PING                      runs a command five times\n"
    "  CONNECT host port           changes to another server, with the same password\n"
    "  CLEAR                       clears the screen\n"
    "  Ctrl-C                      ends a command, SUBSCRIBE or MONITOR\n"
    "  Ctrl-R                      searches the history\n"
    "  QUIT, EXIT, Ctrl-D          ends the program\n"
    "In a cluster, KEYS and DBSIZE cover all shards. For FLUSHALL, CONFIG SET and their like,\n"
    "start with --node HOST:PORT, --all-primaries or --all-nodes.\n";

std::string in_capitals(std::string_view word) {
    std::string all = to_line(word);
    for (char& c : all) c = static_cast<char>(std::toupper(static_cast<unsigned char>(c)));
    return all;
}

template <class Use>
void for_each_field(reply_view map, Use use) {
    for (auto at = map.begin(); at != map.end();) {
        const reply_view name = *at++;
        if (at != map.end()) use(name.text(), *at++);
    }
}

bool ends_in_word(std::string_view line) {
    return !line.empty() && line.back() != ' ' && line.back() != '\t';
}

}  // namespace

command_guide::command_guide() {
    const auto placeholder = [](const char* name) {
        return syntax_part{.what = syntax_part::kind::placeholder, .name = name};
    };
    commands_["CLEAR"] = {.summary = "Clears the screen."};
    commands_["CONNECT"] = {.arguments = {placeholder("host"), placeholder("port")},
                            .summary = "Changes to another server."};
    commands_["EXIT"] = commands_["QUIT"] = {.summary = "Ends the program."};
    commands_["HELP"] = {.arguments = {placeholder("[command|@group]")}, .summary = "Explains commands."};
}

void command_guide::add_docs(reply_view docs) {
    for_each_field(docs, [this](std::string_view name, reply_view doc) {
        add_entry(name, doc);
        for_each_field(map_field(doc, "subcommands"),
                       [this](std::string_view sub, reply_view of_sub) { add_entry(sub, of_sub); });
    });
}

void command_guide::add_names(reply_view commands) {
    for (const reply_view one : commands) {
        if (!one.empty()) add_entry(one[0].text(), {});
    }
}

void command_guide::add_entry(std::string_view name, reply_view doc) {
    std::string words = in_capitals(name);
    std::ranges::replace(words, '|', ' ');
    commands_.emplace(words, entry{.arguments = read_syntax(map_field(doc, "arguments")),
                                   .summary = to_line(map_field(doc, "summary").text()),
                                   .group = "@" + in_capitals(map_field(doc, "group").text())});
}

syntax command_guide::names_after(const std::string& prefix) const {
    syntax_part names{.what = syntax_part::kind::choice};
    for (auto at = commands_.lower_bound(prefix); at != commands_.end() && at->first.starts_with(prefix); ++at) {
        if (at->first.find(' ', prefix.size()) != std::string::npos) continue;
        names.parts.push_back({.what = syntax_part::kind::keyword, .name = at->first.substr(prefix.size())});
    }
    return names.parts.empty() ? syntax{} : syntax{names};
}

syntax command_guide::expected_after(word_span words) const {
    if (words.empty()) return names_after("");
    std::string name = in_capitals(words[0]);
    syntax subcommands = names_after(name + " ");
    if (!subcommands.empty() && words.size() == 1) return subcommands;
    if (!subcommands.empty()) name += " " + in_capitals(words[1]);
    const auto found = commands_.find(name);
    if (found == commands_.end()) return {};
    syntax left = found->second.arguments;
    for (const std::string_view word : words.subspan(subcommands.empty() ? 1 : 2)) left = after_word(left, word);
    return left;
}

completion command_guide::complete(std::string_view line) const {
    const std::string_view begun = line.substr(line.find_last_of(" \t") + 1);
    const typed_line before{line.substr(0, line.size() - begun.size())};
    if (!before.flaw().empty()) return {};
    const bool asks_for_help = !before.words().empty() && same_word(before.words()[0], "HELP");
    std::set<std::string> found;
    for (const std::string& keyword : first_keywords(expected_after(before.words().subspan(asks_for_help ? 1 : 0)))) {
        if (same_word(keyword.substr(0, begun.size()), begun)) found.insert(keyword);
    }
    if (found.empty()) return {};
    const std::string first = found.begin()->substr(begun.size()) + " ";
    const std::string last = found.rbegin()->substr(begun.size()) + " ";
    std::string addition{first.begin(), std::ranges::mismatch(first, last).in1};
    if (in_capitals(begun) != begun) {
        for (char& c : addition) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
    }
    return {.addition = addition, .candidates = {found.begin(), found.end()}};
}

std::string command_guide::hint(std::string_view line) const {
    const typed_line typed{line};
    if (typed.words().empty() || !typed.flaw().empty()) return {};
    const std::string text = syntax_text(expected_after(typed.words()));
    return ends_in_word(line) && !text.empty() ? " " + text : text;
}

std::string command_guide::help(word_span topic) const {
    if (topic.empty()) return std::string{general_help};
    const std::string wanted = in_capitals(topic[0]) + (topic.size() > 1 ? " " + in_capitals(topic[1]) : "");
    std::string all;
    for (const auto& [name, about] : commands_) {
        if (about.summary.empty() || (name != wanted && !name.starts_with(wanted + " ") && about.group != wanted))
            continue;
        all.append(name).append(about.arguments.empty() ? "" : " ").append(syntax_text(about.arguments));
        all.append("\n    ").append(about.summary).append("\n");
    }
    return all.empty() ? "The server has not described " + wanted + "; see https://valkey.io/commands\n" : all;
}

}  // namespace valkeyxx::cli::prompt
