// A write whose connection the client has given up does not take effect after later writes.
#include <chrono>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "scenarios/support/scenario.hpp"

#include <valkeyxx/observer.hpp>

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

SCENARIO_FOR(a_late_write, holds_a_call_apart_no_longer_than_until_its_reply, client_kind kind, synchronous,
             asynchronous) {
    either_client c{kind, settings()};
    call(c, set("k", "start")).value();
    call(c, get("k").apart()).value();
    node.set_round_trip(20ms);
    EXPECT_EQ(ending_of(call(c, set("k", "old").within(2ms))), "timed_out, may have run");
    EXPECT_EQ(call(c, get("k").apart().within(60ms)).value(), "old");
}

SCENARIO_FOR(a_late_write, is_awaited_by_a_call_that_then_runs_apart, bool is_pipeline, false, true) {
    async_client c{settings()};
    call(c, set("k", "start")).value();
    pass(10ms);
    node.connections.hold_packets();
    EXPECT_EQ(ending_of(call(c, set("k", "old").within(100ms))), "timed_out, may have run");
    pipeline both;
    both.add(append("k", "+1").apart());
    both.add(append("k", "+2"));
    const auto read = start(c, get("k").apart());
    const auto written = is_pipeline ? std::optional{start(c, both)} : std::nullopt;
    pass(100ms);
    EXPECT_EQ(node.connections.open(), 1);
    node.connections.release_packets();
    EXPECT_TRUE(read.get().value().value().starts_with("old"));
    if (written) written->get().throw_first_error();
    EXPECT_EQ(node.value_of("k"), is_pipeline ? "old+1+2" : "old");
    EXPECT_GT(node.connections.open(), 1);
}

SCENARIO(a_late_write, on_a_connection_that_stays_open_runs_before_one_that_blocks) {
    node.run({"RPUSH", "jobs", "job"});
    async_client c{settings()};
    call(c, del("taken")).value();
    pass(10ms);
    node.connections.hold_packets();
    EXPECT_EQ(ending_of(call(c, del("{jobs}taken").within(100ms))), "timed_out, may have run");
    const auto later = start(c, raw("BLMOVE", "jobs", "{jobs}taken", "LEFT", "RIGHT", 0));
    pass(100ms);
    node.connections.release_packets();
    EXPECT_EQ(ending_of(later.get()), "ok");
    pass(1s);
    EXPECT_EQ(node.value_of("{jobs}taken"), "job;");
}

// The network keeps the pop on its way, or the server keeps it blocked.
struct a_failed_pop : a_late_write {
    pending<result<std::optional<popped_element>>> start_pop(async_client& c, bool has_arrived) {
        call(c, blpop("jobs", 10ms)).value();
        if (!has_arrived) node.connections.hold_packets();
        auto pop = start(c, blpop("jobs", 1s));
        pass(100ms);
        if (has_arrived) node.connections.hold_packets();
        return pop;
    }
    void expect_that_it_takes_no_later_job(async_client& c) {
        EXPECT_EQ(ending_of(call(c, rpush("jobs", "job"))), "ok");
        node.connections.release_packets();
        pass(1s);
        EXPECT_EQ(node.value_of("jobs"), "job;");
    }
};

SCENARIO_FOR(a_failed_pop, is_stopped_after_a_reset_by_a_firewall, bool has_arrived, false, true) {
    async_client c{settings()};
    const auto pop = start_pop(c, has_arrived);
    node.connections.reset_by_firewall();
    EXPECT_EQ(ending_of(pop.get()), "connection_lost, may have run");
    expect_that_it_takes_no_later_job(c);
}

SCENARIO_FOR(a_failed_pop, is_stopped_if_the_server_has_not_ended_its_block, bool has_arrived, false, true) {
    async_client c{settings()};
    const auto pop = start_pop(c, has_arrived);
    c.disconnect();
    EXPECT_EQ(ending_of(pop.get()), "connection_lost, may have run");
    expect_that_it_takes_no_later_job(c);
}

SCENARIO(a_failed_pop, is_stopped_if_a_firewall_answers_the_end_of_its_block) {
    async_client c{settings()};
    const auto pop = start_pop(c, true);
    c.disconnect();
    pass(50ms);
    node.connections.reset_by_firewall();
    EXPECT_EQ(ending_of(pop.get()), "connection_lost, may have run");
    expect_that_it_takes_no_later_job(c);
}

SCENARIO(a_failed_pop, is_stopped_after_its_timeout) {
    async_client c{settings()};
    call(c, blpop("jobs", 10ms)).value();
    node.connections.hold_packets();
    EXPECT_EQ(ending_of(call(c, blpop("jobs", 0s).within(200ms))), "timed_out, may have run");
    expect_that_it_takes_no_later_job(c);
}

SCENARIO(a_failed_pop, that_was_repeated_ends_if_the_server_stops_closing_connections) {
    async_client c{settings()};
    auto own = c.new_session();
    call(own, get("k")).value();
    call(c, blpop("jobs", 10ms)).value();
    node.connections.hold_packets();
    const auto pop = start(c, blpop("jobs", 0s).repeatable());
    pass_until("the second attempt", [this] { return node.connections.blocked() == 1; });
    pass(2s);  // It begins another slice, and so has no last error.
    node.node().forbidden = {"CLIENT|LIST"};
    EXPECT_NE(ending_of(call(own, set("k", "old").within(100ms))), "ok");
    EXPECT_EQ(ending_of(call(c, set("k", "new"))), "ok");
    ASSERT_EQ(ending_of(pop.get()), "connection_lost, may have run");
    EXPECT_TRUE(pop.get().error().text().ends_with("may still reach the server")) << pop.get().error().message();
}

SCENARIO(a_failed_pop, costs_no_question_if_the_server_has_ended_its_block) {
    async_client c{settings()};
    const auto pop = start(c, blpop("jobs", 0s));
    pass(100ms);
    c.disconnect();
    EXPECT_EQ(ending_of(pop.get()), "connection_lost, may have run");
    expect_that_it_takes_no_later_job(c);
    EXPECT_EQ(node.count_of("CLIENT LIST"), 0);
}

SCENARIO(a_failed_pop, on_each_of_ten_thousand_connections_is_stopped) {
    constexpr int pops = 10'000;
    async_client c{settings("max_exclusive_connections=20000")};
    std::vector<pending<result<std::optional<popped_element>>>> calls;
    calls.reserve(pops);
    for (int i = 0; i < pops; ++i) calls.push_back(start(c, blpop("jobs", 0s)));
    pass_until("all to block", [this] { return node.connections.blocked() == pops; });
    node.connections.hold_packets();
    node.connections.reset_by_firewall();
    for (const auto& each : calls) ASSERT_EQ(ending_of(each.get()), "connection_lost, may have run");
    expect_that_it_takes_no_later_job(c);
}

SCENARIO(a_late_write, is_stopped_although_a_read_has_made_the_next_connection) {
    either_client c{asynchronous, settings()};
    lose(c, set("k", "old"));
    EXPECT_EQ(ending_of(call(c, get("other"))), "ok");
    EXPECT_EQ(ending_of(call(c, set("k", "new"))), "ok");
    EXPECT_EQ(value_after_arrival(), "new");
}

SCENARIO(a_late_write, is_stopped_at_a_server_that_takes_no_further_connection) {
    either_client c{asynchronous, settings()};
    lose(c, set("k", "old"));
    const auto read = start(c, get("other"));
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
    const auto suspect = start(c, set("k", "old").repeatable().within(700ms));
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

SCENARIO(a_late_write, delays_only_the_calls_for_its_slot) {
    either_client c{asynchronous, settings()};
    lose(c, set("k", "old"));
    const auto fenced = start(c, set("k", "new"));
    const auto keyless = start(c, raw("PING"));
    const auto other = start(c, set("other", "1"));
    EXPECT_LT(keyless.took(), fenced.took());
    EXPECT_LT(other.took(), fenced.took());
}

SCENARIO(a_late_write, does_not_run_after_a_read_has_missed_it) {
    either_client c{asynchronous, settings()};
    lose(c, set("k", "old"));
    const auto seen = call(c, get("k")).value();
    EXPECT_EQ(value_after_arrival(), seen);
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
SCENARIO_FOR(a_late_write, makes_the_client_close_no_connection_of_another_server, bool has_run_ids, true, false) {
    if (!has_run_ids) node.node().forbidden = servers.replica().node().forbidden = {"INFO"};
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

SCENARIO_FOR(a_late_write, is_not_sent_again_by_the_kernel, const char* options, "protocol=2", "protocol=3") {
    node.node().forbidden = {"CLIENT|LIST", "CLIENT|KILL"};
    for (const bool is_given_up : {false, true}) {
        {
            async_client c{settings(options)};
            call(c, set("k", "start")).value();
            node.cut_off();
            const auto write = start(c, set("k", "old").within(is_given_up ? 100ms : 10s));
            pass(200ms);
            c.close();
            EXPECT_TRUE(write.get().error().may_have_run());
        }
        node.end_cut();
        pass(10s);
        EXPECT_EQ(node.value_of("k"), "start");
    }
}

SCENARIO(a_late_write, is_the_only_reason_for_a_reset) {
    async_client c{settings()};
    call(c, set("k", "start")).value();
    node.stop();
    EXPECT_FALSE(call(c, set("k", "answered later").within(100ms)).has_value());
    node.resume();
    call(c, get("k")).value();
    node.connections.hold_packets();
    EXPECT_FALSE(call(c, get("k").within(100ms)));
    const auto read = start(c, get("k"));
    pass(10ms);
    c.disconnect();
    EXPECT_EQ(ending_of(read.get()), "ok");
    EXPECT_EQ(node.connections.reset_by_clients(), 0);
    node.connections.hold_packets();
    EXPECT_FALSE(call(c, set("k", "old").within(100ms)).has_value());
    c.disconnect();
    EXPECT_EQ(node.connections.reset_by_clients(), 1);
}

SCENARIO_FOR(a_late_write, is_stopped_after_a_reset_by_a_firewall, bool is_repeated, false, true) {
    async_client c{settings()};
    call(c, set("k", "start")).value();
    node.connections.hold_packets();
    const auto first = start(c, is_repeated ? set("k", "old").repeatable() : set("k", "old"));
    pass(10ms);
    node.connections.reset_by_firewall();
    EXPECT_EQ(ending_of(first.get()), is_repeated ? "ok" : "connection_lost, may have run");
    EXPECT_EQ(ending_of(call(c, set("k", "new"))), "ok");
    EXPECT_EQ(value_after_arrival(), "new");
}

SCENARIO(a_late_write, is_no_reason_for_a_warning_or_a_failure_if_the_server_has_closed_its_connection) {
    node.node().forbidden = {"CLIENT|LIST"};
    async_client c{settings()};
    call(c, set("k", "start")).value();
    node.connections.lose_next_reply();
    EXPECT_EQ(ending_of(call(c, set("k", "new").repeatable())), "ok");
    EXPECT_EQ(log->late_writes, 0);
}

SCENARIO(a_late_write, is_stopped_without_a_run_id) {
    node.node().forbidden = {"INFO"};
    either_client c{asynchronous, settings()};
    lose(c, set("k", "old"));
    EXPECT_EQ(ending_of(call(c, set("k", "new"))), "ok");
    EXPECT_EQ(value_after_arrival(), "new");
}

SCENARIO_FOR(a_late_write, leaves_no_connection_for_its_question_open, bool may_list, true, false) {
    if (!may_list) node.node().forbidden = {"CLIENT|LIST"};
    either_client c{asynchronous, settings()};
    lose(c, set("k", "old"));
    EXPECT_EQ(ending_of(call(c, set("k", "new"))), "ok");
    EXPECT_EQ(node.connections.open(), 1);
}

SCENARIO(a_late_write, for_several_slots_holds_only_these) {
    async_client c{settings()};
    call(c, set("a", "start").apart()).value();
    node.connections.hold_packets();
    EXPECT_EQ(ending_of(call(c, raw("MSET", "a", "old", "b", "old").apart().within(100ms))), "timed_out, may have run");
    EXPECT_EQ(ending_of(call(c, get("c").within(100ms))), "ok");
    EXPECT_EQ(ending_of(call(c, raw("MGET", "c", "d").within(100ms))), "ok");
    EXPECT_EQ(ending_of(call(c, set("b", "new").within(100ms))), "timed_out, not run");
    EXPECT_EQ(ending_of(call(c, raw("MSET", "c", "new", "b", "new").within(100ms))), "timed_out, not run");
}

SCENARIO_FOR(a_late_write, holds_a_session_only_until_its_own_reply, const char* others_write, "other", "k") {
    node.set_round_trip(100ms);
    async_client c{settings()};
    call(c, set("k", "start")).value();
    async_session own = c.new_session();
    call(own, get("k")).value();
    EXPECT_FALSE(call(c, set("k", "old").within(20ms)).has_value());
    const auto later = start(own, set("k", "new").within(500ms));
    for (int i = 0; i < 30; ++i) EXPECT_FALSE(call(c, set(others_write, "impatient").within(20ms)).has_value());
    EXPECT_EQ(ending_of(later.get()), "ok");
}

}  // namespace
}  // namespace valkeyxx::scenarios::late_write_test
