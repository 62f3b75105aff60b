// Which replies are reports, and writing to stdout.
#include "cli/output/show.hpp"

#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <stdexcept>
#include <system_error>

#include <valkeyxx/cancel.hpp>
#include <valkeyxx/print.hpp>

#include "base/same_word.hpp"
#include "cli/common/signal_wait.hpp"
#include "cli/output/csv.hpp"
#include "cli/output/text.hpp"
#include "cli/system/native.hpp"

namespace valkeyxx::cli {

namespace {

struct command_name {
    std::string_view command;
    std::string_view subcommand;  // empty: any subcommand
};

constexpr auto reports = std::to_array<command_name>({{"INFO", ""},
                                                      {"LOLWUT", ""},
                                                      {"CLUSTER", "INFO"},
                                                      {"CLUSTER", "NODES"},
                                                      {"CLIENT", "INFO"},
                                                      {"CLIENT", "LIST"},
                                                      {"MEMORY", "DOCTOR"},
                                                      {"MEMORY", "MALLOC-STATS"},
                                                      {"LATENCY", "DOCTOR"},
                                                      {"LATENCY", "GRAPH"},
                                                      {"DEBUG", "HTSTATS"},
                                                      {"DEBUG", "HTSTATS-KEY"}});

constexpr auto lists_of_keys =
    std::to_array<command_name>({{"KEYS", ""}, {"SCAN", ""}, {"RANDOMKEY", ""}, {"CLUSTER", "GETKEYSINSLOT"}});

bool is_one_of(std::span<const command_name> names, std::span<const std::string_view> words) {
    return std::ranges::any_of(names, [words](const command_name& r) {
        return same_word(words[0], r.command) &&
               (r.subcommand.empty() || (words.size() > 1 && same_word(words[1], r.subcommand)));
    });
}

void refuse_line_ends(reply_view reply) {
    if (has_line_end(reply.text()))
        throw std::invalid_argument{"the key " + quoted_text(reply.text()) + " does not fit on one line: use --json"};
    for (const reply_view part : reply) refuse_line_ends(part);
}

// Keeps line ends and tabs, but nothing else that controls a terminal.
std::string escaped_lines(std::string_view text) {
    std::string all;
    while (!text.empty()) {
        const auto stop = std::min(text.find_first_of("\t\n"), text.size());
        const auto size = stop != 0 && text.substr(stop - 1, 2) == "\r\n" ? stop - 1 : stop;
        all.append(to_line(text.substr(0, size))).append(text.substr(size, stop + 1 - size));
        text.remove_prefix(std::min(stop + 1, text.size()));
    }
    return all;
}

}  // namespace

format default_format() {
    return prints_to_terminal() ? format::terminal : format::raw;
}

std::string shown(reply_view reply, std::span<const std::string_view> words, format how, std::string_view delimiter) {
    if (how == format::json) return to_json(reply) + "\n";
    if (how == format::csv) return to_csv(reply);
    if (how == format::raw && is_one_of(lists_of_keys, words)) refuse_line_ends(reply);
    // Reports have a line end of their own.
    if (is_one_of(reports, words))
        return how == format::terminal ? escaped_lines(to_raw_text(reply)) : to_raw_text(reply);
    return how == format::terminal ? to_cli_text(reply) + "\n" : to_raw_text(reply).append(delimiter);
}

std::string shown(std::span<const node_result<value>> replies, std::span<const std::string_view> words, format how) {
    std::string all;
    if (how == format::json) {
        for (const auto& [node, reply] : replies) {
            all += all.empty() ? "{" : ",";
            all += json_text(node.text()) + ":";
            all += reply ? to_json(*reply) : "{\"error\":" + json_text(reply.error().message()) + "}";
        }
        return (all.empty() ? "{" : all) + "}\n";
    }
    for (const auto& [node, reply] : replies) {
        if (!reply) continue;
        all +=
            how == format::csv ? to_csv(*reply, node.text()) : to_line(node.text()) + "\n" + shown(*reply, words, how);
    }
    return all;
}

void write_result(std::string_view text) {
    while (!text.empty()) {
        // While a write() waited, signals that signal_wait blocks would have no effect.
        const auto written = system::write_to_stdout(text);
        if (written >= 0) {
            text.remove_prefix(static_cast<std::size_t>(written));
            if (this_thread_cancelled() && ::isatty(STDOUT_FILENO) != 0) return;  // Ctrl-C at the prompt
        } else if (errno == EAGAIN) {
            wait_for_reader(STDOUT_FILENO);
        } else if (errno != EINTR) {
            throw std::system_error{errno, std::generic_category(), "cannot write the result"};
        }
    }
}

}  // namespace valkeyxx::cli
