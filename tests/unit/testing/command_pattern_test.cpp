// Which commands a pattern selects.
#include <fnmatch.h>
#include <gtest/gtest.h>

#include <chrono>
#include <random>
#include <stdexcept>
#include <string>

#include <valkeyxx/testing/command_pattern.hpp>
#include <valkeyxx/valkeyxx.hpp>

namespace valkeyxx::testing::command_pattern_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;

bool matches(const command_pattern& pattern, const command_words& words) {
    return pattern.matches(words);
}

TEST(command_pattern, of_a_typed_command_needs_the_same_arguments) {
    EXPECT_TRUE(matches(set("k", "a b"), {"set", "k", "a b"}));
    EXPECT_FALSE(matches(set("k", "v"), {"SET", "K", "v"}));
    EXPECT_FALSE(matches(set("k", "v"), {"SET", "k", "v", "NX"}));
    EXPECT_FALSE(matches(get("*"), {"GET", "k"}));
    EXPECT_FALSE(matches(get("k"), {}));
    EXPECT_TRUE(matches(incr("k").exactly_once("order-1", 1h), {"INCR", "k"}));
}

TEST(command_pattern, of_a_blocking_command_ignores_only_its_time) {
    EXPECT_TRUE(matches(blpop("jobs", 60s), {"BLPOP", "jobs", "3"}));
    EXPECT_FALSE(matches(blpop("jobs", 3s), {"BLPOP", "mails", "3"}));
    const auto read = raw("XREADGROUP", "GROUP", "BLOCK", "a", "BLOCK", 0, "STREAMS", "s", ">");
    EXPECT_TRUE(matches(read, {"XREADGROUP", "GROUP", "BLOCK", "a", "BLOCK", "3000", "STREAMS", "s", ">"}));
    EXPECT_FALSE(matches(read, {"XREADGROUP", "GROUP", "BLOCK", "b", "BLOCK", "0", "STREAMS", "s", ">"}));
}

TEST(command_pattern, of_text_matches_the_first_words) {
    EXPECT_TRUE(matches("  hset  user:* ", {"HSET", "user:1", "name", "Ada"}));
    EXPECT_FALSE(matches("INCR", {"INCRBY", "k", "1"}));
    EXPECT_FALSE(matches("GET * *", {"GET", "k"}));
    EXPECT_TRUE(matches("GET a\\ b", {"GET", "a b"}));
    EXPECT_TRUE(matches("GET a\\", {"GET", "a\\"}));
    EXPECT_THROW(matches("  ", {"GET"}), std::invalid_argument);
}

TEST(command_pattern, has_the_wildcards_of_fnmatch) {
    std::mt19937 random{1};
    const auto any_of = [&random](const command_words& parts, std::size_t least) {
        std::string text;
        for (auto left = least + random() % 6; left > 0; --left) text += parts[random() % parts.size()];
        return text;
    };
    for (int i = 0; i < 5000; ++i) {
        const std::string glob = any_of({"a", "b", "*", "*", "?", "\\*", "\\?", "\\\\"}, 1);
        const std::string word = any_of({"a", "a", "b", "*", "?", "\\"}, 0);
        ASSERT_EQ(matches("GET " + glob, {"GET", word}), ::fnmatch(glob.c_str(), word.c_str(), 0) == 0)
            << glob << " " << word;
    }
}

TEST(command_pattern, matches_the_clients_own_commands_only_by_name) {
    const command_pattern all{"all", [](const command_words&) { return true; }};
    for (const command_words& own : {command_words{"HELLO", "3"}, {"CLUSTER", "SLOTS"}, {"PING"}, {"MULTI"}}) {
        EXPECT_FALSE(matches("*", own)) << own[0];
        EXPECT_FALSE(matches(all, own)) << own[0];
        EXPECT_TRUE(matches(own[0], own)) << own[0];
    }
    EXPECT_TRUE(matches("*", {"CLUSTER", "KEYSLOT", "k"}));
}

TEST(command_pattern, whose_function_throws_does_not_match) {
    const command_pattern third{"third", [](const command_words& words) { return words.at(2) == "v"; }};
    EXPECT_TRUE(matches(third, {"SET", "k", "v"}));
    EXPECT_FALSE(matches(third, {"GET", "k"}));
}

TEST(command_pattern, knows_a_script_by_its_digest) {
    const script one{"return 1"};
    EXPECT_TRUE(matches("EVALSHA " + one.digest(), {"EVAL", "return 1", "0"}));
    EXPECT_FALSE(matches("EVALSHA " + one.digest(), {"EVAL", "return 2", "0"}));
}

}  // namespace
}  // namespace valkeyxx::testing::command_pattern_test
