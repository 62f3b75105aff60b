// When a node that has lost its slots counts as dead.
#include "routing/nodes/former_primary.hpp"

#include <gtest/gtest.h>

#include <chrono>

namespace valkeyxx::routing::former_primary_test {
namespace {

using namespace std::chrono_literals;

constexpr former_primary::time_point start{1h};

TEST(former_primary, is_not_dead_while_it_answers) {
    former_primary node;
    EXPECT_FALSE(node.dead_from(1ms));
    node.asked(start);
    node.answered();
    EXPECT_FALSE(node.dead_from(1ms));
}

TEST(former_primary, has_its_time_from_the_first_question_without_an_answer) {
    former_primary node;
    node.asked(start);
    node.asked(start + 300ms);
    EXPECT_EQ(node.dead_from(0ms), start + 400ms);
}

TEST(former_primary, has_up_to_a_second_more_if_it_is_far_away) {
    former_primary node;
    node.asked(start);
    EXPECT_EQ(node.dead_from(50ms), start + 600ms);
    EXPECT_EQ(node.dead_from(10s), start + 1400ms);
}

}  // namespace
}  // namespace valkeyxx::routing::former_primary_test
