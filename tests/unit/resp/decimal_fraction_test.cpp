// The replacement for std::from_chars. Standard libraries that have the original are the reference.
#include <gtest/gtest.h>

#include <bit>
#include <charconv>
#include <cmath>
#include <random>
#include <string>

#include "resp/decimal_fraction.hpp"
#include "resp/number.hpp"
#include "support/environment.hpp"

namespace valkeyxx::resp::decimal_fraction_test {
namespace {

#if defined(__cpp_lib_to_chars)
std::optional<double> reference(const std::string& text) {
    double number = 0;
    const auto [end, failure] = std::from_chars(text.data(), text.data() + text.size(), number);
    if (failure != std::errc{} || end != text.data() + text.size()) return std::nullopt;
    return number;
}

TEST(decimal_fraction, reads_what_from_chars_reads) {
    for (const std::string text : {"0",
                                   "1",
                                   "1.5",
                                   ".5",
                                   "5.",
                                   "1e3",
                                   "1E+3",
                                   "2e-2",
                                   "1e999",
                                   "1e-999",
                                   "4.9e-324",
                                   "2e-324",
                                   "2.5e-320",
                                   "1.7976931348623157e308",
                                   "1.7976931348623159e308",
                                   "",
                                   ".",
                                   "e5",
                                   "1e",
                                   "1e+",
                                   "1.5.2",
                                   "1,5",
                                   "1 ",
                                   "0x10",
                                   "1-2",
                                   "1+2"}) {
        EXPECT_EQ(parse_decimal_fraction(text), reference(text)) << text;
    }
    const auto seed = valkeyxx::testing::input_seed();
    SCOPED_TRACE(seed);
    std::mt19937_64 random{seed};
    for (int i = 0; i < 20'000; ++i) {
        const auto number = std::fabs(std::bit_cast<double>(random()));
        if (!std::isfinite(number)) continue;
        ASSERT_EQ(parse_decimal_fraction(format(number)), number) << format(number);
    }
}
#endif

TEST(decimal_fraction, is_as_long_as_a_server_writes_it) {
    const std::string digits(300, '7');
    EXPECT_EQ(parse_decimal_fraction(digits), std::stod(digits));
    EXPECT_EQ(parse_decimal_fraction("1" + std::string(5119, '0')), std::nullopt) << "out of range";
    EXPECT_EQ(parse_decimal_fraction("0." + std::string(5118, '0')), 0.0);
    EXPECT_EQ(parse_decimal_fraction("0." + std::string(5119, '0')), std::nullopt) << "too long";
}

}  // namespace
}  // namespace valkeyxx::resp::decimal_fraction_test
