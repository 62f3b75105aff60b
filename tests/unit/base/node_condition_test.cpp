// What several clients know about one node, taken together.
#include "base/node_condition.hpp"

#include <gtest/gtest.h>

#include <array>
#include <chrono>
#include <cstddef>

namespace valkeyxx::testing::node_condition_test {
namespace {

using namespace std::chrono_literals;

TEST(node_condition, is_the_worst_state_in_any_order) {
    constexpr std::array from_best{node_state::healthy, node_state::slow, node_state::refusing,
                                   node_state::unreachable};
    for (std::size_t first = 0; first < from_best.size(); ++first) {
        for (std::size_t second = 0; second < from_best.size(); ++second) {
            node_stats all{.node = {}, .state = from_best[first]};
            base::join_condition(all, {.node = {}, .state = from_best[second]});
            EXPECT_EQ(all.state, from_best[first < second ? second : first]);
        }
    }
}

TEST(node_condition, has_the_highest_latency_and_the_sum_of_the_limits) {
    node_stats all;
    base::join_condition(all, {.node = {}, .suspected = true, .latency = 30ms, .in_flight_limit = 8});
    base::join_condition(all, {.node = {}, .latency = 2ms, .in_flight_limit = 5});
    base::join_condition(all, {});  // a client that has not used the node
    EXPECT_TRUE(all.suspected);
    EXPECT_EQ(all.latency, 30ms);
    EXPECT_EQ(all.in_flight_limit, 13U);
}

TEST(node_condition, has_the_largest_known_lag_and_the_smallest_share_of_reads) {
    node_stats all;
    base::join_condition(all, {});
    EXPECT_FALSE(all.lag.has_value());
    EXPECT_EQ(all.read_share, 1);
    base::join_condition(all, {.node = {}, .lag = 0ms});
    EXPECT_EQ(all.lag, 0ms);
    base::join_condition(all, {.node = {}, .lag = 700ms, .read_share = 0.25});
    base::join_condition(all, {.node = {}, .lag = 20ms, .read_share = 0.5});
    base::join_condition(all, {});  // a client that has not used the node
    EXPECT_EQ(all.lag, 700ms);
    EXPECT_EQ(all.read_share, 0.25);
}

}  // namespace
}  // namespace valkeyxx::testing::node_condition_test
