#include "topology/outage_pace.hpp"

#include <gtest/gtest.h>

#include <chrono>
#include <set>

#include "topology/refresh_policy.hpp"

namespace valkeyxx::topology {
namespace {

using namespace std::chrono_literals;

constexpr outage_clock::time_point outage_begins{1h};

TEST(outage_pace, pauses_are_usual_at_first_and_then_long_and_random) {
    base::random dice{1};
    EXPECT_EQ(pause_in_outage(50ms, short_outage, between_roles, dice), 50ms);
    std::set<std::chrono::steady_clock::duration> seen;
    for (int i = 0; i < 100; ++i) seen.insert(pause_in_outage(50ms, long_outage + i * 1h, between_roles, dice));
    EXPECT_GT(seen.size(), 90U);
    EXPECT_GE(*seen.begin(), between_roles.least);
    EXPECT_LE(*seen.rbegin(), between_roles.most);
    EXPECT_EQ(pause_in_outage(9s, 1h, between_roles, dice), 9s);
}

TEST(outage_pace, a_break_ends_the_outage) {
    outage_clock outage;
    EXPECT_EQ(outage.age(outage_begins), 0s);
    for (int i = 0; i <= 10; ++i) outage.note(outage_begins + i * 1s);
    EXPECT_EQ(outage.age(outage_begins + 11s), 11s);
    outage.note(outage_begins + 10s + short_outage);
    EXPECT_EQ(outage.age(outage_begins + 10s + short_outage), 0s);
}

TEST(outage_pace, only_doubts_wait_longer_for_a_refresh) {
    for (const auto why : {refresh_policy::reason::news, refresh_policy::reason::due}) {
        base::random dice{1};
        refresh_policy policy{100ms};
        int late = 0;
        auto now = outage_begins;
        for (; late != 10; now += 1ms) {
            if (!policy.want(now, dice)) continue;
            policy.done();
            late += now > outage_begins + 5s ? 1 : 0;
        }
        EXPECT_GT(now, outage_begins + 5s + 9 * between_refreshes.least);
        EXPECT_FALSE(policy.want(now, dice));
        EXPECT_GE(policy.next(), now + 1s);
        EXPECT_FALSE(policy.want(now, dice, why));
        EXPECT_LE(policy.next(), now + 150ms);
    }
}

}  // namespace
}  // namespace valkeyxx::topology
