// Which commands must keep their order among each other.
#include "routing/retry/order_key.hpp"

#include <string>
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

TEST(order_keys, a_request_has_the_slots_of_the_keys_that_it_names) {
    const auto slots = [](const std::vector<std::string_view>& words) {
        const encoded_command request{words};
        return slots_of(order_key_of(request.facts(), true), request.facts(), request.bytes());
    };
    const std::vector<order_key> both{key_slot("b"), key_slot("a")};
    EXPECT_EQ(slots({"SET", "a", "b"}), std::vector{key_slot("a")});
    EXPECT_EQ(slots({"MSET", "a", "1", "b", "2", "{a}x", "3"}), both);
    EXPECT_EQ(slots({"EVAL", "return 1", "2", "a", "b", "c"}), both);
    EXPECT_EQ(slots({"EVAL", "return 1", "0"}), std::vector{every_slot});
    EXPECT_EQ(slots({"FLUSHALL"}), std::vector{every_slot});
    EXPECT_EQ(slots({"UNKNOWN.COMMAND", "a"}), std::vector{every_slot});
}

TEST(order_keys, a_transaction_has_the_slots_of_all_its_commands) {
    std::string request;
    for (const std::vector<std::string_view>& words :
         std::vector<std::vector<std::string_view>>{{"MULTI"}, {"SET", "a", "1"}, {"SET", "b", "1"}, {"EXEC"}})
        request += encoded_command{words}.bytes();
    const command_facts facts{.info = &exec_across_slots(), .route = key_route::slot, .how = handling::transaction};
    EXPECT_EQ(slots_of(order_key_of(facts, true), facts, request),
              (std::vector<order_key>{key_slot("b"), key_slot("a")}));
}

}  // namespace
}  // namespace valkeyxx::routing::order_key_test
