// Converts numbers to text and back with <charconv>.
#include "resp/number.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <limits>
#include <system_error>

#include "base/same_word.hpp"

namespace valkeyxx::resp {

namespace {

bool is_digit(char c) noexcept {
    return c >= '0' && c <= '9';
}

bool has_only_digits(std::string_view text) noexcept {
    return text.find_first_not_of("0123456789") == std::string_view::npos;
}

std::string_view without_sign(std::string_view text) noexcept {
    return text.substr(text.starts_with('-') || text.starts_with('+') ? 1 : 0);
}

// Without the sign, the point, and the zeros at both ends.
std::string significant_digits(std::string_view number) {
    const auto first = number.find_first_of("123456789");
    if (first == std::string_view::npos) return {};
    std::string digits{number.substr(first, number.find_last_of("123456789") + 1 - first)};
    std::erase(digits, '.');
    return digits;
}

template <class T>
[[gnu::noinline]] std::optional<T> parse(std::string_view text) noexcept {
    // from_chars accepts only '-' as a sign. After a '+' there must not be another sign.
    if (text.starts_with('+')) {
        text.remove_prefix(1);
        if (text.starts_with('-')) return std::nullopt;
    }
    T n = 0;
    const auto [end, failure] = std::from_chars(text.data(), text.data() + text.size(), n);
    if (failure != std::errc{} || end != text.data() + text.size()) return std::nullopt;
    return n;
}

}  // namespace

bool is_integer(std::string_view text) noexcept {
    const auto digits = without_sign(text);
    return !digits.empty() && has_only_digits(digits);
}

bool is_decimal(std::string_view text) noexcept {
    const auto exponent = std::min(text.find_first_of("eE"), text.size());
    if (exponent != text.size() && !is_integer(text.substr(exponent + 1))) return false;
    const auto number = without_sign(text.substr(0, exponent));
    const auto point = std::min(number.find('.'), number.size());
    const auto fraction = number.substr(std::min(point + 1, number.size()));
    return point + fraction.size() != 0 && has_only_digits(number.substr(0, point)) && has_only_digits(fraction);
}

// Most integers are digits without a sign, and too few to overflow. std::from_chars takes twice as long for these.
std::optional<std::int64_t> parse_integer(std::string_view text) noexcept {
    if (text.empty() || text.size() > std::numeric_limits<std::int64_t>::digits10 || !is_digit(text.front()))
        return parse<std::int64_t>(text);
    std::int64_t n = 0;
    for (const char c : text) {
        if (!is_digit(c)) return std::nullopt;
        n = n * 10 + (c - '0');
    }
    return n;
}

std::optional<std::uint64_t> parse_unsigned(std::string_view text) noexcept {
    return parse<std::uint64_t>(text);
}

std::optional<double> parse_real(std::string_view text) noexcept {
    const bool negative = text.starts_with('-');
    if (negative || text.starts_with('+')) text.remove_prefix(1);
    if (text.empty()) return std::nullopt;
    double number = 0;
    if (is_digit(text.front()) || text.front() == '.') {
        const auto [end, failure] = std::from_chars(text.data(), text.data() + text.size(), number);
        if (failure != std::errc{} || end != text.data() + text.size()) return std::nullopt;
    } else if (same_word(text, "inf")) {
        number = std::numeric_limits<double>::infinity();
    } else if (same_word(text, "nan")) {
        number = std::numeric_limits<double>::quiet_NaN();
    } else {
        return std::nullopt;
    }
    return negative ? -number : number;
}

std::string as_whole_number(std::string_view text) {
    if (!is_decimal(text)) return {};
    const auto exponent = std::min(text.find_first_of("eE"), text.size());
    const std::string_view fixed = text.substr(0, exponent);
    const auto point = std::min(fixed.find('.'), fixed.size());
    if (exponent == text.size()) {
        const bool is_whole = point == fixed.size() || (fixed.ends_with('0') && fixed.find_last_not_of('0') == point);
        return is_whole && is_integer(fixed.substr(0, point)) ? std::string{fixed.substr(0, point)} : std::string{};
    }
    const auto number = parse_real(text);
    if (!number || std::trunc(*number) != *number) return {};
    std::array<char, std::numeric_limits<double>::max_exponent10 + 3> all{};
    std::string whole{all.data(),
                      std::to_chars(all.data(), all.data() + all.size(), *number, std::chars_format::fixed).ptr};
    return significant_digits(whole) == significant_digits(fixed) ? whole : std::string{};
}

bool loses_digits(std::string_view text, double number) {
    const double size = std::abs(number);
    if (size < 0x1p53 || size > 0x1p64) return false;
    const auto given = parse_unsigned(without_sign(text));
    if (!given || (size < 0x1p64 && *given == static_cast<std::uint64_t>(size))) return false;
    // Servers write such a score with the digits that tell it from its neighbours, and fill up with zeros.
    return size < 0x1p62 || significant_digits(text).size() > std::numeric_limits<double>::max_digits10;
}

char* put_long_decimal(char* out, std::uint64_t n) noexcept {
    char* const end = out + decimal_size(n);
    char* at = end;
    for (; n >= 10; n /= 10) *--at = static_cast<char>('0' + n % 10);
    *--at = static_cast<char>('0' + n);
    return end;
}

char* put_integer(char* out, std::int64_t n) noexcept {
    auto magnitude = static_cast<std::uint64_t>(n);
    if (n < 0) {
        *out++ = '-';
        magnitude = 0 - magnitude;  // also correct for the smallest integer, whose absolute value does not fit
    }
    return put_decimal(out, magnitude);
}

char* put_real(char* out, double number) noexcept {
    // The sign of a NaN has no meaning, and RESP has only one spelling for it.
    if (std::isnan(number)) number = std::numeric_limits<double>::quiet_NaN();
    return std::to_chars(out, out + max_real_size, number).ptr;
}

std::string format(std::int64_t n) {
    char text[max_integer_size];
    return {text, put_integer(text, n)};
}

std::string format(double number) {
    char text[max_real_size];
    return {text, put_real(text, number)};
}

}  // namespace valkeyxx::resp
