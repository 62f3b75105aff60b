// A silent connection of any kind is kept while its server is busy, and replaced when it is dead.
#include "scenarios/support/scenario.hpp"

namespace valkeyxx::scenarios::silence_test {
namespace {

using pending_job = pending<result<std::optional<popped_element>>>;

struct silence {
    std::vector<pending_job> block(async_client& c, int workers) {
        std::vector<pending_job> jobs;
        for (int i = 0; i < workers; ++i) jobs.push_back(start(c, blpop({"jobs"}, 0s)));
        pass_until("all to block", [&] { return node.connections.blocked() == workers; });
        return jobs;
    }

    deployment servers{one_server};
    server& node = servers.primary();
    const config usual{};
};

SCENARIO_FOR(silence, of_a_stopped_server_ends_nothing_that_has_time, const char* options, "", "protocol=2") {
    async_client c{servers.settings(options)};
    async_subscriber feed = c.subscriber();
    feed.subscribe("news");
    ASSERT_EQ(next_of(feed).what, message_kind::subscribed);
    const auto jobs = block(c, 1);
    call(c, get("k")).value();
    call(c, get("k").apart()).value();

    node.stop();
    const auto shared = start(c, incr("shared").within(1min));
    const auto apart = start(c, incr("apart").apart().within(1min));
    EXPECT_EQ(ending_of(call(c, get("impatient"))), "timed_out, may have run");
    const int before = node.connections.accepted();
    pass(30s);
    EXPECT_GE(node.connections.accepted(), before + 4) << "questions that get no answer";
    EXPECT_EQ(ending_of(call(c, incr("later"))), "timed_out, not run");
    const auto without_retries = start(c, incr("once").retry(retry_on::nothing).within(1min));
    pass(round_trip);
    node.resume();

    node.run({"PUBLISH", "news", "text"});
    node.run({"RPUSH", "jobs", "job"});
    EXPECT_EQ(shared.get().value(), 1);
    EXPECT_EQ(apart.get().value(), 1);
    EXPECT_EQ(without_retries.get().value(), 1);
    EXPECT_EQ(jobs[0].get().value().value().element, "job");
    const message heard = next_of(feed);
    EXPECT_EQ(heard.what, message_kind::message);
    EXPECT_EQ(heard.payload, "text");
    EXPECT_EQ(node.value_of("later"), "");
}

SCENARIO(silence, of_many_workers_in_a_write_pause_takes_one_more_connection) {
    constexpr int workers = 40;
    async_client c{servers.settings()};
    const auto jobs = block(c, workers);
    node.pause_writes(30s);
    pass(30s);
    EXPECT_GT(node.count_of("CLIENT LIST"), 2);
    for (int i = 0; i < workers; ++i) node.run({"RPUSH", "jobs", "job"});
    for (const auto& job : jobs) EXPECT_TRUE(job.get().value());
    EXPECT_EQ(node.connections.accepted(), workers + 1);
}

SCENARIO(silence, ends_the_state_down_with_the_reply) {
    client c{servers.settings("when_down=fail")};
    c.connect();
    for (int round = 1; round <= 3; ++round) {
        node.stop();
        const auto next = in_thread([&c] {
            EXPECT_EQ(ending_of(c.try_execute(ping())), "ok");
            return c.try_execute(incr("n"));
        });
        pass_until("the suspicion", [&] { return statistics_of(c, node.address()).suspected; });
        node.resume();
        EXPECT_EQ(next.get().value(), round);
    }
}

SCENARIO(silence, does_not_fill_a_shard_with_calls_that_have_timed_out_unsent) {
    async_client c{servers.settings("max_in_flight_per_shard=8")};
    call(c, get("k")).value();
    node.stop();
    const auto patient = start(c, incr("n").within(1min));
    EXPECT_EQ(ending_of(call(c, get("k"))), "timed_out, may have run");
    const auto queued = start(c, incr("n").within(1min));
    std::vector<pending_text> overlapping;
    for (int i = 0; i < 200; ++i, pass(6ms)) overlapping.push_back(start(c, get("k").within(10ms)));
    const auto last = start(c, incr("n"));
    for (const auto& each : overlapping) ASSERT_EQ(ending_of(each.get()), "timed_out, not run");
    node.resume();
    EXPECT_EQ(patient.get().value(), 1);
    EXPECT_EQ(queued.get().value(), 2);
    EXPECT_EQ(last.get().value(), 3);
}

SCENARIO(silence, of_a_dead_connection_is_found_although_the_pool_is_dead_and_full) {
    async_client c{servers.settings("max_exclusive_connections=4")};
    call(c, set("k", "v")).value();
    for (const auto& job : block(c, 4)) {
        node.run({"RPUSH", "jobs", "job"});
        job.get().value();
    }
    node.connections.drop_packets();
    EXPECT_EQ(call(c, get("k")).value(), "v");
    EXPECT_EQ(call(c, incr("n").apart()).value(), 1) << "the idle connections were closed, too";
}

SCENARIO(silence, of_a_dead_exclusive_connection_is_found_before_the_deadline) {
    client c{servers.settings()};
    c.execute(set("k", "v").apart());
    node.connections.drop_packets();
    EXPECT_EQ(c.execute(get("k").apart()), "v");
}

SCENARIO_FOR(silence, keeps_writes_from_an_unchecked_connection, const char* options, "", "protocol=2") {
    client c{servers.settings(options)};
    session own = c.new_session();
    c.execute(incr("shared"));
    own.execute(incr("session"));
    c.execute(incr("apart").apart());
    pass(10 * usual.ping_interval);
    node.connections.drop_packets();  // only now, or TCP keepalive would find it
    EXPECT_EQ(c.execute(incr("apart").apart()), 2);
    EXPECT_EQ(c.execute(incr("shared")), 2);
    EXPECT_EQ(ending_of(own.try_execute(incr("session"))), "connection_lost, not run");
}

// The first SET is repeated only after the server has closed the dead connection.
SCENARIO(silence, of_a_dead_connection_lets_no_later_call_pass_a_write_for_its_key) {
    async_client c{servers.settings()};
    node.set_round_trip(20ms);
    call(c, set("order", "new")).value();
    node.connections.drop_packets();
    const auto first = start(c, set("order", "created").repeatable());
    pass_until("the end of the connection", [&] { return c.statistics().retries != 0; });
    const auto second = start(c, set("order", "paid"));
    const auto found = start(c, get("order"));
    call(c, set("other", "1")).value();
    EXPECT_FALSE(first.has_ended()) << "calls for other keys do not wait";
    first.get().value();
    second.get().value();
    EXPECT_EQ(found.get().value(), "paid");
    EXPECT_EQ(node.value_of("order"), "paid");
}

// The GET of the pipeline is sent in an exactly-once script of its own.
SCENARIO(silence, after_a_read_with_a_record_holds_up_no_call_apart) {
    async_client c{servers.settings("repeat=exactly_once")};
    pipeline both;
    both.add(get("n").within(20ms));
    both.add(incr("n"));
    EXPECT_EQ(call(c, both).size(), 2U);
    pass(10ms);  // until the client's own questions have their replies
    node.connections.hold_packets();
    const auto held = start(c, both);
    pass(30ms);
    EXPECT_EQ(ending_of(call(c, get("n").apart().within(50ms))), "ok");
    node.connections.release_packets();
    EXPECT_EQ(held.get().size(), 2U);
}

// With at_most_stale(), the reads are sent without a record.
SCENARIO(silence, of_a_dead_connection_lets_reads_after_a_timed_out_write_with_a_record_go_on) {
    async_client c{servers.settings("repeat=exactly_once")};
    call(c, incr("n")).value();
    pass(10ms);
    node.connections.drop_packets();
    pipeline all;
    all.add(incr("n").within(100ms));
    const auto after = all.add(get("n").at_most_stale(1s));
    const auto replies = call(c, all);
    EXPECT_EQ(ending_of(replies[after]), "ok");
}

// The last read is sent in a script, since the write for its slot has a record.
SCENARIO(silence, of_a_dead_connection_lets_a_read_before_a_timed_out_read_with_a_record_go_on) {
    async_client c{servers.settings("repeat=exactly_once")};
    call(c, incr("n")).value();
    pass(10ms);
    node.connections.drop_packets();
    pipeline all;
    all.add(incr("m").within(100ms));
    all.add(incr("n").within(100ms));
    const auto other = all.add(get("other"));
    all.add(get("n").within(100ms));
    const auto replies = call(c, all);
    EXPECT_EQ(ending_of(replies[other]), "ok");
}

SCENARIO(silence, adds_no_check_to_the_transaction_of_a_session) {
    client c{servers.settings()};
    session own = c.new_session();
    own.execute(raw("MULTI"));
    pass(10 * usual.ping_interval);
    own.execute(raw("INCR", "n"));
    EXPECT_EQ(own.execute(raw("EXEC")).view().size(), 1U);
}

struct given_up_write {};

// The client does not know the keys of the session's command, but it knows its node.
SCENARIO(given_up_write, holds_up_no_session_at_another_node) {
    deployment servers{three_shards};
    async_cluster c{servers.settings()};
    call(c, incr("b").apart()).value();
    async_session own = c.new_session();
    call(own, raw("WATCH", "a")).value();
    servers.primary(0).stop();
    EXPECT_EQ(ending_of(call(c, incr("b").apart().within(50ms))), "timed_out, may have run");
    const auto held = start(c, get("b"));
    EXPECT_EQ(ending_of(call(own, raw("SIM.MOVABLE", "a", "1").within(50ms))), "ok");
    servers.primary(0).resume();
    EXPECT_EQ(held.get().value(), "2");
}

struct refused_client_list {};

SCENARIO(refused_client_list, is_asked_again_before_a_silent_connection_is_closed) {
    deployment servers{one_server};
    server& only = servers.primary();
    async_client c{servers.settings()};
    call(c, set("k", "1")).value();
    only.node().forbidden = {"CLIENT|LIST"};
    only.pause_writes(4s);
    call(c, set("k", "2")).value();
    EXPECT_EQ(only.count_of("CLIENT LIST"), 1);

    only.node().forbidden.clear();
    only.pause_writes(20s);
    const auto popped = start(c, raw("BLPOP", "jobs", "0"));
    pass(21s);
    only.run({"RPUSH", "jobs", "first"});
    EXPECT_EQ(ending_of(popped.get()), "ok");
}

struct a_dead_connection {};

SCENARIO_FOR(a_dead_connection, makes_the_client_check_the_idle_shared_one, client_kind kind, synchronous,
             asynchronous) {
    deployment servers{one_server};
    either_client c{kind, servers.settings()};
    call(c, get("k")).value();
    call(c, get("k").apart()).value();
    pass(1s);
    servers.primary().connections.drop_packets();
    EXPECT_EQ(ending_of(call(c, get("k").apart())), "ok");
    EXPECT_EQ(ending_of(call(c, incr("k"))), "ok");
}

SCENARIO_FOR(a_dead_connection, leaves_a_shared_one_that_answers, client_kind kind, synchronous, asynchronous) {
    deployment servers{one_server};
    either_client c{kind, servers.settings()};
    call(c, get("k").apart()).value();
    servers.primary().connections.drop_packets();
    call(c, incr("k")).value();
    pass(1s);
    EXPECT_EQ(ending_of(call(c, get("k").apart())), "ok");
    EXPECT_EQ(ending_of(call(c, get("k"))), "ok");
    EXPECT_EQ(servers.primary().connections.accepted(), 4) << "two exclusive, one shared, and one for the question";
}

struct a_long_outage {};

SCENARIO_FOR(a_long_outage, ends_for_subscribers_when_it_ends_for_commands, int tenths, 80, 82, 84, 86, 88) {
    deployment servers{one_server};
    async_client c{servers.settings()};
    async_subscriber feed = c.subscriber();
    feed.subscribe("news");
    ASSERT_EQ(next_of(feed).what, message_kind::subscribed);
    servers.primary().crash();
    const auto read = start(c, get("k").within(1min));
    pass(tenths * 100ms);
    servers.primary().restart();
    servers.primary().forget_commands();
    read.get().value();
    pass(10ms);
    EXPECT_EQ(servers.primary().count_of("SUBSCRIBE"), 1);
}

// As when the confirmations overflow the server's buffer, or a proxy has no server.
SCENARIO_FOR(a_long_outage, includes_subscriptions_that_end_at_once, int tenths_of_a_ms, 12, 50, 300) {
    deployment servers{one_server};
    async_client c{servers.settings()};
    async_subscriber first = c.subscriber({.when_full = overflow::wait, .events = false});
    async_subscriber second = c.subscriber({.when_full = overflow::wait, .events = false});
    first.subscribe("news");
    second.subscribe("news");
    auto& connections = servers.primary().connections;
    const auto close_all_for = [&](virtual_time time) {
        for (const auto end = now() + time; now() < end; connections.close()) pass(tenths_of_a_ms * 100us);
    };
    close_all_for(5s);
    const int before = connections.accepted();
    close_all_for(10s);
    // One a second for each subscriber. A connection that is closed before its first reply is made once more.
    EXPECT_LE(connections.accepted() - before, 30);
    pass(2s);
    EXPECT_EQ(call(c, publish("news", "again")).value(), 2);
}

struct a_command_with_hidden_keys {};

// While its own node is silent, the client asks another one for the keys. That one pauses writes for longer.
SCENARIO(a_command_with_hidden_keys, runs_when_its_node_is_back) {
    deployment servers{three_shards};
    async_cluster c{servers.settings()};
    for (const char* const key : {"a", "b", "c"}) call(c, raw("SIM.MOVABLE", key, "1")).value();
    servers.primary(0).stop();
    const auto read = start(c, get("06S"));
    pass(1200ms);
    call(c, raw("ECHO", "to another node")).value();
    servers.primary(1).pause_writes(10s);
    servers.primary(2).pause_writes(10s);
    const std::array paused{start(c, incr("c")), start(c, incr("a"))};
    const auto write = start(c, raw("SIM.MOVABLE", "b", "1").within(4s));
    pass(500ms);
    servers.primary(0).resume();
    EXPECT_EQ(ending_of(write.get()), "ok");
    EXPECT_EQ(ending_of(read.get()), "ok");
    for (const auto& each : paused) EXPECT_FALSE(each.get().has_value());
}

}  // namespace
}  // namespace valkeyxx::scenarios::silence_test
