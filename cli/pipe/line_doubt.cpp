#include "cli/pipe/line_doubt.hpp"

#include <algorithm>
#include <initializer_list>

#include "base/utf8.hpp"

namespace valkeyxx::cli {

namespace {

bool begins_with_one_of(std::string_view text, std::initializer_list<std::string_view> all) noexcept {
    return std::any_of(all.begin(), all.end(), [text](std::string_view one) { return text.starts_with(one); });
}

// No-break spaces, the space of East Asian keyboards, and Unicode's line and paragraph separators.
bool looks_like_space(std::string_view text) noexcept {
    return begins_with_one_of(text, {"\u00a0", "\u202f", "\u3000", "\u2028", "\u2029"});
}

// Within a word, such a quote is an apostrophe. Within straight quotes, everything is text.
bool looks_delimited(std::string_view line) noexcept {
    char quote = 0;
    bool word_begins = true;
    for (std::size_t i = 0; i < line.size(); ++i) {
        const char c = line[i];
        if (quote != 0) {
            if (c == '\\') ++i;
            if (c == quote) quote = 0;
        } else if (c == '"' || c == '\'') {
            quote = c;
        } else if (looks_like_space(line.substr(i)) || (word_begins && is_typographic_quote(line.substr(i)))) {
            return true;
        }
        word_begins = quote == 0 && (c == ' ' || c == '\t');
    }
    return false;
}

}  // namespace

bool is_typographic_quote(std::string_view text) noexcept {
    return text.size() >= 3 && static_cast<unsigned char>(text[0]) >= 0x80 &&
           begins_with_one_of(text, {"\u2018", "\u2019", "\u201a", "\u201c", "\u201d", "\u201e", "\uff02"});
}

void line_doubts::look_at(std::string_view line, std::uint64_t number) {
    const auto last = line.find_last_not_of(" \t\r\n\v\f");
    if (last == std::string_view::npos) return;
    if (++lines_ == 1) {
        first_ = number;
        separator_ = line[last] == ',' || line[last] == ';' ? line[last] : '\0';
    } else if (line[last] != separator_) {
        separator_ = 0;
    }
    signed char least = 1;
    for (const char c : line) least = std::min(least, static_cast<signed char>(c));
    if (least > 0) return;  // only ASCII, the usual case
    if (!base::is_utf8(line)) {
        found_.emplace(line_doubt::code_page, number);
    } else if (looks_delimited(line)) {
        found_.emplace(line_doubt::typographic, number);
    }
}

std::map<line_doubt, std::uint64_t> line_doubts::found() const {
    auto all = found_;
    if (lines_ > 1 && separator_ != 0) all.emplace(line_doubt::separators, first_);
    return all;
}

std::vector<std::string> line_doubts::warnings(bool has_run) const {
    std::vector<std::string> all;
    for (const auto& [doubt, line] : found()) {
        const auto where = "line " + std::to_string(line);
        if (doubt == line_doubt::typographic) {
            all.push_back(where +
                          " has typographic quotes or spaces, which do not separate arguments; use \"straight quotes\" "
                          "and ordinary spaces");
        } else if (has_run && doubt == line_doubt::code_page) {
            all.push_back(where +
                          " is not UTF-8 and was sent unchanged; if it is text, convert the file first, for example "
                          "with iconv -f WINDOWS-1252 -t UTF-8");
        } else if (has_run) {
            all.push_back("from " + where +
                          " on, all lines end with a comma or semicolon, which was sent as part of the last argument; "
                          "remove it if it does not belong there");
        }
    }
    return all;
}

}  // namespace valkeyxx::cli
