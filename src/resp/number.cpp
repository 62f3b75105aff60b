// Converts numbers to text and back with <charconv>.
#include "resp/number.hpp"

#include <algorithm>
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
