// Whom a client of sentinels believes: rounds with sentinels that are wrong, late, cut off or gone.
#include "topology/sentinel_discovery.hpp"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "unit/topology/sentinel_reports.hpp"

namespace valkeyxx::topology::sentinel_discovery_test {
namespace {

using namespace std::chrono_literals;
using what = sentinel_discovery::what;
using role = sentinel_discovery::role;
using time_point = sentinel_discovery::time_point;

commands::sentinel_replica replica_at(const endpoint& at, bool linked = true) {
    commands::sentinel_replica r{.address = at};
    r.flags.replica = true;
    r.linked = linked;
    return r;
}

struct discovery : ::testing::Test {
    static std::vector<endpoint> seats(const sentinel_discovery& d) {
        std::vector<endpoint> all;
        for (const auto& seat : d.roster().seats()) all.push_back(seat.at);
        return all;
    }
    // A round in which all three say this.
    void settle(const endpoint& primary, std::uint64_t epoch) {
        three.begin(now);
        three.answered(foo, report_of(primary, epoch, {bar, baz}), now);
        three.answered(bar, report_of(primary, epoch, {foo, baz}), now);
        three.answered(baz, report_of(primary, epoch, {foo, bar}), now);
        three.role_told(primary, role::primary);
        ASSERT_EQ(three.next(now).what, what::adopt);
    }

    time_point now{1h};
    sentinel_discovery one{{foo}, {}};
    sentinel_discovery two{{foo, bar}, {}};
    sentinel_discovery three{{foo, bar, baz}, {}};
};

TEST_F(discovery, of_one_sentinel_is_what_it_says_once_the_role_is_verified) {
    EXPECT_EQ(one.begin(now), std::vector{foo});
    EXPECT_EQ(one.next(now).what, what::wait);
    one.answered(foo, report_of(a, 0), now);
    EXPECT_EQ(one.next(now), (sentinel_discovery::step{.what = what::verify, .node = a}));
    one.role_told(a, role::primary);
    EXPECT_EQ(one.next(now).what, what::adopt);
    EXPECT_EQ(one.found()->primary, a);
    EXPECT_EQ(one.next(now).what, what::nothing);

    one.begin(now);
    one.answered(foo, report_of(a, 0), now);
    EXPECT_EQ(one.next(now).what, what::keep) << "nothing new is not verified again";
}

TEST_F(discovery, tells_another_server_by_the_run_ids_that_any_sentinel_has) {
    const auto report_with = [](const char* id) {
        auto says = report_of(a, 0, {foo, bar});
        says.state.id = id;
        says.replicas.push_back(replica_at(b));
        says.replicas.back().id = "replica";
        return says;
    };
    two.begin(now);
    two.answered(foo, report_with(""), now);
    EXPECT_FALSE(two.is_other_server(a, "any"));
    two.answered(bar, report_with("first"), now);
    EXPECT_TRUE(two.is_other_server(a, "any"));
    EXPECT_TRUE(two.is_other_server(b, "any"));
    EXPECT_FALSE(two.is_other_server(a, "first") || two.is_other_server(a, "") || two.is_other_server(b, "replica"));
    two.role_told(a, role::primary);
    ASSERT_EQ(two.next(now).what, what::adopt);

    two.begin(now);
    EXPECT_TRUE(two.is_other_server(a, "restarted")) << "the last result holds during a round";
    two.answered(foo, report_with("restarted"), now);
    EXPECT_FALSE(two.is_other_server(a, "restarted"));
    two.answered(bar, report_with("first"), now);
    ASSERT_NE(two.next(now).what, what::wait);

    two.begin(now);
    two.answered(bar, report_with("first"), now);
    two.failed(foo, "it is silent");
    ASSERT_NE(two.next(now).what, what::wait);
    EXPECT_FALSE(two.is_other_server(a, "restarted")) << "a sentinel that has not answered keeps its word";
}

TEST_F(discovery, gives_up_on_a_service_that_nobody_watches) {
    two.begin(now);
    auto unknown = report_of(a, 0);
    unknown.primary.reset();
    two.answered(foo, unknown, now);
    two.failed(bar, "-ERR No such master with that name");
    EXPECT_EQ(two.next(now).what, what::give_up);
    EXPECT_FALSE(two.may_pass());
    EXPECT_NE(two.problems().find("foo:26379: it does not monitor the service"), std::string::npos) << two.problems();
    EXPECT_NE(two.problems().find("bar:26379: -ERR No such"), std::string::npos) << two.problems();
}

TEST_F(discovery, asks_each_sentinel_once_more_in_a_round_if_its_connection_ends) {
    for (int round = 0; round < 2; ++round) {
        EXPECT_FALSE(two.takes_second_try(foo)) << "no round is running";
        two.begin(now);
        EXPECT_FALSE(two.takes_second_try(baz)) << "it was not asked";
        for (const endpoint& sentinel : {foo, bar}) {
            EXPECT_TRUE(two.takes_second_try(sentinel));
            EXPECT_EQ(two.next(now).what, what::wait);
            EXPECT_FALSE(two.takes_second_try(sentinel));
            two.failed(sentinel, "closed");
        }
        EXPECT_EQ(two.next(now).what, what::give_up);
    }
}

TEST_F(discovery, sentinel_that_answers_comes_first_next_time) {
    two.begin(now);
    two.failed(foo, "refused");
    two.answered(bar, report_of(a, 0), now);
    two.role_told(a, role::primary);
    EXPECT_EQ(two.next(now).what, what::adopt);
    EXPECT_EQ(two.begin(now), (std::vector{bar, foo}));
}

TEST_F(discovery, gives_up_if_no_sentinel_answers_and_says_why) {
    two.begin(now);
    two.failed(foo, "timed out");
    EXPECT_EQ(two.next(now).what, what::wait);
    two.failed(bar, "refused");
    EXPECT_EQ(two.next(now).what, what::give_up);
    EXPECT_EQ(two.problems(), "foo:26379: timed out; bar:26379: refused");
    EXPECT_FALSE(two.may_pass());
}

TEST_F(discovery, state_of_the_primary_must_be_good) {
    for (const auto spoil : {+[](commands::sentinel_primary& s) { s.flags.s_down = true; },
                             +[](commands::sentinel_primary& s) { s.flags.o_down = true; },
                             +[](commands::sentinel_primary& s) { s.flags.primary = false; }}) {
        one.begin(now);
        auto r = report_of(a, 0);
        spoil(r.state);
        one.answered(foo, r, now);
        EXPECT_EQ(one.next(now).what, what::give_up);
        EXPECT_TRUE(one.may_pass()) << "it may be well again, or replaced, soon";
    }
}

TEST_F(discovery, sentinel_must_know_enough_others) {
    sentinel_discovery strict{{foo}, {.min_other_sentinels = 1}};
    strict.begin(now);
    strict.answered(foo, report_of(a, 0), now);
    EXPECT_EQ(strict.next(now).what, what::give_up);
    EXPECT_NE(strict.problems().find("0 other sentinels"), std::string::npos) << strict.problems();
    strict.begin(now);
    strict.answered(foo, report_of(a, 0, {bar, baz}), now);
    EXPECT_EQ(strict.next(now + 250ms).what, what::verify);
}

TEST_F(discovery, first_sentinel_is_not_believed_before_those_that_it_names_are_asked) {
    EXPECT_EQ(one.begin(now), std::vector{foo});
    one.answered(foo, report_of(a, 0, {bar, baz}), now);
    EXPECT_EQ(one.take_called_in(), (std::vector{bar, baz}));
    EXPECT_EQ(one.next(now).what, what::wait) << "foo may have been cut off";
    one.answered(bar, report_of(b, 1, {foo, baz}), now);
    EXPECT_TRUE(one.take_called_in().empty());
    one.answered(baz, report_of(b, 1, {foo, bar}), now);
    EXPECT_EQ(one.next(now), (sentinel_discovery::step{.what = what::verify, .node = b}));
    one.role_told(b, role::primary);
    EXPECT_EQ(one.next(now).what, what::adopt);

    // Once something is known, the epoch tells who is behind; new ones are asked in the next round.
    one.begin(now);
    one.answered(foo, report_of(b, 1, {bar, baz, {"new", 26379}}), now);
    EXPECT_TRUE(one.take_called_in().empty());
}

TEST_F(discovery, sentinels_that_are_named_and_silent_cost_a_moment_and_no_more) {
    one.begin(now);
    one.answered(foo, report_of(a, 0, {bar, baz}), now);
    const auto step = one.next(now);
    EXPECT_EQ(step.what, what::wait);
    EXPECT_EQ(step.until, now + 250ms);
    EXPECT_EQ(one.next(now + 249ms).what, what::wait);
    EXPECT_EQ(one.next(now + 250ms), (sentinel_discovery::step{.what = what::verify, .node = a}));
    // Or less, if they fail at once.
    one.begin(now);
    one.answered(foo, report_of(a, 0, {bar, baz}), now);
    one.failed(bar, "refused");
    one.failed(baz, "refused");
    EXPECT_EQ(one.next(now).what, what::verify);
}

TEST_F(discovery, replicas_are_those_that_are_up_and_announced) {
    auto r = report_of(a, 0);
    r.replicas = {replica_at(c), replica_at(b, false)};
    const auto found_with = [&](const sentinel_report& report) {
        one.begin(now);
        one.answered(foo, report, now);
        one.role_told(a, role::primary);
        one.next(now);
        std::vector<endpoint> all;
        for (const auto& found : one.found()->replicas) all.push_back(found.at);
        return all;
    };
    EXPECT_EQ(found_with(report_of(a, 0)), std::vector<endpoint>{});
    EXPECT_EQ(found_with(r), (std::vector{b, c}));
    EXPECT_FALSE(one.found()->replicas[0].linked);
    EXPECT_TRUE(one.found()->replicas[1].linked);
    r.replicas[0].flags.o_down = true;
    EXPECT_EQ(found_with(r), std::vector{b});
    r.replicas[1].flags.s_down = true;
    EXPECT_EQ(found_with(r), std::vector<endpoint>{});
    r.replicas = {replica_at(b), replica_at(a)};
    EXPECT_EQ(found_with(r), std::vector{b}) << "the primary is no replica of itself";
    r.replicas[0].announced = false;
    EXPECT_EQ(found_with(r), std::vector<endpoint>{});
}

TEST_F(discovery, replica_that_most_find_up_is_one) {
    three.begin(now);
    auto sees = report_of(a, 0, {bar, baz});
    sees.replicas = {replica_at(b)};
    auto finds_down = sees;
    finds_down.replicas[0].flags.s_down = true;
    three.answered(foo, finds_down, now);
    three.answered(bar, sees, now);
    three.answered(baz, sees, now);
    three.role_told(a, role::primary);
    EXPECT_EQ(three.next(now).what, what::adopt);
    EXPECT_EQ(three.found()->replicas.size(), 1U);
}

TEST_F(discovery, of_a_new_client_gives_the_last_sentinel_a_moment) {
    three.begin(now);
    three.answered(foo, report_of(a, 3, {bar, baz}), now);
    three.answered(baz, report_of(a, 3, {foo, bar}), now);
    EXPECT_EQ(three.next(now).what, what::wait);
    EXPECT_EQ(three.next(now + 250ms).what, what::verify);
}

TEST_F(discovery, majority_that_agrees_need_not_wait_for_the_rest) {
    settle(a, 3);
    three.begin(now);
    three.answered(foo, report_of(a, 3, {bar, baz}), now);
    EXPECT_EQ(three.next(now).what, what::wait);
    three.answered(baz, report_of(a, 3, {foo, bar}), now);
    EXPECT_EQ(three.next(now).what, what::keep);
}

TEST_F(discovery, minority_waits_for_the_rest_and_not_for_ever) {
    three.begin(now);
    three.answered(foo, report_of(a, 3, {bar, baz}), now);
    const auto s = three.next(now);
    EXPECT_EQ(s.what, what::wait);
    EXPECT_EQ(s.until, now + 250ms);
    EXPECT_EQ(three.next(now + 249ms).what, what::wait);
    EXPECT_EQ(three.next(now + 250ms).what, what::verify);
}

TEST_F(discovery, majority_counts_sentinels_that_are_only_heard_of) {
    one.begin(now);
    EXPECT_EQ(one.next(now).what, what::wait);
    two.begin(now);
    two.answered(foo, report_of(a, 3, {bar, baz, endpoint{"s4", 1}, endpoint{"s5", 1}}), now);
    EXPECT_EQ(two.next(now).what, what::wait) << "one of five";
}

TEST_F(discovery, primary_is_confirmed_by_most_sentinels_if_they_ever_answer) {
    settle(a, 1);
    const auto settled = now;
    EXPECT_EQ(three.confirmed_at(), settled);
    now += 10s;
    three.begin(now);
    three.answered(foo, report_of(a, 1, {bar, baz}), now);
    three.failed(bar, "timed out");
    three.failed(baz, "timed out");
    EXPECT_EQ(three.next(now).what, what::keep);
    EXPECT_EQ(three.confirmed_at(), settled) << "foo may have been cut off from the others";
    three.begin(now);
    three.answered(foo, report_of(a, 1, {bar, baz}), now + 1s);
    three.answered(bar, report_of(a, 1, {foo, baz}), now + 1s);
    EXPECT_EQ(three.next(now + 1s).what, what::keep);
    EXPECT_EQ(three.confirmed_at(), now) << "when they were asked";

    for (int i = 0; i < 2; ++i) {
        now += 10s;
        two.begin(now);
        two.answered(foo, report_of(a, 1, {bar, baz}), now);
        two.failed(bar, "refused");
        two.failed(baz, "refused");
        two.role_told(a, role::primary);
        two.next(now);
        EXPECT_EQ(two.confirmed_at(), now) << "nobody knows of a majority";
    }
}

TEST_F(discovery, newest_epoch_wins_against_a_stale_sentinel_whoever_answers_first) {
    for (const bool stale_first : {true, false}) {
        sentinel_discovery d{{foo, bar, baz}, {}};
        d.begin(now);
        if (stale_first) d.answered(foo, report_of(a, 3, {bar, baz}), now);
        d.answered(bar, report_of(b, 4, {foo, baz}), now);
        if (!stale_first) d.answered(foo, report_of(a, 3, {bar, baz}), now);
        d.answered(baz, report_of(b, 4, {foo, bar}), now);
        EXPECT_EQ(d.next(now).node, b);
        d.role_told(b, role::primary);
        EXPECT_EQ(d.next(now).what, what::adopt);
        EXPECT_EQ(d.found()->primary, b);
    }
}

TEST_F(discovery, news_of_a_failover_is_believed_from_one_sentinel_at_once) {
    settle(a, 3);
    three.begin(now);
    three.answered(bar, report_of(b, 4, {foo, baz}), now);
    EXPECT_EQ(three.next(now).node, b);
    three.role_told(b, role::primary);
    EXPECT_EQ(three.next(now).what, what::adopt);
    EXPECT_EQ(three.found()->epoch, 4U);
}

TEST_F(discovery, promoted_replica_is_found_before_its_sentinel_has_switched) {
    settle(a, 3);
    three.begin(now);
    auto promoting = report_of(a, 4, {foo, baz});
    promoting.state.flags.s_down = promoting.state.flags.o_down = promoting.state.flags.failover = true;
    promoting.primary = b;
    three.answered(bar, promoting, now);
    EXPECT_EQ(three.next(now).node, b);
}

TEST_F(discovery, claim_that_is_not_verified_leaves_what_most_say) {
    settle(a, 3);
    three.begin(now);
    three.answered(foo, report_of(a, 3, {bar, baz}), now);
    three.answered(bar, report_of(b, 9, {foo, baz}), now);
    three.answered(baz, report_of(a, 3, {foo, bar}), now);
    EXPECT_EQ(three.next(now).node, b);
    three.role_told(b, role::unreachable);
    EXPECT_EQ(three.next(now).what, what::keep);
    EXPECT_EQ(three.found()->primary, a);
}

TEST_F(discovery, claim_that_is_not_verified_leaves_no_stale_one) {
    sentinel_discovery d{{foo, bar, baz}, {}};
    d.begin(now);
    d.answered(foo, report_of(a, 3, {bar, baz}), now);
    d.answered(bar, report_of(b, 4, {foo, baz}), now);
    d.failed(baz, "refused");
    EXPECT_EQ(d.next(now).node, b);
    d.role_told(b, role::replica);
    EXPECT_EQ(d.next(now).what, what::give_up);
    EXPECT_TRUE(d.may_pass());
    EXPECT_NE(d.problems().find("reports that it is a replica"), std::string::npos) << d.problems();
    EXPECT_NE(d.problems().find("there are newer ones"), std::string::npos) << d.problems();
}

TEST_F(discovery, node_that_may_not_be_asked_is_believed) {
    one.begin(now);
    one.answered(foo, report_of(a, 0), now);
    one.role_told(a, role::not_told);
    EXPECT_EQ(one.next(now).what, what::adopt);
}

TEST_F(discovery, older_epoch_is_not_gone_back_to) {
    settle(b, 4);
    three.begin(now);
    three.answered(foo, report_of(a, 3, {bar, baz}), now);
    three.failed(bar, "cut off");
    three.failed(baz, "cut off");
    EXPECT_EQ(three.next(now).what, what::give_up);
    EXPECT_EQ(three.found()->primary, b);
    // Not even if most say so, for the moment that it takes them to learn of the failover.
    three.begin(now);
    three.answered(foo, report_of(a, 3, {bar, baz}), now);
    three.answered(bar, report_of(a, 3, {foo, baz}), now);
    three.failed(baz, "cut off");
    EXPECT_EQ(three.next(now).what, what::give_up);
}

TEST_F(discovery, majority_that_insists_on_an_older_epoch_was_set_up_anew) {
    settle(b, 4);
    for (const auto after : {0s, 3s, 5s}) {
        three.begin(now + after);
        three.answered(foo, report_of(a, 0, {bar, baz}), now + after);
        three.answered(bar, report_of(a, 0, {foo, baz}), now + after);
        three.failed(baz, "down");
        const auto s = three.next(now + after);
        EXPECT_EQ(s.what, after < 5s ? what::give_up : what::verify) << after.count();
    }
    three.role_told(a, role::primary);
    EXPECT_EQ(three.next(now + 5s).what, what::adopt);
    EXPECT_EQ(three.found()->primary, a);
}

TEST_F(discovery, majority_that_insists_on_an_older_epoch_may_name_the_same_primary) {
    settle(a, 4);
    for (const auto after : {0s, 5s}) {
        three.begin(now + after);
        three.answered(foo, report_of(a, 0, {bar, baz}), now + after);
        three.answered(bar, report_of(a, 0, {foo, baz}), now + after);
        three.failed(baz, "down");
        EXPECT_EQ(three.next(now + after).what, after < 5s ? what::give_up : what::adopt);
    }
    EXPECT_EQ(three.found()->epoch, 0U);
}

TEST_F(discovery, same_epoch_with_another_address_takes_a_majority) {
    settle(a, 0);
    three.begin(now);
    three.answered(foo, report_of(b, 0, {bar, baz}), now);
    three.failed(bar, "down");
    three.failed(baz, "down");
    EXPECT_EQ(three.next(now).what, what::give_up);
    three.begin(now);
    three.answered(foo, report_of(b, 0, {bar, baz}), now);
    three.answered(bar, report_of(b, 0, {bar, baz}), now);
    EXPECT_EQ(three.next(now).node, b);
}

TEST_F(discovery, new_address_that_all_who_answer_insist_on_takes_no_majority) {
    settle(a, 0);
    // As in a container platform: the sentinels were moved, too, and remember each other under the old addresses.
    const endpoint old[] = {{"old", 1}, {"old", 2}, {"old", 3}};
    const auto play = [&](std::chrono::seconds after, const endpoint& by_baz) {
        three.begin(now + after);
        three.answered(foo, report_of(b, 0, {bar, baz, old[0], old[1], old[2]}), now + after);
        three.answered(bar, report_of(b, 0, {foo, baz, old[0], old[1], old[2]}), now + after);
        three.answered(baz, report_of(by_baz, 0, {foo, bar, old[0], old[1], old[2]}), now + after);
        for (const endpoint& at : old) three.failed(at, "nobody is there");
        return three.next(now + after);
    };
    EXPECT_EQ(play(0s, b).what, what::give_up);
    EXPECT_NE(three.problems().find("3 of 6 sentinels name 10.0.0.2:6379 instead of 10.0.0.1:6379"), std::string::npos)
        << three.problems();
    EXPECT_EQ(play(4s, b).what, what::give_up);
    EXPECT_EQ(play(5s, a).what, what::keep) << "they disagree";
    EXPECT_EQ(play(6s, b).what, what::give_up);
    EXPECT_EQ(play(10s, b).what, what::give_up);
    EXPECT_EQ(play(11s, b), (sentinel_discovery::step{.what = what::verify, .node = b}));
    three.role_told(b, role::primary);
    EXPECT_EQ(three.next(now + 11s).what, what::adopt);
    EXPECT_EQ(three.found()->primary, b);
}

TEST_F(discovery, does_not_confirm_the_primary_before_who_has_announced_another_has_answered) {
    settle(a, 3);
    const auto most_still_name_it = [&] {
        three.answered(foo, report_of(a, 3, {bar, baz}), now);
        three.answered(bar, report_of(a, 3, {foo, baz}), now);
    };
    three.begin(now, {baz});
    EXPECT_TRUE(three.awaits(baz));
    EXPECT_FALSE(three.awaits(foo));
    most_still_name_it();
    EXPECT_EQ(three.next(now), (sentinel_discovery::step{.what = what::wait, .until = now + 250ms}));
    EXPECT_EQ(three.next(now + 250ms).what, what::keep) << "if it does not answer";

    three.begin(now, {baz});
    most_still_name_it();
    three.answered(baz, report_of(b, 4, {foo, bar}), now);
    EXPECT_FALSE(three.awaits(baz));
    EXPECT_EQ(three.next(now).node, b);

    three.begin(now, {foo});
    most_still_name_it();
    EXPECT_EQ(three.next(now).what, what::keep) << "it was wrong, and nobody else needs to answer";

    three.begin(now, {{"10.1.1.1", 26379}});
    most_still_name_it();
    EXPECT_EQ(three.next(now).what, what::wait) << "it may be any of them";
}

TEST_F(discovery, late_answer_with_a_newer_epoch_asks_for_another_round) {
    three.begin(now);
    three.answered(foo, report_of(a, 3, {bar, baz}), now);
    three.answered(bar, report_of(a, 3, {foo, baz}), now);
    three.role_told(a, role::primary);
    EXPECT_EQ(three.next(now + 250ms).what, what::adopt);
    EXPECT_TRUE(three.answered(baz, report_of(b, 4, {foo, bar}), now));
    EXPECT_FALSE(three.answered(baz, report_of(a, 3, {foo, bar}), now));
}

TEST_F(discovery, other_sentinels_are_learned_and_forgotten_and_seeds_are_not) {
    one.begin(now);
    one.answered(foo, report_of(a, 0, {bar, baz}), now);
    one.role_told(a, role::primary);
    EXPECT_EQ(one.next(now + 250ms).what, what::adopt);
    EXPECT_EQ(seats(one), (std::vector{foo, bar, baz}));
    one.begin(now);
    one.failed(foo, "down");
    one.failed(baz, "down");
    one.answered(bar, report_of(a, 0, {foo}), now);
    EXPECT_EQ(one.next(now).what, what::keep);
    EXPECT_EQ(seats(one), (std::vector{bar, foo})) << "nobody names baz, and it does not answer";
    one.begin(now);
    one.failed(foo, "down");
    one.answered(bar, report_of(a, 0, {}), now);
    EXPECT_EQ(one.next(now).what, what::keep);
    EXPECT_EQ(seats(one), (std::vector{bar, foo})) << "the user named foo";
}

TEST_F(discovery, more_sentinels_than_anybody_has_are_made_up) {
    std::vector<endpoint> many;
    for (int i = 1; i < 1000; ++i) many.push_back({"liar", static_cast<std::uint16_t>(i)});
    one.begin(now);
    one.answered(foo, report_of(a, 0, many), now);
    EXPECT_EQ(one.take_called_in().size(), sentinel_roster::most - 1);
    one.role_told(a, role::primary);
    EXPECT_EQ(one.next(now + 250ms).what, what::adopt);
    EXPECT_EQ(one.roster().seats().size(), sentinel_roster::most);
}

TEST_F(discovery, sentinel_with_two_names_has_one_vote) {
    const endpoint number{"10.1.1.1", 26379};
    one.begin(now);
    auto r = report_of(a, 0, {bar}, "foo-id");
    one.answered(foo, r, now);
    one.role_told(a, role::primary);
    EXPECT_EQ(one.next(now + 250ms).what, what::adopt);
    // bar calls foo by its number: the same sentinel, as its id tells.
    one.begin(now);
    one.answered(foo, r, now);
    auto of_bar = report_of(a, 0, {}, "bar-id");
    of_bar.peers.push_back({.address = number, .id = "foo-id"});
    one.answered(bar, of_bar, now);
    EXPECT_EQ(one.next(now).what, what::keep);
    EXPECT_EQ(seats(one), (std::vector{foo, bar}));

    sentinel_roster roster{{foo}};
    roster.learn({{.address = number}});
    roster.identify(number, "foo-id");
    roster.identify(foo, "foo-id");
    ASSERT_EQ(roster.seats().size(), 1U);
    EXPECT_EQ(roster.seats()[0].at, foo);
    roster.learn({{.address = number}});
    roster.identify(number, "foo-id");
    ASSERT_EQ(roster.seats().size(), 1U) << "the user's name is kept, whoever tells first";
    EXPECT_EQ(roster.seats()[0].at, foo);
}

TEST(sentinel_roster, follows_a_sentinel_that_has_moved) {
    sentinel_roster roster{{foo}};
    roster.learn({{.address = bar, .id = "x"}});
    roster.learn({{.address = baz, .id = "x"}});
    ASSERT_EQ(roster.seats().size(), 2U);
    EXPECT_EQ(roster.seats()[1].at, baz);
}

}  // namespace
}  // namespace valkeyxx::topology::sentinel_discovery_test
