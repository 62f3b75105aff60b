// The order in which calls that wait for a subscriber are notified.
#include "client/pubsub/subscriber_waiters.hpp"

#include <gtest/gtest.h>

#include <chrono>
#include <cstddef>
#include <deque>
#include <mutex>
#include <vector>

namespace valkeyxx::clients::subscriber_waiters_test {
namespace {

using namespace std::chrono_literals;
using kind = subscriber_waiters::kind;
using time_point = subscriber_waiters::time_point;

struct call final : detail::subscriber_wait {
    call(int n, std::vector<int>& all) : number{n}, woken{all} {}
    void wake() noexcept override { woken.push_back(number); }

    int number;
    std::vector<int>& woken;
};

class waiting_calls : public ::testing::Test {
  protected:
    void add(int number, const detail::subscriber_interest& what = {}) {
        waiters_.add(calls_.emplace_back(number, woken_), what);
    }
    std::vector<int> wake(kind what, std::size_t most) {
        std::unique_lock lock{mutex_};
        woken_.clear();
        waiters_.wake_calls(lock, what, most);
        return woken_;
    }

    std::mutex mutex_;
    std::vector<int> woken_;
    std::deque<call> calls_;
    subscriber_waiters waiters_;
};

TEST_F(waiting_calls, keep_their_order_if_some_leave) {
    for (int i = 0; i < 5; ++i) add(i);
    add(5, {.what = kind::readiness});
    EXPECT_TRUE(waiters_.remove(calls_[3]));
    EXPECT_TRUE(waiters_.remove(calls_[0]));
    waiters_.add(calls_[0], {});
    EXPECT_EQ(wake(kind::message, 2), (std::vector{1, 2}));
    EXPECT_FALSE(waiters_.remove(calls_[1]));
    EXPECT_EQ(wake(kind::message, 9), (std::vector{4, 0}));
    EXPECT_EQ(waiters_.calls(kind::readiness), 1U);
}

TEST_F(waiting_calls, for_pings_are_in_the_order_of_these) {
    for (const int sent : {3, 1, 4, 2}) add(sent, {.what = kind::pong, .since = time_point{sent * 1s}});
    EXPECT_EQ(waiters_.first_ping(), time_point{1s});
    EXPECT_EQ(waiters_.pings_until(time_point::min()), 0U);
    EXPECT_EQ(wake(kind::pong, waiters_.pings_until(time_point{3s})), (std::vector{1, 2, 3}));
    EXPECT_EQ(waiters_.first_ping(), time_point{4s});
}

}  // namespace
}  // namespace valkeyxx::clients::subscriber_waiters_test
