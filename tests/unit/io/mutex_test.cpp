// A mutex that many threads wait for, some of them with a time limit.
#include "io/mutex.hpp"

#include <gtest/gtest.h>

#include <atomic>
#include <chrono>
#include <mutex>
#include <thread>
#include <vector>

namespace valkeyxx::io::mutex_test {
namespace {

TEST(mutex, admits_nobody_of_a_crowd_until_it_is_unlocked_and_then_each) {
    constexpr int crowd = 40;
    std::mutex m;
    int admitted = 0;
    std::atomic<int> started{0};
    auto first = locked(m);
    std::vector<std::thread> threads;
    threads.reserve(crowd);
    for (int i = 0; i < crowd; ++i) {
        threads.emplace_back([&] {
            ++started;
            const auto own = locked(m);
            ++admitted;
        });
    }
    while (started != crowd) std::this_thread::yield();
    std::this_thread::sleep_for(std::chrono::milliseconds{150});  // part of the load: their limits pass
    EXPECT_EQ(admitted, 0);
    first.unlock();
    for (std::thread& each : threads) each.join();
    lock_again(first);
    EXPECT_TRUE(first.owns_lock());
    EXPECT_EQ(admitted, crowd);
}

}  // namespace
}  // namespace valkeyxx::io::mutex_test
