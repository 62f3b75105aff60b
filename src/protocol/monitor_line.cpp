#include "protocol/monitor_line.hpp"

#include <charconv>
#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <system_error>
#include <vector>

#include "base/reported_time.hpp"

namespace valkeyxx::protocol {
namespace {

constexpr std::string_view before_words = "] \"";  // a bracket alone also ends an IPv6 address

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

// Takes the escape of an unprintable byte off the front, if a server writes that byte in this way.
std::optional<char> take_unprintable(std::string_view& text) noexcept {
    constexpr std::string_view letters = "nrtab";
    constexpr std::string_view with_letter = "\n\r\t\a\b";
    if (text.size() < 2 || text[0] != '\\') return std::nullopt;
    if (const auto which = letters.find(text[1]); which != std::string_view::npos) {
        text.remove_prefix(2);
        return with_letter[which];
    }
    if (text.size() < 4 || text[1] != 'x' || hex_value(text[2]) < 0 || hex_value(text[3]) < 0) return std::nullopt;
    const auto byte = static_cast<char>(hex_value(text[2]) * 16 + hex_value(text[3]));
    if ((byte >= ' ' && byte <= '~') || with_letter.contains(byte)) return std::nullopt;
    text.remove_prefix(4);
    return byte;
}

bool needs_backslash(char c) noexcept {
    return c == '"' || c == '\\';
}

// One argument in quotes, as the server's sdscatrepr writes it; takes it off the front.
std::optional<std::string> take_quoted(std::string_view& text) {
    if (!text.starts_with('"')) return std::nullopt;
    text.remove_prefix(1);
    std::string word;
    while (!text.empty() && text.front() != '"') {
        if (const auto byte = take_unprintable(text)) {
            word += *byte;
            continue;
        }
        if (text.front() == '\\') {
            text.remove_prefix(1);
            if (text.empty() || !needs_backslash(text.front())) return std::nullopt;
        }
        word += text.front();
        text.remove_prefix(1);
    }
    if (text.empty()) return std::nullopt;
    text.remove_prefix(1);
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
    const auto end = line.find(before_words);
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

std::string with_monitor_escapes(std::string_view line) {
    constexpr std::string_view between_words = "\" \"";
    const auto at = line.find(before_words);
    if (at == std::string_view::npos) return std::string{line};
    std::string escaped{line.substr(0, at + before_words.size())};
    std::string_view rest = line.substr(escaped.size());
    if (!rest.ends_with('"')) return std::string{line};
    rest.remove_suffix(1);
    while (!rest.empty()) {
        const std::string_view from = rest;
        if (rest.starts_with(between_words)) {
            rest.remove_prefix(between_words.size());
        } else if (!take_unprintable(rest)) {
            if (needs_backslash(rest.front())) escaped += '\\';
            rest.remove_prefix(1);
        }
        escaped += from.substr(0, from.size() - rest.size());
    }
    escaped += '"';
    return escaped;
}

// In RESP2 the version of the server is unknown, so only the line can show that its escapes are missing.
void read_monitor_line(std::string_view line, monitored_command& into) {
    if (understand(line, into) || understand(with_monitor_escapes(line), into)) return;
    into.words.assign(1, std::string{line});
}

}  // namespace valkeyxx::protocol
