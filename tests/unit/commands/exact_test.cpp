// The conversions of `time_span` and `exact` from the types that programs have.
#include <gtest/gtest.h>

#include <atomic>
#include <chrono>
#include <cstdint>
#include <format>
#include <limits>
#include <string>

#include <valkeyxx/error.hpp>
#include <valkeyxx/exact.hpp>
#include <valkeyxx/time_span.hpp>
#include <valkeyxx/unix_time.hpp>

namespace valkeyxx::exact_test {
namespace {

using namespace std::chrono_literals;
using std::chrono::milliseconds;
using real_seconds = std::chrono::duration<double>;

constexpr double no_number = std::numeric_limits<double>::quiet_NaN();
constexpr double infinity = std::numeric_limits<double>::infinity();

template <class To, class From>
std::string refusal(From given) try {
    static_cast<void>(To{given});
    return "none";
} catch (const exception& e) {
    return e.error().text();
}

static_assert(time_span{std::chrono::hours::max()} == milliseconds::max());
static_assert(time_span{std::chrono::seconds::min()} == -milliseconds::max());
static_assert(time_span{1ns} == 1ms && time_span{-1ns} == -1ms && time_span{0ns} == 0ms);
static_assert(time_span{milliseconds::max()} == milliseconds::max());
static_assert(!std::is_constructible_v<time_span, int>, "a number has no unit");

TEST(time_span, a_decimal_fraction_of_a_second_is_not_rounded_up) {
    for (int ms = 1; ms <= 20'000; ++ms) {
        ASSERT_EQ(time_span{real_seconds{ms / 1000.0}}.count(), ms);
        ASSERT_EQ(time_span{std::chrono::duration<float>{static_cast<float>(ms) / 1000}}.count(), ms);
    }
}

TEST(time_span, a_real_duration_is_rounded_away_from_zero_and_saturates) {
    EXPECT_EQ(time_span{1.0005s}.count(), 1001);
    EXPECT_EQ(time_span{real_seconds{1e-300}}.count(), 1);
    EXPECT_EQ(time_span{real_seconds{-1e-300}}.count(), -1);
    EXPECT_EQ(time_span{real_seconds{-0.0}}.count(), 0);
    EXPECT_EQ(time_span{real_seconds{infinity}}.count(), milliseconds::max().count());
    EXPECT_EQ(time_span{real_seconds{-1e300}}.count(), -milliseconds::max().count());
}

TEST(time_span, a_time_that_is_no_number_is_refused) {
    EXPECT_TRUE(refusal<time_span>(real_seconds{no_number}).contains("NaN"));
    EXPECT_TRUE(refusal<unix_time>(std::chrono::sys_time<real_seconds>{real_seconds{no_number}}).contains("NaN"));
}

TEST(time_span, works_as_milliseconds) {
    const std::atomic<milliseconds> shared{1500ms};
    time_span time = shared;
    time += 500ms;
    EXPECT_EQ(std::chrono::duration_cast<std::chrono::seconds>(time), 2s);
    EXPECT_EQ(10s / time, 5);
    EXPECT_EQ(std::format("{}", time), "2000ms");
}

TEST(exact, converts_from_what_stands_for_a_number) {
    enum : std::uint8_t { seven = 7 };  // NOLINT(cppcoreguidelines-use-enum-class): the case under test
    const std::atomic<int> shared{5};
    EXPECT_EQ(exact<std::int64_t>{seven}, 7);
    EXPECT_EQ(exact<std::int64_t>{shared}, 5);
    EXPECT_EQ(exact<double>{exact<int>{3}}, 3);
    EXPECT_EQ(exact<double>{0.5L}, 0.5);
    EXPECT_EQ(exact<double>{static_cast<long double>(infinity)}, infinity);
}

TEST(exact, a_refusal_names_the_number_and_what_to_do) {
    EXPECT_EQ(refusal<exact<std::uint16_t>>(70'000),
              "the number 70000 was passed where a whole number from 0 to 65535 is needed");
    EXPECT_TRUE(refusal<exact<std::int64_t>>(2.9).contains("2.9"));
    EXPECT_TRUE(refusal<exact<std::int64_t>>(no_number).contains("nan"));
    EXPECT_TRUE(refusal<exact<std::int64_t>>(infinity).contains("inf"));
    EXPECT_TRUE(refusal<upper_limit<>>(0 - std::uint64_t{100}).contains("if you mean -100"));
    EXPECT_TRUE(refusal<exact<double>>((std::int64_t{1} << 60U) + 1).contains("static_cast<double>"));
}

TEST(exact, arithmetic_on_an_option_is_checked_too) {
    exact<std::uint8_t> small = 200;
    small += 55;
    EXPECT_EQ(small, 255);
    EXPECT_THROW(small += 1, exception);
    EXPECT_THROW(small *= 0.5, exception);
    EXPECT_EQ(small--, 255);
    EXPECT_EQ(std::format("{:04}", small *= 0.5), "0127");
    EXPECT_EQ(std::format("{:x}", upper_limit<std::uint8_t>{SIZE_MAX}), "ff");
}

}  // namespace
}  // namespace valkeyxx::exact_test
