// What is stored for each type, and what is refused.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <array>
#include <chrono>
#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <vector>

#include "support/sample_types.hpp"
#include "support/wire.hpp"

#include <valkeyxx/valkeyxx.hpp>

namespace valkeyxx::testing::codec_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;
using namespace samples;
using ::testing::HasSubstr;

template <class R>
std::string sent(const command<R>& c) {
    return std::string{c.encoded().bytes()};
}

template <class T>
std::string refusal(std::string_view text) {
    const auto read = from_stored<T>(text);
    return read ? "accepted" : read.error().text();
}

TEST(stored_time, is_a_number_of_milliseconds) {
    EXPECT_EQ(to_stored(0h), "0");
    EXPECT_EQ(to_stored(10s), "10000");
    EXPECT_EQ(to_stored(1500us), "1.5");
    EXPECT_EQ(to_stored(-1ns), "-0.000001");
    EXPECT_EQ(to_stored(std::chrono::seconds::min()), "-9223372036854775808000");
    EXPECT_EQ(to_stored(std::chrono::sys_days{2000y / 1 / 1}), "946684800000");
}

TEST(stored_time, is_read_as_any_type_that_can_hold_it) {
    EXPECT_EQ(from_stored<std::chrono::nanoseconds>(to_stored(2min)).value(), 2min);
    EXPECT_EQ(from_stored<std::chrono::seconds>("002000.000000000").value(), 2s);
    EXPECT_EQ(from_stored<std::chrono::seconds>("-0").value(), 0s);
    EXPECT_THAT(refusal<std::chrono::seconds>("1500"), HasSubstr("more precise"));
    EXPECT_THAT(refusal<std::chrono::nanoseconds>("0.0000001"), HasSubstr("more precise"));
    EXPECT_THAT(refusal<std::chrono::nanoseconds>("9223372036854.775808"), HasSubstr("out of the range"));
    EXPECT_THAT(refusal<std::chrono::nanoseconds>("-" + std::string(64, '9')), HasSubstr("out of the range"));
    EXPECT_THAT(refusal<std::chrono::duration<unsigned>>("-1000"), HasSubstr("out of the range"));
    EXPECT_THAT(refusal<std::chrono::seconds>(std::string(65, '9')), HasSubstr("number of milliseconds"));
    for (const auto* text : {"", "-", ".", "1.", ".5", "1.2.3", "--1", " 1", "1e3", "10s", "1,5"}) {
        EXPECT_THAT(refusal<std::chrono::nanoseconds>(text), HasSubstr("number of milliseconds")) << text;
    }
}

TEST(stored_bool, is_written_as_one_or_zero_and_also_read_as_a_word) {
    EXPECT_EQ(sent(hset("k", "a", true, "b", false)), sent(hset("k", "a", "1", "b", "0")));
    for (const auto* text : {"1", "true", "True", "TRUE"}) EXPECT_TRUE(from_stored<bool>(text).value()) << text;
    for (const auto* text : {"0", "false", "False", "FALSE"}) EXPECT_FALSE(from_stored<bool>(text).value()) << text;
    for (const auto* text : {"", "2", "01", "true ", "yes", "OK"})
        EXPECT_THAT(refusal<bool>(text), HasSubstr("a boolean"));
}

TEST(stored_integer, may_have_a_fraction_of_zeros) {
    EXPECT_EQ(from_stored<int>("-100.00").value(), -100);
    EXPECT_EQ(from_stored<unsigned>("-0.0").value(), 0U);
    EXPECT_EQ(from_stored<std::int64_t>("9007199254740993.0").value(), 9007199254740993);
    EXPECT_EQ(from_stored<std::uint64_t>("18446744073709551615.0").value(), UINT64_MAX);
    EXPECT_EQ(from_stored<priority>("-1.0").value(), priority::low);
    EXPECT_THAT(refusal<std::int8_t>("128.0"), HasSubstr("range"));
    EXPECT_THAT(refusal<std::int64_t>("9223372036854775808.0"), HasSubstr("out of range"));
    for (const auto* text : {"1.5", "1.50", "1.00000000000000000001", "1.", ".0", "1.0.0", "1.23457e+3", "true"}) {
        EXPECT_THAT(refusal<std::int64_t>(text), HasSubstr("an integer")) << text;
    }
}

TEST(stored_enum, is_a_name_or_a_number) {
    EXPECT_EQ(to_stored(plan::premium), "premium");
    EXPECT_EQ(refusal<plan>(std::string_view{"basic\0", 6}), "expected one of basic, premium");
    EXPECT_THROW(static_cast<void>(set("k", plan{7})), exception);
    EXPECT_EQ(to_stored(priority::low), "-1");
    EXPECT_EQ(from_stored<priority>("7").value(), priority{7});
    EXPECT_EQ(refusal<priority>("128"), "the number does not fit the enum");
}

TEST(stored_bytes, are_one_argument) {
    const std::vector<std::uint8_t> bytes{'a', 'b'};
    EXPECT_EQ(sent(sadd("k", bytes)), sent(sadd("k", "ab")));
    EXPECT_EQ(sent(sadd("k", std::as_bytes(std::span{bytes}))), sent(sadd("k", "ab")));
    EXPECT_EQ(sent(sadd("k", std::vector{bytes, bytes})), sent(sadd("k", "ab", "ab")));
    EXPECT_EQ(sent(set("k", std::span<const std::byte>{})), sent(set("k", "")));
}

TEST(stored_bytes, are_also_read_from_an_array_of_numbers) {
    EXPECT_THAT(decode<std::vector<std::uint8_t>>(reply_from("*2\r\n:1\r\n:255\r\n")).value(),
                ::testing::ElementsAre(1, 255));
    EXPECT_FALSE(decode<std::vector<std::uint8_t>>(reply_from("_\r\n")));
}

TEST(codec, is_used_in_every_form_of_arguments) {
    const label a{"a"};
    const std::map<std::string, label> pairs{{"f", a}};
    EXPECT_EQ(sent(hset("k", pairs)), sent(hset("k", "f", "#a")));
    EXPECT_EQ(sent(hset("k", {{"f", a}, {a, 2}})), sent(hset("k", "f", "#a", "#a", 2)));
    EXPECT_EQ(sent(rpush("k", a, 1, a)), sent(rpush("k", "#a", 1, "#a")));
    EXPECT_EQ(sent(raw("SET", "k", a)), sent(set("k", "#a")));
}

TEST(codec, is_used_where_a_number_is_no_argument) {
    const auto all_with = [](const auto& v) {
        return sent(zadd("k", 1, v)) + sent(zadd("k", v, 1)) + sent(zincrby("k", 1, v)) + sent(zincrby("k", v, 1)) +
               sent(zadd_incr("k", 1, v)) + sent(zadd_incr("k", v, 1)) + sent(lrem("k", 0, v)) + sent(lpos("k", v, 2)) +
               sent(setrange("k", 0, v)) + sent(restore("k", v));
    };
    const std::array<std::uint8_t, 2> bytes{'#', 'a'};
    EXPECT_EQ(all_with(label{"a"}), all_with("#a"));
    EXPECT_EQ(all_with(std::span{bytes}), all_with("#a"));
}

TEST(stored_float, out_of_range_is_an_error_and_not_infinity) {
    EXPECT_THAT(refusal<float>("-1e300"), HasSubstr("in the range"));
    EXPECT_EQ(refusal<float>("-inf"), "accepted");
}

TEST(codec, texts_outlive_the_objects_and_the_growth_of_a_list) {
    std::vector<argument> arguments(1);
    std::vector<std::string> texts(1);
    for (std::size_t size = 0; size < 200; ++size) {
        arguments.insert(arguments.begin(), {label{std::string(size, 'x')}, size, "text"});
        texts.insert(texts.begin(), {'#' + std::string(size, 'x'), std::to_string(size), "text"});
    }
    EXPECT_EQ(sent(rpush("k", arguments)), sent(rpush("k", texts)));
}

TEST(script_arguments, may_be_mixed) {
    const script lua{"return 1"};
    EXPECT_EQ(sent(lua.call({"a", "b"}, "x", 2, true, plan::basic)),
              sent(lua.call({"a", "b"}, {"x", "2", "1", "basic"})));
    EXPECT_EQ(sent(lua.call_ro({}, label{"a"})), sent(lua.call_ro({}, {"#a"})));
    EXPECT_EQ(sent(eval("s", {"k"}, "x", 1.5)), sent(raw("EVAL", "s", 1, "k", "x", 1.5)));
    EXPECT_EQ(sent(eval_ro("s", {"k"}, true)), sent(raw("EVAL_RO", "s", 1, "k", 1)));
    EXPECT_EQ(sent(evalsha("s", {"k"}, "x", 2)), sent(raw("EVALSHA", "s", 1, "k", "x", 2)));
    EXPECT_EQ(sent(evalsha_ro("s", {"k"}, "x", 2)), sent(raw("EVALSHA_RO", "s", 1, "k", "x", 2)));
    EXPECT_EQ(sent(fcall("f", {}, "x", 2)), sent(raw("FCALL", "f", 0, "x", 2)));
    EXPECT_EQ(sent(fcall_ro("f", {"k"}, in_milliseconds{1s})), sent(raw("FCALL_RO", "f", 1, "k", 1000)));
}

template <class T>
constexpr bool is_a_member = requires(T v) { sadd("k", "m", v); };
static_assert(is_a_member<plan> && is_a_member<in_milliseconds<std::chrono::seconds>>);
static_assert(!is_a_member<std::chrono::seconds> && !is_a_member<std::chrono::sys_seconds> && !is_a_member<account>);
static_assert(!is_a_member<std::optional<int>> && !is_a_member<set_if> && !is_a_member<void*> && !is_a_member<char> &&
              !is_a_member<bool>);

TEST(named_result, has_value_or) {
    result<std::string> found{"value"};
    const result<std::string> failed{error{errc::timed_out, "late"}};
    EXPECT_EQ(found.value_or("other"), "value");
    EXPECT_EQ(*found, "value");
    EXPECT_EQ(failed.value_or("other"), "other");
    EXPECT_EQ(failed.value_or({}), "");
}

}  // namespace
}  // namespace valkeyxx::testing::codec_test
