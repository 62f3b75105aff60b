// When the client ends the block of a pop that was given up, and how long it waits.
#include "features/blocking/block_end.hpp"

#include <gtest/gtest.h>

#include <chrono>

#include <valkeyxx/commands.hpp>

namespace valkeyxx::features::block_end_test {
namespace {

using namespace std::chrono_literals;
using step = block_end::step;

constexpr block_end::time_point now{1h};

block_end sent_before(block_end::duration time, block_end::duration round_trip = 20ms) {
    return {now, {.sent = now - time, .round_trip = round_trip, .longest_wait = 350ms}};
}

TEST(block_end, is_for_commands_that_block_and_take_something) {
    const auto is_pop = [](command_id id) { return is_blocking_pop({.info = &info_of(id), .how = info_of(id).how}); };
    using enum command_id;
    for (const command_id id : {blpop, brpop, blmove, brpoplpush, blmpop, bzpopmin, bzpopmax, bzmpop, xreadgroup})
        EXPECT_TRUE(is_pop(id)) << static_cast<int>(id);
    for (const command_id id : {xread, wait, waitaof, lpop, get}) EXPECT_FALSE(is_pop(id)) << static_cast<int>(id);
}

TEST(block_end, ends_a_long_block_at_once_and_waits_for_the_whole_time) {
    block_end steps = sent_before(1s);
    EXPECT_EQ(steps.next(now, false), step::end_sending);
    EXPECT_EQ(steps.next(now + 349ms, false), step::wait);
    EXPECT_EQ(steps.next(now + 350ms, true), step::give_up);
}

TEST(block_end, lets_a_pop_that_was_just_sent_get_its_reply_first) {
    block_end steps = sent_before(5ms);
    EXPECT_EQ(steps.next(now, false), step::wait);
    EXPECT_EQ(steps.due(), now + 45ms);
    EXPECT_EQ(steps.next(steps.due(), false), step::end_sending);
    EXPECT_EQ(steps.due(), now + 350ms);
}

TEST(block_end, leaves_a_distant_server_the_time_to_answer) {
    EXPECT_EQ(sent_before(0ms, 250ms).due(), now + 50ms);
    EXPECT_EQ(sent_before(0ms, 1s).due(), now);
}

TEST(block_end, does_not_interrupt_a_reply) {
    block_end steps = sent_before(1s);
    EXPECT_EQ(steps.next(now, true), step::wait);
    EXPECT_EQ(steps.next(now + 350ms, true), step::give_up);
}

TEST(block_end, does_not_count_a_delay_of_the_client_against_the_server) {
    block_end steps = sent_before(1s);
    EXPECT_EQ(steps.next(now + 2s, false), step::end_sending);
    EXPECT_EQ(steps.due(), now + 2350ms);
}

}  // namespace
}  // namespace valkeyxx::features::block_end_test
