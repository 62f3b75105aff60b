// Compares words that may be written in any case.
#pragma once

#include <algorithm>
#include <string_view>

namespace valkeyxx {

constexpr char ascii_upper(char c) noexcept {
    return c >= 'a' && c <= 'z' ? static_cast<char>(c - ('a' - 'A')) : c;
}

/// Compares without regard to the case of ASCII letters, as the server does for names and options.
constexpr bool same_word(std::string_view a, std::string_view b) noexcept {
    return a.size() == b.size() &&
           std::equal(a.begin(), a.end(), b.begin(), [](char x, char y) { return ascii_upper(x) == ascii_upper(y); });
}

}  // namespace valkeyxx
