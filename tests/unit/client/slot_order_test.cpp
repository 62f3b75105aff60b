// Which requests may pass the gate, which wait or fail, and in which order they continue: without connections.
#include <gtest/gtest.h>

#include "unit/client/slot_order_fixture.hpp"

namespace valkeyxx::clients::slot_order_test {
namespace {

// --- the retry queue ---

TEST_F(slot_order_gate, is_open_from_every_origin_while_nothing_waits) {
    EXPECT_EQ(kept_from(write(&one)), none);
    EXPECT_TRUE(order.idle());
}

TEST_F(slot_order_gate, keeps_requests_behind_a_retry_for_their_slot_only) {
    retry(write(&one));
    EXPECT_FALSE(order.idle());
    EXPECT_EQ(kept_from(write()), all_but_lost);
    EXPECT_EQ(kept_from(write(&one, other_slot)), none);
}

TEST_F(slot_order_gate, keeps_only_later_ones_of_the_caller_behind_a_retry_for_its_own_reason) {
    request& earlier = write(&one);
    retry(write(&one), true);
    EXPECT_EQ(kept_from(write(&one)), all_but_lost);
    EXPECT_EQ(kept_from(earlier), none);
    EXPECT_EQ(kept_from(write(&two)), none);
    EXPECT_EQ(kept_from(write()), none);
}

TEST_F(slot_order_gate, lets_reads_from_replicas_pass_a_retry) {
    retry(write(&one));
    request& r = read(&one);
    r.route.attempt.reset({.route = key_route::slot, .slot = slot, .reads = true});
    EXPECT_EQ(kept_from(r), none);
}

TEST_F(slot_order_gate, does_not_keep_a_request_whose_exclusive_connection_is_ready) {
    retry(write());
    request& r = write();
    r.route.attempt.reset({.route = key_route::slot, .slot = slot, .apart = true});
    EXPECT_EQ(kept_from(r), before_sending);
}

TEST_F(slot_order_gate, resumes_in_the_order_of_submission_when_the_time_has_come) {
    request& first = write(&one);
    request& second = write(&two);
    retry(second);
    EXPECT_FALSE(order.gate(write(), origin::submitted));
    retry(first);
    timers.run(later - 1ms);
    EXPECT_EQ(engine.take(), events{});
    timers.run(later);
    EXPECT_EQ(engine.take(), (events{"route 1", "route 2", "route 3"}));
    EXPECT_TRUE(order.idle());
}

TEST_F(slot_order_gate, releases_one_slot_or_all) {
    retry(write());
    retry(write(nullptr, other_slot));
    order.release(other_slot);
    EXPECT_EQ(engine.take(), events{"route 2"});
    order.release_all();
    EXPECT_EQ(engine.take(), events{"route 1"});
}

TEST_F(slot_order_gate, fails_all_that_still_wait_as_not_run) {
    request& given_up = write();
    retry(given_up);
    retry(write());
    retry(write());
    given_up.holder().remove(given_up);
    order.fail_all(lost);
    EXPECT_EQ(engine.take(), (events{"fail 2", "fail 3"}));
    EXPECT_TRUE(order.idle());
}

// --- barriers ---

TEST_F(slot_order_gate, keeps_a_refused_request_until_the_later_ones_have_returned) {
    request& r = write(&one);
    engine.line->send();
    engine.line->send();
    order.refused(r);
    engine.line->send();  // after the refusal: it does not count
    EXPECT_FALSE(order.gate(r, origin::routed));
    reply();
    EXPECT_EQ(engine.take(), events{});
    engine.line->reply();
    EXPECT_TRUE(order.can_pass_barriers());
    order.pass_barriers();
    EXPECT_EQ(engine.take(), events{"route 1"});
    EXPECT_TRUE(order.idle());
}

TEST_F(slot_order_gate, does_not_keep_a_refused_request_if_nothing_else_is_in_flight) {
    request& r = write(&one);
    order.refused(r);
    EXPECT_EQ(kept_from(r), none);
}

TEST_F(slot_order_gate, lets_a_refused_request_follow_ask_unless_its_script_was_lost) {
    request& r = write(&one);
    engine.line->send();
    order.refused(r);
    EXPECT_EQ(kept_from(r), before_sending);
    EXPECT_EQ(kept_from(r, {.asking = true}), before_routing);
    EXPECT_EQ(kept_from(r, {.asking = true, .lost_script = true}), before_sending);
}

TEST_F(slot_order_gate, keeps_callers_that_may_have_commands_where_a_slot_has_left) {
    order.begin_caller(one, 1);
    request& sent = write(&one);
    engine.line->send();
    routes.moved(slot, b);
    order.slots_left(engine.line, routing::slot_set::of(slot), sent.number());
    order.begin_caller(two, 2);
    EXPECT_EQ(kept_from(write(&two)), none) << "it has begun after the move";
    EXPECT_EQ(kept_from(write()), none);
    EXPECT_EQ(kept_from(write(&one, other_slot)), none);
    request& r = write(&one);
    EXPECT_EQ(kept_from(r), before_sending);
    EXPECT_FALSE(order.gate(r, origin::submitted));
    reply();
    EXPECT_EQ(engine.take(), events{"route 5"});
}

TEST_F(slot_order_gate, needs_no_barrier_for_a_slot_that_leaves_while_no_caller_is_in_progress) {
    order.begin_caller(one, 1);
    order.end_caller();
    engine.line->send();
    order.slots_left(engine.line, routing::slot_set::of(slot), 1);
    EXPECT_FALSE(order.has_barriers());
}

TEST_F(slot_order_gate, keeps_the_siblings_of_a_command_that_was_sent_apart_until_its_reply) {
    request& apart = write(&one);
    const auto what = order.sending_apart(apart);
    engine.line->send();
    order.sent_apart(engine.line, what);
    request& sibling = write(&one);
    EXPECT_EQ(kept_from(sibling), before_sending);
    EXPECT_EQ(kept_from(apart), none);
    EXPECT_FALSE(order.gate(sibling, origin::submitted));
    EXPECT_EQ(kept_from(write(&two)), none);
    EXPECT_EQ(kept_from(write(&one, other_slot)), none);
    reply();
    EXPECT_EQ(engine.take(), events{"route 2"});
}

TEST_F(slot_order_gate, resumes_the_siblings_of_a_split_command_after_its_reply) {
    request& split = write(&one);
    split.route.attempt.start(routes, {});
    split.route.attempt.on_error("TRYAGAIN Multiple keys request during rehashing of slot", routes, {});
    retry(split, true);
    retry(write(&one), true);
    retry(write(&two), true);
    order.release(slot);
    EXPECT_EQ(engine.take(), (events{"follow 1", "route 3"}));
    reply();
    EXPECT_EQ(engine.take(), events{"route 2"});
}

// --- late writes ---

TEST_F(slot_order_gate, keeps_a_write_while_its_lost_connection_is_open) {
    engine.first_attempt = late_write::open;
    request& r = late();
    EXPECT_EQ(kept_from(r), (origins{origin::resumed, origin::routed, origin::lost}));
    EXPECT_FALSE(order.gate(r, origin::lost));
    EXPECT_EQ(kept_from(write()), all_but_lost) << "it may have the same key";
    EXPECT_EQ(kept_from(write(nullptr, other_slot)), none);
    engine.first_attempt = late_write::prevented;
    order.release(slot);
    EXPECT_EQ(engine.take(), events{"route 1"});
}

TEST_F(slot_order_gate, asks_no_more_once_a_late_write_is_prevented) {
    request& r = late();
    EXPECT_TRUE(order.gate(r, origin::lost));
    engine.first_attempt = late_write::open;
    EXPECT_EQ(kept_from(r), none);
}

TEST_F(slot_order_gate, asks_again_about_a_late_write_that_went_elsewhere) {
    engine.first_attempt = late_write::elsewhere;
    request& r = late();
    EXPECT_TRUE(order.gate(r, origin::routed, {.node = b}));
    EXPECT_EQ(engine.asked_about, b);
    engine.first_attempt = late_write::open;
    EXPECT_FALSE(order.gate(r, origin::resumed));
    EXPECT_EQ(engine.asked_about, a);
}

TEST_F(slot_order_gate, fails_a_write_whose_first_attempt_may_still_arrive) {
    engine.first_attempt = late_write::possible;
    EXPECT_FALSE(order.gate(late(), origin::lost));
    EXPECT_EQ(engine.take(), events{"in doubt 1"});
    EXPECT_NE(engine.failure.find(lost.text()), std::string::npos);
    EXPECT_TRUE(order.idle());
}

// --- the topology, limits, and connections of a call ---

TEST_F(slot_order_gate, keeps_only_the_same_caller_behind_a_wait_for_the_topology) {
    order.wait_for_topology(write(&one), false);
    EXPECT_EQ(kept_from(write(&one, other_slot)), before_routing);
    EXPECT_EQ(kept_from(write(&two)), none);
    EXPECT_EQ(kept_from(write()), none);
}

TEST_F(slot_order_gate, keeps_all_later_ones_behind_a_wait_for_the_topology_that_holds_all) {
    request& earlier = write();
    order.wait_for_topology(write(), true);
    EXPECT_EQ(kept_from(write(&two, other_slot)), before_routing);
    EXPECT_EQ(kept_from(write()), before_routing);
    EXPECT_EQ(kept_from(earlier), none);
}

TEST_F(slot_order_gate, submits_again_in_order_soon_after_news_of_the_topology) {
    order.wait_for_topology(write(), true);
    request& second = write();
    EXPECT_FALSE(order.gate(write(), origin::submitted));
    EXPECT_FALSE(order.gate(second, origin::got_room));
    order.topology_news();
    EXPECT_EQ(engine.take(), events{});
    timers.run(later);
    EXPECT_EQ(engine.take(), (events{"submit 1", "submit 2", "submit 3"}));
    EXPECT_TRUE(order.idle());
}

TEST_F(slot_order_gate, fails_those_that_stop_waiting_for_the_topology) {
    order.wait_for_topology(write(&one), false);
    EXPECT_FALSE(order.gate(write(&one), origin::submitted));
    order.stop_waiting_for_topology(lost);
    EXPECT_EQ(engine.take(), (events{"fail 1", "fail 2"}));
    EXPECT_TRUE(order.idle());
}

TEST_F(slot_order_gate, applies_limits_before_the_retry_queue_to_new_requests_and_after_it_to_resumed_ones) {
    retry(write());
    engine.full = true;
    EXPECT_EQ(kept_from(write(nullptr, other_slot)), (origins{origin::submitted, origin::resumed}));
    request& r = write();
    EXPECT_FALSE(order.gate(r, origin::submitted));
    EXPECT_EQ(order.retries().count_for(a), 1U);
    EXPECT_FALSE(order.gate(r, origin::resumed));
    EXPECT_EQ(order.retries().count_for(a), 2U);
}

TEST_F(slot_order_gate, keeps_a_first_attempt_on_own_connections_while_a_sibling_is_elsewhere) {
    request& r = confirmed(&one);
    EXPECT_EQ(kept_from(r), none);
    engine.sibling_elsewhere = true;
    EXPECT_EQ(kept_from(r), origins{origin::routed});
    EXPECT_EQ(kept_from(r, {.asking = true}), none);
    EXPECT_EQ(kept_from(r, {.reading = true}), none);
    EXPECT_EQ(kept_from(confirmed(nullptr)), none);
    EXPECT_EQ(kept_from(write(&one)), none);
    request& repeated = confirmed(&one);
    repeated.route.last_error = lost;
    EXPECT_EQ(kept_from(repeated), none);
    EXPECT_FALSE(order.gate(r, origin::routed));
    timers.run(later);
    EXPECT_EQ(engine.take(), events{"route 1"});
}

}  // namespace
}  // namespace valkeyxx::clients::slot_order_test
