#include "topology/failover_wait.hpp"

#include <gtest/gtest.h>

#include <chrono>

namespace valkeyxx::topology::failover_wait_test {
namespace {

using namespace std::chrono_literals;

struct wait_for_failover : ::testing::Test {
    wait_for_failover() { wait.found(old, 1); }

    endpoint old{.host = "old", .port = 6379};
    endpoint next{.host = "next", .port = 6379};
    endpoint leader{.host = "leader", .port = 26379};
    endpoint other{.host = "other", .port = 26379};
    failover_wait::time_point start{1h};
    failover_wait wait;
};

TEST_F(wait_for_failover, lasts_three_seconds_although_the_old_primary_is_confirmed) {
    EXPECT_LE(wait.until(), start);
    wait.elected(leader, old, start);
    wait.found(old, 1);
    EXPECT_EQ(wait.until(), start + 3s);
}

TEST_F(wait_for_failover, ends_with_a_new_primary_which_has_the_whole_time_again) {
    wait.elected(leader, old, start);
    wait.found(next, 2);
    EXPECT_LE(wait.until(), start);
    wait.elected(leader, next, start + 1s);
    EXPECT_EQ(wait.until(), start + 4s);
}

TEST_F(wait_for_failover, ends_if_a_later_failover_has_led_back_to_the_same_server) {
    wait.elected(leader, old, start);
    wait.elected(leader, next, start);
    wait.found(old, 3);
    EXPECT_LE(wait.until(), start);
}

TEST_F(wait_for_failover, ends_only_with_the_abort_of_its_leader_and_leaves_the_rest_for_the_next) {
    wait.elected(leader, old, start);
    wait.aborted(other, start + 500ms);
    EXPECT_EQ(wait.until(), start + 3s);
    wait.aborted(leader, start + 1s);
    EXPECT_EQ(wait.until(), start + 1s);
    wait.elected(other, old, start + 5s);
    EXPECT_EQ(wait.until(), start + 7s);
}

TEST_F(wait_for_failover, of_two_leaders_ends_when_both_have_given_up) {
    wait.elected(leader, old, start);
    wait.elected(other, old, start + 100ms);
    wait.aborted(leader, start + 1s);
    EXPECT_EQ(wait.until(), start + 3s);
    wait.aborted(other, start + 2s);
    EXPECT_EQ(wait.until(), start + 2s);
}

TEST_F(wait_for_failover, after_a_pause_is_only_for_the_election_that_is_not_over) {
    wait.elected(leader, old, start);
    wait.promoted(leader);
    wait.elected(other, next, start);
    wait.promoted(other);
    wait.elected(leader, old, start);
    failover_wait later = wait;
    wait.found(old, 3);
    EXPECT_EQ(wait.until(), start + 3s);
    later.promoted(leader);
    later.found(next, 4);
    EXPECT_LE(later.until(), start);
}

TEST_F(wait_for_failover, is_not_renewed_until_announcements_have_paused) {
    for (auto after = 0s; after <= 60s; ++after) {
        wait.elected(leader, old, start + after);
        EXPECT_EQ(wait.until() > start + after, after < 3s);
    }
    wait.elected(leader, old, start + 70s);
    EXPECT_EQ(wait.until(), start + 73s);
}

TEST_F(wait_for_failover, of_another_server_begins_only_if_that_turns_out_to_be_the_primary) {
    wait.elected(leader, next, start);
    EXPECT_LE(wait.until(), start);
    wait.found(next, 2);
    EXPECT_EQ(wait.until(), start + 3s);
}

TEST_F(wait_for_failover, of_another_server_is_forgotten_after_its_abort) {
    wait.elected(leader, next, start);
    wait.aborted(leader, start);
    wait.found(next, 2);
    EXPECT_LE(wait.until(), start);
}

}  // namespace
}  // namespace valkeyxx::topology::failover_wait_test
