// The little of JSON that the client reads and writes itself: strings, and where the elements of an array end.
#include <algorithm>
#include <charconv>
#include <cmath>
#include <cstddef>

#include "commands/arguments.hpp"
#include "resp/number.hpp"
#include "resp/utf8.hpp"

#include <valkeyxx/modules/json.hpp>
#include <valkeyxx/print.hpp>

namespace valkeyxx {
namespace {

constexpr std::string_view json_escaped = "\"\\\b\f\n\r\t/";
constexpr std::string_view json_escapes = "\"\\bfnrt/";

// The position of the comma, colon or bracket that follows the first value; the size of the text if there is none.
std::size_t end_of_json_value(std::string_view text) noexcept {
    std::size_t depth = 0;
    for (std::size_t i = 0; i < text.size(); ++i) {
        const char c = text[i];
        if (c == '"') {
            for (++i; i < text.size() && text[i] != '"';) i += text[i] == '\\' ? 2U : 1U;
        } else if (c == '[' || c == '{') {
            ++depth;
        } else if (c == ']' || c == '}' || c == ',' || c == ':') {
            if (depth == 0) return i;
            if (c == ']' || c == '}') --depth;
        }
    }
    return text.size();
}

// Removes an escape with four hexadecimal digits from the front.
std::optional<std::uint32_t> take_utf16_unit(std::string_view& text) noexcept {
    if (!text.starts_with("\\u") || text.size() < 6) return std::nullopt;
    std::uint32_t unit = 0;
    if (std::from_chars(text.data() + 2, text.data() + 6, unit, 16).ptr != text.data() + 6) return std::nullopt;
    text.remove_prefix(6);
    return unit;
}

std::optional<std::uint32_t> take_json_escape(std::string_view& text) noexcept {
    if (const auto which = text.size() > 1 ? json_escapes.find(text[1]) : std::string_view::npos;
        which != std::string_view::npos) {
        text.remove_prefix(2);
        return static_cast<unsigned char>(json_escaped[which]);
    }
    const auto high = take_utf16_unit(text);
    if (!high || *high < 0xD800 || *high > 0xDFFF) return high;
    const auto low = take_utf16_unit(text);
    if (*high >= 0xDC00 || !low || *low < 0xDC00 || *low > 0xDFFF) return std::nullopt;
    return 0x10000 + ((*high - 0xD800) << 10U) + (*low - 0xDC00);
}

void append_code_point(std::string& to, std::uint32_t code) {
    unsigned more = code < 0x80 ? 0 : code < 0x800 ? 1 : code < 0x10000 ? 2 : 3;
    const std::uint32_t lead = more == 0 ? 0 : 0xFF80U >> more;
    to += static_cast<char>(lead | (code >> (6 * more)));
    while (more-- > 0) to += static_cast<char>(0x80U | ((code >> (6 * more)) & 0x3FU));
}

// Whether "%.17g" may have made this text of another integer. From 1e17 on, that format has an exponent.
bool may_be_rounded(std::string_view number) noexcept {
    const auto real = resp::parse_real(number);
    if (!real || std::abs(*real) < 0x1p53) return false;
    if (!resp::is_integer(number)) return true;
    if (std::abs(*real) >= 1e17) return false;
    const auto as_double = [](std::int64_t n) { return static_cast<std::int64_t>(static_cast<double>(n)); };
    const std::int64_t n = resp::parse_integer(number).value_or(0);
    return as_double(n - 1) == n || as_double(n + 1) == n;
}

std::string_view without_json_space(std::string_view text) noexcept {
    constexpr std::string_view space = " \t\r\n";
    text.remove_prefix(std::min(text.find_first_not_of(space), text.size()));
    return text.substr(0, text.find_last_not_of(space) + 1);
}

}  // namespace

result<void> detail::require_exact_integers(reply_view reply) {
    if (!reply.is_string()) return {};
    std::vector<resp::node> room;
    const auto numbers = json_elements(reply, room);
    if (!numbers) return numbers.error();
    if (std::none_of(numbers->begin(), numbers->end(), [](reply_view n) { return may_be_rounded(n.text()); }))
        return {};
    return error{errc::unexpected_reply,
                 "the server may have rounded the result, which is 2^53 or more in size: "
                 "read the exact number with json_get()"};
}

result<reply_view> detail::json_elements(reply_view reply, std::vector<resp::node>& room) {
    if (reply.is_null() || reply.is_aggregate()) return reply;
    const auto wrong = [reply] { return shape_error("a JSON array of matches", reply); };
    std::string_view rest = without_json_space(reply.text());
    if (!reply.is_string() || !rest.starts_with('[')) return wrong();
    room.assign(1, {.at = 0, .size = 0, .span = 1, .kind = value_kind::array});
    if (without_json_space(rest.substr(1)) == "]") return reply_view{};
    do {
        rest.remove_prefix(1);
        const std::size_t end = end_of_json_value(rest);
        const std::string_view element = without_json_space(rest.substr(0, end));
        if (element.empty()) return wrong();
        room.push_back({.at = static_cast<std::uint32_t>(element.data() - reply.bytes()),
                        .size = static_cast<std::uint32_t>(element.size()),
                        .span = 1,
                        .kind = value_kind::bulk_string});
        ++room.front().size;
        ++room.front().span;
        rest.remove_prefix(end);
    } while (rest.starts_with(','));
    if (rest != "]") return wrong();
    return reply_view{reply.bytes(), room.data()};
}

std::string commands::json_quote(std::string_view text) {
    if (resp::as_utf8(text) != text) {
        detail::refuse("a JSON string must be UTF-8; encode other bytes first, for example in Base64");
    }
    return to_json(value::of_text(std::string{text}));
}

result<std::string> commands::json_unquote(std::string_view json) {
    const auto wrong = [] { return error{errc::invalid_argument, "the JSON text is not a valid string"}; };
    json = without_json_space(json);
    if (!json.starts_with('"')) return wrong();
    json.remove_prefix(1);
    std::string text;
    for (;;) {
        const std::string_view plain = json.substr(0, json.find_first_of("\"\\"));
        text += plain;
        json.remove_prefix(plain.size());
        if (json == "\"") return text;
        const auto code = json.starts_with('\\') ? take_json_escape(json) : std::nullopt;
        if (!code) return wrong();
        append_code_point(text, *code);
    }
}

}  // namespace valkeyxx
