// How one thread waits for many sockets.
#include <gtest/gtest.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <atomic>
#include <chrono>
#include <cstdint>
#include <thread>
#include <utility>
#include <vector>

#include "io/socket_watch.hpp"

namespace valkeyxx::testing::socket_watch_test {
namespace {

using namespace std::chrono_literals;

constexpr auto idle = [] { return false; };
constexpr auto forever = 60s;  // a test that waits for so long has failed

/// Two sockets that are connected to each other.
class couple {
  public:
    couple() { EXPECT_EQ(::socketpair(AF_UNIX, SOCK_STREAM, 0, ends_.data()), 0); }
    couple(const couple&) = delete;
    couple& operator=(const couple&) = delete;
    ~couple() {
        ::close(ends_[0]);
        if (ends_[1] != -1) ::close(ends_[1]);
    }
    [[nodiscard]] int watched() const { return ends_[0]; }
    void say() const { EXPECT_EQ(::send(ends_[1], "x", 1, 0), 1); }
    void hear() const {
        char c = 0;
        EXPECT_EQ(::recv(ends_[0], &c, 1, 0), 1);
    }
    void end() { ::close(std::exchange(ends_[1], -1)); }

  private:
    std::array<int, 2> ends_{-1, -1};
};

class socket_watch : public ::testing::Test {
  protected:
    socket_watch() { EXPECT_TRUE(watch.open()); }
    std::vector<std::uint32_t> wait(std::chrono::milliseconds most) {
        const auto found = watch.wait(most, idle);
        return {found.begin(), found.end()};
    }

    io::socket_watch watch;
    couple one;
    couple other;
};

TEST_F(socket_watch, finds_sockets_as_long_as_they_have_data) {
    ASSERT_TRUE(watch.add(one.watched(), 1));
    ASSERT_TRUE(watch.add(other.watched(), 2));
    EXPECT_TRUE(wait(0ms).empty());
    other.say();
    for (int i = 0; i < 2; ++i) EXPECT_EQ(wait(forever), std::vector<std::uint32_t>{2});
    other.hear();
    EXPECT_TRUE(wait(0ms).empty());
    one.end();
    EXPECT_EQ(wait(forever), std::vector<std::uint32_t>{1});
}

TEST_F(socket_watch, forgets_sockets) {
    ASSERT_TRUE(watch.add(one.watched(), 1));
    ASSERT_TRUE(watch.add(other.watched(), 2));
    one.say();
    other.say();
    watch.remove(one.watched());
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
    ASSERT_TRUE(watch.add(one.watched(), 1));
    EXPECT_TRUE(watch.wait(forever, busy).empty());
    one.say();
    for (int i = 0; i < 2; ++i) EXPECT_EQ(watch.wait(forever, busy).size(), 1U);
}

TEST_F(socket_watch, tells_when_a_socket_can_be_written) {
    ASSERT_TRUE(watch.add(one.watched(), 1));
    watch.await_writable(one.watched(), 1, true);
    EXPECT_EQ(wait(forever), std::vector<std::uint32_t>{1 | io::socket_watch::writable});
    watch.await_writable(one.watched(), 1, false);
    EXPECT_TRUE(wait(0ms).empty());
}

}  // namespace
}  // namespace valkeyxx::testing::socket_watch_test
