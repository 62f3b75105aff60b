// Sentinels and primaries that are not what they were: an address has a new owner, a primary was replaced.
#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

#include "topology/sentinel_discovery.hpp"
#include "unit/topology/sentinel_reports.hpp"

namespace valkeyxx::topology::sentinel_outdated_test {
namespace {

using namespace std::chrono_literals;
using what = sentinel_discovery::what;
using role = sentinel_discovery::role;

// A sentinel of the three, whose IDs are their host names unless `id_of_baz` says otherwise.
sentinel_report says(const endpoint& by, const endpoint& primary, std::uint64_t epoch,
                     const std::string& id_of_baz = "baz") {
    auto report = report_of(primary, epoch, {}, by == baz ? id_of_baz : by.host);
    for (const endpoint& other : {foo, bar, baz}) {
        if (other != by) report.peers.push_back({.address = other, .id = other == baz ? id_of_baz : other.host});
    }
    return report;
}

sentinel_report down(sentinel_report report) {
    report.state.flags.s_down = true;
    return report;
}

// foo and bar are configured, and baz was learned.
struct outdated : ::testing::Test {
    outdated() {
        known.begin(now);
        for (const endpoint& by : {foo, bar, baz}) known.answered(by, says(by, a, 1), now);
        known.role_told(a, role::primary);
        EXPECT_EQ(known.next(now).what, what::adopt);
        known.begin(now);
    }

    sentinel_discovery::time_point now{1h};
    sentinel_discovery known{{foo, bar}, {}};
};

TEST_F(outdated, learned_address_does_not_count_with_another_id) {
    known.answered(baz, report_of(c, 9, {}, "stranger"), now);
    EXPECT_EQ(known.next(now).what, what::wait);
    for (const endpoint& by : {foo, bar}) known.answered(by, says(by, a, 1), now);
    EXPECT_EQ(known.next(now).what, what::keep);
    EXPECT_FALSE(known.answered(baz, report_of(c, 9, {}, "stranger"), now)) << "nor is a late answer news";
}

TEST_F(outdated, learned_address_without_an_id_must_name_a_known_sentinel) {
    EXPECT_FALSE(known.roster().objection(baz, "", {}).empty());
    EXPECT_FALSE(known.roster().objection(baz, "", {{.address = {"other", 1}, .id = "other"}}).empty());
    EXPECT_TRUE(known.roster().objection(baz, "", {{.address = {"10.0.0.9", 1}, .id = "foo"}}).empty());
}

TEST_F(outdated, configured_address_counts_with_any_id_if_it_names_a_known_sentinel) {
    auto report = report_of(c, 9, {}, "restarted");
    report.peers.push_back({.address = bar, .id = "bar"});
    known.answered(foo, report, now);
    EXPECT_EQ(known.next(now).node, c);
}

TEST_F(outdated, learned_address_counts_with_the_id_that_the_others_give_it_later) {
    for (const endpoint& by : {baz, foo, bar}) known.answered(by, says(by, a, 1, "restarted"), now);
    ASSERT_EQ(known.next(now).what, what::keep);
    known.begin(now);
    known.answered(baz, says(baz, b, 2, "restarted"), now);
    EXPECT_EQ(known.next(now).node, b);
}

TEST_F(outdated, primary_is_left_although_its_successor_cannot_be_used) {
    for (const endpoint& by : {foo, bar}) known.answered(by, says(by, b, 2), now);
    EXPECT_EQ(known.next(now), (sentinel_discovery::step{.what = what::verify, .node = b, .replaces = true}));
    known.role_told(b, role::unreachable);
    EXPECT_EQ(known.next(now).what, what::adopt);
    EXPECT_EQ(known.found()->primary, b);

    known.begin(now);
    known.answered(baz, says(baz, a, 1), now);
    EXPECT_EQ(known.next(now + 1s).what, what::wait) << "the others are asked on new connections first";
    for (const endpoint& silent : {foo, bar}) EXPECT_TRUE(known.takes_second_try(silent, now + 1s));
    EXPECT_EQ(known.next(now + 2s).what, what::give_up) << "a sentinel that is behind does not lead back";
}

TEST_F(outdated, sentinel_that_has_failed_after_a_round_has_no_old_connection_to_wait_for) {
    for (const endpoint& by : {foo, bar}) known.answered(by, says(by, a, 1), now);
    known.role_told(a, role::primary);
    EXPECT_EQ(known.next(now).what, what::keep);
    known.failed(baz, "timed out");

    known.begin(now + 1s);
    known.failed(foo, "refused");
    known.answered(bar, says(bar, a, 1), now + 1s);
    known.role_told(a, role::primary);
    EXPECT_EQ(known.next(now + 1s).until, now + 1250ms);
    EXPECT_EQ(known.next(now + 1250ms).what, what::keep);
}

TEST_F(outdated, sentinel_that_has_answered_after_a_round_has_an_old_connection_to_wait_for) {
    for (const endpoint& by : {foo, bar}) known.answered(by, says(by, a, 1), now);
    known.role_told(a, role::primary);
    EXPECT_EQ(known.next(now).what, what::keep);
    known.failed(baz, "timed out");
    known.answered(baz, says(baz, a, 1), now);

    known.begin(now + 1s);
    known.failed(foo, "refused");
    known.answered(bar, says(bar, a, 1), now + 1s);
    known.role_told(a, role::primary);
    EXPECT_EQ(known.next(now + 2s).what, what::wait);
}

TEST_F(outdated, primary_is_left_although_its_successor_is_down) {
    for (const endpoint& by : {foo, bar, baz}) known.answered(by, down(says(by, b, 2)), now);
    EXPECT_EQ(known.next(now).what, what::adopt);
    EXPECT_EQ(known.found()->primary, b);
}

TEST_F(outdated, primary_is_left_if_the_only_sentinel_that_answers_names_a_newer_one) {
    known.answered(foo, says(foo, b, 2), now);
    known.role_told(b, role::unreachable);
    EXPECT_EQ(known.next(now).what, what::wait);
    EXPECT_EQ(known.next(now + 250ms).what, what::adopt);
}

TEST_F(outdated, primary_stays_if_one_sentinel_names_an_unusable_node_and_most_do_not) {
    known.answered(foo, says(foo, b, 2), now);
    EXPECT_FALSE(known.next(now).replaces);
    known.role_told(b, role::unreachable);
    EXPECT_EQ(known.next(now).what, what::wait);
    for (const endpoint& by : {bar, baz}) known.answered(by, says(by, a, 1), now);
    EXPECT_EQ(known.next(now).what, what::keep);
}

}  // namespace
}  // namespace valkeyxx::topology::sentinel_outdated_test
