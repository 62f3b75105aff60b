// Calls that get TRYAGAIN for one slot share a pause, which grows with their number.
#include "scenarios/support/scenario.hpp"

namespace valkeyxx::scenarios::shared_pause_test {
namespace {

struct shared_pause {
    using read = pending<result<std::vector<std::optional<std::string>>>>;
    static constexpr int backlog = 1000;

    /// One of the two keys is missing, so each read gets TRYAGAIN until end_migration().
    void begin_migration(async_cluster& c) {
        call(c, set("b", "here")).value();
        servers.primary().node().migrating[chunk] = servers.primary(1).node().index();
        for (int i = 0; i < backlog; ++i) reads.push_back(start(c, mget("b", "{b}missing")));
    }
    /// The slot stays where it is, so no new topology ends the pause.
    void end_migration() { servers.primary().node().migrating.erase(chunk); }

    [[nodiscard]] int failures() const {
        int count = 0;
        for (const read& each : reads) count += each.get() ? 0 : 1;
        return count;
    }

    deployment servers{three_shards};
    simulation::chunk_index chunk = servers.world().keys.chunk_of(key_slot("b"));
    std::vector<read> reads;
};

SCENARIO(shared_pause, of_a_backlog_is_the_longest_that_the_options_allow) {
    async_cluster c{servers.settings()};
    begin_migration(c);
    pass(1s);
    // The first try, the one after the first pause, and one each 100 ms.
    EXPECT_LE(servers.primary().count_of("MGET"), 12 * backlog);
    EXPECT_GE(servers.primary().count_of("MGET"), 10 * backlog);
    end_migration();
    EXPECT_EQ(failures(), 0);
}

SCENARIO_FOR(shared_pause, leaves_its_calls_time_for_a_reply, int timeout_ms, 200, 300, 330, 360) {
    async_cluster c{servers.settings("max_retry_delay=250ms&command_timeout=" + std::to_string(timeout_ms) + "ms")};
    servers.primary().set_round_trip(30ms);
    begin_migration(c);
    pass(70ms);
    end_migration();
    EXPECT_EQ(failures(), 0);
}

SCENARIO(shared_pause, does_not_hold_a_later_call_with_a_short_deadline) {
    async_cluster c{servers.settings("max_retry_delay=2s")};
    begin_migration(c);
    pass(50ms);
    const auto hurried = start(c, mget("b", "{b}missing").within(200ms));
    pass(10ms);
    EXPECT_FALSE(hurried.has_ended());
    end_migration();
    EXPECT_EQ(ending_of(hurried.get()), "ok");
    EXPECT_EQ(failures(), 0);
}

SCENARIO(shared_pause, is_not_exchanged_for_a_longer_one) {
    config settings = servers.settings();
    auto pause = std::make_shared<std::chrono::milliseconds>(200ms);
    settings.pause_before = [pause](int) { return *pause; };
    async_cluster c{settings};
    begin_migration(c);
    pass(50ms);
    *pause = 1s;
    const auto hurried = start(c, mget("b", "{b}missing").within(250ms));
    pass(10ms);
    end_migration();
    EXPECT_EQ(ending_of(hurried.get()), "ok");
    EXPECT_EQ(failures(), 0);
}

SCENARIO_FOR(shared_pause, keeps_the_order_of_a_store_if_the_later_write_has_a_short_deadline, int gap_ms, 0, 10) {
    async_cluster c{servers.settings("repeat=exactly_once&confirmed_by=1&max_retry_delay=2s")};
    begin_migration(c);
    pass(50ms);
    const auto first = start(c, raw("MSET", "b", "first", "{b}missing", "first"));
    pass(gap_ms * 1ms);
    const auto later = start(c, raw("MSET", "b", "later", "{b}missing", "later").within(1s));
    pass(10ms);
    end_migration();
    EXPECT_EQ(ending_of(first.get()), "ok");
    EXPECT_EQ(ending_of(later.get()), "ok");
    EXPECT_EQ(servers.primary().value_of("b"), "later");
}

// Each read ends a group. A moving slot refuses one that uses a key twice, but runs its writes one by one.
SCENARIO_FOR(shared_pause, is_not_needed_by_each_group_of_a_store, int groups, 50, 3000) {
    async_cluster c{servers.settings("repeat=exactly_once&confirmed_by=1")};
    const auto scripts_for_backlog = [&] {
        servers.primary().forget_commands();
        std::vector<pending<result<std::int64_t>>> writes;
        for (int i = 0; i < 3 * groups; ++i) {
            writes.push_back(start(c, incr("b")));
            if (i % 3 == 2) start(c, get("b"));
        }
        const auto first = writes.front().get().value();
        for (std::int64_t expected = first; const auto& each : writes) EXPECT_EQ(each.get().value(), expected++);
        return servers.primary().count_of("EVALSHA") + servers.primary().count_of("EVAL");
    };
    scripts_for_backlog();  // It connects, and leaves records.
    EXPECT_LE(scripts_for_backlog(), 2 * groups);
    servers.primary().node().migrating[chunk] = servers.primary(1).node().index();
    const int scripts = scripts_for_backlog();
    EXPECT_GE(scripts, 3 * groups);
    EXPECT_LE(scripts, 8 * groups);
}

}  // namespace
}  // namespace valkeyxx::scenarios::shared_pause_test
