// When a synchronous client starts and ends its background thread.
#include "client/engine/threads/load_meter.hpp"

#include <gtest/gtest.h>

#include <chrono>
#include <cstddef>

namespace valkeyxx::clients::load_meter_test {
namespace {

using namespace std::chrono_literals;
using time_point = std::chrono::steady_clock::time_point;

struct load : ::testing::Test {
    void fill_sample(std::size_t asleep, std::chrono::microseconds between_calls) {
        for (; !meter.has_sample(); now += between_calls) {
            meter.count_meeting(asleep / connections);
            meter.count_call(asleep);
        }
    }
    /// Whether any of so many samples starts the thread.
    bool starts(int samples, std::size_t asleep, std::chrono::microseconds between_calls) {
        for (int i = 0; i < samples; ++i) {
            fill_sample(asleep, between_calls);
            if (meter.needs_thread(now)) return true;
        }
        return false;
    }
    bool stays(std::size_t asleep, std::chrono::microseconds between_calls) {
        fill_sample(asleep, between_calls);
        return meter.still_needs_thread(now);
    }

    std::size_t connections = 1;
    load_limits limits;
    load_meter<time_point> meter{limits};
    time_point now{};
};

TEST_F(load, is_full_if_several_callers_sleep_at_a_high_rate) {
    EXPECT_FALSE(starts(100, 1, 10us));
    EXPECT_TRUE(starts(limits.samples, 2, 10us));
}

TEST_F(load, is_not_full_if_callers_are_spread_over_many_connections) {
    connections = 20;
    for (const auto between_calls : {10us, 100us}) EXPECT_FALSE(starts(100, 20, between_calls));
    EXPECT_TRUE(starts(limits.samples, 40, 10us));
}

TEST_F(load, on_a_slow_network_is_full_only_with_many_callers) {
    EXPECT_FALSE(starts(100, 11, 100us));
    EXPECT_TRUE(starts(limits.samples, 12, 100us));
}

TEST_F(load, is_not_full_because_of_short_stalls) {
    for (int i = 0; i < 100; ++i) {
        EXPECT_FALSE(starts(limits.samples - 1, 30, 10us));
        EXPECT_FALSE(starts(1, 1, 10us));
    }
}

TEST_F(load, ends_although_callers_still_meet_and_has_to_last_again) {
    ASSERT_TRUE(starts(limits.samples, 20, 10us));
    EXPECT_TRUE(stays(3, 10us));
    EXPECT_FALSE(stays(3, 100us));
    EXPECT_FALSE(stays(2, 10us));
    EXPECT_FALSE(meter.still_needs_thread(now + 200ms)) << "without calls";
    EXPECT_FALSE(starts(limits.samples - 1, 20, 10us));
}

}  // namespace
}  // namespace valkeyxx::clients::load_meter_test
