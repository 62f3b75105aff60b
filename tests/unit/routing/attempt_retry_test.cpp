// After rejections and lost connections: whether a command is tried again, and how long it waits.
#include <gtest/gtest.h>

#include <set>

#include "unit/routing/attempt_story.hpp"

namespace valkeyxx::routing::attempt_retry_test {
namespace {

using namespace std::chrono_literals;

using attempt_test = attempt_story;

TEST_F(attempt_test, rejections_are_waited_out_whether_repeatable_or_not) {
    const std::pair<std::string_view, std::string_view> cases[] = {
        {"TRYAGAIN Multiple keys request during rehashing of slot", "wait"},
        {"LOADING The server is loading the dataset in memory", "wait"},
        {"CLUSTERDOWN The cluster is down", "wait refresh"},
        {"MASTERDOWN Link with MASTER is down", "wait refresh"},
        {"READONLY You can't write against a read only replica.", "wait refresh"},
    };
    for (const auto& [error, answer] : cases) {
        for (const subject& s : {read, write}) {
            EXPECT_EQ(play(s, {error}), answer);
            EXPECT_EQ(play(s, {error, "timer"}), "send a:1");
        }
    }
}

TEST_F(attempt_test, after_a_wait_it_goes_where_the_map_then_says) {
    attempt a{write};
    a.start(routes, policy);
    a.on_error("CLUSTERDOWN x", routes, policy);
    routes.adopt(shard_map{{{.primary = {"3", {"c", 3}}, .replicas = {}, .slots = {{0, 16383}}}}}, routes.tick());
    EXPECT_EQ(words(a.start(routes, policy)), "send c:3");
}

TEST_F(attempt_test, waits_are_at_most_three_times_the_last_the_first_three_times_the_first_delay) {
    std::set<duration> seen;
    for (std::uint64_t seed = 1; seed <= 300; ++seed) {
        router other{seed};
        other.adopt(two_shards(), 0);
        attempt a{write};
        a.start(other, policy);
        duration last{};
        for (int i = 0; i < 12; ++i) {
            const auto delay = a.on_error("TRYAGAIN x", other, policy).delay;
            ASSERT_GE(delay, policy.first_delay);
            ASSERT_LE(delay, policy.max_delay);
            ASSERT_LE(delay, (i == 0 ? policy.first_delay : last) * 3);
            seen.insert(delay);
            last = delay;
            a.start(other, policy);
        }
    }
    EXPECT_GT(seen.size(), 3000U);  // jitter: hardly any two alike
    EXPECT_GT(*seen.rbegin(), policy.max_delay * 9 / 10);
}

TEST_F(attempt_test, a_wait_never_exceeds_the_longest) {
    policy = {.first_delay = 10ms, .max_delay = 10ms};
    for (int i = 0; i < 3; ++i) {
        attempt a{write};
        a.start(routes, policy);
        EXPECT_EQ(a.on_error("TRYAGAIN x", routes, policy).delay, 10ms);
        EXPECT_EQ(a.on_error("TRYAGAIN x", routes, policy).delay, 10ms);
    }
}

TEST_F(attempt_test, waits_are_as_long_as_a_function_says) {
    const std::function<time_span(int)> pause = [](int retry) {
        return retry == 3 ? 0ms : std::chrono::milliseconds{retry * 1000};
    };
    policy.pause_before = &pause;
    attempt a{write};
    a.start(routes, policy);
    EXPECT_EQ(a.on_error("TRYAGAIN x", routes, policy).delay, 1s);
    EXPECT_EQ(a.on_error("LOADING x", routes, policy).delay, 2s);
    EXPECT_EQ(a.on_error("TRYAGAIN x", routes, policy).delay, 1ms) << "never none at all";
}

TEST_F(attempt_test, what_is_not_to_be_tried_again_ends_with_its_first_failure) {
    policy.retries = retry_on::nothing;
    for (const auto* error :
         {"TRYAGAIN x", "CLUSTERDOWN x", "LOADING x", "MASTERDOWN x", "READONLY x", "NOREPLICAS x"}) {
        EXPECT_EQ(play(write, {error}), "finish refused") << error;
    }
    EXPECT_EQ(play(write, {"lost unsent"}), "finish exhausted");
    EXPECT_EQ(play(read, {"lost sent"}), "finish lost");
    EXPECT_EQ(play(read, {"MOVED 866 b:2"}), "send b:2 refresh") << "a redirect is no failure";
    policy.retries = retry_on::not_ready | retry_on::connection;
    EXPECT_EQ(play(write, {"LOADING x"}), "wait");
    EXPECT_EQ(play(write, {"CLUSTERDOWN x"}), "finish refused");
    EXPECT_EQ(play(read, {"lost sent"}), "wait refresh");
}

TEST_F(attempt_test, busy_and_full_servers_are_tried_again_on_request) {
    for (const auto kind : {rejection::busy, rejection::no_resources}) {
        redirect condition;
        condition.kind = kind;
        attempt a{write};
        a.start(routes, policy);
        EXPECT_EQ(words(a.on_error(condition, routes, policy)), "finish refused");
        const retry_policy patient{.retries = retry_on::everything};
        EXPECT_EQ(words(a.on_error(condition, routes, patient)), "wait");
    }
}

TEST_F(attempt_test, script_that_must_start_over_again_does_so_after_a_pause) {
    attempt a{write};
    a.start(routes, policy);
    EXPECT_EQ(words(a.start_over(routes, policy)), "send a:1");
    for (int i = 0; i < 3; ++i) {
        const step again = a.start_over(routes, policy);
        EXPECT_EQ(words(again), "wait");
        EXPECT_TRUE(again.own_reason);
        EXPECT_EQ(words(a.start(routes, policy)), "send a:1");
    }
}

TEST_F(attempt_test, lost_before_it_was_sent_is_tried_again_whatever_it_is) {
    EXPECT_EQ(play(write, {"lost unsent"}), "wait refresh");
    EXPECT_EQ(play(write, {"lost unsent", "timer"}), "send a:1");
    EXPECT_EQ(play(read, {"lost unsent"}), "wait refresh");
    EXPECT_EQ(play(keyless, {"lost unsent"}), "wait refresh");
}

TEST_F(attempt_test, lost_after_it_was_sent_is_tried_again_only_if_repeatable) {
    EXPECT_EQ(play(read, {"lost sent"}), "wait refresh");
    EXPECT_EQ(play(read, {"lost sent", "timer"}), "send a:1");
    EXPECT_EQ(play(write, {"lost sent"}), "finish lost");
    EXPECT_EQ(play(keyless, {"lost sent"}), "finish lost");
    EXPECT_EQ(play(write, {"MOVED 866 b:2", "lost sent"}), "finish lost");
    EXPECT_EQ(play(write, {"TRYAGAIN x", "timer", "lost sent"}), "finish lost");
}

TEST_F(attempt_test, may_go_elsewhere_unless_it_is_for_one_node_or_not_tried_again) {
    const auto may_go = [this](const subject& s) { return attempt{s}.may_go_elsewhere(policy); };
    EXPECT_TRUE(may_go(read));
    EXPECT_FALSE(may_go(write)) << "it may have run";
    EXPECT_FALSE(may_go(pinned_to({"a", 11}, true)));
    policy.max_retries = 0;
    EXPECT_FALSE(may_go(read));
    policy = {.retries = retry_on::topology};
    EXPECT_FALSE(may_go(read));
}

TEST_F(attempt_test, remembers_that_an_earlier_try_may_have_run) {
    attempt a{read};
    a.start(routes, policy);
    tell(a, "lost unsent");
    EXPECT_FALSE(a.may_have_run());
    tell(a, "timer");
    tell(a, "lost sent");
    tell(a, "timer");
    tell(a, "CLUSTERDOWN x");
    EXPECT_TRUE(a.may_have_run());
    a.reset(read);
    EXPECT_FALSE(a.may_have_run());
}

TEST_F(attempt_test, becomes_a_suspect_later_if_many_commands_were_before_it) {
    const auto cuts_until_suspect = [&](std::size_t behind, std::size_t bytes) {
        attempt a{read};
        int cuts = 0;
        for (; !a.is_suspect(); ++cuts) {
            a.start(routes, policy);
            a.on_lost({.sent = true, .cut_off = true, .bytes = bytes, .behind = behind}, routes, policy);
        }
        return cuts;
    };
    EXPECT_EQ(cuts_until_suspect(15, 30), 2);
    EXPECT_EQ(cuts_until_suspect(16, 30), 3);
    EXPECT_EQ(cuts_until_suspect(1000, 30), 5);
    EXPECT_EQ(cuts_until_suspect(1000, least_request_limit), 1);
}

TEST_F(attempt_test, without_keys_tries_another_primary_after_a_loss) {
    EXPECT_EQ(play(keyless, {"lost unsent", "timer"}), "send b:2");
}

}  // namespace
}  // namespace valkeyxx::routing::attempt_retry_test
