// A scan is given up if its cursors repeat, and only then.
#include <gtest/gtest.h>

#include <string>

#include "base/cursor_watch.hpp"

namespace valkeyxx::base::cursor_watch_test {
namespace {

const endpoint node{.host = "proxy", .port = 7};
constexpr int never = 200'000;

// @param cursor_of  what the server returns in a step; the first step is 1
int steps_until_refusal(auto cursor_of) {
    cursor_watch watch;
    std::string sent = "0";
    for (int step = 1; step < never; ++step) {
        const std::string next = std::to_string(cursor_of(step));
        if (watch.after_step(sent, next, node)) return step;
        sent = next;
    }
    return never;
}

TEST(cursor_watch, refuses_a_cursor_that_stays_however_long_the_scan_was) {
    for (const int last : {1, 70'000}) {
        EXPECT_EQ(steps_until_refusal([last](int step) { return std::min(step, last); }),
                  last + cursor_watch::most_stalls);
    }
}

TEST(cursor_watch, refuses_a_cycle) {
    for (const int length : {2, 3, 1000}) {
        EXPECT_LT(steps_until_refusal([length](int step) { return 1 + (step % length); }), 8 * length);
        EXPECT_LT(steps_until_refusal([length](int step) { return 1 + (step / 5 % length); }), 40 * length);
    }
}

TEST(cursor_watch, accepts_pauses_and_further_scans) {
    EXPECT_EQ(steps_until_refusal([](int step) { return 1 + (step / 50); }), never);
    EXPECT_EQ(steps_until_refusal([](int step) { return step % 7; }), never);
    EXPECT_EQ(steps_until_refusal([](int) { return 0; }), never);
}

TEST(cursor_watch, accepts_a_scan_that_goes_back) {
    cursor_watch watch;
    for (int again = 0; again < 1000; ++again) {
        for (int at = 5; at < 9; ++at) ASSERT_FALSE(watch.after_step(std::to_string(at), std::to_string(at + 1), node));
    }
}

}  // namespace
}  // namespace valkeyxx::base::cursor_watch_test
