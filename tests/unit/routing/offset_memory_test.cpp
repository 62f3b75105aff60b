// Whether the INFO of a node has usable offsets.
#include "routing/replication/offset_memory.hpp"

#include <gtest/gtest.h>

#include <chrono>
#include <string>

#include "support/wire.hpp"

namespace valkeyxx::routing::offset_memory_test {
namespace {

using namespace std::chrono_literals;

constexpr offset_memory::time_point start{1h};

result<topology::replica_offsets> offsets_of(const std::string& fields) {
    return offsets_in(testing::reply_from(testing::bulk("role:master\r\n" + fields)));
}

TEST(offsets_in, reads_those_of_a_real_primary) {
    const auto told = offsets_of("slave0:state=online,offset=7\r\nmaster_replid:ab\r\nmaster_repl_offset:9\r\n");
    ASSERT_TRUE(told);
    EXPECT_EQ(told->history, "ab");
    EXPECT_EQ(told->count_from(7), 1);
    EXPECT_EQ(told->count_from(8), 0);
    EXPECT_FALSE(are_imitated(*told, 1));
    EXPECT_TRUE(are_imitated(*told, 2));
}

TEST(offsets_in, finds_none_in_an_incomplete_answer) {
    for (const char* const fields :
         {"", "slave0:state=online,offset=7\r\nmaster_repl_offset:9\r\n",
          "slave0:state=online\r\nmaster_replid:ab\r\nmaster_repl_offset:9\r\n",
          "slave0:state=online,offset=0\r\nmaster_replid:ab\r\nmaster_repl_offset:0\r\nrepl_backlog_active:0\r\n"}) {
        const auto told = offsets_of(fields);
        ASSERT_FALSE(told) << fields;
        EXPECT_TRUE(never_tells_offsets(told.error())) << fields;
    }
}

TEST(offsets_in, learns_nothing_from_a_passing_error) {
    EXPECT_FALSE(never_tells_offsets(offsets_in(testing::reply_from("-BUSY a script runs\r\n")).error()));
    EXPECT_TRUE(never_tells_offsets(offsets_in(testing::reply_from("-NOPERM no info\r\n")).error()));
}

TEST(offset_memory, asks_again_a_minute_after_a_refusal) {
    offset_memory node;
    node.withheld(start);
    EXPECT_FALSE(node.may_ask(start + 59s));
    EXPECT_TRUE(node.may_ask(start + 60s));
}

TEST(offset_memory, counts_the_changes_of_the_replication_id) {
    offset_memory node;
    for (const char* const id : {"", "a", "", "a"}) node.told({.history = id});
    EXPECT_EQ(node.history(), 0U);
    for (const char* const id : {"b", "a"}) node.told({.history = id});
    EXPECT_EQ(node.history(), 2U);
    node.was_replica();
    node.was_replica();
    node.told({.history = "c"});
    EXPECT_EQ(node.history(), 3U);
}

TEST(offset_memory, is_not_unknown_after_the_answer_of_a_replica) {
    offset_memory node;
    node.was_replica();
    EXPECT_FALSE(node.is_unknown());
    EXPECT_TRUE(node.can_confirm());
    node.imitated();
    node.was_replica();
    EXPECT_TRUE(node.are_missing());
}

TEST(offset_memory, confirms_nothing_while_no_replica_is_listed) {
    offset_memory node;
    node.told({.history = "a"});
    EXPECT_FALSE(node.can_confirm());
    node.told({.history = "a", .online = 1});
    EXPECT_TRUE(node.can_confirm());
}

TEST(offset_memory, never_trusts_imitated_offsets_again) {
    offset_memory node;
    node.imitated();
    node.withheld(start);
    EXPECT_TRUE(node.are_missing());
    EXPECT_FALSE(node.may_ask(start + 24h));
}

}  // namespace
}  // namespace valkeyxx::routing::offset_memory_test
