// How one thread waits for many sockets.
#include <gtest/gtest.h>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <cstdint>
#include <iterator>
#include <set>
#include <thread>
#include <vector>

#include "io/socket_watch.hpp"
#include "unit/io/connected_sockets.hpp"

namespace valkeyxx::testing::socket_watch_test {
namespace {

using namespace std::chrono_literals;

constexpr auto idle = [] { return false; };
constexpr auto forever = 60s;  // a test that waits for so long has failed

struct socket_watch : ::testing::Test {
    socket_watch() { EXPECT_TRUE(watch.open()); }
    std::vector<std::uint32_t> wait(std::chrono::milliseconds most) {
        const auto found = watch.wait(most, idle);
        return {found.begin(), found.end()};
    }

    io::socket_watch watch;
    connected_sockets one;
    connected_sockets other;
};

TEST_F(socket_watch, finds_sockets_as_long_as_they_have_data) {
    ASSERT_TRUE(watch.add(one.own(), 1));
    ASSERT_TRUE(watch.add(other.own(), 2));
    EXPECT_TRUE(wait(0ms).empty());
    other.say();
    for (int i = 0; i < 2; ++i) EXPECT_EQ(wait(forever), std::vector<std::uint32_t>{2});
    other.hear();
    EXPECT_TRUE(wait(0ms).empty());
    one.end();
    EXPECT_EQ(wait(forever), std::vector<std::uint32_t>{1});
}

TEST_F(socket_watch, forgets_sockets) {
    ASSERT_TRUE(watch.add(one.own(), 1));
    ASSERT_TRUE(watch.add(other.own(), 2));
    one.say();
    other.say();
    watch.remove(one.own());
    EXPECT_EQ(wait(forever), std::vector<std::uint32_t>{2});
    watch.close();
    ASSERT_TRUE(watch.open());
    EXPECT_TRUE(wait(0ms).empty());
}

TEST_F(socket_watch, is_woken_by_other_threads_each_time) {
    for (int i = 0; i < 100; ++i) {
        std::atomic<bool> asked = false;
        std::thread waker{[&] {
            while (!asked) std::this_thread::yield();
            watch.wake();
        }};
        // From the moment when it asks whether there is other work, it does not miss wake().
        EXPECT_TRUE(watch
                        .wait(forever,
                              [&] {
                                  asked = true;
                                  return false;
                              })
                        .empty());
        waker.join();
    }
}

TEST_F(socket_watch, does_not_wait_if_there_is_other_work_but_looks) {
    constexpr auto busy = [] { return true; };
    ASSERT_TRUE(watch.add(one.own(), 1));
    EXPECT_TRUE(watch.wait(forever, busy).empty());
    one.say();
    for (int i = 0; i < 2; ++i) EXPECT_EQ(watch.wait(forever, busy).size(), 1U);
}

TEST_F(socket_watch, finds_a_socket_that_is_added_while_a_thread_waits) {
    one.say();
    std::atomic<bool> asked = false;
    std::thread adder{[&] {
        while (!asked) std::this_thread::yield();
        EXPECT_TRUE(watch.add(one.own(), 1));
    }};
    const auto ask = [&] {
        asked = true;
        return false;
    };
    // The change itself may end a wait.
    std::size_t found = 0;
    for (int i = 0; i < 3 && found == 0; ++i) found = watch.wait(forever, ask).size();
    EXPECT_EQ(found, 1U);
    adder.join();
}

TEST_F(socket_watch, gives_each_of_many_busy_sockets_its_turn) {
    std::vector<connected_sockets> many(70);
    for (std::uint32_t i = 0; i < many.size(); ++i) {
        many[i].say();
        ASSERT_TRUE(watch.add(many[i].own(), i));
    }
    std::set<std::uint32_t> found;
    for (int i = 0; i < 2; ++i) std::ranges::copy(wait(forever), std::inserter(found, found.end()));
    EXPECT_EQ(found.size(), many.size());
}

TEST_F(socket_watch, tells_when_a_socket_can_be_written) {
    ASSERT_TRUE(watch.add(one.own(), 1));
    watch.await_writable(one.own(), 1, true);
    EXPECT_EQ(wait(forever), std::vector<std::uint32_t>{1 | io::socket_watch::writable});
    watch.await_writable(one.own(), 1, false);
    EXPECT_TRUE(wait(0ms).empty());
}

}  // namespace
}  // namespace valkeyxx::testing::socket_watch_test
