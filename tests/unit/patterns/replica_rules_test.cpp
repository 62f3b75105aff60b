// For how many replicas the writes of patterns wait, and for how long.
#include <gtest/gtest.h>

#include <cstdint>
#include <optional>
#include <string>

#include "patterns/common/replica_rules.hpp"
#include "routing/replication/confirmation_rules.hpp"
#include "support/wire.hpp"

#include <valkeyxx/command.hpp>

namespace valkeyxx::patterns::replica_rules_test {
namespace {

using namespace std::chrono_literals;

result<value> number(std::int64_t n) {
    return testing::reply_from(':' + std::to_string(n) + "\r\n");
}
error unconfirmed(errc code = errc::timed_out, const char* text = "too few") {
    return error{{.code = code, .text = text, .executed = executed::yes, .unconfirmed = true}};
}
error only(int online) {
    return error{errc::server_error, "FEWERREPLICAS " + std::to_string(online) + " are online now"};
}
error found(int replicas) {
    return error{errc::server_error, "MOREREPLICAS " + std::to_string(replicas) + " were counted by WAIT"};
}

struct replica_rules : ::testing::Test {
    replica_rules() { known.counted(1, now); }

    void begin(const replica_terms& terms) { plan.emplace(terms, now); }
    replica_try next() { return plan->next(known, now); }
    std::optional<result<value>> take(result<value> reply) { return plan->take(std::move(reply), known, now); }
    // The next try runs at the primary, and its time passes.
    std::optional<result<value>> time_out() {
        now = next().deadline;
        return take(unconfirmed());
    }
    void begin_renewal(std::chrono::milliseconds lease) {
        begin({.deadline = now + lease / 3, .lease_end = now + lease * 2 / 3});
    }

    time_point now{1h};
    known_replicas known;
    std::optional<replica_plan> plan;
};

TEST_F(replica_rules, write_is_sent_again_with_the_number_that_the_script_has_counted) {
    begin({});
    EXPECT_EQ(next().expectation, "1 1 0 3");
    EXPECT_FALSE(take(number(-2)));
    EXPECT_EQ(next().replicas, 2);
    EXPECT_FALSE(take(only(0)));
    const replica_try last = next();
    EXPECT_EQ(last.replicas, 0);
    EXPECT_EQ(last.deadline, time_point::max());
    EXPECT_TRUE(take(number(1)).value());
}

TEST_F(replica_rules, count_that_contradicts_the_question_causes_no_further_try) {
    for (const result<value>& odd : {number(-1), number(-32), result<value>{only(1)}, result<value>{only(-1)}}) {
        begin({});
        next();
        EXPECT_TRUE(take(odd));
    }
}

TEST_F(replica_rules, named_number_is_the_least_and_gets_all_the_time) {
    begin({.least = 2, .deadline = now + 1min});
    const replica_try first = next();
    EXPECT_EQ(first.expectation, "0 2 0 3");
    EXPECT_EQ(first.deadline, now + 1min);
    EXPECT_FALSE(take(number(-3)));
    EXPECT_EQ(next().replicas, 3);
}

TEST_F(replica_rules, setting_turns_the_count_off) {
    begin({.waits_for_online = false});
    const replica_try first = next();
    EXPECT_EQ(first.replicas, 0);
    EXPECT_EQ(first.expectation, "");
}

TEST_F(replica_rules, waiter_asks_without_waiting_until_the_lock_is_free) {
    begin({.expects_no_write = true});
    EXPECT_EQ(next().expectation, "0 0 0 3");
    EXPECT_FALSE(take(number(-1)));
    EXPECT_EQ(next().replicas, 1);
}

TEST_F(replica_rules, replicas_are_counted_again_when_a_silence_would_show_and_then_get_all_the_time) {
    const time_point start = now;
    begin({.deadline = start + 1min});
    EXPECT_FALSE(time_out());
    EXPECT_EQ(now, start + silence_shows_after);
    EXPECT_EQ(time_out().value().error(), errc::timed_out);
    EXPECT_EQ(now, start + 1min);
}

TEST_F(replica_rules, short_command_timeout_outlasts_a_frozen_replica_but_not_a_dead_primary) {
    begin({.command_timeout = 250ms});
    next();
    now += 250ms;
    EXPECT_FALSE(take(unconfirmed()));
    next();
    now += 250ms;
    EXPECT_TRUE(take(error{errc::timed_out, "no reply"}).value().error().may_have_run());
}

TEST_F(replica_rules, replica_that_is_loading_is_left_out_until_one_more_counts) {
    begin({});
    EXPECT_FALSE(time_out());
    EXPECT_EQ(next().expectation, "1 1 1 3");
    EXPECT_FALSE(take(only(0)));
    EXPECT_EQ(next().expectation, "0 0 1 3");
    EXPECT_FALSE(take(number(-1)));
    EXPECT_EQ(next().expectation, "1 1 0 3");
}

TEST_F(replica_rules, short_lease_does_without_silent_replicas_only_until_their_lag_tells) {
    const time_point start = now;
    int renewed = 0;
    while (now + 200ms < start + silence_shows_after) {
        begin_renewal(600ms);
        if (time_out()) continue;  // the first renewal waits for all its time
        ASSERT_EQ(next().replicas, 0);
        ASSERT_TRUE(take(number(1)).value());
        ++renewed;
    }
    EXPECT_GT(renewed, 10);
    now = start + silence_shows_after;
    begin_renewal(600ms);
    EXPECT_FALSE(time_out());
    EXPECT_EQ(time_out().value().error(), errc::timed_out);
}

TEST_F(replica_rules, last_resort_comes_a_second_before_the_end_and_waits_for_the_replicas_that_report) {
    known.counted(2, now);
    const time_point end = now + 3300ms;
    begin({.deadline = end, .lease_end = end});
    EXPECT_FALSE(time_out());
    EXPECT_EQ(now, end - 1s);
    EXPECT_EQ(next().expectation, "0 0 0 2");
    EXPECT_FALSE(take(number(-1)));
    EXPECT_EQ(next().expectation, "0 1 0 2");
    EXPECT_TRUE(take(number(1)).value());
    EXPECT_EQ(known.online(), 2);
    EXPECT_TRUE(known.may_have_stopped(now));
}

TEST_F(replica_rules, last_resort_does_not_recede_with_each_attempt_to_renew) {
    const time_point end = now + 2s;
    begin({.deadline = now + 500ms, .lease_end = end});
    EXPECT_TRUE(time_out());
    begin({.deadline = end, .lease_end = end});
    EXPECT_EQ(next().deadline, end - 1s);
}

TEST_F(replica_rules, write_that_renews_no_lease_has_no_last_resort) {
    begin({.deadline = now + 1s});
    const error why = time_out().value().error();
    EXPECT_EQ(why, errc::timed_out);
    EXPECT_TRUE(is_unconfirmed(why));
    EXPECT_TRUE(why.text().contains("wait_for_replicas = false"));
}

TEST_F(replica_rules, confirmation_or_another_number_ends_the_silence) {
    known.not_confirmed(1, now);
    known.confirmed(0);
    known.counted(1, now);
    EXPECT_TRUE(known.may_have_stopped(now));
    known.confirmed(1);
    EXPECT_FALSE(known.may_have_stopped(now));
    known.not_confirmed(1, now);
    known.counted(2, now);
    known.not_confirmed(1, now);
    EXPECT_FALSE(known.may_have_stopped(now));
}

TEST_F(replica_rules, long_lease_never_does_without_online_replicas) {
    known.not_confirmed(1, now);
    begin_renewal(30s);
    EXPECT_FALSE(time_out());
    EXPECT_EQ(time_out().value().error(), errc::timed_out);
}

TEST_F(replica_rules, refusal_of_wait_names_the_setting_unless_it_passes) {
    const auto text_after = [&](const char* refusal) {
        begin({});
        next();
        const error why = take(unconfirmed(errc::server_error, refusal)).value().error();
        EXPECT_TRUE(is_unconfirmed(why));
        return why.text();
    };
    EXPECT_TRUE(text_after("ERR unknown command 'WAIT'").contains("wait_for_replicas = false"));
    EXPECT_FALSE(text_after("ERR WAIT cannot be used with replica instances").contains("wait_for_replicas"));
}

struct listed_replicas : replica_rules {
    listed_replicas() {
        known.not_counted();
        known.listed(2);
    }
    void let_fall_silent(int answering) {
        begin({});
        const replica_try first = next();
        now = first.deadline;
        ASSERT_FALSE(take(routing::too_few_replicas(answering, first.replicas)));
        ASSERT_EQ(next().replicas, answering);
        ASSERT_TRUE(take(number(1)).value());
    }
    int replicas_of_a_write() {
        begin({});
        const int replicas = next().replicas;
        EXPECT_TRUE(take(number(1)).value());
        return replicas;
    }
};

TEST_F(replica_rules, list_counts_only_while_the_script_cannot) {
    known.listed(3);
    begin({});
    EXPECT_EQ(next().expectation, "1 1 0 3");
    EXPECT_FALSE(take(only(0)));
    next();
    EXPECT_FALSE(take(number(-31)));
    known.listed(3);
    EXPECT_EQ(next().expectation, "3 3 0 3 listed 3 ask");
    EXPECT_FALSE(take(only(2)));
    EXPECT_EQ(next().expectation, "2 2 0 3");
}

TEST_F(listed_replicas, are_left_out_one_by_one_after_their_silence) {
    const time_point start = now;
    let_fall_silent(1);
    EXPECT_EQ(now, start + silence_shows_after);
    known.not_counted();  // the late reply to another write
    known.listed(2);
    EXPECT_EQ(replicas_of_a_write(), 1);
    let_fall_silent(0);
    EXPECT_EQ(replicas_of_a_write(), 0);
}

TEST_F(listed_replicas, are_not_left_out_after_a_short_silence) {
    begin({.deadline = now + 3s});
    EXPECT_EQ(time_out().value().error(), errc::timed_out);
    EXPECT_EQ(replicas_of_a_write(), 2);
    now += 1h;
    EXPECT_EQ(replicas_of_a_write(), 2);
}

TEST_F(listed_replicas, that_are_left_out_delay_one_write_in_an_interval_briefly) {
    let_fall_silent(0);
    const time_point start = now += probe_interval;
    begin({});
    EXPECT_FALSE(time_out());
    EXPECT_EQ(now, start + probe_time);
    EXPECT_EQ(next().replicas, 0);
    EXPECT_EQ(replicas_of_a_write(), 0);

    const time_point later = now += probe_interval;
    begin_renewal(300ms);
    EXPECT_FALSE(time_out());
    EXPECT_EQ(now, later + 25ms);
    now += probe_interval;
    EXPECT_EQ(next().replicas, 0);
}

TEST_F(listed_replicas, count_again_once_they_confirm_a_write) {
    let_fall_silent(0);
    now += probe_interval;
    begin({});
    EXPECT_EQ(next().replicas, 1);
    EXPECT_EQ(take(error{errc::server_error, "NOTWRITTEN so"}).value()->view().as_integer().value_or(-1), 0);
    EXPECT_EQ(replicas_of_a_write(), 0);
    now += probe_interval;
    for (const int replicas : {1, 2, 2}) EXPECT_EQ(replicas_of_a_write(), replicas);
}

TEST_F(listed_replicas, confirm_a_script_whose_reply_proves_a_write) {
    const value proof = testing::reply_from("+VALKEYXX_WROTE 1800000000000000\r\n");
    EXPECT_TRUE(routing::is_covered_by_wait(raw("EVALSHA", "0", 0).encoded().facts(), proof));
    EXPECT_FALSE(routing::is_covered_by_wait(raw("EVALSHA", "0", 0).encoded().facts(), testing::reply_from("+OK\r\n")));
    EXPECT_FALSE(routing::is_covered_by_wait(raw("PING").encoded().facts(), proof));
    begin({});
    EXPECT_TRUE(next().must_write);
    EXPECT_EQ(take(proof).value()->view().as_integer().value_or(0), 1800000000000000);
}

TEST_F(listed_replicas, follow_the_topology) {
    let_fall_silent(1);
    known.listed(3);
    EXPECT_EQ(replicas_of_a_write(), 2);
    known.listed(0);
    now += probe_interval;
    EXPECT_EQ(replicas_of_a_write(), 0);
    known.listed(100);
    EXPECT_EQ(replicas_of_a_write(), 30);
}

TEST_F(listed_replicas, are_named_to_a_waiter_that_may_find_the_lock_free) {
    begin({.expects_no_write = true});
    EXPECT_EQ(next().expectation, "0 0 0 3 listed 2 ask");
    EXPECT_FALSE(take(found(0)));
    EXPECT_EQ(next().replicas, 2);
}

TEST_F(listed_replicas, end_no_short_lease) {
    const time_point end = now + 2s;
    begin({.deadline = end, .lease_end = end});
    EXPECT_FALSE(time_out());
    EXPECT_EQ(now, end - 1s);
    EXPECT_EQ(next().expectation, "0 0 0 0 listed 0");
}

TEST_F(listed_replicas, include_those_that_wait_has_found_but_none_twice) {
    begin({});
    next();
    EXPECT_FALSE(take(found(3)));
    EXPECT_EQ(next().replicas, 3);
    known.listed(3);
    EXPECT_EQ(replicas_of_a_write(), 3);
}

TEST_F(listed_replicas, that_were_left_out_are_not_found_again_while_they_may_hang) {
    let_fall_silent(1);
    EXPECT_FALSE(known.asks_wait(now + 1h));
    known.listed(1);
    known.found(2, now);
    EXPECT_EQ(next().expectation, "1 1 0 3 listed 1");
    now += server_drops_after;
    known.found(2, now);
    EXPECT_EQ(replicas_of_a_write(), 2);
}

TEST_F(listed_replicas, never_lower_the_named_number) {
    let_fall_silent(0);
    now += probe_interval;
    begin({.least = 1});
    const replica_try first = next();
    EXPECT_EQ(first.replicas, 1);
    EXPECT_EQ(first.deadline, time_point::max());
}

}  // namespace
}  // namespace valkeyxx::patterns::replica_rules_test
