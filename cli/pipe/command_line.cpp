#include "cli/pipe/command_line.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <charconv>
#include <utility>

#include "base/byte_order_mark.hpp"
#include "base/hex.hpp"
#include "cli/pipe/line_doubt.hpp"

namespace valkeyxx::cli {

namespace {

// Like isspace() in the "C" locale, whatever the current locale is.
bool is_space(char c) noexcept {
    return c == ' ' || (c >= '\t' && c <= '\r');
}

// Vertical tabs and form feeds are skipped between words, but do not end a word, as in the server's sdssplitargs().
bool ends_word(char c) noexcept {
    return c == ' ' || c == '\t' || c == '\r' || c == '\n';
}

// Bytes at which a quotation, an escape or a line may begin or end.
constexpr auto marks = [] {
    std::array<bool, 256> all{};
    for (const char c : {'\n', '\r', '"', '\'', '\\'}) all[static_cast<unsigned char>(c)] = true;
    return all;
}();

// Reads the escape at `p`, which has at least two bytes. valkey-cli drops a backslash before any other letter or digit,
// which damages "D:\data" and JSON's "\u00eb".
std::optional<line_flaw> unescape(char*& p, const char* end, char& to) {
    constexpr std::string_view letters = "nrtab";
    constexpr std::string_view meanings = "\n\r\t\a\b";
    const char c = p[1];
    unsigned char byte = 0;
    if (c == 'x' && end - p > 3 && std::from_chars(p + 2, p + 4, byte, 16).ptr == p + 4) {
        to = static_cast<char>(byte);
        p += 4;
        return std::nullopt;
    }
    const auto known = letters.find(c);
    const auto code = static_cast<unsigned char>(c);
    if (known == std::string_view::npos && (code >= 0x80 || std::isalnum(code) != 0)) {
        return line_flaw{p, "a backslash before " + shown_byte(c) +
                                R"( is no escape: write \\ for a backslash, \xHH for a byte, and other characters as )"
                                "they are"};
    }
    to = known == std::string_view::npos ? c : meanings[known];
    p += 2;
    return std::nullopt;
}

// Reads a quotation. `p` is at the opening quote, and moves to the byte after the closing one.
std::optional<line_flaw> unquote(char*& p, char* end, char*& to) {
    const char* const open = p;
    const char quote = *p++;
    while (p != end) {
        if (*p == quote) {
            ++p;
            if (p == end || is_space(*p)) return std::nullopt;
            if (*p == quote) return line_flaw{p - 1, "a quote within quotes needs a backslash before it"};
            if (std::string_view{p, end}.starts_with(base::utf8_mark)) return line_flaw{p, mark_within_line};
            return line_flaw{p, "the closing quote is followed by " + shown_byte(*p) + ", not by a space"};
        }
        if (*p == '\\' && end - p > 1 && (quote == '"' || p[1] == quote)) {
            if (auto flaw = unescape(p, end, *to++)) return flaw;
        } else {
            *to++ = *p++;
        }
    }
    return line_flaw{open, "this quote is not closed"};
}

// Whether the word closes a quotation that an earlier word has `opened`, which would be sent as several arguments.
bool ends_typographic_quotation(std::string_view word, const char*& opened) noexcept {
    word = word.substr(0, word.find_last_not_of(".,;:!?)]}") + 1);
    const bool opens = is_typographic_quote(word);
    const bool closes = word.size() >= 3 && is_typographic_quote(word.substr(word.size() - 3));
    if (opens && closes && word.size() > 3) return false;
    if (closes && opened != nullptr) return true;
    if (opens) opened = word.data();
    return false;
}

std::optional<line_flaw> split_words(char* p, char* end, std::vector<std::string_view>& words) {
    const char* opened = nullptr;
    for (;;) {
        p = std::find_if_not(p, end, is_space);
        if (p == end) return std::nullopt;
        char* const begin = p;
        for (; p != end && !ends_word(*p) && *p != '"' && *p != '\''; ++p) {
            if (*p == base::utf8_mark[0] && std::string_view{p, end}.starts_with(base::utf8_mark))
                return line_flaw{p, mark_within_line};
        }
        char* to = p;
        if (p != end && !ends_word(*p)) {
            if (auto flaw = unquote(p, end, to)) return flaw;
        } else if (ends_typographic_quotation({begin, p}, opened)) {
            return line_flaw{opened, R"(typographic quotes do not keep words together: use "straight quotes")"};
        }
        words.emplace_back(begin, static_cast<std::size_t>(to - begin));
    }
}

// A spreadsheet that saves a line as one cell puts it in quotes, and doubles the quotes in it. Such a line has no other
// meaning, since no command has a name that is empty, a comment, or several words.
bool is_cell(std::string_view line) noexcept {
    if (line.size() < 2 || !line.starts_with('"') || !line.ends_with('"')) return false;
    line = line.substr(1, line.size() - 2);
    for (auto at = line.find('"'); at != std::string_view::npos; at = line.find('"', at + 2)) {
        if (!line.substr(at).starts_with("\"\"")) return false;
    }
    return line.empty() || line.front() == '#' || std::any_of(line.begin(), line.end(), is_space);
}

// Replaces a cell by its contents, in place. Returns the new end.
char* take_out_of_cell(char* begin, const char* end) noexcept {
    char* to = begin;
    for (const char* p = begin + 1; p != end - 1; ++p) {
        if (*p == '"') ++p;
        *to++ = *p;
    }
    return to;
}

}  // namespace

std::optional<std::size_t> line_end_search::find(std::string_view text, std::size_t& at, bool ended) noexcept {
    while (within_ == part::indent && at != text.size() && text[at] != '\n' && text[at] != '\r') {
        if (!is_space(text[at])) within_ = text[at] == '#' ? part::comment : part::words;
        if (within_ == part::indent) ++at;
    }
    for (; at != text.size(); ++at) {
        const char c = text[at];
        if (!marks[static_cast<unsigned char>(c)]) continue;
        if (c == '\n') return 1;
        const bool quoted = within_ == part::double_quotes || within_ == part::single_quotes;
        if (c == '"' || c == '\'') {
            pass_quote(c);
        } else if (quoted == (c == '\\')) {  // an escape in quotes, or a CR outside of them: the next byte decides
            const bool is_last = at + 1 == text.size();
            if (is_last && !ended) return std::nullopt;
            const char behind = is_last ? ' ' : text[at + 1];
            if (c == '\r') return behind == '\n' ? 2 : 1;
            if (!is_last && (behind == '\'' || (within_ == part::double_quotes && behind != '\n'))) ++at;
        }
    }
    return std::nullopt;
}

void line_end_search::pass_quote(char c) noexcept {
    const part quotation = c == '"' ? part::double_quotes : part::single_quotes;
    if (within_ == quotation) {
        within_ = part::words;
    } else if (within_ == part::words) {
        within_ = quotation;
    }
}

bool line_end_search::take_comment() noexcept {
    return std::exchange(within_, part::indent) == part::comment;
}

std::optional<line_flaw> split_line(char* p, char* end, std::vector<std::string_view>& words) {
    char* const cell = std::find_if_not(p, end, is_space);
    char* cell_end = end;
    while (cell_end != cell && is_space(cell_end[-1])) --cell_end;
    if (is_cell({cell, static_cast<std::size_t>(cell_end - cell)})) {
        end = take_out_of_cell(cell, cell_end);
        const char* const first = std::find_if_not(cell, end, is_space);
        if (first != end && *first == '#') return std::nullopt;
        auto flaw = split_words(cell, end, words);
        if (flaw) flaw->at = cell;  // the text after it has moved
        return flaw;
    }
    return split_words(p, end, words);
}

std::string shown_byte(char c) {
    if (c >= ' ' && c <= '~') return std::string{"'"} + c + "'";
    return "byte 0x" + base::hex_of_number(c);
}

}  // namespace valkeyxx::cli
