// One timer serves the deadlines of all plain requests, in whatever order they are.
#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <random>

#include "protocol/multiplexer.hpp"

namespace valkeyxx::protocol::plain_deadlines_test {
namespace {

using namespace std::chrono_literals;
using std::chrono::milliseconds;

struct call {
    milliseconds until;
    int reads = 0;
    bool tracked = false;

    milliseconds deadline() {
        ++reads;
        return until;
    }
};

void track(call& c, std::uint64_t /*position*/) {
    EXPECT_FALSE(c.tracked);
    c.tracked = true;
}

struct plain_deadlines : ::testing::Test {
    call& add(milliseconds until, entry_kind kind = entry_kind::plain) {
        calls.push_back({.until = until});
        mux.add(&calls.back(), 10, kind);
        return calls.back();
    }

    std::deque<call> calls;
    multiplexer<call> mux;
};

TEST_F(plain_deadlines, earliest_is_found_behind_later_ones) {
    for (const auto until : {90ms, 20ms, 50ms}) add(until);
    EXPECT_EQ(mux.track_overdue(19ms, track), 20ms);
    EXPECT_TRUE(std::ranges::none_of(calls, &call::tracked));
}

TEST_F(plain_deadlines, others_stay_plain_when_one_has_passed) {
    for (const auto until : {90ms, 20ms, 50ms}) add(until);
    EXPECT_EQ(mux.track_overdue(20ms, track), 50ms);
    EXPECT_TRUE(calls[1].tracked);
    EXPECT_EQ(std::ranges::count_if(calls, &call::tracked), 1);
}

TEST_F(plain_deadlines, cancelled_command_is_tracked_alone_unless_it_is_far_back) {
    for (int i = 0; i < 5000; ++i) add(90ms);
    mux.track_one(calls[500], track);
    EXPECT_TRUE(calls[500].tracked);
    EXPECT_EQ(std::ranges::count_if(calls, &call::tracked), 1);
    mux.track_one(calls[4000], track);
    EXPECT_TRUE(std::ranges::all_of(calls, &call::tracked));
}

TEST_F(plain_deadlines, single_command_is_tracked_when_it_is_seen_again) {
    const call& part = add(0ms, entry_kind::plain_part);
    const call& old = add(50ms);
    EXPECT_EQ(mux.track_overdue(1ms, track), 50ms);
    const call& recent = add(90ms);
    EXPECT_EQ(mux.track_overdue(2ms, track), 90ms);
    EXPECT_TRUE(old.tracked);
    EXPECT_FALSE(recent.tracked);
    EXPECT_FALSE(part.tracked);
}

TEST_F(plain_deadlines, command_is_found_at_the_position_of_a_closed_gap) {
    for (int i = 0; i < 3; ++i) add(90ms);
    mux.track_plain(track);
    ASSERT_TRUE(mux.withdraw(1, 2));
    mux.close_gaps([](auto...) {}, [](auto&&...) {});
    const call& later = add(20ms);
    EXPECT_EQ(mux.track_overdue(1ms, track), 20ms);
    mux.track_plain(track);
    EXPECT_TRUE(later.tracked);
}

TEST_F(plain_deadlines, none_is_missed_or_read_twice_in_random_traffic) {
    std::mt19937 random{1};  // NOLINT(cert-msc32-c,cert-msc51-cpp,bugprone-random-generator-seed): repeatable
    auto timer = milliseconds::max();
    for (auto now = 0ms; now < 20s; ++now) {
        for (auto n = random() % 4; n != 0; --n)
            timer = std::min(timer, add(now + milliseconds{1 + random() % 40}).until);
        for (auto n = random() % 5; n != 0 && !mux.empty(); --n) {
            mux.match();
            calls.pop_front();
        }
        if (random() % 200 == 0) mux.track_plain(track);
        if (timer <= now) timer = mux.track_overdue(now, track);
        ASSERT_GT(timer, now);
        for (const call& c : calls) {
            ASSERT_TRUE(c.tracked || c.until >= timer);
            ASSERT_LE(c.reads, 1);
        }
    }
}

}  // namespace
}  // namespace valkeyxx::protocol::plain_deadlines_test
