// MOVED and ASK: where they lead a command, and how many of them it follows.
#include <gtest/gtest.h>

#include <vector>

#include "unit/routing/attempt_story.hpp"

namespace valkeyxx::routing::attempt_redirect_test {
namespace {

using namespace std::chrono_literals;

using attempt_test = attempt_story;

TEST_F(attempt_test, moved_is_followed_at_once_and_mends_the_map) {
    EXPECT_EQ(play(write, {"MOVED 866 b:2"}), "send b:2 refresh");
    EXPECT_EQ(primary(866), "b:2");
    EXPECT_EQ(primary(867), "a:1");
    EXPECT_EQ(play(write, {}), "send b:2");
}

TEST_F(attempt_test, moved_to_a_replica_takes_the_shard_along) {
    EXPECT_EQ(play(write, {"MOVED 866 a:11"}), "send a:11 refresh");
    EXPECT_EQ(primary(0), "a:11");
}

TEST_F(attempt_test, moved_to_a_node_never_heard_of_is_followed) {
    EXPECT_EQ(play(write, {"MOVED 866 fd00::1:7001"}), "send [fd00::1]:7001 refresh");
}

TEST_F(attempt_test, moved_without_host_stays_with_the_host_that_answered) {
    EXPECT_EQ(play(write, {"MOVED 866 :9"}), "send a:9 refresh");
    EXPECT_EQ(play(write, {"MOVED 866 b:2", "MOVED 866 :5"}), "send b:5 refresh");
}

TEST_F(attempt_test, moved_of_a_guessed_key_names_the_slot_from_then_on) {
    // A module's command whose first argument is no key, or one that seemed to have none.
    attempt a{keyless};
    a.start(routes, policy);
    EXPECT_EQ(words(a.on_error("MOVED 9000 b:2", routes, policy)), "send b:2") << "which is no news of the topology";
    EXPECT_EQ(a.slot(), 9000);
    EXPECT_EQ(primary(866), "a:1");
    for (int i = 0; i < 3; ++i) {
        EXPECT_EQ(words(a.on_error("TRYAGAIN x", routes, policy)), "wait");
        EXPECT_EQ(words(a.start(routes, policy)), "send b:2");
    }

    attempt wrong{write};
    wrong.start(routes, policy);
    EXPECT_EQ(words(wrong.on_error("MOVED 9001 c:3", routes, policy)), "send c:3 refresh");
    EXPECT_EQ(primary(9001), "c:3");
    EXPECT_EQ(primary(866), "a:1");
}

TEST_F(attempt_test, moved_to_the_node_that_says_so_is_given_time) {
    EXPECT_EQ(play(write, {"MOVED 866 a:1"}), "wait refresh");
    EXPECT_EQ(play(write, {"MOVED 866 :1"}), "wait refresh");
    EXPECT_EQ(play(write, {"MOVED 866 a:1", "timer"}), "send a:1");
    EXPECT_EQ(play(write, {"MOVED 866 b:2", "MOVED 866 b:2"}), "wait refresh");
    EXPECT_EQ(primary(866), "b:2");
}

TEST_F(attempt_test, moved_that_leads_nowhere_waits_for_a_topology_and_changes_nothing) {
    const auto before = routes.snapshot();
    const auto time = routes.tick();
    for (const auto error : {"MOVED", "MOVED 866", "MOVED 866 ", "MOVED 866 ?:1", "MOVED 866 a:0", "MOVED 99999 b:2",
                             "MOVED x b:2", "MOVED 866 a", "ASK", "ASK 866", "ASK 866 ?:1", "ASK 16384 b:2"}) {
        EXPECT_EQ(play(write, {error}), "wait refresh") << error;
        EXPECT_EQ(play(write, {error, "timer"}), "send a:1") << error;
    }
    EXPECT_EQ(routes.snapshot(), before);
    EXPECT_EQ(routes.tick(), time);
}

TEST_F(attempt_test, ask_is_followed_this_once_and_leaves_the_map_alone) {
    const auto time = routes.tick();
    EXPECT_EQ(play(write, {"ASK 866 b:2"}), "send b:2 asking");
    EXPECT_EQ(play(write, {"ASK 866 :9"}), "send a:9 asking");
    EXPECT_EQ(play(write, {"ASK 866 a:11"}), "send a:11 asking");
    EXPECT_EQ(routes.tick(), time);
    EXPECT_EQ(routes.snapshot(), two_shards());
    EXPECT_EQ(play(write, {}), "send a:1");
}

TEST_F(attempt_test, ask_to_the_node_that_says_so_is_obeyed) {
    EXPECT_EQ(play(write, {"ASK 866 a:1"}), "send a:1 asking");
}

TEST_F(attempt_test, ask_is_forgotten_with_the_next_try) {
    EXPECT_EQ(play(write, {"ASK 866 b:2", "TRYAGAIN x"}), "wait");
    EXPECT_EQ(play(write, {"ASK 866 b:2", "TRYAGAIN x", "timer"}), "send a:1");
    EXPECT_EQ(play(read, {"ASK 866 b:2", "lost sent", "timer"}), "send a:1");
    EXPECT_EQ(play(write, {"ASK 866 b:2", "MOVED 866 c:3"}), "send c:3 refresh");
}

TEST_F(attempt_test, a_few_redirects_are_followed_at_once_and_more_after_a_wait) {
    EXPECT_EQ(play(write, {"MOVED 866 b:2", "ASK 866 c:3", "MOVED 866 d:4", "MOVED 866 a:1"}), "send a:1 refresh");
    const std::vector<std::string_view> five{"MOVED 866 b:2", "ASK 866 c:3", "MOVED 866 d:4", "MOVED 866 a:1",
                                             "MOVED 866 b:2"};
    EXPECT_EQ(play(write, five), "wait refresh");
    EXPECT_EQ(primary(866), "b:2");  // what it said counts all the same
    auto six = five;
    six.push_back("timer");
    EXPECT_EQ(play(write, six), "send b:2");
}

TEST_F(attempt_test, nodes_that_send_it_round_and_round_end_it_after_max_redirects) {
    for (const auto& error : {std::array{"MOVED 866 b:2", "MOVED 866 a:1"},
                              {"ASK 866 b:2", "ASK 866 a:1"},
                              {"MOVED 866 a:1", "MOVED 866 a:1"},
                              {"MOVED", "ASK 866 b:2"}}) {
        routes.adopt(two_shards(), routes.tick());
        attempt a{write};
        step s = a.start(routes, policy);
        int redirects = 0;
        while (s.act != action::finish) {
            ASSERT_LE(redirects, 16);
            s = s.act == action::wait ? a.start(routes, policy)
                                      : a.on_error(error[static_cast<std::size_t>(redirects++ % 2)], routes, policy);
        }
        EXPECT_EQ(words(s), "finish too_many_redirects refresh");
        EXPECT_EQ(redirects, 17);
        EXPECT_EQ(a.sends(), 17);
    }
}

TEST_F(attempt_test, the_redirect_budget_is_the_policys) {
    policy.max_redirects = 0;
    EXPECT_EQ(play(write, {"MOVED 866 b:2"}), "finish too_many_redirects refresh");
    EXPECT_EQ(primary(866), "a:1");
    policy.max_redirects = 2;
    EXPECT_EQ(play(write, {"ASK 866 b:2", "MOVED 866 c:3"}), "send c:3 refresh");
    EXPECT_EQ(play(write, {"ASK 866 b:2", "MOVED 866 d:4", "ASK 866 a:1"}), "finish too_many_redirects refresh");
}

TEST_F(attempt_test, of_a_single_server_does_not_follow_redirects) {
    policy.one_server = true;
    for (const auto* redirect : {"MOVED 866 b:2", "ASK 866 b:2", "MOVED x"}) {
        EXPECT_EQ(play(write, {redirect}), "finish of_a_cluster") << redirect;
        EXPECT_EQ(play(pinned_to({"a", 1}, true), {redirect}), "finish of_a_cluster") << redirect;
    }
    EXPECT_EQ(primary(866), "a:1");
    EXPECT_EQ(play(write, {"LOADING x"}), "wait");
    EXPECT_EQ(play(write, {"ERR x"}), "finish reply");
}

TEST_F(attempt_test, a_long_migration_does_not_use_the_budget_up) {
    // Keys of one command on both sides: asked for at the new node, which cannot serve it yet, again and again.
    for (const auto rejection :
         {"TRYAGAIN x", "LOADING x", "CLUSTERDOWN x", "MASTERDOWN x", "READONLY x", "lost unsent"}) {
        attempt a{write};
        a.start(routes, policy);
        for (int i = 0; i < 100; ++i) {
            ASSERT_EQ(words(tell(a, "ASK 866 b:2")), "send b:2 asking") << rejection << ' ' << i;
            ASSERT_EQ(tell(a, rejection).act, action::wait);
            ASSERT_EQ(words(tell(a, "timer")), "send a:1");
        }
    }
}

}  // namespace
}  // namespace valkeyxx::routing::attempt_redirect_test
