#include "dialogues/reply.hpp"

#include <algorithm>
#include <stdexcept>
#include <utility>

namespace valkeyxx::dialogues {
namespace {

constexpr char further_items = '.';
constexpr char pairs_in_array = 'p';  // an expected map in RESP2

bool is_one_of(char type, std::string_view types) {
    return types.find(type) != std::string_view::npos;
}

std::optional<reply> decode(std::string_view& bytes) {
    const std::size_t end = bytes.find("\r\n");
    if (end == std::string_view::npos) return std::nullopt;
    reply r{.type = bytes[0], .text = std::string{bytes.substr(1, end - 1)}};
    bytes.remove_prefix(end + 2);
    if (!is_one_of(r.type, "$=*~>%")) return r;
    if (r.text == "-1") return reply{.type = r.type == '$' ? 'n' : 'N'};
    const std::size_t size = std::stoul(std::exchange(r.text, {}));
    if (is_one_of(r.type, "$=")) {
        if (bytes.size() < size + 2) return std::nullopt;
        r.text = bytes.substr(0, size);
        bytes.remove_prefix(size + 2);
        return r;
    }
    while (r.items.size() < (r.type == '%' ? 2 * size : size)) {
        auto item = decode(bytes);
        if (!item) return std::nullopt;
        r.items.push_back(*std::move(item));
    }
    return r;
}

reply read_expected(std::span<const std::string>& words, bool resp3) {
    if (words.empty()) throw std::runtime_error{"the expected reply is incomplete"};
    const std::string& word = words.front();
    words = words.subspan(1);
    if (word == "...") return {.type = further_items};
    if (word == "nil") return {.type = resp3 ? '_' : 'n'};
    if (word == "nil-array") return {.type = resp3 ? '_' : 'N'};
    if (word == "[" || word == ">[" || word == "~[" || word == "{") {
        const bool map = word == "{";
        reply r{.type = resp3 && word.size() == 2 ? word[0] : '*'};
        if (map) r.type = resp3 ? '%' : pairs_in_array;
        while (words.empty() || words.front() != (map ? "}" : "]")) r.items.push_back(read_expected(words, resp3));
        words = words.subspan(1);
        return r;
    }
    if (!is_one_of(word[0], "+-:=")) return {.type = '$', .text = unquoted(word)};
    const std::string text = unquoted(std::string_view{word}.substr(1));
    if (word[0] != '=') return {.type = word[0], .text = text};
    return resp3 ? reply{.type = '=', .text = "txt:" + text} : reply{.type = '$', .text = text};
}

bool text_matches(std::string_view pattern, std::string_view text) {
    const std::size_t star = pattern.find('*');
    if (star == std::string_view::npos) return pattern == text;
    if (!text.starts_with(pattern.substr(0, star))) return false;
    for (std::size_t rest = star; rest <= text.size(); ++rest) {
        if (text_matches(pattern.substr(star + 1), text.substr(rest))) return true;
    }
    return false;
}

bool has_pair(const reply& map, const reply& name, const reply& value) {
    for (std::size_t i = 0; i + 1 < map.items.size(); i += 2) {
        if (matches(name, map.items[i]) && matches(value, map.items[i + 1])) return true;
    }
    return false;
}

}  // namespace

std::optional<reply> take_reply(std::string& bytes) {
    std::string_view rest = bytes;
    auto first = decode(rest);
    if (first) bytes.erase(0, bytes.size() - rest.size());
    return first;
}

reply expected_reply(std::span<const std::string> words, int protocol) {
    reply r = read_expected(words, protocol == 3);
    if (!words.empty()) throw std::runtime_error{words.front() + " follows the expected reply"};
    return r;
}

bool matches(const reply& expected, const reply& actual) {
    if (actual.type != (expected.type == pairs_in_array ? '*' : expected.type)) return false;
    if (!text_matches(expected.text, actual.text)) return false;
    const bool open = !expected.items.empty() && expected.items.back().type == further_items;
    const auto items = std::span{expected.items}.first(expected.items.size() - (open ? 1 : 0));
    if (open ? actual.items.size() < items.size() : actual.items.size() != items.size()) return false;
    if (expected.type != '%' && expected.type != pairs_in_array) {
        return std::equal(items.begin(), items.end(), actual.items.begin(), matches);
    }
    for (std::size_t i = 0; i < items.size(); i += 2) {
        if (i + 1 == items.size() || !has_pair(actual, items[i], items[i + 1])) return false;
    }
    return true;
}

std::string to_text(const reply& r) {
    if (r.type == further_items) return "...";
    if (is_one_of(r.type, "_nN")) return r.type == 'N' ? "nil-array" : "nil";
    std::string text;
    if (const bool map = r.type == '%' || r.type == pairs_in_array; map || is_one_of(r.type, "*~>")) {
        for (const reply& item : r.items) text += (text.empty() ? "" : " ") + to_text(item);
        return map ? "{" + text + "}" : (r.type == '*' ? "" : std::string{r.type}) + "[" + text + "]";
    }
    for (const char letter : r.text) {
        if (letter == '"' || letter == '\\') text += '\\';
        text += letter == '\n' ? "\\n" : letter == '\r' ? "\\r" : std::string{letter};
    }
    if (text.empty() || text.find(' ') != std::string::npos) text = '"' + text + '"';
    return r.type == '$' ? text : r.type + text;
}

std::string unquoted(std::string_view word) {
    std::string text;
    for (std::size_t i = 0; i < word.size(); ++i) {
        if (word[i] == '\\' && i + 1 < word.size()) {
            const char escaped = word[++i];
            text += escaped == 'n' ? '\n' : escaped == 'r' ? '\r' : escaped;
        } else if (word[i] != '"') {
            text += word[i];
        }
    }
    return text;
}

}  // namespace valkeyxx::dialogues
