// The order of random faults.
#include "testing/random/fault_schedule.hpp"

#include <gtest/gtest.h>

#include <set>
#include <stdexcept>

namespace valkeyxx::testing::fault_schedule_test {
namespace {

TEST(fault_schedule, follows_its_seed_and_has_each_kind_once_in_a_round) {
    const auto kinds = usable_faults({}, true, 3);
    ASSERT_EQ(kinds.size(), 9U);
    fault_schedule one{kinds, 7};
    fault_schedule same{kinds, 7};
    fault_schedule other{kinds, 8};
    for (int round = 0; round < 20; ++round) {
        std::set<fault_kind> seen;
        for (std::size_t i = 0; i < kinds.size(); ++i) {
            const planned_fault next = one.next();
            EXPECT_EQ(next, same.next());
            EXPECT_NE(next, other.next());
            EXPECT_TRUE(seen.insert(next.kind).second);
        }
    }
}

TEST(fault_schedule, has_only_faults_that_the_servers_allow) {
    using enum fault_kind;
    EXPECT_EQ(usable_faults({}, false, 1), (std::vector{lose_next_reply, cut_connections, delay, hang_primary}));
    EXPECT_EQ(usable_faults({kill_primary}, false, 1), std::vector{kill_primary});
    EXPECT_THROW(usable_faults({delay, fail_over}, false, 3), std::invalid_argument);
    EXPECT_THROW(usable_faults({move_slot}, true, 1), std::invalid_argument);
}

}  // namespace
}  // namespace valkeyxx::testing::fault_schedule_test
