// A program can overload its functions on the library's parameter types and on its own.
#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include <valkeyxx/strings.hpp>

namespace valkeyxx::testing::own_overloads_test {
namespace {

using namespace std::chrono_literals;

enum class took : std::uint8_t { one, list, pairs, time, record, integer };

struct record {
    int id = 0;
};

/// An aggregate that is text.
struct name {
    operator std::string_view() const noexcept { return "ada"; }
};

struct only_when_moved {
    operator argument() && noexcept { return 7; }
};

enum plain_enum : std::uint8_t { first_enumerator };

struct overloads {
    static took of(const argument& /*one*/) { return took::one; }
    static took of(const strings& /*list*/) { return took::list; }
    static took of(const string_pairs& /*pairs*/) { return took::pairs; }
    static took of(std::chrono::milliseconds /*time*/) { return took::time; }
    static took of(const std::optional<record>& /*maybe*/) { return took::record; }
};

struct one_or_pairs {
    static took of(const argument& /*one*/) { return took::one; }
    static took of(const string_pairs& /*pairs*/) { return took::pairs; }
};

struct one_or_number {
    static took of(const argument& /*one*/) { return took::one; }
    static took of(std::optional<int> /*number*/) { return took::integer; }
};

TEST(own_overloads, take_ranges_as_lists_or_pairs) {
    const std::vector<std::string> names{"a", "b"};
    const std::vector<std::string_view> views{"a"};
    const std::map<std::string, int> counts{{"a", 1}};
    EXPECT_EQ(overloads::of(names), took::list);
    EXPECT_EQ(overloads::of(std::vector{1, 2}), took::list);
    EXPECT_EQ(overloads::of(std::span<const std::string_view>{views}), took::list);
    EXPECT_EQ(overloads::of(counts), took::pairs);
}

TEST(own_overloads, take_what_the_library_has_no_text_for) {
    EXPECT_EQ(overloads::of(10s), took::time);
    EXPECT_EQ(overloads::of(record{}), took::record);
    EXPECT_EQ(one_or_number::of(first_enumerator), took::integer);
    EXPECT_EQ(one_or_number::of(std::nullopt), took::integer);
}

TEST(own_overloads, take_what_converts_to_an_argument) {
    const argument seven = 7;
    EXPECT_EQ(one_or_pairs::of(name{}), took::one);
    EXPECT_EQ(one_or_pairs::of(std::cref(seven)), took::one);
    EXPECT_EQ(one_or_pairs::of(only_when_moved{}), took::one);
    EXPECT_EQ(one_or_number::of("text"), took::one);
}

}  // namespace
}  // namespace valkeyxx::testing::own_overloads_test
