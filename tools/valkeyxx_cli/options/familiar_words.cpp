#include "valkeyxx_cli/options/familiar_words.hpp"

#include <algorithm>
#include <array>
#include <string_view>

#include <CLI/Config.hpp>
#include <CLI/Formatter.hpp>

#include <valkeyxx/command.hpp>

namespace valkeyxx::cli {

namespace {

constexpr std::array<std::string_view, 7> servers_named_by{"-h", "-p", "-s", "-a", "-n", "-u", "--url"};

bool names_server(const std::string& word) {
    return std::find(servers_named_by.begin(), servers_named_by.end(), word) != servers_named_by.end();
}

const CLI::App* subcommand(const CLI::App& of, const std::string& name) {
    const auto all = of.get_subcommands([&](const CLI::App* one) { return one->get_name() == name; });
    return all.empty() ? nullptr : all.front();
}

bool is_last(const CLI::App& app) {
    return app.get_subcommands([](const CLI::App*) { return true; }).empty();
}

// An option of the subcommand, or of a parent, where it applies to all subcommands below.
const CLI::Option* option_of(const CLI::App* app, const std::string& name) {
    for (; app != nullptr; app = app->get_parent()) {
        if (const auto* const found = app->get_option_no_throw(name)) return found;
    }
    return nullptr;
}

bool needs_value(const CLI::App* app, const std::string& name) {
    const auto* const option = option_of(app, name);
    return option != nullptr && option->get_items_expected_min() > 0;
}

// Whether the library knows a command of this name.
bool is_command(const std::vector<std::string>& given, std::size_t at) {
    const std::vector<std::string_view> words(given.begin() + static_cast<std::ptrdiff_t>(at), given.end());
    return encoded_command{words}.facts().route != key_route::unlisted;
}

// "--match=" as "--match" and an empty value: CLI11 would take the next word for the value.
std::vector<std::string> option_words(const CLI::App* app, const std::string& word) {
    if (!word.starts_with("--") || !word.ends_with('=')) return {word};
    const auto name = word.substr(0, word.size() - 1);
    return needs_value(app, name) ? std::vector<std::string>{name, ""} : std::vector<std::string>{word};
}

void append(std::vector<std::string>& to, const std::vector<std::string>& more) {
    to.insert(to.end(), more.begin(), more.end());
}

}  // namespace

std::vector<std::string> own_words(const CLI::App& program, const std::vector<std::string>& given) {
    const CLI::App* const exec = subcommand(program, "exec");
    const CLI::App* now = &program;
    std::vector<std::string> all;  // up to the subcommand
    std::vector<std::string> servers;
    std::vector<std::string> rest;
    const auto take_rest = [&](std::size_t from) {
        rest.insert(rest.end(), given.begin() + static_cast<std::ptrdiff_t>(from), given.end());
    };
    for (std::size_t i = 0; i < given.size(); ++i) {
        const auto& word = given[i];
        const bool has_next = i + 1 < given.size();
        if (word == "--" && (now == exec || now == &program) && has_next && !given[i + 1].starts_with('-')) {
            if (now == &program) all.emplace_back("exec");
            now = exec;
            take_rest(i + 1);  // the command, without the mark, at which CLI11 would end the subcommand
            break;
        }
        if (word == "--" && now != &program) {  // no options follow
            take_rest(i);
            break;
        }
        if (const auto* const below = subcommand(*now, word)) {
            now = below;
            all.push_back(word);
        } else if (word == "-h" && (!has_next || given[i + 1].starts_with('-') || subcommand(*now, given[i + 1]))) {
            all.emplace_back("--help");
        } else if (names_server(word) && has_next) {
            append(servers, {word, given[++i]});
        } else if (word == "--url=") {
            append(servers, {"--url", ""});
        } else if (word.starts_with("--url=")) {
            servers.push_back(word);
        } else if (now == &program && program.get_option_no_throw(word) != nullptr) {
            all.push_back(word);
        } else if (!word.starts_with('-')) {
            // If a server is named without a subcommand, this is a command, even if only a module has it.
            if (now == &program && (!servers.empty() || is_command(given, i))) {
                all.emplace_back("exec");
                now = exec;
            }
            if (now == exec || now == &program) {  // the rest belongs to the command
                take_rest(i);
                break;
            }
            rest.push_back(word);
        } else {
            // Options before the subcommand are those of exec, or common to all.
            const CLI::App* const of = is_last(*now) ? now : exec;
            append(rest, option_words(of, word));
            if (has_next && needs_value(of, word)) rest.push_back(given[++i]);
        }
    }
    if (is_last(*now)) {
        for (const auto& word : servers) {
            if (names_server(word) && option_of(now, word) == nullptr) {
                throw CLI::ValidationError{now->get_name() + " does not support " + word +
                                           ": it does not use a server"};
            }
        }
        append(all, servers);
    }
    append(all, rest);
    return all;
}

}  // namespace valkeyxx::cli
