// Pipelines whose commands take different connections, since only some of them are confirmed.
#include "scenarios/support/scenario.hpp"

namespace valkeyxx::scenarios::confirmed_pipeline_test {
namespace {

// While the first command waits, the second enters the commit group, and the third waits for its reply. The last has
// keys of both slots, which makes the second leave the group again. This must not repeat without an end.
struct confirmed_pipeline {
    confirmed_pipeline() {
        all.add(incr("a").confirmed_by(0));
        all.add(incr("b").retry(retry_on::nothing));  // it does not wait for a server that refuses
        all.add(incr("b").repeatable());
        all.add(raw("MGET", "a", "b"));
    }

    void expect_values(const pipeline_result& replies, const std::string& of_b) {
        EXPECT_FALSE(replies.failed(0) || replies.failed(2));
        EXPECT_EQ(replies.get<std::vector<std::string>>(3).value(), (std::vector<std::string>{"1", of_b}));
        EXPECT_EQ(servers.replica().value_of("b"), of_b);
    }

    deployment servers{one_server_with_replica};
    config settings = servers.settings("repeat=exactly_once&confirmed_by=1");
    pipeline all;
};

SCENARIO_FOR(confirmed_pipeline, waits_while_the_server_refuses_writes, client_kind kind, synchronous, asynchronous) {
    either_client c{kind, settings};
    call(c, incr("first")).value();
    auto& refusals = servers.primary().node().trouble[static_cast<std::size_t>(simulation::fault::few_replicas)];
    refusals = 100;
    const auto refused = start(c, incr("first"));
    pass(500ms);
    const auto replies = start(c, all);
    pass(2s);
    refusals = 0;
    ASSERT_TRUE(replies.get().failed(1));
    EXPECT_EQ(replies.get().failure(1).server_code(), "NOREPLICAS");
    EXPECT_LE(replies.get().failure(1).attempts(), 1);
    expect_values(replies.get(), "1");
    EXPECT_EQ(ending_of(refused.get()), "ok");
}

SCENARIO_FOR(confirmed_pipeline, waits_for_the_end_of_a_dead_connection, client_kind kind, synchronous, asynchronous) {
    either_client c{kind, settings};
    call(c, incr("first").confirmed_by(0)).value();
    servers.primary().connections.drop_packets();
    expect_values(call(c, all), "2");
}

// The first write for "k" leaves the commit group, while the second waits there for the reply to the read.
SCENARIO(confirmed_pipeline, write_that_returns_from_the_commit_group_stays_before_later_ones) {
    async_client c{servers.settings()};
    call(c, incr("first").confirmed_by(1)).value();
    auto& refusals = servers.primary().node().trouble[static_cast<std::size_t>(simulation::fault::few_replicas)];
    refusals = 100;
    const auto refused = start(c, incr("first"));
    pass(500ms);
    refusals = 0;

    const auto confirmed = [](auto command) { return command.confirmed_by(1).retry(retry_on::nothing); };
    pipeline writes;
    writes.add(incr("a").within(50ms));
    writes.add(confirmed(incr("b").exactly_once().within(50ms)));
    writes.add(incr("b").repeatable().within(50ms));
    const pending<result<std::int64_t>> first;
    const pending<result<std::int64_t>> second;
    // Calls that a callback starts are sent together.
    c.execute(get("other"), [&](const result<std::optional<std::string>>& /*reply*/) {
        servers.primary().connections.hold_packets();
        start(c, writes);
        c.execute(confirmed(append("k", "1")), first.callback());
        start(c, get("other"));
        c.execute(confirmed(append("k", "2")), second.callback());
        start(c, raw("DEL", "a", "c").within(50ms));
    });
    pass(100ms);
    servers.primary().connections.release_packets();
    EXPECT_EQ(ending_of(first.get()), "ok");
    EXPECT_EQ(ending_of(second.get()), "ok");
    EXPECT_EQ(servers.primary().value_of("k"), "12");
    EXPECT_EQ(ending_of(refused.get()), "ok");
}

// The second write stays in the commit group while the client tries to connect, and the first one returns meanwhile.
// The next attempt to connect begins 210 ms after the writes.
SCENARIO_FOR(confirmed_pipeline, write_from_a_lost_connection_stays_before_a_confirmed_one, int wait, 100, 195, 205) {
    server& primary = servers.primary();
    primary.set_round_trip(40ms);
    async_client c{servers.settings()};
    call(c, incr("first")).value();
    primary.cut_off();
    EXPECT_EQ(ending_of(call(c, incr("other").within(1s))), "timed_out, may have run");
    const auto silent = start(c, get("other").within(30s));
    pass(4s);
    const auto first = start(c, append("k", "1"));
    const auto second = start(c, append("k", "2").confirmed_by(1));
    pass(std::chrono::milliseconds{wait});
    primary.end_cut();
    primary.connections.close();
    EXPECT_EQ(ending_of(first.get()), "ok");
    EXPECT_EQ(ending_of(second.get()), "ok");
    EXPECT_EQ(primary.value_of("k"), "12");
}

}  // namespace
}  // namespace valkeyxx::scenarios::confirmed_pipeline_test
