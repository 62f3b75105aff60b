// The rules of order, one at a time.
#include "routing/order/call_order.hpp"

#include <gtest/gtest.h>

#include "call_order_fixture.hpp"

namespace valkeyxx::routing::call_order_test {
namespace {

using verdict = call_order::verdict;
using outcome = call_order::outcome;
using numbers = std::vector<std::uint64_t>;

constexpr intent usual{.way = {.node = 0}};
constexpr call_trait read = call_trait::reads;
constexpr call_trait record = call_trait::recorded;

struct ordered_calls : ::testing::Test, call_order_fixture::calls {
    const void* const pipeline = &all;
};

TEST_F(ordered_calls, wait_only_for_their_own_keys) {
    order.waits(add(), false);
    EXPECT_FALSE(order.may_send(add(), usual));
    EXPECT_TRUE(order.may_send(add({.keys = {"other"}}), usual));
    EXPECT_FALSE(order.may_send(add({.keys = {"k", "second"}}), usual));
    EXPECT_FALSE(order.may_send(add({.keys = {"second"}}), usual));
}

TEST_F(ordered_calls, of_one_caller_wait_for_their_whole_slot) {
    order.waits(add({.caller = pipeline}), true);
    EXPECT_FALSE(order.may_send(add({.keys = {"other"}, .caller = pipeline}), usual));
    EXPECT_TRUE(order.may_send(add({.keys = {"third"}, .caller = pipeline, .slot = 2}), usual));
}

TEST_F(ordered_calls, with_unknown_keys_keep_their_order_with_the_whole_slot) {
    order.waits(add(), false);
    EXPECT_FALSE(order.may_send(add({.keys = {}}), usual));
    EXPECT_FALSE(order.may_send(add({.keys = {"other"}}), usual));
    EXPECT_TRUE(order.may_send(add({.keys = {"third"}, .slot = 2}), usual));
}

TEST_F(ordered_calls, that_span_slots_keep_their_order_with_all_others) {
    order.waits(add({.one_shard = true}), false);
    EXPECT_TRUE(order.may_send(add({.keys = {"a"}, .slot = 2, .one_shard = true}), usual));
    EXPECT_FALSE(order.may_send(add({.keys = {"b", "c"}, .slot = every_slot, .one_shard = true}), usual));
    EXPECT_FALSE(order.may_send(add({.keys = {"d"}, .slot = 3, .one_shard = true}), usual));
}

TEST_F(ordered_calls, are_woken_one_after_the_other) {
    auto& first = add();
    order.waits(first, false);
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

TEST_F(ordered_calls, that_read_pass_writes_which_the_node_does_not_take) {
    constexpr intent passing{.way = {.node = 0}, .passes_writes = true};
    order.waits(add(), false);
    EXPECT_FALSE(order.may_send(add({.traits = {read}}), usual));
    EXPECT_TRUE(order.may_send(add({.traits = {read}}), passing));
    order.waits(add({.traits = {read}}), false);
    EXPECT_FALSE(order.may_send(add({.traits = {read}}), passing));
}

TEST_F(ordered_calls, pass_one_that_waits_for_its_own_reason_unless_both_have_records) {
    order.waits(add({.traits = {record}}), true);
    EXPECT_FALSE(order.may_send(add({.traits = {record}}), usual));
    EXPECT_TRUE(order.may_send(add(), usual));
    EXPECT_FALSE(order.may_send(add(), {.way = {.node = 0}, .records = behind_records::awaits_all}));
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
    order.returned(first, false, false);
    EXPECT_EQ(order.judge(first), verdict::open);
    order.returned(second, false, false);
    EXPECT_EQ(take_woken(), numbers{1});
    EXPECT_EQ(order.judge(first), verdict::goes_on);
}

TEST_F(ordered_calls, fail_after_a_later_write_only_within_a_caller_or_if_they_are_strict) {
    auto& separate = add_sent();
    auto& strict = add_sent();
    auto& other_key = add_sent({.keys = {"other"}});
    auto& sibling = add_sent({.keys = {"third"}, .caller = pipeline});
    auto& write = add_sent({.caller = pipeline});
    order.returned(separate, false, false);
    order.returned(strict, true, false);
    order.returned(other_key, true, false);
    order.returned(sibling, false, false);
    order.overtakes(write, outcome::has_run);
    order.leave(write);
    EXPECT_EQ(order.judge(separate), verdict::goes_on);
    EXPECT_EQ(order.judge(strict), verdict::overtaken);
    EXPECT_EQ(order.judge(other_key), verdict::goes_on);
    EXPECT_EQ(order.judge(sibling), verdict::overtaken);
}

TEST_F(ordered_calls, are_overtaken_by_a_write_that_was_given_up_before_their_refusal) {
    auto& first = add_sent({.caller = pipeline});
    auto& other_slot = add_sent({.keys = {"other"}, .caller = pipeline, .slot = 2});
    auto& write = add_sent({.caller = pipeline});
    order.overtakes(write, outcome::given_up);
    order.leave(write);
    order.returned(first, false, false);
    order.returned(other_slot, false, false);
    EXPECT_EQ(order.judge(first), verdict::overtaken);
    EXPECT_EQ(order.judge(other_slot), verdict::goes_on);
}

// A write for one key is refused, a read of two slots has run, and a write for the other key is on its way.
struct an_early_read : ordered_calls {
    explicit an_early_read(const std::vector<call_trait>& of_writes = {})
        : first{add_sent({.caller = pipeline, .traits = of_writes, .one_shard = true})},
          early{add_sent(
              {.keys = {"k", "b"}, .caller = pipeline, .slot = every_slot, .traits = {read}, .one_shard = true})},
          last{add_sent({.keys = {"b"}, .caller = pipeline, .slot = 2, .traits = of_writes, .one_shard = true})} {}

    void refuse_first(bool has_not_run) {
        order.returned(first, false, has_not_run);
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
    order.returned(last, false, false);
    EXPECT_EQ(order.judge(early), verdict::goes_on);
    EXPECT_EQ(order.judge(first), verdict::goes_on);
    EXPECT_FALSE(order.may_send(early, usual));
}

TEST_F(an_early_read, keeps_its_reply_and_ends_the_refused_write_if_the_later_write_has_run) {
    refuse_first(false);
    order.overtakes(last, outcome::has_run);
    order.leave(last);
    EXPECT_EQ(order.judge(early), verdict::first_reply);
    EXPECT_EQ(order.judge(first), verdict::overtaken);
}

struct an_early_read_between_records : an_early_read {
    an_early_read_between_records() : an_early_read{{record}} {}
};

TEST_F(an_early_read_between_records, runs_again_since_the_later_write_cannot_have_run) {
    refuse_first(true);
    order.overtakes(last, outcome::given_up);
    order.leave(last);
    EXPECT_EQ(order.judge(early), verdict::goes_on);
    EXPECT_EQ(order.judge(first), verdict::goes_on);
}

TEST_F(an_early_read_between_records, fails_if_both_writes_may_have_run) {
    refuse_first(false);
    order.overtakes(last, outcome::given_up);
    order.leave(last);
    EXPECT_EQ(order.judge(early), verdict::in_doubt);
    order.leave(early);
    EXPECT_EQ(order.judge(first), verdict::goes_on);
}

// The writes of other calls have records, and have not run. The read of "a" and "b" has run before them.
struct an_early_read_of_two_keys : ordered_calls {
    call_order::call& refuse_write_for(std::string_view key, const void* caller = nullptr) {
        auto& write = add_sent({.keys = {key}, .caller = caller, .traits = {record}});
        order.returned(write, true, true);
        return write;
    }

    verdict judge_before(const call_order_fixture::description& later, const void* caller = nullptr) {
        auto& early = add_sent({.keys = {"a", "b"}, .caller = caller, .traits = {read}});
        auto& write = add_sent(later);
        EXPECT_TRUE(order.has_run_early(early));
        order.overtakes(write, outcome::given_up);
        order.leave(write);
        return order.judge(early);
    }
};

TEST_F(an_early_read_of_two_keys, keeps_its_reply_if_no_record_holds_back_the_writes_for_one_key) {
    auto& refused = refuse_write_for("a");
    EXPECT_EQ(judge_before({.keys = {"b"}, .traits = {record}}), verdict::first_reply);
    EXPECT_EQ(order.judge(refused), verdict::overtaken);
}

TEST_F(an_early_read_of_two_keys, keeps_its_reply_if_a_record_holds_back_only_its_own_pipeline) {
    refuse_write_for("a", pipeline);
    EXPECT_EQ(judge_before({.keys = {"b"}, .traits = {record}}, pipeline), verdict::first_reply);
}

TEST_F(an_early_read_of_two_keys, runs_again_if_records_hold_back_the_writes_for_both_keys) {
    refuse_write_for("a");
    refuse_write_for("b");
    EXPECT_EQ(judge_before({.keys = {"b"}, .traits = {record}}), verdict::goes_on);
}

TEST_F(an_early_read_of_two_keys, runs_again_if_its_pipeline_has_written_another_key) {
    refuse_write_for("a");
    EXPECT_EQ(judge_before({.keys = {"c"}, .caller = pipeline, .traits = {record}}, pipeline), verdict::goes_on);
}

TEST_F(ordered_calls, know_that_the_record_of_another_caller_does_not_hold_back_a_plain_write) {
    order.returned(add_sent({.traits = {record}}), false, true);
    auto& refused = add_sent({.caller = pipeline});
    auto& early = add_sent({.caller = pipeline, .traits = {read}});
    auto& write = add_sent({.caller = pipeline});
    order.returned(refused, false, false);
    EXPECT_TRUE(order.has_run_early(early));
    order.overtakes(write, outcome::has_run);
    order.leave(write);
    EXPECT_EQ(order.judge(early), verdict::first_reply);
}

}  // namespace
}  // namespace valkeyxx::routing::call_order_test
