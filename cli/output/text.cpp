#include "cli/output/text.hpp"

#include <unistd.h>

#include <algorithm>
#include <cctype>
#include <climits>
#include <iostream>

#include <nlohmann/json.hpp>

#include <valkeyxx/print.hpp>

#include "cli/common/signal_wait.hpp"

namespace valkeyxx::cli {

namespace {

// Converts the text to a reply, which the library can print.
template <class Print>
std::string printed(std::string_view text, Print print) {
    const resp::node whole{
        .at = 0, .size = static_cast<std::uint32_t>(text.size()), .span = 1, .kind = value_kind::bulk_string};
    return print(reply_view{text.data(), &whole});
}

}  // namespace

void write_error(std::string_view text) {
    while (!text.empty()) {
        wait_for_reader(STDERR_FILENO);
        const auto part = text.substr(0, PIPE_BUF);  // a pipe that is ready takes this much at once
        std::cerr << part << std::flush;
        text.remove_prefix(part.size());
    }
}

void complain(std::string_view sentence) {
    write_error("valkeyxx: " + to_line(sentence) + "\n");
}

bool prints_to_terminal() {
    static const bool is_terminal = ::isatty(STDOUT_FILENO) != 0;
    return is_terminal;
}

std::string result_text(std::string_view data) {
    if (!prints_to_terminal() || (!data.starts_with('"') && to_line(data) == data)) return std::string{data};
    return quoted_text(data);
}

std::string quoted_text(std::string_view data) {
    return printed(data, [](reply_view r) { return to_cli_text(r); });
}

// Those of Unicode and of Python's splitlines(), and the zero byte, at which xargs and programs in C cut a name.
bool has_line_end(std::string_view text) {
    using namespace std::string_view_literals;
    const auto has = [text](std::string_view end) { return text.contains(end); };
    return text.find_first_of("\n\r\v\f\x1c\x1d\x1e\0"sv) != std::string_view::npos || has("\xc2\x85") ||
           has("\xe2\x80\xa8") || has("\xe2\x80\xa9");
}

std::string name_text(std::string_view name) {
    const bool is_word = !name.empty() && name.find_first_of(" \"'") == std::string_view::npos;
    return (prints_to_terminal() && !is_word) || has_line_end(name) ? quoted_text(name) : result_text(name);
}

std::string shell_word(std::string_view word) {
    const auto is_plain = [](char c) {
        return std::isalnum(static_cast<unsigned char>(c)) != 0 || std::string_view{"+-./:_"}.contains(c);
    };
    if (!word.empty() && std::ranges::all_of(word, is_plain)) return std::string{word};
    std::string all = "'";
    for (const char c : to_line(word)) all += c == '\'' ? std::string{R"('\'')"} : std::string{c};
    return all + "'";
}

std::string json_text(std::string_view data) {
    return printed(data, [](reply_view r) { return to_json(r); });
}

std::string json_line(const nlohmann::ordered_json& all) {
    return all.dump(-1, ' ', true, nlohmann::ordered_json::error_handler_t::replace) + "\n";
}

}  // namespace valkeyxx::cli
