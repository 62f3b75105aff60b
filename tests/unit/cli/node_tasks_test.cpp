// How many tasks for nodes run at the same time.
#include "cli/connection/node_tasks.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <atomic>
#include <latch>
#include <stdexcept>
#include <thread>

namespace valkeyxx::cli::node_tasks_test {

namespace {

TEST(node_tasks, no_more_than_the_given_number_have_a_turn) {
    turns few;
    std::atomic<int> inside = 0;
    std::atomic<int> done = 0;
    for_each_node("", 200, [&](std::size_t) {
        const auto turn = few.take(2);
        EXPECT_LE(++inside, 2);
        std::this_thread::yield();
        --inside;
        ++done;
    });
    EXPECT_EQ(done, 200);
}

// Each task ends only after the last one has begun.
TEST(node_tasks, tasks_that_hang_do_not_keep_others_from_starting) {
    const auto count = std::min<std::size_t>(100, most_open_nodes());
    std::latch begun{static_cast<std::ptrdiff_t>(count)};
    for_each_node("", count, [&begun](std::size_t) { begun.arrive_and_wait(); });
}

TEST(node_tasks, the_caller_gets_the_exception_of_a_task) {
    const auto fail = [](std::size_t i) {
        if (i == 3) throw std::runtime_error{"failed"};
    };
    EXPECT_THROW(for_each_node("", 100, fail), std::runtime_error);
}

}  // namespace

}  // namespace valkeyxx::cli::node_tasks_test
