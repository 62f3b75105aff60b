// For how many replicas the writes of patterns wait, and for how long.
#include <gtest/gtest.h>

#include <cstdint>
#include <optional>
#include <string>

#include "patterns/common/replica_rules.hpp"
#include "support/wire.hpp"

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
    EXPECT_EQ(next().expectation, "1 1 0");
    EXPECT_FALSE(take(number(-2)));
    EXPECT_EQ(next().replicas, 2);
    EXPECT_FALSE(take(only(0)));
    const replica_try last = next();
    EXPECT_EQ(last.replicas, 0);
    EXPECT_EQ(last.deadline, time_point::max());
    EXPECT_TRUE(take(number(1)).value());
}

TEST_F(replica_rules, count_that_contradicts_the_question_causes_no_further_try) {
    for (const result<value>& odd : {number(-1), number(-31), result<value>{only(1)}, result<value>{only(-1)}}) {
        begin({});
        next();
        EXPECT_TRUE(take(odd));
    }
}

TEST_F(replica_rules, named_number_is_the_least_and_gets_all_the_time) {
    begin({.least = 2, .deadline = now + 1min});
    const replica_try first = next();
    EXPECT_EQ(first.expectation, "0 2 0");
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
    EXPECT_EQ(next().expectation, "0 0 0");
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
    EXPECT_EQ(next().expectation, "1 1 1");
    EXPECT_FALSE(take(only(0)));
    EXPECT_EQ(next().expectation, "0 0 1");
    EXPECT_FALSE(take(number(-1)));
    EXPECT_EQ(next().expectation, "1 1 0");
}

TEST_F(replica_rules, short_lease_does_without_silent_replicas_only_until_their_lag_tells) {
    const time_point start = now;
    while (now + 100ms < start + silence_shows_after) {
        begin_renewal(600ms);
        ASSERT_FALSE(time_out());
        ASSERT_EQ(next().expectation, "");
        ASSERT_TRUE(take(number(1)).value());
    }
    begin_renewal(600ms);
    EXPECT_FALSE(time_out());
    EXPECT_EQ(time_out().value().error(), errc::timed_out);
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

}  // namespace
}  // namespace valkeyxx::patterns::replica_rules_test
