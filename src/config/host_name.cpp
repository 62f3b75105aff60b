#include "config/host_name.hpp"

#include <algorithm>
#include <utility>

#include "config/url_text.hpp"

namespace valkeyxx::urls {
namespace {

bool is_digit(char c) {
    return c >= '0' && c <= '9';
}

bool is_letter(char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
}

// What may stand in a name without encoding, and the % of what is encoded.
bool is_plain(char c) {
    constexpr std::string_view marks = "-._~%";
    return is_digit(c) || is_letter(c) || marks.contains(c);
}

// No host name contains these, encoded or not. A zero byte would end the name early.
bool is_strange(char c) {
    constexpr std::string_view strange = "!$&'()*+;=\x7F";
    return static_cast<unsigned char>(c) <= ' ' || strange.contains(c);
}

bool is_byte(std::string_view digits) {
    if (digits.empty() || digits.size() > 3 || !std::all_of(digits.begin(), digits.end(), is_digit)) return false;
    if (digits.size() > 1 && digits.front() == '0') return false;  // some programs would read it as octal
    return digits.size() < 3 || digits <= "255";
}

bool is_ipv4(std::string_view text) {
    for (int left = 3; left > 0; --left) {
        const auto dot = text.find('.');
        if (dot == std::string_view::npos || !is_byte(text.substr(0, dot))) return false;
        text.remove_prefix(dot + 1);
    }
    return is_byte(text);
}

// The number of 16-bit groups in "a:b:c", or in "a:b:10.0.0.1" if that may be the end of an address. nullopt if the
// text is something else.
std::optional<int> count_groups(std::string_view text, bool at_end) {
    if (text.empty()) return 0;
    for (int count = 1;; ++count) {
        const auto colon = text.find(':');
        const auto group = text.substr(0, colon);
        if (colon == std::string_view::npos && at_end && is_ipv4(group)) return count + 1;
        if (group.empty() || group.size() > 4 || !std::all_of(group.begin(), group.end(), is_hexadecimal))
            return std::nullopt;
        if (colon == std::string_view::npos) return count;
        text.remove_prefix(colon + 1);
    }
}

bool is_ipv6(std::string_view text) {
    const auto gap = text.find("::");  // stands for one or more groups of zeros
    if (gap == std::string_view::npos) return count_groups(text, true) == 8;
    const auto before = count_groups(text.substr(0, gap), false);
    const auto after = count_groups(text.substr(gap + 2), true);
    return before && after && *before + *after < 8;
}

}  // namespace

std::optional<std::string> read_host_name(std::string_view text) {
    if (text.starts_with('[')) {
        text.remove_prefix(1);
        if (!text.ends_with(']')) return std::nullopt;
        text.remove_suffix(1);
        return is_ipv6(text) ? std::optional<std::string>{text} : std::nullopt;
    }
    if (text.empty() || !std::all_of(text.begin(), text.end(), is_plain)) return std::nullopt;
    auto name = decoded(text, "the host");
    if (!name || std::any_of(name->begin(), name->end(), is_strange)) return std::nullopt;
    return *std::move(name);
}

}  // namespace valkeyxx::urls
