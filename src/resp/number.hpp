// Numbers in RESP: decimal digits to values and back, independent of the locale.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace valkeyxx::resp {

/// Whether the whole `text` is an integer of any size: an optional sign, then digits.
bool is_integer(std::string_view text) noexcept;
/// Whether the whole `text` is a decimal number of any size: as an integer, but also with a point or an exponent.
bool is_decimal(std::string_view text) noexcept;

/// Reads the whole `text` as an integer: an optional sign, then digits. nullopt if it is anything else or does not fit.
std::optional<std::int64_t> parse_integer(std::string_view text) noexcept;
/// The same for numbers from 0 to 2^64 - 1.
std::optional<std::uint64_t> parse_unsigned(std::string_view text) noexcept;

/// Reads the whole `text` as a decimal number, with or without a fraction or an exponent, or as "inf" or "nan" in any
/// case, each with an optional sign. nullopt if it is anything else or out of the range of a double.
std::optional<double> parse_real(std::string_view text) noexcept;

/// The sign and digits of a whole number, however it is written: "100000" for "100000.0" and "1e+05". Empty for
/// anything else, and for a number with an exponent that no double has exactly, since that was probably rounded.
std::string as_whole_number(std::string_view text);

/// Whether `text` is an integer of up to 64 bits that has become another number as a double.
/// @param number  from parse_real()
bool loses_digits(std::string_view text, double number);

/// Bytes that suffice for `put_integer` and `put_decimal`.
inline constexpr std::size_t max_integer_size = 20;
/// Bytes that suffice for `put_real`.
inline constexpr std::size_t max_real_size = 32;

/// The number of digits of `n`.
constexpr std::size_t decimal_size(std::uint64_t n) noexcept {
    std::size_t digits = 1;
    for (; n >= 10'000; n /= 10'000) digits += 4;
    return digits + (n >= 10) + (n >= 100) + (n >= 1000);
}

/// Writes `n` of three or more digits; see `put_decimal`.
char* put_long_decimal(char* out, std::uint64_t n) noexcept;

/// Writes the digits of `n` and returns the end. Inline for one and two digits, which most lengths and counts have.
inline char* put_decimal(char* out, std::uint64_t n) noexcept {
    if (n >= 100) return put_long_decimal(out, n);
    if (n >= 10) {
        *out++ = static_cast<char>('0' + n / 10);
        n %= 10;
    }
    *out++ = static_cast<char>('0' + n);
    return out;
}

/// Writes `n` with a '-' if it is negative and returns the end.
char* put_integer(char* out, std::int64_t n) noexcept;

/// Writes the shortest text that `parse_real` reads as exactly `number` ("inf", "-inf" and "nan" included); returns the
/// end.
char* put_real(char* out, double number) noexcept;

/// The text of `put_integer`.
std::string format(std::int64_t n);
/// The text of `put_real`.
std::string format(double number);

}  // namespace valkeyxx::resp
