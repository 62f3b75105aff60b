#include "cli/common/glob.hpp"

#include <algorithm>
#include <cstddef>

namespace valkeyxx::cli {

namespace glob_detail {
namespace {

// `at` is behind the "[", and moves behind the "]". Without one, the set ends with the pattern.
bool set_has(std::string_view pattern, std::size_t& at, char c) noexcept {
    const bool is_negated = pattern.substr(at).starts_with('^');
    if (is_negated) ++at;
    bool has = false;
    while (at < pattern.size()) {
        char first = pattern[at++];
        char last = first;
        if (first == ']') break;
        if (first == '\\' && at < pattern.size()) {
            first = last = pattern[at++];
        } else if (at + 1 < pattern.size() && pattern[at] == '-') {
            last = pattern[at + 1];
            at += 2;
        }
        has = has || (c >= std::min(first, last) && c <= std::max(first, last));
    }
    return has != is_negated;
}

// Moves `at` behind the part of the pattern that stands for one byte.
bool part_matches(std::string_view pattern, std::size_t& at, char c) noexcept {
    const char first = pattern[at++];
    if (first == '[') return set_has(pattern, at, c);
    if (first == '\\' && at < pattern.size()) return pattern[at++] == c;
    return first == '?' || first == c;
}

}  // namespace
}  // namespace glob_detail

bool glob_matches(std::string_view pattern, std::string_view text) noexcept {
    if (text.empty()) return pattern.empty() || pattern == "*";
    std::size_t at = 0;
    std::size_t behind_star = 0;  // 0: there was none
    std::size_t star_ends = 0;    // in the text
    for (std::size_t done = 0; done < text.size();) {
        if (at < pattern.size() && pattern[at] == '*') {
            behind_star = ++at;
            star_ends = done;
        } else if (at < pattern.size() && glob_detail::part_matches(pattern, at, text[done])) {
            ++done;
        } else if (behind_star != 0) {
            at = behind_star;
            done = ++star_ends;
        } else {
            return false;
        }
    }
    return pattern.find_first_not_of('*', at) == std::string_view::npos;
}

}  // namespace valkeyxx::cli
