// The order of the faults of a run.
#include "chaos/schedule.hpp"

#include <cstddef>
#include <set>

#include <gtest/gtest.h>

namespace valkeyxx::chaos::schedule_test {
namespace {

TEST(schedule, has_each_fault_once_before_any_comes_again) {
    schedule order{20, 7};
    std::set<std::size_t> seen;
    for (int i = 0; i < 20; ++i) seen.insert(order.next());
    EXPECT_EQ(seen.size(), 20U);
    for (int i = 0; i < 100; ++i) EXPECT_TRUE(seen.contains(order.next()));
}

}  // namespace
}  // namespace valkeyxx::chaos::schedule_test
