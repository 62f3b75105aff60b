// Escapes bytes that are not printable, as valkey-cli does.
#pragma once

#include <string>
#include <string_view>

#include "base/hex.hpp"

namespace valkeyxx::resp {

/// The letter after the backslash; 0 if `c` has none.
constexpr char escape_letter(char c) noexcept {
    constexpr std::string_view plain = "\\\"\n\r\t\a\b";
    constexpr std::string_view letters = "\\\"nrtab";
    const std::size_t i = plain.find(c);
    return i == std::string_view::npos ? '\0' : letters[i];
}

/// "\n", or "\x1b".
inline void append_escaped(std::string& out, char c) {
    if (const char letter = escape_letter(c)) {
        out += {'\\', letter};
        return;
    }
    out += "\\x" + base::hex_of_number(c);
}

}  // namespace valkeyxx::resp
