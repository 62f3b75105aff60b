// How old a topology is, and when a client has to ask before it goes on.
#include "topology/age.hpp"

#include <gtest/gtest.h>

#include <chrono>

#include "base/random.hpp"
#include "topology/refresh_policy.hpp"

namespace valkeyxx::topology::age_test {
namespace {

using namespace std::chrono_literals;

constexpr age::time_point start{1h};

TEST(topology_age, counts_from_the_question) {
    age known;
    EXPECT_FALSE(known.refreshed_since(age::time_point{}));
    known.refreshed(start);
    EXPECT_TRUE(known.refreshed_since(start));
    EXPECT_FALSE(known.refreshed_since(start + 1ms));
    known.refreshed(start - 5s);
    EXPECT_TRUE(known.refreshed_since(start)) << "a late answer to an earlier question";
}

TEST(topology_age, knows_of_a_failure_until_a_later_refresh_succeeds) {
    age known;
    known.refreshed(start);
    known.failed(start + 2s);
    EXPECT_TRUE(known.failed_since(start + 1s));
    EXPECT_FALSE(known.failed_since(start + 3s));
    EXPECT_FALSE(known.refreshed_since(start + 1s));
    known.refreshed(start + 3s);
    EXPECT_FALSE(known.failed_since(start + 1s));
}

TEST(topology_age, is_overdue_soon_without_announcements) {
    age known;
    known.refreshed(start, false);
    EXPECT_FALSE(known.overdue(start + 1100ms)) << "a client that asks regularly never waits";
    EXPECT_TRUE(known.overdue(start + 1500ms));
}

TEST(topology_age, is_overdue_late_while_announcements_arrive) {
    age known;
    known.refreshed(start, true);
    EXPECT_FALSE(known.overdue(start + 11s));
    EXPECT_TRUE(known.overdue(start + 12s)) << "the connection may be dead without notice";
}

TEST(topology_age, is_overdue_if_an_announcement_may_be_missing) {
    age known;
    known.refreshed(start, true);
    known.may_have_missed_announcement(start + 3s);
    EXPECT_TRUE(known.overdue(start + 3s));
    known.refreshed(start + 1s, true);
    EXPECT_TRUE(known.overdue(start + 3s)) << "the answer is from before the end of the connection";
    known.refreshed(start + 3s, true);
    EXPECT_FALSE(known.overdue(start + 9s));
}

TEST(topology_age, is_overdue_once_in_a_period_if_nobody_answers) {
    age known;
    known.refreshed(start, true);
    known.failed(start + 10s);
    EXPECT_TRUE(known.overdue(start + 12s));
    known.waited_for(start + 12s);
    EXPECT_FALSE(known.overdue(start + 13s));
    EXPECT_TRUE(known.overdue(start + 14s));
}

TEST(urgent_refresh, follows_the_last_one_within_a_second) {
    base::random dice{1};
    refresh_policy policy{1h};
    ASSERT_TRUE(policy.want(start, dice));
    policy.hurry();
    EXPECT_FALSE(policy.want(start + 1ms, dice));
    policy.done(3);
    EXPECT_EQ(policy.next(), start + 1s);
    ASSERT_TRUE(policy.want(start + 1s, dice));
    policy.done();
    EXPECT_FALSE(policy.want(start + 5s, dice)) << "the interval applies again";
}

}  // namespace
}  // namespace valkeyxx::topology::age_test
