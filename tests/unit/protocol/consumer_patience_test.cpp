// For whom reading waits, and how long.
#include "protocol/consumer_patience.hpp"

#include <gtest/gtest.h>

#include "support/sanitizer.hpp"

namespace valkeyxx::protocol::consumer_patience_test {
namespace {

using namespace std::chrono_literals;

// A consumer whose queue is full again and again, and who takes half of it each time. Of three seconds, how long
// reading waits for him.
consumer_patience::duration waited_for(std::size_t half, consumer_patience::duration for_a_message) {
    consumer_patience p;
    consumer_patience::time_point now{1h};
    consumer_patience::duration waited{};
    const auto end = now + 3s;
    while (now < end) {
        const auto full = now;
        std::optional<consumer_patience::time_point> until;
        if (p.left()) until = p.begin(now);
        for (std::size_t i = 0; i < half; ++i) {
            now += for_a_message;
            while (until && *until <= now) {
                until = p.more(now);
                if (until) continue;
                p.end(now);
                waited += now - full;
            }
            p.taken(1, 100);
        }
        if (!until) continue;
        p.end(now);
        waited += now - full;
    }
    return waited;
}

TEST(patience, is_enough_for_who_keeps_up) {
    const auto for_a_message = testing::sanitized ? 10us : 1us;
    for (const std::size_t half : {1U, 10U, 5'000U, 100'000U}) {
        EXPECT_GE(waited_for(half, for_a_message), 3s - 100ms) << half;
        EXPECT_GE(waited_for(half, 15us), 3s - 100ms) << half;
    }
}

TEST(patience, ends_soon_for_who_does_not) {
    for (const std::size_t half : {1U, 10U, 5'000U}) {
        EXPECT_LE(waited_for(half, 1ms), 500ms) << half;
        EXPECT_LE(waited_for(half, 10ms), 200ms) << half;
    }
}

TEST(patience, does_not_count_while_the_program_does_not_run) {
    consumer_patience p;
    const consumer_patience::time_point now{1h};
    const auto until = p.begin(now);
    const auto later = until + 300ms;
    EXPECT_EQ(p.more(later), later + consumer_patience::least);
    EXPECT_EQ(p.more(later + consumer_patience::least), std::nullopt);
}

TEST(patience, with_who_stays_away_ends_once) {
    consumer_patience p;
    const consumer_patience::time_point now{1h};
    EXPECT_EQ(p.begin(now), now + consumer_patience::most);
    EXPECT_EQ(p.more(now + consumer_patience::most), std::nullopt);
    p.end(now + consumer_patience::most);
    EXPECT_FALSE(p.left());
    p.taken(10, 0);
    EXPECT_FALSE(p.left()) << "some messages are not enough";
    p.taken(240, 0);
    EXPECT_TRUE(p.left());
}

TEST(patience, is_longer_for_large_messages) {
    consumer_patience p;
    const consumer_patience::time_point now{1h};
    static_cast<void>(p.begin(now));
    p.end(now + 1h);
    p.taken(5, 5U << 20U);
    EXPECT_TRUE(p.left());
}

}  // namespace
}  // namespace valkeyxx::protocol::consumer_patience_test
