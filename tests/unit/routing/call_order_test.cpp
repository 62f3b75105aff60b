// The rules of order, one at a time.
#include "routing/order/call_order.hpp"

#include <gtest/gtest.h>

#include "call_order_fixture.hpp"

namespace valkeyxx::routing::call_order_test {
namespace {

using verdict = call_order::verdict;
using numbers = std::vector<std::uint64_t>;

constexpr intent usual{.way = {.node = 0}};
constexpr call_trait read = call_trait::reads;
constexpr call_trait record = call_trait::recorded;
constexpr call_trait repeatable = call_trait::repeatable;

struct ordered_calls : ::testing::Test, call_order_fixture::calls {
    const void* const pipeline = &all;
};

TEST_F(ordered_calls, wait_only_for_their_own_keys) {
    order.waits(add());
    EXPECT_FALSE(order.may_send(add(), usual));
    EXPECT_TRUE(order.may_send(add({.keys = {"other"}}), usual));
    EXPECT_FALSE(order.may_send(add({.keys = {"k", "second"}}), usual));
    EXPECT_FALSE(order.may_send(add({.keys = {"second"}}), usual));
}

TEST_F(ordered_calls, of_one_caller_wait_for_their_whole_slot) {
    order.waits(add({.caller = pipeline}));
    EXPECT_FALSE(order.may_send(add({.keys = {"other"}, .caller = pipeline}), usual));
    EXPECT_TRUE(order.may_send(add({.keys = {"third"}, .caller = pipeline, .slot = 2}), usual));
}

TEST_F(ordered_calls, with_unknown_keys_keep_their_order_with_the_whole_slot) {
    order.waits(add());
    EXPECT_FALSE(order.may_send(add({.keys = {}}), usual));
    EXPECT_FALSE(order.may_send(add({.keys = {"other"}}), usual));
    EXPECT_TRUE(order.may_send(add({.keys = {"third"}, .slot = 2}), usual));
}

TEST_F(ordered_calls, that_span_slots_keep_their_order_only_for_their_keys) {
    order.waits(add({.one_shard = true}));
    EXPECT_TRUE(order.may_send(add({.keys = {"a", "b"}, .slot = every_slot, .one_shard = true}), usual));
    EXPECT_FALSE(order.may_send(add({.keys = {"k", "c"}, .slot = every_slot, .one_shard = true}), usual));
    EXPECT_TRUE(order.may_send(add({.keys = {"d"}, .slot = 3, .one_shard = true}), usual));
}

TEST_F(ordered_calls, that_reach_any_key_keep_their_order_with_all_writes) {
    order.waits(add({.one_shard = true}));
    EXPECT_FALSE(order.may_send(add({.keys = {}, .slot = every_slot, .traits = {read}, .one_shard = true}), usual));
    EXPECT_TRUE(order.may_send(add({.keys = {"a"}, .slot = 2, .traits = {read}, .one_shard = true}), usual));
    EXPECT_FALSE(order.may_send(add({.keys = {"b"}, .slot = 3, .one_shard = true}), usual));
}

TEST_F(ordered_calls, are_woken_one_after_the_other) {
    auto& first = add();
    order.waits(first);
    for (int i = 0; i < 3; ++i) EXPECT_FALSE(order.may_send(add(), usual));
    EXPECT_TRUE(order.may_send(first, usual));
    EXPECT_EQ(take_woken(), numbers{2});
    order.leave(all[2]);
    EXPECT_EQ(take_woken(), numbers{4});
}

TEST_F(ordered_calls, take_one_way_at_a_time) {
    auto& first = add_sent();
    EXPECT_FALSE(order.may_send(add(), {.way = {.node = 1}}));
    EXPECT_FALSE(order.may_send(all[1], {.way = {.node = 0, .kind = way_kind::asked}}));
    EXPECT_FALSE(order.may_send(all[1], {.way = {.node = 0, .kind = way_kind::alone}}));
    order.leave(first);
    EXPECT_EQ(take_woken(), numbers{2});
    EXPECT_TRUE(order.may_send(all[1], {.way = {.node = 0, .kind = way_kind::alone}}));
    EXPECT_FALSE(order.may_send(add(), {.way = {.node = 0, .kind = way_kind::alone}}));
}

TEST_F(ordered_calls, that_read_wait_behind_a_write_and_for_its_reply_if_the_node_refuses_writes) {
    constexpr intent doubting{.way = {.node = 0}, .doubts_writes = true};
    auto& write = add();
    auto& later = add({.traits = {read}});
    order.waits(write);
    EXPECT_FALSE(order.may_send(later, doubting));
    EXPECT_TRUE(order.may_send(add({.keys = {"other"}, .traits = {read}}), doubting));
    EXPECT_TRUE(order.may_send(write, usual));
    EXPECT_FALSE(order.may_send(later, doubting));
    EXPECT_TRUE(order.may_send(later, usual));
}

TEST_F(ordered_calls, that_read_wait_for_another_read_only_in_a_pipeline_or_behind_a_write) {
    order.waits(add({.caller = pipeline, .traits = {read}}));
    EXPECT_TRUE(order.may_send(add({.traits = {read}}), usual));
    EXPECT_FALSE(order.may_send(add({.caller = pipeline, .traits = {read}}), usual));
    auto& write = add();
    EXPECT_FALSE(order.may_send(write, usual));
    for (int i = 0; i < 2; ++i) EXPECT_FALSE(order.may_send(add({.traits = {read}}), usual));
    order.leave(write);
    EXPECT_EQ(take_woken(), numbers{5});
}

TEST_F(ordered_calls, go_to_a_new_primary_only_after_the_writes_that_may_be_repeated_there) {
    auto& first = add_sent({.traits = {record, repeatable, call_trait::confirmed}});
    order.is_at(first, call_stage::confirming, {.node = 0});
    EXPECT_FALSE(order.may_send(add({.traits = {read}}), {.way = {.node = 1}}));
    EXPECT_TRUE(order.may_send(all[1], usual));
}

TEST_F(ordered_calls, without_a_record_wait_for_the_reply_or_the_replicas) {
    constexpr intent write{.way = {.node = 0}, .records = behind_records::awaits_confirmed};
    constexpr intent harmful{.way = {.node = 0}, .records = behind_records::awaits_confirmed, .awaits_replicas = true};
    auto& first = add_sent({.traits = {record, call_trait::confirmed}});
    auto& second = add();
    EXPECT_FALSE(order.may_send(second, write));
    order.is_at(first, call_stage::confirming, {.node = 0});
    EXPECT_FALSE(order.may_send(second, harmful));
    EXPECT_TRUE(order.may_send(second, write));
}

TEST_F(ordered_calls, that_were_refused_wait_until_the_later_ones_have_returned) {
    auto& first = add_sent();
    auto& second = add_sent();
    order.returned(first, comeback::refused, false);
    EXPECT_EQ(order.judge(first), verdict::open);
    order.returned(second, comeback::refused, false);
    EXPECT_EQ(take_woken(), numbers{1});
    EXPECT_EQ(order.judge(first), verdict::goes_on);
}

TEST_F(ordered_calls, fail_after_a_later_write_for_their_key_or_for_the_slot_of_their_pipeline) {
    auto& same_key = add_sent();
    auto& other_key = add_sent({.keys = {"other"}});
    auto& sibling = add_sent({.keys = {"third"}, .caller = pipeline});
    auto& write = add_sent({.caller = pipeline});
    for (auto* const each : {&same_key, &other_key, &sibling}) order.returned(*each, comeback::redirected, false);
    order.may_have_run(write);
    order.leave(write);
    EXPECT_EQ(order.judge(same_key), verdict::overtaken);
    EXPECT_EQ(order.judge(other_key), verdict::goes_on);
    EXPECT_EQ(order.judge(sibling), verdict::overtaken);
}

TEST_F(ordered_calls, of_a_synchronous_pipeline_keep_only_the_order_of_their_keys_after_ask) {
    auto& same_key = add_sent({.caller = pipeline, .among_calls = false});
    auto& other_key = add_sent({.keys = {"other"}, .caller = pipeline, .among_calls = false});
    auto& other_thread = add_sent({.caller = &order, .among_calls = false});
    auto& write = add_sent({.caller = pipeline, .among_calls = false});
    for (auto* const each : {&same_key, &other_key, &other_thread}) order.returned(*each, comeback::asked, false);
    order.may_have_run(write);
    order.leave(write);
    EXPECT_EQ(order.judge(same_key), verdict::overtaken);
    EXPECT_EQ(order.judge(other_key), verdict::goes_on);
    EXPECT_EQ(order.judge(other_thread), verdict::goes_on);
}

TEST_F(ordered_calls, survive_one_redirect_but_no_refusal_after_a_later_write_was_given_up) {
    auto& refused = add_sent();
    auto& redirected = add_sent();
    auto& write = add_sent();
    order.may_have_run(write);
    order.leave(write);
    order.returned(refused, comeback::refused, false);
    order.returned(redirected, comeback::redirected, false);
    EXPECT_EQ(order.judge(refused), verdict::overtaken);
    order.leave(refused);
    EXPECT_EQ(order.judge(redirected), verdict::goes_on);
    EXPECT_TRUE(order.may_send(redirected, {.way = {.node = 1}}));
    order.returned(redirected, comeback::redirected, false);
    EXPECT_EQ(order.judge(redirected), verdict::overtaken);
}

TEST_F(ordered_calls, are_repeated_together_with_a_later_write_only_if_they_are_repeatable_writes_without_a_reply) {
    auto& refused = add_sent({.traits = {repeatable}});
    auto& lost_read = add_sent({.traits = {read}});
    auto& lost_write = add_sent({.traits = {repeatable}});
    auto& last = add_sent({.traits = {repeatable}});
    order.returned(refused, comeback::refused, false);
    order.may_have_run(last, true);
    EXPECT_TRUE(refused.is_overtaken());
    EXPECT_TRUE(lost_read.is_overtaken());
    EXPECT_FALSE(lost_write.is_overtaken());

    order.returned(lost_write, comeback::lost, true);
    order.returned(last, comeback::lost, true);
    EXPECT_EQ(order.judge(lost_write), verdict::goes_on);
    order.may_have_run(last);  // It times out before its repeat.
    EXPECT_EQ(order.judge(lost_write), verdict::overtaken);
}

TEST_F(ordered_calls, with_a_record_overtake_only_those_without_one) {
    auto& with_record = add_sent({.traits = {record, repeatable}});
    auto& without = add_sent({.traits = {repeatable}});
    order.may_have_run(add_sent({.traits = {record, repeatable}}), true);
    EXPECT_FALSE(with_record.is_overtaken());
    EXPECT_TRUE(without.is_overtaken());
}

// A write for one key is refused, a read of two keys has run, and a write for the other key is on its way.
struct an_early_read : ordered_calls {
    explicit an_early_read(const std::vector<call_trait>& of_writes = {})
        : first{add_sent({.traits = of_writes})},
          early{add_sent({.keys = {"k", "b"}, .traits = {read}})},
          last{add_sent({.keys = {"b"}, .traits = of_writes})} {}

    void refuse_first(bool may_have_run) {
        order.returned(first, comeback::refused, may_have_run);
        EXPECT_TRUE(order.has_run_early(early));
        EXPECT_EQ(order.judge(first), verdict::open);
        EXPECT_EQ(order.judge(early), verdict::open);
    }

    call_order::call& first;
    call_order::call& early;
    call_order::call& last;
};

TEST_F(an_early_read, runs_again_if_the_later_write_is_refused) {
    refuse_first(false);
    order.returned(last, comeback::refused, false);
    EXPECT_EQ(order.judge(early), verdict::goes_on);
    EXPECT_EQ(order.judge(first), verdict::goes_on);
    EXPECT_FALSE(order.may_send(early, usual));
}

TEST_F(an_early_read, keeps_its_reply_and_ends_the_refused_write_if_the_later_write_has_run) {
    refuse_first(false);
    order.may_have_run(last);
    order.leave(last);
    EXPECT_EQ(order.judge(early), verdict::first_reply);
    EXPECT_EQ(order.judge(first), verdict::overtaken);
}

struct an_early_read_between_records : an_early_read {
    an_early_read_between_records() : an_early_read{{record, repeatable}} {}
};

TEST_F(an_early_read_between_records, fails_if_both_writes_may_have_run) {
    refuse_first(true);
    order.may_have_run(last);
    order.leave(last);
    EXPECT_EQ(order.judge(early), verdict::in_doubt);
}

TEST_F(an_early_read_between_records, overtakes_the_first_write_once_for_each_of_its_attempts) {
    refuse_first(true);
    order.may_have_run(early);
    ASSERT_EQ(order.judge(first), verdict::overtaken);
    order.limit_to_record(first);
    order.may_have_run(early);
    EXPECT_FALSE(first.is_overtaken());
    order.is_at(first, call_stage::sent, {.node = 0});
    order.may_have_run(early);
    EXPECT_TRUE(first.is_overtaken());
}

}  // namespace
}  // namespace valkeyxx::routing::call_order_test
