// What a command does to its connection, by its words.
#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <optional>
#include <string_view>
#include <vector>

#include "command_core/blocking.hpp"

namespace valkeyxx::handling_test {
namespace {

using namespace std::chrono_literals;
using words = std::vector<std::string_view>;
using time = std::optional<std::chrono::milliseconds>;

constexpr auto for_ever = std::chrono::milliseconds::max();

time blocks(const words& request) {
    return blocking_time(*find_command(request[0], {}), request);
}

handling how(const words& request) {
    // A word too many does not matter: only commands with subcommands look at it.
    return handling_of(*find_command(request.front(), request[std::min<std::size_t>(1, request.size() - 1)]), request);
}

TEST(handling, time_to_wait_is_where_each_command_has_it) {
    EXPECT_EQ(blocks({"BLPOP", "a", "b", "2.5"}), 2500ms);
    EXPECT_EQ(blocks({"BLPOP", "a", "0.0001"}), 1ms);
    EXPECT_EQ(blocks({"BRPOP", "a", "0"}), for_ever);
    EXPECT_EQ(blocks({"BLMOVE", "a", "b", "LEFT", "RIGHT", "1"}), 1000ms);
    EXPECT_EQ(blocks({"BRPOPLPUSH", "a", "b", "3"}), 3000ms);
    EXPECT_EQ(blocks({"BLMOVE", "a", "b", "LEFT", "RIGHT", "1", "NEWER", "7"}), 1000ms);
    EXPECT_EQ(blocks({"BZPOPMIN", "a", "1"}), 1000ms);
    EXPECT_EQ(blocks({"BLMPOP", "1.5", "1", "a", "LEFT"}), 1500ms);
    EXPECT_EQ(blocks({"BZMPOP", "0", "1", "a", "MIN"}), for_ever);
    EXPECT_EQ(blocks({"XREAD", "block", "20", "STREAMS", "x", "$"}), 20ms);
    EXPECT_EQ(blocks({"XREADGROUP", "GROUP", "g", "c", "BLOCK", "0", "STREAMS", "x", ">"}), for_ever);
}

TEST(handling, time_to_wait_is_found_whatever_groups_and_consumers_are_called) {
    EXPECT_EQ(blocks({"XREADGROUP", "GROUP", "streams", "c", "BLOCK", "20", "STREAMS", "x", ">"}), 20ms);
    EXPECT_EQ(blocks({"XREADGROUP", "GROUP", "g", "STREAMS", "BLOCK", "20", "STREAMS", "x", ">"}), 20ms);
    EXPECT_EQ(blocks({"XREADGROUP", "GROUP", "COUNT", "BLOCK", "NOACK", "block", "20", "STREAMS", "x", ">"}), 20ms);
    EXPECT_EQ(blocks({"XREADGROUP", "BLOCK", "0", "GROUP", "g", "c", "STREAMS", "x", ">"}), for_ever);
    EXPECT_EQ(blocks({"XREADGROUP", "COUNT", "1", "BLOCK", "20", "GROUP", "g", "c", "STREAMS", "x", ">"}), 20ms);
    EXPECT_EQ(blocks({"XREAD", "BLOCK", "20", "BLOCK", "0", "STREAMS", "x", "$"}), for_ever);  // the last one counts
}

TEST(handling, there_is_none_if_a_name_only_reads_like_an_option_or_the_server_will_refuse_it) {
    EXPECT_EQ(blocks({"XREAD", "STREAMS", "BLOCK", "5"}), std::nullopt);
    EXPECT_EQ(blocks({"XREADGROUP", "GROUP", "BLOCK", "7", "STREAMS", "x", ">"}), std::nullopt);
    EXPECT_EQ(blocks({"XREADGROUP", "GROUP", "STREAMS", "BLOCK", "STREAMS", "x", ">"}), std::nullopt);
    EXPECT_EQ(blocks({"XREAD", "BLOCK", "soon", "STREAMS", "x", "$"}), std::nullopt);
    EXPECT_EQ(blocks({"XREAD", "BLOCK", "0", "x", "$"}), std::nullopt);
    EXPECT_EQ(blocks({"XREAD", "COUNT", "1", "BLOCK"}), std::nullopt);
    EXPECT_EQ(blocks({"BLPOP", "a", "--1"}), std::nullopt);
    EXPECT_EQ(blocks({"BLPOP", "a", "0x"}), std::nullopt);
    EXPECT_EQ(blocks({"BLPOP", "a", "nan"}), std::nullopt);
    EXPECT_EQ(blocks({"BLPOP", "a"}), std::nullopt);
    EXPECT_EQ(blocks({"BLPOP", "a", "1e300"}), for_ever);
    EXPECT_EQ(blocks({"GET", "a"}), std::nullopt);
}

TEST(handling, time_to_wait_is_read_as_servers_read_it) {
    EXPECT_EQ(blocks({"BLPOP", "a", "0x10"}), 16s);
    EXPECT_EQ(blocks({"BLPOP", "a", "+0X1.8p1"}), 3s);
    EXPECT_EQ(blocks({"BLPOP", "a", "5."}), 5s);
    for (const char* const none : {"-0", "0x0", "0e999", "0.5e999", "Infinity"}) {
        EXPECT_EQ(blocks({"BLPOP", "a", none}), for_ever) << none;
    }
    for (const char* const over : {"-1", "-0.001", "-1e-400", "-0x.001", "-inf", "1e-400", "0.0001"}) {
        EXPECT_EQ(blocks({"BLPOP", "a", over}), shortest_block) << over;
    }
}

TEST(handling, is_ordinary_for_what_neither_waits_nor_changes_anything) {
    EXPECT_EQ(how({"GET", "a"}), handling::ordinary);
    EXPECT_EQ(how({"XREAD", "STREAMS", "x", "0"}), handling::ordinary);
    EXPECT_EQ(how({"XREAD", "BLOCK", "1", "STREAMS", "x", "0"}), handling::blocks);
    EXPECT_EQ(how({"HELLO"}), handling::ordinary);
    EXPECT_EQ(how({"HELLO", "3"}), handling::binds);
    EXPECT_EQ(how({"WATCH", "a"}), handling::binds);
    EXPECT_EQ(how({"CLIENT", "SETNAME", "x"}), handling::ordinary);
    EXPECT_EQ(how({"CLIENT", "TRACKING", "ON"}), handling::binds);
    EXPECT_EQ(how({"MONITOR"}), handling::breaks);
    EXPECT_EQ(how({"WAIT", "1", "0"}), handling::binds);
    EXPECT_EQ(how({"waitaof", "1", "0", "0"}), handling::binds);
}

}  // namespace
}  // namespace valkeyxx::handling_test
