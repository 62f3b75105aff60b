#include "cli/pipe/command_line.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "base/hex.hpp"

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

int hex_value(char c) noexcept {
    if (c >= '0' && c <= '9') return c - '0';
    if (c >= 'a' && c <= 'f') return c - 'a' + 10;
    if (c >= 'A' && c <= 'F') return c - 'A' + 10;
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
            return c;
    }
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
            return line_flaw{p, "the closing quote is followed by " + shown_byte(*p) + ", not by a space"};
        }
        if (*p == '\\' && end - p > 1 && (quote == '"' || p[1] == quote)) {
            if (p[1] == 'x' && end - p > 3 && hex_value(p[2]) >= 0 && hex_value(p[3]) >= 0) {
                *to++ = static_cast<char>(hex_value(p[2]) * 16 + hex_value(p[3]));
                p += 4;
            } else {
                *to++ = escaped(p[1]);
                p += 2;
            }
        } else {
            *to++ = *p++;
        }
    }
    return line_flaw{open, "this quote is not closed"};
}

std::optional<line_flaw> split_words(char* p, char* end, std::vector<std::string_view>& words) {
    for (;;) {
        p = std::find_if_not(p, end, is_space);
        if (p == end) return std::nullopt;
        char* const begin = p;
        char* to = p;
        while (p != end && !ends_word(*p)) {
            if (*p == '"' || *p == '\'') {
                if (auto flaw = unquote(p, end, to)) return flaw;
                break;
            }
            *to++ = *p++;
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
