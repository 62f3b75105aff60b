// Which evidence keeps a replica from being read.
#include "routing/reads/replica_rule.hpp"

#include <gtest/gtest.h>

#include <optional>

namespace valkeyxx::routing::replica_rule_test {
namespace {

TEST(replica_rule, needs_a_link_or_data) {
    EXPECT_EQ(health_of({.is_linked = true}), health::well);
    EXPECT_EQ(health_of({}), std::nullopt);
    EXPECT_EQ(health_of({.has_data = true}), health::cut_off);
    EXPECT_EQ(health_of({.has_data = false}), health::silent);
}

TEST(replica_rule, refuses_a_primary_and_a_foreign_replica_whatever_they_have) {
    EXPECT_EQ(health_of({.is_primary = true, .is_linked = true, .has_data = true}), health::silent);
    EXPECT_EQ(health_of({.is_foreign = true, .is_linked = true, .has_data = true}), health::silent);
}

TEST(replica_rule, takes_neither_an_address_nor_an_id_alone_as_evidence) {
    EXPECT_FALSE(follows_other_primary({.names_other_address = true}));
    EXPECT_FALSE(follows_other_primary({.has_other_history = true}));
    EXPECT_FALSE(follows_other_primary({.names_other_address = true, .differs_from_follower = true}));
    EXPECT_TRUE(follows_other_primary({.names_other_address = true, .has_other_history = true}));
}

TEST(replica_rule, needs_more_evidence_if_the_primary_is_silent) {
    replica_origin found{.names_other_address = true, .has_other_history = true, .primary_answers = false};
    EXPECT_FALSE(follows_other_primary(found));
    found.was_foreign = true;
    EXPECT_TRUE(follows_other_primary(found));
    EXPECT_TRUE(
        follows_other_primary({.names_other_address = true, .primary_answers = false, .differs_from_follower = true}));
}

}  // namespace
}  // namespace valkeyxx::routing::replica_rule_test
