// Thousands of rounds with sentinels and servers that fail at random: the client never goes back to an older primary.
#include <gtest/gtest.h>

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "base/random.hpp"
#include "topology/sentinel_discovery.hpp"
#include "unit/topology/sentinel_reports.hpp"

namespace valkeyxx::topology::sentinel_discovery_random_test {
namespace {

using namespace std::chrono_literals;
using what = sentinel_discovery::what;
using role = sentinel_discovery::role;
using time_point = sentinel_discovery::time_point;

// Sentinels that fail over, are cut off, come back, and learn of each other's failovers late; servers that die, and old
// primaries that wake up and still think that they are one.
class world {
  public:
    explicit world(std::uint64_t seed) : random{seed} {
        const auto count = 1 + 2 * random.below(3);
        for (std::uint64_t i = 0; i < count; ++i) sentinels.push_back({"s" + std::to_string(i), 26379});
        for (const endpoint& s : sentinels) knows[s] = {servers[0], 0};
        roles[servers[0]] = role::primary;
    }

    struct knowledge {
        endpoint primary;
        std::uint64_t epoch = 0;
    };

    bool chance(std::uint64_t percent) { return random.below(100) < percent; }
    const endpoint& any_sentinel() { return sentinels[random.below(sentinels.size())]; }

    void fail_over() {
        const endpoint old = truth.primary;
        do truth.primary = servers[random.below(servers.size())];
        while (truth.primary == old);
        ++truth.epoch;
        roles[old] = chance(40) ? role::primary : chance(50) ? role::replica : role::unreachable;
        roles[truth.primary] = chance(90) ? role::primary : role::replica;
        knows[any_sentinel()] = truth;
    }
    void something_happens() {
        if (chance(30)) fail_over();
        if (chance(60)) knows[any_sentinel()] = truth;
        if (chance(20)) cut_off.insert(any_sentinel());
        if (chance(30)) cut_off.erase(any_sentinel());
        if (chance(50)) roles[truth.primary] = role::primary;
    }
    // All hear of the last failover, everybody is there, and an old primary is turned into a replica.
    void calm() {
        is_calm = true;
        cut_off.clear();
        for (const endpoint& s : sentinels) knows[s] = truth;
        for (const endpoint& s : servers) roles[s] = s == truth.primary ? role::primary : role::replica;
    }
    sentinel_report report(const endpoint& by) {
        std::vector<endpoint> others;
        for (const endpoint& s : sentinels) {
            if (s != by) others.push_back(s);
        }
        auto r = report_of(knows[by].primary, knows[by].epoch, others, "id of " + by.host);
        r.state.flags.s_down = roles[r.state.address] == role::unreachable;
        return r;
    }

    base::random random;
    const std::vector<endpoint> servers{a, b, c};
    std::vector<endpoint> sentinels;
    knowledge truth{servers[0], 0};
    std::map<endpoint, knowledge> knows;
    std::map<endpoint, role> roles;
    std::set<endpoint> cut_off;
    bool is_calm = false;
};

// One round, whose answers come in any order and as late as it pleases. How it ended.
what play(world& w, sentinel_discovery& d, time_point& now) {
    const auto before = d.found();
    auto open = d.begin(now);
    std::set<endpoint> told_replica;
    for (int steps = 0; steps < 1000; ++steps) {
        const auto s = d.next(now);
        switch (s.what) {
            case what::wait: {
                if (open.empty()) {
                    ADD_FAILURE() << "it waits, and nobody is asked any more";
                    return s.what;
                }
                if (s.until != time_point::max() && w.chance(20)) {
                    now = s.until;
                    break;
                }
                const auto at = open.begin() + static_cast<std::ptrdiff_t>(w.random.below(open.size()));
                const endpoint who = std::move(*at);
                open.erase(at);
                now += std::chrono::milliseconds{w.random.below(20)};
                if (w.cut_off.contains(who)) {
                    d.failed(who, "cut off");
                } else {
                    d.answered(who, w.report(who), now);
                    for (const endpoint& also : d.take_called_in()) open.push_back(also);
                }
                if (!w.is_calm && w.chance(10)) w.something_happens();
                break;
            }
            case what::verify:
                EXPECT_FALSE(told_replica.contains(s.node)) << "asked twice";
                if (w.roles[s.node] != role::primary) told_replica.insert(s.node);
                d.role_told(s.node, w.roles[s.node]);
                break;
            case what::adopt:
                // A node that cannot be used is only adopted in order to leave a primary that was replaced.
                if (told_replica.contains(d.found()->primary)) {
                    EXPECT_TRUE(before && before->primary != d.found()->primary && before->epoch < d.found()->epoch);
                }
                return s.what;
            default:
                return s.what;
        }
    }
    ADD_FAILURE() << "the round does not end";
    return what::nothing;
}

TEST(sentinel_simulation, never_goes_back_and_finds_the_primary_in_the_end) {
    for (std::uint64_t seed = 1; seed <= 3000; ++seed) {
        SCOPED_TRACE(seed);
        world w{seed};
        time_point now{1h};
        // The user names one of them, or all.
        sentinel_discovery d{w.chance(50) ? std::vector{w.any_sentinel()} : w.sentinels, {}};
        std::uint64_t newest = 0;
        for (int round = 0; round < 20; ++round) {
            play(w, d, now);
            if (d.found()) {
                EXPECT_GE(d.found()->epoch, newest);
                EXPECT_LE(d.found()->epoch, w.truth.epoch);
                newest = d.found()->epoch;
            }
            w.something_happens();
            now += 300ms;
        }
        // One round to learn of the sentinels that the user did not name, one to ask them.
        w.calm();
        play(w, d, now);
        play(w, d, now);
        ASSERT_TRUE(d.found());
        EXPECT_EQ(d.found()->primary.text(), w.truth.primary.text());
        EXPECT_EQ(d.found()->epoch, w.truth.epoch);
        EXPECT_EQ(d.roster().seats().size(), w.sentinels.size());
        // Who knows of one sentinel only asks all of them in the first round.
        sentinel_discovery fresh{{w.any_sentinel()}, {}};
        play(w, fresh, now);
        ASSERT_TRUE(fresh.found());
        EXPECT_EQ(fresh.found()->primary.text(), w.truth.primary.text());
        EXPECT_EQ(fresh.roster().seats().size(), w.sentinels.size());
        if (::testing::Test::HasFailure()) return;
    }
}

}  // namespace
}  // namespace valkeyxx::topology::sentinel_discovery_random_test
