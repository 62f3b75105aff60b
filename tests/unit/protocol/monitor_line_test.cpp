// The lines of MONITOR, as servers write them, and others.
#include "protocol/monitor_line.hpp"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "protocol/server_version.hpp"

namespace valkeyxx::protocol::monitor_line_test {
namespace {

using words = std::vector<std::string>;

monitored_command read(std::string_view line) {
    monitored_command c;
    read_monitor_line(line, c);
    return c;
}

words read_unescaped(const std::string& quoted) {
    return read(with_monitor_escapes("1.0 [0 lua] " + quoted)).words;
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

TEST(monitor_line, lacks_escapes_in_two_versions) {
    for (const char* const text : {"8.1.0", "8.1.1"}) EXPECT_TRUE(server_version{text}.omits_monitor_escapes()) << text;
    for (const char* const text : {"", "6.2.6", "8.0.9", "8.1.2", "8.1.10", "9.1.1"}) {
        EXPECT_FALSE(server_version{text}.omits_monitor_escapes()) << text;
    }
}

TEST(monitor_line, without_escapes_keeps_quotation_marks_and_backslashes) {
    EXPECT_EQ(read_unescaped(R"("SET" "{"a": "b \"c\"", "d": ""}" "NX")"),
              (words{"SET", R"({"a": "b \"c\"", "d": ""})", "NX"}));
    EXPECT_EQ(read_unescaped(R"("a\" "\\c" """ "" " " "\")"), (words{"a\\", "\\\\c", "\"", "", " ", "\\"}));
}

TEST(monitor_line, without_escapes_keeps_what_no_server_writes_for_a_byte) {
    EXPECT_EQ(read_unescaped(R"("\x41\x0a\xFF\d\x9")"), words{R"(\x41\x0a\xFF\d\x9)"});
}

TEST(monitor_line, without_escapes_has_separators_and_unprintable_bytes_where_it_is_ambiguous) {
    EXPECT_EQ(read_unescaped(R"("a" "b\n\\t\xff")"), (words{"a", "b\n\\\t\xff"}));
}

TEST(monitor_line, can_show_by_itself_that_it_lacks_escapes) {
    EXPECT_EQ(read(R"(1.0 [0 lua] "a\\c" "{"a":1}")").words, (words{R"(a\\c)", R"({"a":1})"}));
    EXPECT_EQ(read(R"(1.0 [0 lua] "c:\dir")").words, words{R"(c:\dir)"});
    EXPECT_EQ(read(R"(1.0 [0 lua] "a\" "b")").words, (words{"a\\", "b"}));
}

TEST(monitor_line, in_another_format_gets_no_escapes) {
    for (const std::string line : {"", R"(1 "a\")", R"(1.0 [0 lua] ")", R"(1.0 [0 lua] "a"b)"}) {
        EXPECT_EQ(with_monitor_escapes(line), line);
    }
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
}  // namespace valkeyxx::protocol::monitor_line_test
