#include <gtest/gtest.h>

#include <array>
#include <bit>
#include <concepts>
#include <cstdint>
#include <limits>
#include <map>
#include <random>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <valkeyxx/command.hpp>
#include <valkeyxx/commands.hpp>
#include <valkeyxx/strings.hpp>

#include "resp/number.hpp"

namespace valkeyxx::argument_test {
namespace {

using commands::set;

std::string text_of(const argument& a) {
    return std::string{a.text()};
}

std::vector<std::string> texts_of(const strings& list) {
    return {list.view().begin(), list.view().end()};
}

std::vector<std::string> texts_of_pairs(const string_pairs& list) {
    return {list.view().begin(), list.view().end()};
}

using words = std::vector<std::string>;

TEST(argument, of_text_is_that_text) {
    const std::string binary{"a\0b", 3};
    EXPECT_EQ(text_of("abc"), "abc");
    EXPECT_EQ(text_of(binary), binary);
    EXPECT_EQ(text_of(std::string_view{binary}), binary);
    EXPECT_EQ(text_of({binary.data(), 2}), std::string("a\0", 2));
    EXPECT_EQ(text_of({binary.begin(), binary.end()}), binary);
    EXPECT_EQ(text_of({}), "");
    EXPECT_EQ(text_of(std::string_view{}), "");
}

TEST(argument, of_an_integer_is_its_digits) {
    EXPECT_EQ(text_of(0), "0");
    EXPECT_EQ(text_of(-7), "-7");
    EXPECT_EQ(text_of(std::uint16_t{65535}), "65535");
    EXPECT_EQ(text_of(std::numeric_limits<std::int64_t>::min()), "-9223372036854775808");
    EXPECT_EQ(text_of(std::numeric_limits<std::uint64_t>::max()), "18446744073709551615");
}

TEST(argument, of_a_floating_point_number_is_its_shortest_text) {
    EXPECT_EQ(text_of(0.1), "0.1");
    EXPECT_EQ(text_of(1.1F), "1.1");
    EXPECT_EQ(text_of(3.0), "3");
    EXPECT_EQ(text_of(-2.2250738585072014e-308), "-2.2250738585072014e-308");  // no text is longer
    EXPECT_EQ(text_of(std::numeric_limits<double>::infinity()), "inf");
    EXPECT_EQ(text_of(-std::numeric_limits<float>::infinity()), "-inf");
    EXPECT_EQ(text_of(-std::numeric_limits<double>::quiet_NaN()), "nan");
    EXPECT_EQ(text_of(-std::numeric_limits<float>::quiet_NaN()), "nan");
}

template <std::floating_point Number, class Bits>
void expect_exact_texts() {
    std::mt19937_64 random{1};
    for (int i = 0; i < 100'000; ++i) {
        const auto bits = static_cast<Bits>(random());
        const auto n = std::bit_cast<Number>(bits);
        if (n != n) continue;
        const auto read = resp::parse_real(argument{n}.text());
        ASSERT_TRUE(read) << n;
        ASSERT_EQ(static_cast<Number>(*read), n);
    }
}

TEST(argument, of_a_floating_point_number_is_read_as_the_same_number) {
    expect_exact_texts<double, std::uint64_t>();
    expect_exact_texts<float, std::uint32_t>();
}

template <class T>
constexpr bool can_be_set = requires(T v) { set("k", v); };

TEST(argument, is_no_type_whose_text_is_unclear) {
    static_assert(can_be_set<bool> && can_be_set<int> && can_be_set<float> && can_be_set<const char*> &&
                  can_be_set<std::string>);
    static_assert(!can_be_set<char> && !can_be_set<char8_t> && !can_be_set<wchar_t>);
    static_assert(!can_be_set<signed char> && !can_be_set<unsigned char> && !can_be_set<long double>);
    static_assert(!can_be_set<int*> && !can_be_set<std::vector<int>> && !can_be_set<commands::set_if>);
    static_assert(!std::convertible_to<bool, strings> && !std::convertible_to<std::vector<bool>, strings>);
    // Bytes are one value.
    static_assert(!std::convertible_to<std::vector<std::uint8_t>, strings>);
    static_assert(!std::convertible_to<std::wstring, strings>);
}

TEST(argument, keeps_its_number_when_copied) {
    argument copy;
    {
        const argument first{12345};
        copy = first;
    }
    EXPECT_EQ(copy.text(), "12345");
}

TEST(strings, take_texts_and_numbers_in_any_form) {
    const std::vector<int> numbers{1, -20, 300};
    const std::vector<std::string> names{"a", "b"};
    const char* plain[] = {"x", "y"};
    EXPECT_EQ(texts_of({"a", names[1]}), (words{"a", "b"}));
    EXPECT_EQ(texts_of({1, 2, 3}), (words{"1", "2", "3"}));
    EXPECT_EQ(texts_of({0.5}), words{"0.5"});
    EXPECT_EQ(texts_of(numbers), (words{"1", "-20", "300"}));
    EXPECT_EQ(texts_of(names), names);
    EXPECT_EQ(texts_of(plain), (words{"x", "y"}));
    EXPECT_EQ(texts_of(std::array<std::string_view, 1>{"v"}), words{"v"});
    EXPECT_EQ(texts_of("one"), words{"one"});
    EXPECT_EQ(texts_of(names[0]), words{"a"});
    EXPECT_EQ(texts_of(17), words{"17"});
    EXPECT_EQ(texts_of({}), words{});
    EXPECT_EQ(texts_of({"", ""}), (words{"", ""}));
}

TEST(strings, keep_the_digits_of_numbers) {
    const strings named{1, 22};  // the list does not live as long as this
    EXPECT_EQ(texts_of(named.view()), (words{"1", "22"}));
    std::vector<std::int64_t> many(5000);
    for (std::size_t i = 0; i < many.size(); ++i) many[i] = static_cast<std::int64_t>(i * i);
    const strings all{many};
    for (std::size_t i = 0; i < many.size(); ++i) ASSERT_EQ(all.view()[i], std::to_string(many[i]));
}

TEST(string_pairs, take_texts_and_numbers_in_any_form) {
    const std::map<std::string, double> map{{"a", 1.5}, {"b", 2}};
    const std::vector<std::pair<int, std::string>> list{{1, "x"}, {2, "y"}};
    const std::string text = "abc";
    EXPECT_EQ(texts_of_pairs({{"a", "b"}, {"c", 3}}), (words{"a", "b", "c", "3"}));
    EXPECT_EQ(texts_of_pairs({{"a", {text.data(), 2}}}), (words{"a", "ab"}));
    EXPECT_EQ(texts_of_pairs({{std::string_view{}, 1}, {"", 22}}), (words{"", "1", "", "22"}));
    EXPECT_EQ(texts_of_pairs(map), (words{"a", "1.5", "b", "2"}));
    EXPECT_EQ(texts_of_pairs(list), (words{"1", "x", "2", "y"}));
}

TEST(strings, are_one_text_where_braces_have_a_pointer_and_a_size) {
    const std::string binary{"a\0bc", 4};
    const auto expected = commands::sadd("s", std::string_view{binary}.substr(0, 3)).encoded();
    EXPECT_EQ(commands::sadd("s", {binary.data(), 3}).encoded().bytes(), expected.bytes());
    EXPECT_EQ(commands::sadd("s", {binary.begin(), binary.end() - 1}).encoded().bytes(), expected.bytes());
    EXPECT_EQ(commands::sadd("s", {{binary.data(), 3}}).encoded().bytes(), expected.bytes());
}

TEST(commands, take_members_of_different_types) {
    EXPECT_EQ(commands::sadd("s", "a", 1, std::string{"b"}, 2.5).encoded().bytes(),
              commands::sadd("s", {"a", "1", "b", "2.5"}).encoded().bytes());
    EXPECT_EQ(commands::hset("h", 1, "a", "b", 2).encoded().bytes(),
              commands::hset("h", {{"1", "a"}, {"b", "2"}}).encoded().bytes());
}

TEST(raw, takes_numbers) {
    EXPECT_EQ(raw("SET", "k", 42, "EX", 7U).encoded().bytes(), raw("SET", "k", "42", "EX", "7").encoded().bytes());
}

}  // namespace
}  // namespace valkeyxx::argument_test
