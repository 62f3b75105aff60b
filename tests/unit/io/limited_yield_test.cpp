#include "io/limited_yield.hpp"

#include <gtest/gtest.h>

#include <chrono>

namespace valkeyxx::io::limited_yield_test {
namespace {

using namespace std::chrono_literals;

constexpr limited_yield::clock::time_point start{1h};

TEST(limited_yield, goes_on_while_it_is_quick) {
    limited_yield y;
    EXPECT_TRUE(y.allowed(start));
    y.took(start, start + 1ms);
    EXPECT_TRUE(y.allowed(start + 1ms));
}

TEST(limited_yield, takes_at_most_a_twentieth_of_the_time_beside_threads_that_compute) {
    for (const auto slice : {1100us, 3000us, 24000us}) {
        limited_yield y;
        std::chrono::microseconds lost{0};
        auto now = start;
        for (; now < start + 100s; now += 100us) {
            if (!y.allowed(now)) continue;
            y.took(now, now + slice);
            now += slice;
            lost += slice;
        }
        EXPECT_LE(lost, (now - start) / 20) << slice.count();
        EXPECT_GE(lost, (now - start) / 25) << "it must try again";
    }
}

TEST(limited_yield, resumes_a_second_after_the_process_was_stopped) {
    limited_yield y;
    y.took(start, start + 1h);
    EXPECT_FALSE(y.allowed(start + 1h + 999ms));
    EXPECT_TRUE(y.allowed(start + 1h + 1s));
}

}  // namespace
}  // namespace valkeyxx::io::limited_yield_test
