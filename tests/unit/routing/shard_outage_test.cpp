// Which calls wait for a shard that is down.
#include "routing/nodes/shard_outage.hpp"

#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>

namespace valkeyxx::routing::shard_outage_test {
namespace {

using namespace std::chrono_literals;

struct outage_of_shard : ::testing::Test {
    // The call begins now.
    bool waits(std::uint64_t number, std::chrono::seconds timeout = 5s, const void* caller = nullptr) {
        outage.met(now);
        return outage.lets_wait({.number = number, .caller = caller, .timeout = timeout, .deadline = now + timeout},
                                now);
    }
    void last(std::chrono::seconds time) {
        for (const auto end = now + time; now < end; now += 1s) outage.met(now);
    }

    shard_outage::time_point now{1h};
    shard_outage outage;
};

TEST_F(outage_of_shard, lets_all_calls_wait_whose_timeout_is_longer) {
    last(4s);
    EXPECT_TRUE(waits(1) && waits(2));
    last(2s);
    EXPECT_TRUE(waits(3));
    EXPECT_FALSE(waits(4));
    EXPECT_TRUE(waits(5, 30s) && waits(6, 30s));
}

TEST_F(outage_of_shard, lets_all_requests_of_one_call_wait_and_the_next_call_after_its_deadline) {
    last(5s);
    EXPECT_TRUE(waits(1, 5s, this) && waits(1) && waits(2, 5s, this));
    EXPECT_FALSE(waits(3, 5s, &outage));
    now += 4s;
    EXPECT_FALSE(waits(4));
    now += 1s;
    EXPECT_TRUE(waits(5));
}

TEST_F(outage_of_shard, lets_another_call_wait_if_the_first_fails_early) {
    last(5s);
    EXPECT_TRUE(waits(1));
    outage.failed(2);
    EXPECT_FALSE(waits(3));
    outage.failed(1);
    EXPECT_TRUE(waits(4));
}

TEST_F(outage_of_shard, counts_from_the_start_of_a_call_that_has_timed_out) {
    outage.outlasted(now - 5s, now);
    EXPECT_TRUE(waits(1));
    EXPECT_FALSE(waits(2));
}

TEST_F(outage_of_shard, counts_from_zero_after_three_seconds_without_calls) {
    last(10s);
    now += 3s;
    EXPECT_TRUE(waits(1) && waits(2));
}

TEST_F(outage_of_shard, counts_from_zero_if_the_shard_was_back_for_100_ms) {
    last(10s);
    outage.seems_over(now);
    now += 10ms;
    EXPECT_TRUE(waits(1));
    EXPECT_FALSE(waits(2));
    outage.seems_over(now);
    now += 200ms;
    EXPECT_TRUE(waits(3) && waits(4));
}

}  // namespace
}  // namespace valkeyxx::routing::shard_outage_test
