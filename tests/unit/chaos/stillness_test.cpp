// Which commands for all shards must find each key once.
#include "chaos/stillness.hpp"

#include <chrono>

#include <gtest/gtest.h>

namespace valkeyxx::chaos::stillness_test {
namespace {

using namespace std::chrono_literals;

TEST(stillness, covers_only_calls_whose_topology_must_be_newer_than_the_last_change) {
    const stillness::time_point start{1h};
    stillness slots;
    EXPECT_TRUE(slots.covers(start));
    slots.begin_change();
    EXPECT_FALSE(slots.covers(start));
    slots.end_change(start + 5s);
    EXPECT_FALSE(slots.covers(start)) << "the change came during the call";
    EXPECT_FALSE(slots.covers(start + 6s));
    EXPECT_TRUE(slots.covers(start + 7s));
}

}  // namespace
}  // namespace valkeyxx::chaos::stillness_test
