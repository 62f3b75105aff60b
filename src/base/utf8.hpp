// Decodes and validates UTF-8.
#pragma once

#include <cstddef>
#include <string_view>

namespace valkeyxx::base {

struct utf8_char {
    std::size_t size = 0;  ///< in bytes; 0: the text does not begin with a valid character
    char32_t code = 0;
};

/// Decodes the first character as RFC 3629 requires: no overlong forms, no surrogates, nothing above U+10FFFF. `text`
/// must not be empty.
constexpr utf8_char first_char(std::string_view text) noexcept {
    const auto byte = [&](std::size_t i) { return static_cast<unsigned char>(text[i]); };
    const char32_t first = byte(0);
    if (first < 0x80) return {1, first};
    if (first < 0xc2 || first > 0xf4) return {};
    const std::size_t size = first < 0xe0 ? 2 : first < 0xf0 ? 3 : 4;
    if (text.size() < size) return {};
    char32_t point = first & (0x7fU >> size);
    for (std::size_t i = 1; i < size; ++i) {
        if ((byte(i) & 0xc0U) != 0x80) return {};
        point = point << 6U | (byte(i) & 0x3fU);
    }
    const bool overlong = (size == 3 && point < 0x800) || (size == 4 && point < 0x10000);
    const bool surrogate = point >= 0xd800 && point <= 0xdfff;
    return overlong || surrogate || point > 0x10ffff ? utf8_char{} : utf8_char{size, point};
}

constexpr bool is_utf8(std::string_view text) noexcept {
    while (!text.empty()) {
        const std::size_t size = first_char(text).size;
        if (size == 0) return false;
        text.remove_prefix(size);
    }
    return true;
}

}  // namespace valkeyxx::base
