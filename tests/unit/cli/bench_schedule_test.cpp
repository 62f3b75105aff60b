// When the operations of a benchmark are due.
#include "cli/bench/bench_schedule.hpp"

#include <gtest/gtest.h>

#include <chrono>

namespace valkeyxx::testing::bench_schedule_test {

namespace {

using namespace std::chrono_literals;

TEST(bench_schedule, has_no_rate_that_makes_an_operation_due_too_early) {
    for (const double rate : {1e-11, 1e-300}) {
        cli::bench_plan plan;
        plan.requests = 2;
        plan.rate = rate;
        cli::bench_schedule schedule{plan};
        const auto start = cli::bench_clock::now();
        schedule.start(start);
        const auto first = schedule.claim(1, start);
        const auto second = schedule.claim(1, start);
        ASSERT_TRUE(first && second) << rate;
        EXPECT_EQ(first->due, start) << rate;
        EXPECT_GT(second->due, start + 24h * 365) << rate;
    }
}

}  // namespace

}  // namespace valkeyxx::testing::bench_schedule_test
