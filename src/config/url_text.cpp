#include "config/url_text.hpp"

#include <algorithm>
#include <array>
#include <utility>
#include <vector>

#include "base/byte_order_mark.hpp"
#include "base/hex.hpp"

namespace valkeyxx::urls {
namespace {

using namespace std::string_view_literals;

// Includes, in UTF-8, what editors, chats and web pages insert: no-break space, zero-width space, byte-order mark.
constexpr std::array surroundings{" "sv,  "\t"sv,       "\r"sv,           "\n"sv,         "\v"sv,
                                  "\f"sv, "\xC2\xA0"sv, "\xE2\x80\x8B"sv, base::utf8_mark};

// No URL begins with one of these. Chats, web pages and word processors insert the last three.
constexpr std::array<std::pair<std::string_view, std::string_view>, 7> quotes{{{"\"", "\""},
                                                                               {"'", "'"},
                                                                               {"`", "`"},
                                                                               {"<", ">"},
                                                                               {"\u201c", "\u201d"},
                                                                               {"\u2018", "\u2019"},
                                                                               {"\u201e", "\u201c"}}};

bool is_control(char c) {
    return static_cast<unsigned char>(c) < ' ' || c == '\x7F';
}

int value_of(char digit) {
    return digit <= '9' ? digit - '0' : (digit | 0x20) - 'a' + 10;
}

}  // namespace

error too_long(const std::string& what, std::size_t size) {
    return bad_url(what + " has " + std::to_string(size) + " bytes, and may have at most " +
                   std::to_string(longest_url / 1024) + " KiB: check that it is the right text, or fill in a config");
}

bool is_hexadecimal(char c) {
    return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'f') || (c >= 'A' && c <= 'F');
}

std::string_view trimmed(std::string_view text) {
    for (bool found = true; found;) {
        found = false;
        const auto remove = [&](std::string_view mark) {
            for (; text.starts_with(mark); found = true) text.remove_prefix(mark.size());
            for (; text.ends_with(mark); found = true) text.remove_suffix(mark.size());
        };
        for (const auto mark : surroundings) remove(mark);
        // Such a mark is left when a shell has dropped the zero bytes of a file.
        for (const auto& mark : base::wide_marks) {
            if (!mark.bytes.contains('\0')) remove(mark.bytes);
        }
    }
    return text;
}

std::string_view unwrapped(std::string_view text) {
    text = trimmed(text);
    for (const auto& [open, close] : quotes) {
        if (text.size() < open.size() + close.size() || !text.starts_with(open) || !text.ends_with(close)) continue;
        return unwrapped(text.substr(open.size(), text.size() - open.size() - close.size()));
    }
    return text;
}

result<std::string> decoded(std::string_view text, const std::string& where, std::string_view others) {
    std::string out;
    out.reserve(text.size());
    for (std::size_t i = 0; i < text.size(); ++i) {
        const char c = text[i];
        const bool escape =
            c == '%' && i + 2 < text.size() && is_hexadecimal(text[i + 1]) && is_hexadecimal(text[i + 2]);
        if (escape) {
            out += static_cast<char>(value_of(text[i + 1]) * 16 + value_of(text[i + 2]));
            i += 2;
        } else if (c == '%' || is_control(c) || others.contains(c)) {
            return bad_url("a character in " + where + " is not encoded: " + how_to_write(c));
        } else {
            out += c;
        }
    }
    return out;
}

std::string how_to_write(char c) {
    const std::string shown = c == ' ' ? "blank" : is_control(c) ? "line end, tab or the like" : std::string{c};
    return "write " + base::percent_escape(c) + " for the " + shown;
}

error bad_url(const std::string& what) {
    return {errc::invalid_url, what};
}

std::string lower(std::string_view text) {
    std::string out{text};
    for (char& c : out) {
        if (c >= 'A' && c <= 'Z') c = static_cast<char>(c - 'A' + 'a');
    }
    return out;
}

std::size_t distance(std::string_view a, std::string_view b) {
    std::vector<std::size_t> row(b.size() + 1);
    for (std::size_t j = 0; j <= b.size(); ++j) row[j] = j;
    for (std::size_t i = 1; i <= a.size(); ++i) {
        std::size_t diagonal = std::exchange(row[0], i);
        for (std::size_t j = 1; j <= b.size(); ++j) {
            const std::size_t replaced = diagonal + (a[i - 1] == b[j - 1] ? 0 : 1);
            diagonal = std::exchange(row[j], std::min({replaced, row[j] + 1, row[j - 1] + 1}));
        }
    }
    return row.back();
}

}  // namespace valkeyxx::urls
