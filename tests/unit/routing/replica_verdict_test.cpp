// Which replicas get the copy of a command, and for how long a check holds.
#include "routing/fanout/replica_verdict.hpp"

#include <gtest/gtest.h>

#include "routing/fanout/joined_error.hpp"

#include <chrono>

namespace valkeyxx::routing::replica_verdict_test {
namespace {

using namespace std::chrono_literals;

constexpr std::chrono::steady_clock::time_point asked{1h};

TEST(replica_verdict, from_before_the_call_serves_only_a_script_for_a_second) {
    const replica_verdict found{.primary = 0, .asked_at = asked, .took = 1ms, .has_answer = true};
    EXPECT_TRUE(found.serves({.called = asked}, 0, true));
    EXPECT_FALSE(found.serves({.called = asked + 1ms}, 0, true));
    EXPECT_TRUE(found.serves({.called = asked + 999ms, .takes_earlier = true}, 0, true));
    EXPECT_FALSE(found.serves({.called = asked + 1s, .takes_earlier = true}, 0, true));
    EXPECT_FALSE(found.serves({.called = asked}, 1, true)) << "there is another primary";
}

TEST(replica_verdict, without_an_answer_holds_by_what_it_has_cost) {
    const verdict_need later{.called = asked + 3s, .takes_earlier = true};
    const replica_verdict of_hanging{.primary = 0, .asked_at = asked, .took = 1s};
    EXPECT_TRUE(of_hanging.serves(later, 0, false));
    EXPECT_FALSE(of_hanging.serves(later, 0, true)) << "it has come back";
    const replica_verdict of_refusing{.primary = 0, .asked_at = asked, .took = 1ms};
    EXPECT_FALSE(of_refusing.serves(later, 0, false));
}

TEST(replica_verdict, objects_to_a_primary_and_to_another_history) {
    EXPECT_TRUE(objection_to_replica({.primary = true, .history = "ours"}, "ours"));
    EXPECT_TRUE(objection_to_replica({.linked = true, .history = "theirs"}, "ours"));
    EXPECT_TRUE(objection_to_replica({.linked = false, .history = "ours"}, "ours"));
    EXPECT_FALSE(objection_to_replica({.linked = true, .history = "ours"}, "ours"));
    EXPECT_FALSE(objection_to_replica({.linked = true, .history = "theirs"}, ""));
    EXPECT_FALSE(objection_to_replica({.linked = true}, "ours"));
}

TEST(replica_verdict, quotes_only_the_code_of_a_refusal) {
    const error why{{.code = errc::server_error, .text = "ERR Error in modifier '<hush'", .server_code = "ERR"}};
    EXPECT_EQ(without_server_text(why).text(), "it has answered ERR");
}

}  // namespace
}  // namespace valkeyxx::routing::replica_verdict_test
