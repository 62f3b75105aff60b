#include "session/monitor_line.hpp"

#include <charconv>
#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <system_error>
#include <vector>

#include "base/reported_time.hpp"

namespace valkeyxx::sessions {
namespace {

// Takes a number and the character behind it off the front.
template <class Number>
bool take_number(std::string_view& text, char end, Number& into) {
    const auto [behind, failure] = std::from_chars(text.data(), text.data() + text.size(), into);
    if (failure != std::errc{} || behind == text.data() + text.size() || *behind != end) return false;
    text.remove_prefix(static_cast<std::size_t>(behind - text.data()) + 1);
    return true;
}

int hex_value(char c) noexcept {
    if (c >= '0' && c <= '9') return c - '0';
    if (c >= 'a' && c <= 'f') return c - 'a' + 10;
    return -1;
}

char escaped(char c) noexcept {
    switch (c) {
        case 'n':
            return '\n';
        case 'r':
            return '\r';
        case 't':
            return '\t';
        case 'a':
            return '\a';
        case 'b':
            return '\b';
        default:
            return c;  // a quote or a backslash
    }
}

// One argument in quotes, as the server's sdscatrepr writes it; takes it off the front.
std::optional<std::string> take_quoted(std::string_view& text) {
    if (!text.starts_with('"')) return std::nullopt;
    std::string word;
    std::size_t at = 1;
    for (; at < text.size() && text[at] != '"'; ++at) {
        if (text[at] != '\\') {
            word += text[at];
            continue;
        }
        if (++at == text.size()) return std::nullopt;
        const bool byte = text[at] == 'x' && at + 2 < text.size();
        const int high = byte ? hex_value(text[at + 1]) : -1;
        const int low = byte ? hex_value(text[at + 2]) : -1;
        if (high >= 0 && low >= 0) {
            word += static_cast<char>(high * 16 + low);
            at += 2;
        } else {
            word += escaped(text[at]);
        }
    }
    if (at == text.size()) return std::nullopt;
    text.remove_prefix(at + 1);
    return word;
}

bool understand(std::string_view line, monitored_command& into) {
    std::int64_t seconds = 0;
    std::int64_t microseconds = 0;
    int database = 0;
    if (!take_number(line, '.', seconds) || !take_number(line, ' ', microseconds)) return false;
    const auto time = base::joined_time<std::chrono::system_clock::duration>(std::chrono::seconds{seconds},
                                                                             std::chrono::microseconds{microseconds});
    if (!time || !line.starts_with('[')) return false;
    line.remove_prefix(1);
    if (!take_number(line, ' ', database)) return false;
    const auto end = line.find("] \"");  // a bracket alone also ends an IPv6 address
    if (end == std::string_view::npos) return false;
    const std::string_view client = line.substr(0, end);
    line.remove_prefix(end + 2);
    std::vector<std::string> words;
    for (;;) {
        auto word = take_quoted(line);
        if (!word) return false;
        words.push_back(*std::move(word));
        if (line.empty()) break;
        if (!line.starts_with(' ')) return false;
        line.remove_prefix(1);
    }
    into.time = std::chrono::system_clock::time_point{*time};
    into.database = database;
    into.client = client;
    into.words = std::move(words);
    return true;
}

}  // namespace

void read_monitor_line(std::string_view line, monitored_command& into) {
    if (!understand(line, into)) into.words.assign(1, std::string{line});
}

}  // namespace valkeyxx::sessions
