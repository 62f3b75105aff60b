// Writes bytes as hexadecimal digits.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <type_traits>

namespace valkeyxx::base {

inline constexpr std::string_view hex_digits = "0123456789abcdef";

/// Two digits in lower case for each byte, the most significant first.
template <class Number>
std::string hex_of_number(Number number) {
    std::string text(2 * sizeof number, '0');
    std::uint64_t rest = static_cast<std::make_unsigned_t<Number>>(number);
    for (std::size_t at = text.size(); at != 0; rest /= 16U) text[--at] = hex_digits[rest % 16U];
    return text;
}

/// The digits of all bytes or numbers of a range.
template <class Range>
std::string hex_of_all(const Range& numbers) {
    std::string text;
    for (const auto number : numbers) text += hex_of_number(number);
    return text;
}

/// As in a URL: "%2F".
inline std::string percent_escape(char byte) {
    std::string text = '%' + hex_of_number(byte);
    for (char& digit : text) {
        if (digit >= 'a') digit = static_cast<char>(digit - 'a' + 'A');
    }
    return text;
}

}  // namespace valkeyxx::base
