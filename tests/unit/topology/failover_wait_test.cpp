#include "topology/failover_wait.hpp"

#include <gtest/gtest.h>

#include <chrono>

namespace valkeyxx::topology::failover_wait_test {
namespace {

using namespace std::chrono_literals;

struct wait_for_failover : ::testing::Test {
    wait_for_failover() { wait.found(old, 1); }

    [[nodiscard]] bool waits() const { return wait.leader() != nullptr; }
    [[nodiscard]] static sentinel_report naming(const endpoint& primary, std::uint64_t epoch = 1) {
        sentinel_report says{.primary = primary};
        says.state.address = primary;
        says.state.epoch = epoch;
        return says;
    }
    [[nodiscard]] sentinel_report leading() const {
        sentinel_report says = naming(old);
        says.leads_failover = true;
        return says;
    }
    // One question, with the answer of this sentinel, and the ticks of the next second.
    void ask(const endpoint& sentinel, const sentinel_report& says) {
        wait.asked(now);
        wait.reported(sentinel, says, now, now);
        for (const auto end = now + 1s; now < end;) wait.tick(now += failover_wait::tick_interval);
    }

    endpoint old{.host = "old", .port = 6379};
    endpoint next{.host = "next", .port = 6379};
    endpoint leader{.host = "leader", .port = 26379};
    endpoint other{.host = "other", .port = 26379};
    failover_wait::time_point now{1h};
    failover_wait wait;
};

TEST_F(wait_for_failover, lasts_as_long_as_the_leader_reports_it) {
    EXPECT_FALSE(waits());
    wait.elected(leader, old, now);
    for (int i = 0; i < 200; ++i) {
        ask(leader, leading());
        wait.reported(other, naming(old), now, now);
        wait.found(old, 1);
        ASSERT_TRUE(waits());
    }
    ask(leader, naming(old));
    EXPECT_FALSE(waits());
}

TEST_F(wait_for_failover, begins_with_a_report_also_before_the_first_primary_is_found) {
    wait = {};
    ask(leader, leading());
    EXPECT_FALSE(waits());
    wait.found(old, 1);
    EXPECT_TRUE(waits());
}

TEST_F(wait_for_failover, does_not_end_with_an_answer_from_before_the_election) {
    wait.elected(leader, old, now);
    wait.reported(leader, naming(old), now - 1ms, now);
    EXPECT_TRUE(waits());
}

TEST_F(wait_for_failover, ends_three_seconds_after_the_first_question_that_the_leader_leaves_unanswered) {
    wait.elected(leader, old, now);
    for (int i = 0; i < 3; ++i) {
        ASSERT_TRUE(waits());
        ask(other, naming(old));
    }
    EXPECT_FALSE(waits());
}

TEST_F(wait_for_failover, does_not_end_by_a_pause_of_the_client) {
    wait.elected(leader, old, now);
    wait.asked(now);
    wait.tick(now + 1h);
    EXPECT_TRUE(waits());
}

TEST_F(wait_for_failover, outlasts_its_leader_while_another_sentinel_of_the_service_names_a_successor) {
    wait.elected(leader, old, now);
    sentinel_report says = naming(next, 2);
    says.replicas.emplace_back().address = old;
    for (int i = 0; i < 10; ++i) ask(other, says);
    EXPECT_TRUE(waits());
    for (int i = 0; i < 3; ++i) ask(other, naming(next, 2));  // of another deployment
    EXPECT_FALSE(waits());
}

TEST_F(wait_for_failover, lasts_from_the_promotion_until_the_new_primary_is_found) {
    wait.elected(leader, old, now);
    sentinel_report says = leading();
    says.primary = next;
    for (int i = 0; i < 10; ++i) ask(leader, says);
    EXPECT_TRUE(waits());
    wait.found(next, 2);
    ask(leader, says);
    EXPECT_FALSE(waits());
}

TEST_F(wait_for_failover, lasts_three_minutes_at_most_if_the_leader_hides_its_state) {
    const sentinel_report says{.primary = old, .tells_state = false};
    wait.elected(leader, old, now);
    for (int i = 0; i < 180; ++i) ask(leader, says);
    EXPECT_TRUE(waits());
    for (int i = 0; i < 3; ++i) ask(leader, says);
    EXPECT_FALSE(waits());
}

TEST_F(wait_for_failover, ends_if_a_later_failover_has_led_back_to_the_same_server) {
    wait.elected(leader, old, now);
    wait.elected(leader, next, now);
    wait.found(old, 3);
    EXPECT_FALSE(waits());
}

TEST_F(wait_for_failover, of_two_leaders_ends_when_both_have_given_up) {
    wait.elected(leader, old, now);
    wait.elected(other, old, now);
    wait.aborted(leader);
    EXPECT_TRUE(waits());
    wait.aborted(other);
    EXPECT_FALSE(waits());
}

TEST_F(wait_for_failover, after_a_pause_is_only_for_the_election_that_is_not_over) {
    wait.elected(leader, old, now);
    wait.promoted(leader);
    wait.elected(other, next, now);
    wait.promoted(other);
    wait.elected(leader, old, now);
    failover_wait later = wait;
    wait.found(old, 3);
    EXPECT_TRUE(waits());
    later.promoted(leader);
    later.found(next, 4);
    EXPECT_EQ(later.leader(), nullptr);
}

TEST_F(wait_for_failover, of_another_server_begins_only_if_that_soon_turns_out_to_be_the_primary) {
    wait.elected(leader, next, now);
    EXPECT_FALSE(waits());
    failover_wait later = wait;
    wait.found(next, 2);
    EXPECT_TRUE(waits());
    later.asked(now + 1min);
    later.found(next, 2);
    EXPECT_EQ(later.leader(), nullptr);
}

}  // namespace
}  // namespace valkeyxx::topology::failover_wait_test
