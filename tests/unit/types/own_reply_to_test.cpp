// A program's reply_to comes before what the library has for the same type.
#include <gtest/gtest.h>

#include <cstdint>
#include <optional>
#include <string>
#include <tuple>
#include <vector>

#include "support/wire.hpp"

#include <valkeyxx/aggregates.hpp>
#include <valkeyxx/commands.hpp>
#include <valkeyxx/structures.hpp>

namespace valkeyxx::testing::own_reply_to_test {
namespace {

struct label {
    std::string text;
};
BOOST_DESCRIBE_STRUCT(label, (), (text))

struct two_texts {
    std::string first;
    std::string second;
};

/// What a program makes of the fields of a stream's entry.
enum class field_count : std::uint8_t {};

template <class Fields>
struct entry {
    std::string id;
    Fields fields;
};

/// The first two values among names and values.
template <class T>
struct values_as {
    T values;
};

}  // namespace
}  // namespace valkeyxx::testing::own_reply_to_test

namespace valkeyxx {

template <>
struct reply_to<std::optional<testing::own_reply_to_test::two_texts>> {
    static result<std::optional<testing::own_reply_to_test::two_texts>> from(reply_view v) {
        return std::optional{testing::own_reply_to_test::two_texts{std::string{v[1].text()}, std::string{v[3].text()}}};
    }
};

template <>
struct reply_to<std::optional<testing::own_reply_to_test::label>> {
    static result<std::optional<testing::own_reply_to_test::label>> from(reply_view v) {
        return std::optional{testing::own_reply_to_test::label{std::string{v[0].text()}}};
    }
};

template <>
struct reply_to<testing::own_reply_to_test::field_count> {
    static result<testing::own_reply_to_test::field_count> from(reply_view v) {
        return static_cast<testing::own_reply_to_test::field_count>(v.size() / 2);
    }
};

template <class T>
struct reply_to<testing::own_reply_to_test::values_as<T>> {
    using parts = std::tuple<T>;
    static result<testing::own_reply_to_test::values_as<T>> from(reply_view v) {
        return testing::own_reply_to_test::values_as<T>{{std::string{v[1].text()}, std::string{v[3].text()}}};
    }
};

}  // namespace valkeyxx

namespace valkeyxx::testing::own_reply_to_test {
namespace {

template <class R>
R read_reply(const command<R>& /*sent*/, const std::string& reply) {
    return decode<R>(reply_from(reply)).value();
}

std::string two_fields() {
    return array({bulk("a"), bulk("1"), bulk("b"), bulk("2")});
}

TEST(own_reply_to, of_an_optional_structure_is_not_refused) {
    const auto by_name = read_reply(commands::hgetall("k").as<std::optional<two_texts>>(), two_fields());
    EXPECT_EQ(by_name.value_or(two_texts{}).second, "2");
    const auto by_position = read_reply(commands::hmget("k", "text").as<std::optional<label>>(), array({bulk("x")}));
    EXPECT_EQ(by_position.value_or(label{}).text, "x");
}

template <class Fields>
Fields fields_of_an_entry() {
    const auto range = raw<std::vector<entry<Fields>>>("XRANGE", "k", "-", "+");
    return read_reply(range, array({array({bulk("1-1"), two_fields()})})).at(0).fields;
}

TEST(own_reply_to, may_read_the_fields_of_a_stream) {
    EXPECT_EQ(fields_of_an_entry<field_count>(), field_count{2});
    EXPECT_EQ(fields_of_an_entry<values_as<two_texts>>().values.second, "2");
}

}  // namespace
}  // namespace valkeyxx::testing::own_reply_to_test
