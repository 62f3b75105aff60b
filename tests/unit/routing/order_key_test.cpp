// Which commands must keep their order among each other.
#include "routing/retry/order_key.hpp"

#include <string_view>
#include <vector>

#include <gtest/gtest.h>

namespace valkeyxx::routing::order_key_test {
namespace {

bool spans(const std::vector<std::string_view>& words) {
    return spans_slots(encoded_command{words}.facts());
}

TEST(order_keys, commands_that_can_reach_keys_of_several_slots_span_them) {
    EXPECT_TRUE(spans({"MSET", "a", "1", "b", "2"}));
    EXPECT_TRUE(spans({"RENAME", "a", "b"}));
    EXPECT_TRUE(spans({"FLUSHALL"}));
    EXPECT_TRUE(spans({"DBSIZE"}));
    EXPECT_TRUE(spans({"EVAL", "return 1", "0"}));
    EXPECT_TRUE(spans({"UNKNOWN.COMMAND", "a", "b"}));
}

TEST(order_keys, commands_for_one_slot_or_for_no_data_do_not) {
    EXPECT_FALSE(spans({"SET", "a", "1"}));
    EXPECT_FALSE(spans({"MSET", "{t}a", "1", "{t}b", "2"}));
    EXPECT_FALSE(spans({"PING"}));
    EXPECT_FALSE(spans({"INFO"}));
}

TEST(order_keys, every_slot_shares_keys_with_all_that_have_some) {
    EXPECT_TRUE(may_share_keys(1, 1));
    EXPECT_FALSE(may_share_keys(1, 2));
    EXPECT_TRUE(may_share_keys(every_slot, 2));
    EXPECT_TRUE(may_share_keys(2, every_slot));
    EXPECT_FALSE(may_share_keys(every_slot, no_slot));
    EXPECT_FALSE(may_share_keys(no_slot, no_slot));
}

}  // namespace
}  // namespace valkeyxx::routing::order_key_test
