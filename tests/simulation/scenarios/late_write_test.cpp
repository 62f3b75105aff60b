// A write whose connection the client has given up does not take effect after later writes.
#include <chrono>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "scenarios/support/scenario.hpp"

namespace valkeyxx::scenarios::late_write_test {
namespace {

struct warnings final : observer {
    void happened(const client_event& what) override { late_writes += what.name == "late_write_possible" ? 1 : 0; }
    int late_writes = 0;
};

struct a_late_write {
    config settings(const std::string& options = {}) const {
        config own = servers.settings(options);
        own.watcher = log;
        return own;
    }

    // The network keeps the write until release_packets(), and the client closes its connection.
    template <class Write>
    void lose(either_client& c, const Write& write) {
        call(c, set("k", "start")).value();
        pass(10ms);
        node.connections.hold_packets();
        EXPECT_EQ(ending_of(call(c, write.within(100ms))), "timed_out, may have run");
        c.visit([](auto& any) { any.disconnect(); });
    }

    std::string value_after_arrival() {
        node.connections.release_packets();
        pass(1s);
        return node.value_of("k");
    }

    deployment servers{one_server_with_replica};
    server& node = servers.primary();
    std::shared_ptr<warnings> log = std::make_shared<warnings>();
};

SCENARIO_FOR(a_late_write, does_not_overwrite_the_next_one, client_kind kind, synchronous, asynchronous) {
    either_client c{kind, settings()};
    lose(c, set("k", "old"));
    EXPECT_EQ(ending_of(call(c, set("k", "new"))), "ok");
    EXPECT_EQ(value_after_arrival(), "new");
    EXPECT_EQ(log->late_writes, 0);
}

SCENARIO_FOR(a_late_write, is_stopped_whatever_way_it_has_taken, const char* options, "confirmed_by=1",
             "repeat=at_least_once", "repeat=exactly_once", "repeat=exactly_once&confirmed_by=1") {
    for (const bool is_apart : {false, true}) {
        either_client c{asynchronous, settings(options)};
        call(c, set("other", "warm").apart()).value();
        lose(c, is_apart ? append("k", "old").apart() : append("k", "old"));
        EXPECT_EQ(ending_of(call(c, set("k", "new"))), "ok");
        EXPECT_EQ(value_after_arrival(), "new");
    }
}

SCENARIO(a_late_write, on_a_connection_that_stays_open_runs_before_that_of_a_session) {
    async_client c{settings()};
    call(c, set("k", "start")).value();
    pass(10ms);
    node.connections.hold_packets();
    EXPECT_EQ(ending_of(call(c, set("k", "old").within(100ms))), "timed_out, may have run");
    async_session own = c.new_session();
    const auto later = start(own, set("k", "new"));
    pass(100ms);
    node.connections.release_packets();
    EXPECT_EQ(ending_of(later.get()), "ok");
    EXPECT_EQ(value_after_arrival(), "new");
}

SCENARIO(a_late_write, is_stopped_although_a_read_has_made_the_next_connection) {
    either_client c{asynchronous, settings()};
    lose(c, set("k", "old"));
    EXPECT_EQ(call(c, get("k")).value(), "start");
    EXPECT_EQ(ending_of(call(c, set("k", "new"))), "ok");
    EXPECT_EQ(value_after_arrival(), "new");
}

SCENARIO(a_late_write, is_stopped_at_a_server_that_takes_no_further_connection) {
    either_client c{asynchronous, settings()};
    lose(c, set("k", "old"));
    const auto read = start(c, get("k"));
    pass_until("the next connection", [this] { return node.count_of("HELLO") == 2; });
    node.node().trouble[static_cast<std::size_t>(simulation::fault::crowded)] = 100;
    EXPECT_EQ(ending_of(read.get()), "ok");
    EXPECT_EQ(ending_of(call(c, set("k", "new"))), "ok");
    EXPECT_EQ(value_after_arrival(), "new");
}

// After two closed connections, the write is repeated on one of its own. The next one waits behind it.
SCENARIO(a_late_write, of_a_suspect_is_not_passed_by_a_call_that_was_open_already) {
    either_client c{asynchronous, settings()};
    call(c, set("k", "start")).value();
    node.pause_writes(1s);
    const auto suspect = start(c, set("k", "old").within(700ms));
    for (int i = 0; i < 2; ++i) {
        pass(200ms);
        node.connections.close();
    }
    pass_until("the third attempt", [this] { return node.connections.blocked() == 1; });
    const auto later = start(c, set("k", "new"));
    EXPECT_EQ(ending_of(suspect.get()), "timed_out, may have run");
    pass(200ms);
    EXPECT_EQ(node.connections.blocked(), 1) << "both writes are at the server, on different connections";
    EXPECT_EQ(ending_of(later.get()), "ok");
    EXPECT_EQ(node.value_of("k"), "new");
}

SCENARIO(a_late_write, delays_neither_reads_nor_other_slots) {
    either_client c{asynchronous, settings()};
    lose(c, set("k", "old"));
    const auto read = start(c, get("k"));
    const auto fenced = start(c, set("k", "new"));
    const auto other = start(c, set("other", "1"));
    EXPECT_LT(read.took(), fenced.took());
    EXPECT_LT(other.took(), fenced.took());
}

SCENARIO_FOR(a_late_write, that_cannot_be_stopped_is_logged_once_and_fails_no_later_call, const char* options,
             "protocol=2", "protocol=3") {
    node.node().forbidden.insert("CLIENT|KILL");
    either_client c{synchronous, settings(options)};
    for (int i = 0; i < 2; ++i) {
        lose(c, set("k", "old"));
        EXPECT_EQ(ending_of(call(c, set("k", "new"))), "ok");
    }
    EXPECT_EQ(log->late_writes, 1);
}

// Two round trips for each of them would take eight seconds.
SCENARIO_FOR(a_late_write, on_each_of_many_connections_delays_the_next_only_once, bool may_kill, true, false) {
    constexpr int connections = 100;
    if (!may_kill) node.node().forbidden = {"CLIENT|KILL"};
    node.set_round_trip(40ms);
    async_client c{settings()};
    const auto write_apart = [&](const char* text, std::chrono::milliseconds limit) {
        std::vector<pending<result<value>>> calls;
        calls.reserve(connections);
        for (int i = 0; i < connections; ++i)
            calls.push_back(start(c, raw("SET", "k" + std::to_string(i), text).apart().within(limit)));
        std::set<std::string> endings;
        for (const auto& each : calls) endings.insert(ending_of(each.get()));
        return endings;
    };
    ASSERT_EQ(write_apart("start", 5s), std::set<std::string>{"ok"});
    node.connections.hold_packets();
    ASSERT_EQ(write_apart("old", 100ms), std::set<std::string>{"timed_out, may have run"});
    c.disconnect();
    EXPECT_EQ(write_apart("new", 1s), std::set<std::string>{"ok"});
    EXPECT_EQ(node.count_of("CLIENT KILL"), connections);
    EXPECT_EQ(log->late_writes, may_kill ? 0 : 1);
    if (!may_kill) return;
    node.connections.release_packets();
    pass(1s);
    for (int i = 0; i < connections; ++i) EXPECT_EQ(node.value_of("k" + std::to_string(i)), "new");
}

// The connection of the other client has the ID of the lost one at the successor, and is as old.
SCENARIO(a_late_write, makes_the_client_close_no_connection_of_another_server) {
    config named = settings();
    named.seeds.front().host = "seed.sim";
    config direct = settings();
    direct.seeds = {servers.replica().address()};
    client other{direct};
    other.connect();
    either_client c{asynchronous, named};
    lose(c, set("k", "old"));
    servers.replica().take_over();
    servers.world().nodes.publish_names();
    EXPECT_EQ(ending_of(call(c, set("k", "new"))), "ok");
    EXPECT_EQ(servers.replica().count_of("CLIENT LIST"), 1);
    EXPECT_EQ(servers.replica().count_of("CLIENT KILL"), 0);
}

SCENARIO_FOR(a_late_write, does_not_overwrite_one_after_a_time_without_logins, client_kind kind, synchronous,
             asynchronous) {
    either_client c{kind, settings()};
    lose(c, set("k", "old"));
    auto& locked = node.node().trouble[static_cast<std::size_t>(simulation::fault::locked_out)];
    locked = 100;
    EXPECT_EQ(ending_of(call(c, set("k", "refused"))), "authentication_failed, not run");
    locked = 0;
    pass(2s);
    EXPECT_EQ(ending_of(call(c, set("k", "new"))), "ok");
    EXPECT_EQ(value_after_arrival(), "new");
}

SCENARIO(a_late_write, is_ended_on_the_shared_connection_if_new_ones_are_refused) {
    either_client c{asynchronous, settings()};
    call(c, set("k", "start").apart()).value();
    node.connections.hold_packets();
    EXPECT_EQ(ending_of(call(c, set("k", "old").apart().within(100ms))), "timed_out, may have run");
    call(c, get("other")).value();
    node.node().trouble[static_cast<std::size_t>(simulation::fault::locked_out)] = 100;
    EXPECT_EQ(ending_of(call(c, set("k", "new"))), "ok");
    EXPECT_EQ(value_after_arrival(), "new");
}

SCENARIO(a_late_write, on_each_of_many_connections_takes_one_question) {
    async_client c{settings()};
    node.pause_writes(1s);
    std::vector<pending<result<bool>>> writes;
    for (int i = 0; i < 30; ++i) writes.push_back(start(c, set("k", "old").apart().retry(retry_on::nothing)));
    pass(100ms);
    c.disconnect();
    pass(2s);
    node.forget_commands();
    EXPECT_EQ(ending_of(call(c, set("k", "new"))), "ok");
    EXPECT_EQ(node.count_of("CLIENT LIST"), 1);
}

}  // namespace
}  // namespace valkeyxx::scenarios::late_write_test
