// Events that the program does not read need bounded memory, and no gap is lost.
#include <gtest/gtest.h>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <utility>

#include "features/pubsub/event_backlog.hpp"

namespace valkeyxx::features::event_backlog_test {
namespace {

using backlog = event_backlog<int>;

message::clock::time_point at(int second) {
    return message::clock::time_point{std::chrono::seconds{second}};
}

struct untaken_events : ::testing::Test {
    void add(message_kind what, std::uint32_t item, int second = 0) {
        all.add(next++, {.what = {.what = what, .from = at(second), .to = at(second + 1)}, .item = item});
        dropped += all.shorten(subscriptions);
    }

    backlog all;
    std::size_t subscriptions = 2;
    std::size_t dropped = 0;
    std::uint64_t next = 0;
};

TEST_F(untaken_events, stay_as_they_are_if_each_subscription_has_few) {
    subscriptions = 100'000;
    for (const auto what : {message_kind::subscribed, message_kind::gap_began, message_kind::gap}) {
        for (std::uint32_t item = 0; item < subscriptions; ++item) add(what, item);
    }
    EXPECT_EQ(all.size(), 3 * subscriptions);
}

TEST_F(untaken_events, have_fewer_and_longer_gaps_after_endless_interruptions) {
    constexpr int interruptions = 100'000;
    for (int i = 0; i < interruptions; ++i) {
        for (const auto what : {message_kind::gap_began, message_kind::gap}) {
            for (const std::uint32_t item : {0U, 1U}) add(what, item, i);
        }
    }
    EXPECT_LT(all.size(), 3 * backlog::always_kept);
    EXPECT_EQ(dropped, 0U);
    std::map<std::uint32_t, bool> in_gap;
    std::map<std::uint32_t, message::clock::time_point> covered;
    while (!all.empty()) {
        const auto [event, item, receiver] = all.take();
        const bool begins = event.what == message_kind::gap_began;
        ASSERT_NE(std::exchange(in_gap[item], begins), begins);
        if (begins) continue;
        ASSERT_EQ(std::exchange(covered[item], event.to), event.from);
    }
    EXPECT_EQ(covered[0], at(interruptions));
    EXPECT_EQ(covered[1], at(interruptions));
}

TEST_F(untaken_events, lose_old_confirmations_but_no_gap) {
    constexpr std::size_t confirmations = 300'000;
    add(message_kind::gap_began, 0);
    add(message_kind::gap, 0);
    for (std::size_t i = 0; i < confirmations; ++i) add(message_kind::subscribed, 1);
    EXPECT_LT(all.size(), 3 * backlog::always_kept);
    EXPECT_EQ(all.size() + dropped, confirmations + 2);
    EXPECT_EQ(all.take().what.what, message_kind::gap_began);
    EXPECT_EQ(all.take().what.what, message_kind::gap);
}

}  // namespace
}  // namespace valkeyxx::features::event_backlog_test
