// How often, and by how many at once, a client tries to connect to a node that answers late or never.
#include "scenarios/support/scenario.hpp"

namespace valkeyxx::scenarios::dialling_test {
namespace {

struct dialling {
    static std::vector<pending<result<value>>> start_pops(async_client& c) {
        std::vector<pending<result<value>>> all;
        for (int i = 0; i < 100; ++i) all.push_back(start(c, raw("BLPOP", "jobs", "0")));
        return all;
    }

    deployment servers{one_server};
    server& node = servers.primary();
};

SCENARIO(dialling, a_node_that_never_answers_is_done_by_one_at_a_time) {
    node.stop();
    const config settings = servers.settings("limit_blocking=yes");
    async_client c{settings};
    auto all = start_pops(c);
    for (int i = 0; i < 20; ++i) all.push_back(start(c, raw("GET", "k")));
    pass(settings.connect_timeout + 2 * round_trip);
    const int first = node.connections.accepted();
    EXPECT_GT(first, 50);
    for (; now() < settings.command_timeout; pass(5ms)) {
        ASSERT_LE(node.connections.open(), 2) << "one for the commands that block, one for all others";
    }
    EXPECT_GT(node.connections.accepted() - first, 2);
    EXPECT_LE(node.connections.accepted() - first, 2 * 4) << "each takes its whole time";
    for (const auto& each : all) {
        ASSERT_EQ(ending_of(each.get()), "timed_out, not run");
        ASSERT_EQ(each.took(), settings.command_timeout);
    }
}

// Between the calls of a synchronous client nothing runs, so each call brings the connection one step further.
SCENARIO_FOR(dialling, that_is_slower_than_a_call_is_finished_by_several_calls, virtual_time pause, 150ms, 280ms) {
    config settings = servers.settings("command_timeout=20ms&connect_timeout=200ms");
    settings.on_connect = {{"PING"}};
    client c{settings};
    node.set_round_trip(30ms);
    for (int step = 0; step < 3; ++step) {  // the connection, HELLO and PING
        EXPECT_EQ(ending_of(c.try_execute(get("k"))), "timed_out, not run");
        pass(pause);
    }
    node.set_round_trip(round_trip);
    EXPECT_EQ(ending_of(c.try_execute(get("k"))), "ok");
    EXPECT_EQ(node.connections.accepted(), 1);
}

struct dialling_by_name {};

// The URL has the addresses, and the cluster tells names. So the client knows each node twice.
SCENARIO_FOR(dialling_by_name, adds_no_pause_to_that_of_the_same_address, virtual_time outage, 6000ms, 6300ms, 6600ms,
             6900ms, 7200ms, 7500ms) {
    deployment named{{.shards = 3}};
    named.world().settings.host_names = true;
    async_cluster c{named.settings()};
    call(c, get("b")).value();
    const auto refuse = [&named](int percent) {
        for (server& each : named.all())
            each.node().trouble[static_cast<std::size_t>(simulation::fault::locked_out)] = percent;
    };
    refuse(100);
    for (server& each : named.all()) each.connections.close();
    for (const auto end = now() + outage; now() < end; pass(50ms)) ASSERT_FALSE(call(c, get("b")));
    refuse(0);
    const auto accepted = now();
    while (!call(c, get("b"))) pass(10ms);
    EXPECT_LE(now() - accepted, 1700ms);
}

SCENARIO(dialling, a_node_that_answers_is_done_by_all_at_once) {
    for (int i = 0; i < 100; ++i) node.run({"RPUSH", "jobs", "x"});
    node.set_round_trip(100ms);
    async_client c{servers.settings()};
    for (const auto& each : start_pops(c)) {
        ASSERT_EQ(ending_of(each.get()), "ok");
        ASSERT_EQ(each.took(), 300ms);  // the connection, its handshake and the command
    }
    EXPECT_EQ(node.count_of("HELLO"), 100);
}

}  // namespace
}  // namespace valkeyxx::scenarios::dialling_test
