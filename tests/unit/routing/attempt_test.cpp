// Where a command goes, and when it ends: stories as values. No socket, no clock, no waiting.
#include <gtest/gtest.h>

#include <string_view>
#include <vector>

#include "unit/routing/attempt_story.hpp"

namespace valkeyxx::routing::attempt_test {
namespace {

using attempt_test = attempt_story;

TEST_F(attempt_test, goes_to_the_primary_of_its_slot) {
    EXPECT_EQ(play(read, {}), "send a:1");
    EXPECT_EQ(play({.route = key_route::slot, .slot = 8000}, {}), "send b:2");
}

TEST_F(attempt_test, whose_node_refuses_the_credentials_is_over_unless_another_one_has_its_slot_by_then) {
    for (const subject& s : {read, write, pinned_to({"b", 2}, true)}) {
        EXPECT_EQ(play(s, {"shut out"}), "finish shut_out");
    }
    attempt a{write};
    EXPECT_EQ(words(a.start(routes, policy)), "send a:1");
    routes.moved(slot, node({"b", 2}));
    EXPECT_EQ(words(tell(a, "shut out")), "wait");
    EXPECT_EQ(words(tell(a, "timer")), "send b:2");
    EXPECT_EQ(words(tell(a, "shut out")), "finish shut_out");
    EXPECT_FALSE(a.may_have_run());
}

TEST_F(attempt_test, without_keys_is_tried_at_each_node_that_may_let_it_in_once) {
    attempt a{keyless};
    EXPECT_EQ(words(a.start(routes, policy)), "send a:1");
    EXPECT_EQ(words(tell(a, "shut out")), "wait");
    EXPECT_EQ(words(tell(a, "timer")), "send b:2");
    EXPECT_EQ(words(tell(a, "shut out")), "finish shut_out");
}

TEST_F(attempt_test, does_not_wait_for_a_node_that_is_gone_where_another_one_refuses_the_credentials) {
    attempt a{keyless};
    EXPECT_EQ(words(a.start(routes, policy)), "send a:1");
    EXPECT_EQ(words(tell(a, "shut out")), "wait");
    EXPECT_TRUE(a.was_shut_out());
    EXPECT_EQ(words(tell(a, "timer")), "send b:2");
    EXPECT_EQ(words(tell(a, "lost unsent")), "finish shut_out refresh");
    // Of those who only are not there one may come back.
    EXPECT_EQ(play(keyless, {"lost unsent", "timer", "lost unsent", "timer", "lost unsent"}), "wait refresh");
}

// The error of the verdict is the last one, which would be the redirect.
TEST_F(attempt_test, does_not_end_for_refused_credentials_once_a_node_has_answered_it) {
    attempt a{keyless};
    EXPECT_EQ(words(a.start(routes, policy)), "send a:1");
    EXPECT_EQ(words(tell(a, "shut out")), "wait");
    EXPECT_EQ(words(tell(a, "timer")), "send b:2");
    EXPECT_EQ(words(tell(a, "ASK 5 a:1")), "send a:1 asking");
    EXPECT_FALSE(a.was_shut_out());
    EXPECT_EQ(words(tell(a, "lost unsent")), "wait refresh");
    EXPECT_EQ(tell(a, "timer").act, action::send);
    EXPECT_EQ(words(tell(a, "shut out")), "finish shut_out");  // the first refusal still counts
}

TEST_F(attempt_test, reads_of_a_replica_that_refuses_the_credentials_are_had_elsewhere) {
    routes.adopt(shard_map{{{.primary = {"1", {"a", 1}}, .replicas = {{"3", {"c", 3}}}, .slots = {{0, 16383}}}}},
                 routes.tick());
    policy.reads = read_from::prefer_replica;
    subject s = read;
    s.reads = true;
    attempt a{s};
    EXPECT_EQ(words(a.start(routes, policy)), "send c:3 reading");
    EXPECT_EQ(words(tell(a, "shut out")), "send a:1");
    EXPECT_EQ(words(tell(a, "shut out")), "finish shut_out");
}

TEST_F(attempt_test, without_keys_goes_to_the_default_node) {
    EXPECT_EQ(play(keyless, {}), "send a:1");
    EXPECT_EQ(play(keyless, {}), "send a:1");
    routes.set_default_node(node({"b", 2}));
    EXPECT_EQ(play(keyless, {}), "send b:2");
}

TEST_F(attempt_test, to_a_shard_follows_its_failover_and_ends_when_the_shard_is_gone) {
    attempt a{{.route = key_route::any, .shard = node({"a", 1})}};
    EXPECT_EQ(words(a.start(routes, policy)), "send a:1");
    EXPECT_EQ(words(tell(a, "lost unsent")), "wait refresh");
    routes.moved(slot, node({"a", 11}));
    EXPECT_EQ(words(tell(a, "timer")), "send a:11");
    EXPECT_EQ(words(tell(a, "READONLY x")), "wait refresh");
    EXPECT_EQ(words(tell(a, "MOVED 9000 b:2")), "finish refused refresh") << "its keys are not what it goes by";
    const shard_info other{.primary = {"2", {"b", 2}}, .replicas = {}, .slots = {{8000, 16000}}};
}

TEST_F(attempt_test, replica_that_sends_a_read_on_is_followed_like_anybody) {
    policy.reads = read_from::prefer_replica;
    const subject spread{.route = key_route::slot, .slot = slot, .repeatable = true, .reads = true};
    EXPECT_EQ(play(spread, {"MOVED 866 b:2"}), "send b:2 refresh");
    EXPECT_EQ(play(spread, {}), "send b:2");
    EXPECT_EQ(play(write, {}), "send b:2");
}

TEST_F(attempt_test, gives_up_after_as_many_retries_as_it_may_have) {
    policy.max_retries = 2;
    EXPECT_EQ(play(read, {"CLUSTERDOWN x", "timer", "lost sent"}), "wait refresh");
    EXPECT_EQ(play(read, {"CLUSTERDOWN x", "timer", "lost sent", "timer", "TRYAGAIN x"}), "finish exhausted");
}

TEST_F(attempt_test, that_was_on_two_connections_when_the_server_closed_them_gets_its_own) {
    EXPECT_EQ(play(read, {"cut off", "timer"}), "send a:1") << "the server may have had other reasons";
    EXPECT_EQ(play(read, {"cut off", "timer", "cut off", "timer"}), "send a:1 apart");
    EXPECT_EQ(play(read, {"cut off", "timer", "cut off", "timer", "MOVED 866 b:2"}), "send b:2 apart refresh");
    EXPECT_EQ(play(read, {"cut off", "timer", "cut off", "timer", "cut off"}), "finish ends_connections");
    subject persistent = read;
    persistent.persistent = true;
    EXPECT_EQ(play(persistent, {"cut off", "timer", "cut off", "timer", "cut off"}), "wait refresh");
}

TEST_F(attempt_test, that_is_as_large_as_a_servers_limit_may_be_gets_its_own_connection_at_once) {
    EXPECT_EQ(play(write, {"cut off half-way", "timer"}), "send a:1 apart");
    EXPECT_EQ(play(write, {"cut off half-way", "timer", "cut off half-way", "timer", "cut off half-way"}),
              "finish ends_connections");
}

TEST_F(attempt_test, never_returns_to_the_shared_connection_while_the_server_closes_its_own) {
    subject persistent = read;
    persistent.persistent = true;
    std::vector<std::string_view> events;
    for (int i = 0; i < 256; ++i) {
        events.emplace_back("cut off");
        events.emplace_back("timer");
    }
    EXPECT_EQ(play(persistent, events), "send a:1 apart");
}

TEST_F(attempt_test, is_not_to_blame_for_connections_to_a_server_that_goes_down) {
    EXPECT_EQ(play(read, {"cut off", "timer", "no way", "timer", "cut off", "timer"}), "send a:1");
    EXPECT_EQ(play(read, {"cut off", "timer", "cut off", "timer", "no way", "timer"}), "send a:1");
    EXPECT_EQ(play(write, {"cut off"}), "finish lost") << "whatever the reason, it may have run";
    const std::vector<std::string_view> by_proxy_alone(9, "cut off at once");
    EXPECT_EQ(play(read, by_proxy_alone), "wait refresh") << "as a proxy without a server does";
}

TEST_F(attempt_test, read_that_a_single_server_redirects_waits_for_the_successor) {
    routes.adopt(shard_map{{{.primary = {"1", {"a", 1}}, .replicas = {}, .slots = {{0, 16383}}}}}, routes.tick());
    policy.one_server = policy.follow_redirect = true;
    routes.begin_at_replica(node({"a", 1}));
    const redirect said{
        .kind = rejection::redirect, .target = endpoint{"b", 2}, .by_replica = true, .next = successor::sought};
    attempt refused{read};
    refused.start(routes, policy);
    EXPECT_EQ(refused.on_error(said, routes, policy).act, action::wait);
    EXPECT_TRUE(refused.was_refused_by_replica());
    EXPECT_EQ(routes.left_replica(), no_node);
    routes.replace_primary(node({"b", 2}));
    EXPECT_EQ(words(refused.start(routes, policy)), "send b:2");
    EXPECT_EQ(routes.left_replica(), node({"a", 1}));
}

TEST_F(attempt_test, unknown_script_is_sent_to_the_same_node_if_there_is_one) {
    subject script = write;
    EXPECT_EQ(play(script, {"NOSCRIPT x"}), "finish refused");
    script.has_script = true;
    EXPECT_EQ(play(script, {"NOSCRIPT x"}), "send a:1");
    EXPECT_EQ(play(script, {"MOVED 866 b:2", "NOSCRIPT x"}), "send b:2");
    SetUp();
    EXPECT_EQ(play(script, {"ASK 866 b:2", "NOSCRIPT x"}), "send b:2 asking");
    EXPECT_EQ(play(script, {"ASK 866 b:2", "lost unsent", "timer", "NOSCRIPT x"}), "send a:1");
    script.pinned = node({"b", 2});
    EXPECT_EQ(play(script, {"NOSCRIPT x"}), "send b:2");
    policy.max_retries = 0;
    EXPECT_EQ(play(script, {"NOSCRIPT x"}), "finish exhausted");
}

TEST_F(attempt_test, script_that_was_sent_itself_may_have_such_an_error_of_its_own) {
    subject script = write;
    script.has_script = true;
    attempt a{script};
    EXPECT_EQ(words(a.start(routes, policy)), "send a:1");
    EXPECT_EQ(words(tell(a, "NOSCRIPT x")), "send a:1");
    EXPECT_EQ(words(tell(a, "NOSCRIPT x")), "send a:1") << "only the digest was sent, which is unknown again";
    a.sends_script();
    EXPECT_EQ(words(tell(a, "MOVED 866 b:2")), "send b:2 refresh");
    EXPECT_EQ(words(tell(a, "NOSCRIPT x")), "send b:2") << "another node";
    a.sends_script();
    EXPECT_EQ(words(tell(a, "NOSCRIPT x")), "finish reply");
}

TEST_F(attempt_test, apart_from_others_goes_the_same_way) {
    subject apart = write;
    apart.apart = true;
    EXPECT_EQ(play(apart, {}), "send a:1");
    EXPECT_EQ(play(apart, {"MOVED 866 b:2"}), "send b:2 refresh");
    EXPECT_EQ(play(apart, {"UNBLOCKED x"}), "wait refresh");
}

TEST_F(attempt_test, with_keys_of_several_slots_ends_before_it_is_sent) {
    attempt a{{.route = key_route::cross_slot}};
    EXPECT_EQ(a.start(routes, policy), (step{.act = action::finish, .how = verdict::cross_slot}));
    EXPECT_EQ(a.sends(), 0);
}

TEST_F(attempt_test, that_changes_the_node_which_runs_it_needs_one) {
    EXPECT_EQ(play({.route = key_route::named_node}, {}), "send a:1") << "the default node that the user has chosen";
    routes.replace_default_node(node({"a", 1}));
    attempt a{{.route = key_route::named_node}};
    EXPECT_EQ(a.start(routes, policy), (step{.act = action::finish, .how = verdict::no_target}));
    EXPECT_EQ(a.sends(), 0);
    EXPECT_EQ(play({.route = key_route::named_node, .pinned = node({"b", 2})}, {}), "send b:2");
}

TEST_F(attempt_test, that_follows_no_redirects_ends_with_them_and_notes_where_they_lead) {
    subject strict = write;
    strict.no_redirects = true;
    EXPECT_EQ(play(strict, {"ASK 866 b:2"}), "finish refused");
    EXPECT_EQ(play(strict, {}), "send a:1") << "an ASK does not move the slot";
    EXPECT_EQ(play(strict, {"MOVED 866 b:2"}), "finish refused refresh");
    EXPECT_EQ(play(strict, {}), "send b:2");
    EXPECT_EQ(play(strict, {"LOADING x"}), "wait") << "what is no redirect is tried again";
}

TEST_F(attempt_test, waits_for_the_topology_while_nobody_is_known_to_serve_it) {
    const step patient{.act = action::wait, .refresh = true, .delay = policy.max_delay};
    attempt uncovered{{.route = key_route::slot, .slot = 16383}};
    EXPECT_EQ(uncovered.start(routes, policy), patient);
    EXPECT_EQ(uncovered.start(routes, policy), patient);
    EXPECT_EQ(uncovered.at(), no_node);
    routes.moved(16383, node({"c", 3}));
    EXPECT_EQ(words(uncovered.start(routes, policy)), "send c:3");
    EXPECT_EQ(uncovered.sends(), 1);

    router empty{1};
    attempt a{read};
    EXPECT_EQ(a.start(empty, policy), patient);
    attempt b{keyless};
    EXPECT_EQ(b.start(empty, policy), patient);
}

TEST_F(attempt_test, ordinary_errors_are_the_callers) {
    for (const auto error :
         {"ERR unknown command", "WRONGTYPE Operation against a key", "", "NOAUTH x", "CROSSSLOT x"}) {
        EXPECT_EQ(play(write, {error}), "finish reply") << error;
    }
}

TEST_F(attempt_test, pinned_goes_to_its_node_and_leaves_every_error_to_the_caller) {
    const subject pinned = pinned_to({"b", 2}, true);
    EXPECT_EQ(play(pinned, {}), "send b:2");
    for (const auto error : {"MOVED 866 a:1", "ASK 866 a:1", "TRYAGAIN x", "CLUSTERDOWN x", "LOADING x", "MASTERDOWN x",
                             "READONLY x", "MOVED"}) {
        EXPECT_EQ(play(pinned, {error}), "finish refused") << error;
    }
    EXPECT_EQ(play(pinned, {"ERR x"}), "finish reply");
    EXPECT_EQ(routes.snapshot(), two_shards());
}

TEST_F(attempt_test, redirect_of_a_single_server_changes_no_primary_by_itself) {
    routes.adopt(shard_map{{{.primary = {"1", {"a", 1}}, .replicas = {}, .slots = {{0, 16383}}}}}, routes.tick());
    policy.one_server = policy.follow_redirect = true;
    EXPECT_EQ(play(pinned_to({"a", 1}, true), {"REDIRECT b:2"}), "finish refused refresh");
    policy.retries = retry_on::nothing;
    attempt refused{write};
    refused.start(routes, policy);
    const redirect said{.kind = rejection::redirect, .target = endpoint{"b", 2}, .next = successor::sought};
    EXPECT_EQ(refused.on_error(said, routes, policy).act, action::wait);
    EXPECT_EQ(play(write, {}), "send a:1");
    routes.replace_primary(node({"c", 3}));
    EXPECT_EQ(words(refused.start(routes, policy)), "send c:3");
    EXPECT_EQ(play(write, {"REDIRECT b:2"}), "send c:3") << "a former primary may know less";
}

TEST_F(attempt_test, script_without_retries_is_sent_again_only_to_a_successor) {
    routes.adopt(shard_map{{{.primary = {"1", {"a", 1}}, .replicas = {}, .slots = {{0, 16383}}}}}, routes.tick());
    policy.one_server = policy.follow_redirect = true;
    policy.retries = retry_on::nothing;
    const redirect said{.kind = rejection::read_only, .target = {}, .hides_redirect = true, .next = successor::sought};
    for (const bool is_found : {false, true}) {
        attempt script{write};
        script.start(routes, policy);
        EXPECT_EQ(script.on_error(said, routes, policy).act, action::wait);
        if (is_found) routes.replace_primary(node({"b", 2}));
        EXPECT_EQ(words(script.start(routes, policy)), is_found ? "send b:2" : "finish refused");
    }
}

TEST_F(attempt_test, pinned_is_not_tried_again_after_a_loss) {
    for (const bool repeatable : {false, true}) {
        EXPECT_EQ(play(pinned_to({"b", 2}, repeatable), {"lost unsent"}), "finish nowhere");
        EXPECT_EQ(play(pinned_to({"b", 2}, repeatable), {"lost sent"}), "finish lost");
    }
}

TEST_F(attempt_test, pinned_outweighs_its_keys) {
    for (const auto route : {key_route::slot, key_route::cross_slot, key_route::any}) {
        EXPECT_EQ(play({.route = route, .slot = slot, .repeatable = true, .pinned = node({"b", 2})}, {}), "send b:2");
    }
}

TEST_F(attempt_test, tells_where_and_how_often_it_was_sent) {
    attempt a{write};
    EXPECT_EQ(a.sends(), 0);
    EXPECT_EQ(a.at(), no_node);
    a.start(routes, policy);
    EXPECT_EQ(a.sends(), 1);
    EXPECT_EQ(a.at(), node({"a", 1}));
    a.on_error("ASK 866 b:2", routes, policy);
    EXPECT_EQ(a.sends(), 2);
    EXPECT_EQ(a.at(), node({"b", 2}));
    a.on_error("TRYAGAIN x", routes, policy);
    EXPECT_EQ(a.sends(), 2);
    EXPECT_EQ(a.slot(), slot);
}

}  // namespace
}  // namespace valkeyxx::routing::attempt_test
