// What the server of a single-server client may answer if it is a replica.
#include "routing/reads/primary_rule.hpp"

#include <gtest/gtest.h>

namespace valkeyxx::routing::primary_rule_test {
namespace {

constexpr way_to_replica with_redirect{.redirects_reads = true};
constexpr way_to_replica without_redirect{};
constexpr way_to_replica accepted{.is_accepted = true};

bool withholds(const command<value>& c, way_to_replica way, read_wish wish = read_wish::none) {
    return is_withheld(c.encoded().facts(), c.encoded().bytes(), wish, way);
}

TEST(primary_rule, leaves_reads_to_a_server_that_redirects_them) {
    for (const auto& c : {raw("GET", "k"), raw("DBSIZE"), raw("SCAN", 0), raw("EVAL_RO", "", 0),
                          raw("XREAD", "BLOCK", 0, "STREAMS", "k", "$"), raw("MODULE.GET", "k")}) {
        EXPECT_TRUE(withholds(c, without_redirect)) << c.encoded().name();
        EXPECT_FALSE(withholds(c, with_redirect)) << c.encoded().name();
    }
}

TEST(primary_rule, withholds_scripts_from_any_replica) {
    for (const auto& c : {raw("EVAL", "", 1, "k"), raw("EVALSHA", "a", 0), raw("FCALL", "f", 1, "k"), raw("MULTI")}) {
        EXPECT_TRUE(withholds(c, with_redirect)) << c.encoded().name();
        EXPECT_FALSE(leaves_no_trace(c.encoded().facts())) << c.encoded().name();
    }
}

TEST(primary_rule, withholds_neither_writes_nor_commands_for_the_server) {
    for (const auto& c : {raw("SET", "k", "v"), raw("PING"), raw("INFO"), raw("ROLE"), raw("CONFIG", "GET", "hz"),
                          raw("REPLICAOF", "NO", "ONE"), raw("PUBLISH", "c", "m"), raw("SCRIPT", "LOAD", "")}) {
        EXPECT_FALSE(withholds(c, without_redirect)) << c.encoded().name();
    }
}

TEST(primary_rule, lets_the_wish_of_a_call_decide_before_the_configuration) {
    EXPECT_FALSE(withholds(raw("GET", "k"), without_redirect, read_wish::replica));
    EXPECT_FALSE(withholds(raw("GET", "k"), accepted));
    EXPECT_FALSE(withholds(raw("EVAL", "", 0), accepted));
    EXPECT_TRUE(withholds(raw("GET", "k"), accepted, read_wish::primary));
    EXPECT_FALSE(withholds(raw("HSCAN", "k", 0), accepted, read_wish::primary)) << "as a scan asks for it";
}

TEST(primary_rule, tells_commands_that_change_their_server) {
    const auto changes = [](const command<value>& c) { return changes_its_server(*c.encoded().facts().info); };
    for (const auto& c : {raw("SHUTDOWN"), raw("REPLICAOF", "NO", "ONE"), raw("CONFIG", "SET", "hz", 1)})
        EXPECT_TRUE(changes(c)) << c.encoded().name();
    for (const auto& c : {raw("INFO"), raw("PING"), raw("SWAPDB", 0, 1), raw("FLUSHALL"), raw("CONFIG", "GET", "hz")})
        EXPECT_FALSE(changes(c)) << c.encoded().name();
}

TEST(primary_rule, routes_reads_like_writes_if_there_is_no_second_server) {
    config settings{.seeds = {{"a", 1}}, .reads = read_from::prefer_replica};
    EXPECT_EQ(usual_readers(settings), read_from::prefer_replica);
    settings.max_redirects = 0;
    EXPECT_EQ(usual_readers(settings), read_from::primary);
    settings.cluster = true;
    EXPECT_EQ(usual_readers(settings), read_from::prefer_replica);
}

}  // namespace
}  // namespace valkeyxx::routing::primary_rule_test
