// Whether writes since some moment may be lost, as callers ask it when a call has returned.
#include "chaos/risks.hpp"

#include <gtest/gtest.h>

namespace valkeyxx::chaos::risks_test {
namespace {

TEST(risks, are_of_one_tag_from_their_beginning_on) {
    risks losses;
    const auto before = losses.now();
    losses.begin(3);
    EXPECT_TRUE(losses.active(3));
    EXPECT_TRUE(losses.since(before, 3));
    EXPECT_TRUE(losses.since(losses.now(), 3)) << "as long as it lasts";
    EXPECT_FALSE(losses.since(before, 4));
}

// The old primary may have acknowledged and lost what was sent meanwhile.
TEST(risks, concern_what_began_before_their_end) {
    risks losses;
    losses.begin(3);
    const auto meanwhile = losses.now();
    losses.end_all();
    EXPECT_FALSE(losses.active(3));
    EXPECT_TRUE(losses.since(meanwhile, 3));
    EXPECT_FALSE(losses.since(losses.now(), 3));
    EXPECT_FALSE(losses.since(0, 4)) << "it never was at risk";
}

TEST(risks, last_throughout_a_call_only_if_they_began_before_it_and_go_on) {
    risks losses;
    const auto before = losses.now();
    losses.begin(3);
    const auto meanwhile = losses.now();
    EXPECT_FALSE(losses.throughout(before, 3));
    EXPECT_TRUE(losses.throughout(meanwhile, 3));
    losses.end_all();
    EXPECT_FALSE(losses.throughout(meanwhile, 3));
    losses.begin(3);
    EXPECT_FALSE(losses.throughout(meanwhile, 3)) << "there was a gap";
}

}  // namespace
}  // namespace valkeyxx::chaos::risks_test
