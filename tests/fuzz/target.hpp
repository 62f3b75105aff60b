// What all fuzz targets use: to take an input apart, and to state a property.
#pragma once

#include <algorithm>
#include <cstddef>
#include <stdexcept>
#include <string>
#include <string_view>

namespace valkeyxx::fuzz {

/// Throws if the property does not hold.
inline void require(bool holds, const char* property) {
    if (!holds) throw std::logic_error{std::string{"this does not hold: "} + property};
}

/// Takes the first byte off the input; 0 if there is none.
inline unsigned take_byte(std::string_view& input) noexcept {
    if (input.empty()) return 0;
    const auto byte = static_cast<unsigned char>(input.front());
    input.remove_prefix(1);
    return byte;
}

/// Takes the text before `end` off the input, and `end` itself. All of the input if it has no `end`.
inline std::string_view take_until(std::string_view& input, char end) noexcept {
    const auto text = input.substr(0, input.find(end));
    input.remove_prefix(std::min(text.size() + 1, input.size()));
    return text;
}

inline bool contains(std::string_view text, std::string_view part) noexcept {
    return text.find(part) != std::string_view::npos;
}

/// Whether the text has no ASCII control characters, which would end a line or command a terminal.
inline bool is_one_line(std::string_view text) noexcept {
    return std::ranges::none_of(text, [](unsigned char c) { return c < ' ' || c == 0x7F; });
}

/// The byte as two hexadecimal digits.
inline std::string in_hex(char c) {
    constexpr std::string_view digits = "0123456789abcdef";
    const auto byte = static_cast<unsigned char>(c);
    return {digits[byte / 16U], digits[byte % 16U]};
}

}  // namespace valkeyxx::fuzz
