// The lines of MONITOR, as servers write them, and others.
#include "session/monitor_line.hpp"

#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace valkeyxx::sessions::monitor_line_test {
namespace {

using words = std::vector<std::string>;

monitored_command read(std::string_view line) {
    monitored_command c;
    read_monitor_line(line, c);
    return c;
}

TEST(monitor_line, has_time_database_client_and_words) {
    const auto c = read(R"(1339518083.107412 [3 127.0.0.1:60866] "keys" "*")");
    EXPECT_EQ(c.time.time_since_epoch(), std::chrono::microseconds{1339518083107412});
    EXPECT_EQ(c.database, 3);
    EXPECT_EQ(c.client, "127.0.0.1:60866");
    EXPECT_EQ(c.words, (words{"keys", "*"}));
    EXPECT_TRUE(c.is_command());
}

TEST(monitor_line, microseconds_may_begin_with_zeros) {
    EXPECT_EQ(read(R"(7.000012 [0 lua] "get" "a")").time.time_since_epoch(), std::chrono::microseconds{7000012});
}

TEST(monitor_line, clients_are_scripts_sockets_and_ipv6_addresses_too) {
    EXPECT_EQ(read(R"(1.000000 [0 lua] "get" "a")").client, "lua");
    EXPECT_EQ(read(R"(1.000000 [0 unix:/run/my valkey.sock] "get" "a")").client, "unix:/run/my valkey.sock");
    EXPECT_EQ(read(R"(1.000000 [0 [::1]:5000] "get" "a")").client, "[::1]:5000");
}

TEST(monitor_line, escapes_are_undone) {
    EXPECT_EQ(read(R"(1.0 [0 lua] "a\"b\\c" "\n\r\t\a\b" "\x00\xff\x92" "" "x] \"y")").words,
              (words{"a\"b\\c", "\n\r\t\a\b", std::string{"\0\xff\x92", 3}, "", "x] \"y"}));
}

TEST(monitor_line, what_is_in_another_format_is_one_word) {
    for (const std::string line : {"", "OK", "1339518083.107412", "1.0 [0 lua]", "1.0 [0 lua] get",
                                   R"(1.0 [0 lua] "get)", R"(1.0 [0 lua] "get\)", R"(1.0 [0 lua] "get" )",
                                   R"(1.0 [0 lua] "get"x)", R"(1.0 [x lua] "get")", R"(1 [0 lua] "get")"}) {
        const auto c = read(line);
        EXPECT_EQ(c.words, words{line});
        EXPECT_EQ(c.client, "");
    }
}

TEST(monitor_line, with_a_time_that_the_clock_cannot_hold_is_one_word) {
    for (const std::string time :
         {"13391339518083.107412", "-9223372036854775808.0", "1.9223372036854775807", "1.-1"}) {
        const std::string line = time + R"( [0 lua] "get")";
        EXPECT_EQ(read(line).words, words{line});
    }
}

TEST(monitor_line, is_told_from_other_lines_by_its_time) {
    EXPECT_TRUE(is_monitor_line("1339518083.107412 [0 lua] \"get\""));
    EXPECT_FALSE(is_monitor_line("OK"));
    EXPECT_FALSE(is_monitor_line(""));
}

}  // namespace
}  // namespace valkeyxx::sessions::monitor_line_test
