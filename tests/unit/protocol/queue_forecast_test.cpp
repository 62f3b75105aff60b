#include "protocol/queue_forecast.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <cstdint>

namespace valkeyxx::protocol {
namespace {

using namespace std::chrono_literals;

// A connection with deadlines of 5 s that is looked at once a second.
class forecast : public ::testing::Test {
  protected:
    bool after_a_second(std::uint64_t sent, std::uint64_t capacity) {
        next_ += sent;
        oldest_ = std::min(oldest_ + capacity, next_);
        now_ += 1s;
        return queue_.is_too_long(oldest_, next_, 5s, now_);
    }

  private:
    queue_forecast queue_;
    std::uint64_t oldest_ = 0;
    std::uint64_t next_ = 0;
    queue_forecast::time_point now_{1h};
};

TEST_F(forecast, sees_overload_before_the_first_timeout) {
    int seconds = 1;
    while (seconds < 20 && !after_a_second(2000, 1000)) ++seconds;
    EXPECT_EQ(seconds, 7) << "the first command times out after 10 s";
}

TEST_F(forecast, ignores_a_long_pipeline) {
    EXPECT_FALSE(after_a_second(100'000, 1000));
    for (int i = 0; i < 50; ++i) EXPECT_FALSE(after_a_second(10, 1000));
}

TEST_F(forecast, ignores_a_pause_of_the_server) {
    EXPECT_FALSE(after_a_second(1000, 990));
    EXPECT_FALSE(after_a_second(1000, 5));
    EXPECT_FALSE(after_a_second(1000, 0));
    EXPECT_FALSE(after_a_second(1000, 5));
    EXPECT_FALSE(after_a_second(1000, 100'000));
}

}  // namespace
}  // namespace valkeyxx::protocol
