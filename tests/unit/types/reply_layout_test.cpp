// Reading by position is never applied to names and values, nor reading by name to values alone.
#include <gtest/gtest.h>

#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "support/sample_types.hpp"
#include "support/wire.hpp"

#include <valkeyxx/aggregates.hpp>
#include <valkeyxx/commands.hpp>

namespace valkeyxx::testing::reply_layout_test {
namespace {

using namespace commands;

struct flat {
    std::string first;
    std::optional<samples::plan> second;
};

template <class Fields>
struct entry {
    std::string id;
    Fields fields;
};

template <class T, class... Words>
bool is_refused(const Words&... words) {
    try {
        static_cast<void>(raw<T>(words...));
        return false;
    } catch (const exception& refusal) {
        return refusal.error() == errc::invalid_argument;
    }
}

TEST(by_position, is_refused_for_commands_that_return_names_and_values) {
    EXPECT_TRUE(is_refused<flat>("hgetall", "k"));
    EXPECT_TRUE(is_refused<std::optional<flat>>("CONFIG", "get", "save"));
    EXPECT_TRUE(is_refused<flat>("HRANDFIELD", "k", 1, "WITHVALUES"));
    EXPECT_TRUE(is_refused<entry<value>>("HGETALL", "k"));
    EXPECT_TRUE(is_refused<std::vector<entry<flat>>>("XRANGE", "k", "-", "+"));
    EXPECT_TRUE((is_refused<std::pair<int, flat>>("HSCAN", "k", 0)));
    EXPECT_THROW(static_cast<void>(xinfo_groups("k").as<std::vector<flat>>()), exception);
    EXPECT_THROW(static_cast<void>(hgetall("k").as<value>().as<flat>()), exception);
}

TEST(by_position, is_refused_for_a_map) {
    EXPECT_FALSE(decode<flat>(reply_from("%1\r\n+first\r\n+basic\r\n")));
    EXPECT_TRUE(decode<flat>(reply_from("*2\r\n+first\r\n+basic\r\n")));
}

template <class First, class Second>
struct two {
    First first;
    Second second;
};

TEST(by_position, is_refused_for_a_string_and_a_number) {
    using reading = two<std::string, double>;
    EXPECT_TRUE(is_refused<reading>("HGETALL", "k"));
    EXPECT_TRUE(is_refused<std::optional<reading>>("CONFIG", "GET", "port"));
    EXPECT_TRUE(is_refused<std::vector<entry<reading>>>("XRANGE", "k", "-", "+"));
    EXPECT_TRUE((is_refused<two<int, std::string>>("HGETALL", "k")));
    EXPECT_EQ(decode<reading>(reply_from("%1\r\n+celsius\r\n+21.5\r\n")).error(), errc::unexpected_reply);
}

TEST(by_position, reads_a_member_and_its_score) {
    using ranked = two<std::string, double>;
    EXPECT_FALSE(is_refused<ranked>("ZPOPMIN", "k"));
    EXPECT_EQ(decode<ranked>(reply_from("*2\r\n+ada\r\n,21.5\r\n")).value().second, 21.5);
}

TEST(by_position, is_refused_for_two_strings_or_two_numbers) {
    EXPECT_TRUE((is_refused<two<std::string, std::string>>("HGETALL", "k")));
    EXPECT_TRUE((is_refused<std::vector<entry<two<int, double>>>>("XRANGE", "k", "-", "+")));
    EXPECT_FALSE((decode<two<std::string, std::string>>(reply_from("%1\r\n+a\r\n+b\r\n"))));
}

TEST(by_position, stays_for_values_and_for_arrays_around_names) {
    EXPECT_FALSE(is_refused<flat>("HMGET", "k", "a", "b"));
    EXPECT_FALSE(is_refused<std::vector<entry<samples::account>>>("XRANGE", "k", "-", "+"));
    EXPECT_FALSE((is_refused<std::vector<entry<std::map<std::string, int>>>>("XRANGE", "k", "-", "+")));
    EXPECT_FALSE(is_refused<stream_info>("XINFO", "STREAM", "k"));
}

TEST(by_name, is_refused_for_commands_that_return_only_values) {
    EXPECT_TRUE(is_refused<samples::account>("HMGET", "k", "a", "b"));
    EXPECT_TRUE(is_refused<std::optional<samples::account>>("HVALS", "k"));
    EXPECT_FALSE(is_refused<samples::account>("HGETALL", "k"));
}

TEST(by_name, refuses_replies_of_other_shapes) {
    for (const auto* reply : {"+OK\r\n", "*1\r\n+revision\r\n", "*2\r\n*0\r\n:1\r\n", "*2\r\n+revision\r\n*0\r\n",
                              "*2\r\n+revision\r\n-1\r\n", "*2\r\n+revision\r\n_\r\n"}) {
        EXPECT_FALSE(decode<std::optional<samples::versioned>>(reply_from(reply))) << reply;
    }
    EXPECT_NE(
        decode<samples::versioned>(reply_from("*2\r\n+1-0\r\n*0\r\n")).error().text().find("an ID with its fields"),
        std::string::npos);
    EXPECT_EQ(decode<samples::versioned>(reply_from("%2\r\n+other\r\n*0\r\n+revision\r\n:7\r\n")).value().revision, 7);
}

}  // namespace
}  // namespace valkeyxx::testing::reply_layout_test
