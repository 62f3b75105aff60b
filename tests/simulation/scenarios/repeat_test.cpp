// Which commands are sent again after their connection was lost, and in which order.
#include <tuple>

#include "scenarios/support/scenario.hpp"
#include "servers/server_commands.hpp"

namespace valkeyxx::scenarios::repeat_test {
namespace {

// A read with at_most_stale() is not in the script of the other commands.
struct a_lost_pipeline {
    a_lost_pipeline() {
        c.execute(incr("k").exactly_once());
        c.execute(get("k"));  // Now the question about the eviction policy has its reply, too.
        servers.primary().connections.reset_at_next_use();
    }

    std::string endings_of(const pipeline& all) {
        const auto replies = c.execute(all);
        std::string text;
        for (std::size_t i = 0; i < replies.size(); ++i)
            text += (replies.failed(i) ? ending_of(replies.failure(i)) : "ok") + ";";
        return text;
    }

    deployment servers{one_server};
    client c{servers.settings()};
};

// A read that a replica may answer asks for no order.
SCENARIO(a_lost_pipeline, repeats_the_reads_for_replicas_around_a_write) {
    pipeline all;
    all.add(get("k").at_most_stale(1s));
    all.add(incr("k").exactly_once());
    all.add(get("k").at_most_stale(1s));
    EXPECT_EQ(endings_of(all), "ok;ok;ok;");
}

SCENARIO(a_lost_pipeline, repeats_a_read_before_a_script_that_only_reads) {
    pipeline all;
    all.add(incr("k").exactly_once());
    all.add(get("k").at_most_stale(1s));
    all.add(get("k"));
    EXPECT_EQ(endings_of(all), "ok;ok;ok;");
}

struct a_lost_set {
    a_lost_set() { call(c, set("order", "new")).value(); }

    deployment servers{one_server_with_replica};
    async_client c{servers.settings()};
};

SCENARIO(a_lost_set, does_not_undo_the_write_of_another_client) {
    servers.primary().connections.lose_next_reply();
    const auto opened = start(c, set("order", "open"));
    pass_until("the first run", [&] { return servers.primary().value_of("order") == "open"; });
    servers.primary().run({"SET", "order", "paid"});
    EXPECT_EQ(ending_of(opened.get()), "connection_lost, may have run");
    pass(1s);
    EXPECT_EQ(servers.primary().value_of("order"), "paid");
}

SCENARIO_FOR(a_lost_set, whose_confirmation_is_lost_runs_again_only_if_it_is_repeatable, bool is_repeatable, false,
             true) {
    servers.replica().stall_replication();
    const auto write = set("order", "open").confirmed_by(1);
    const auto opened = start(c, is_repeatable ? write.repeatable() : write);
    pass(100ms);
    servers.primary().run({"SET", "order", "paid"});
    servers.primary().connections.close();
    pass(100ms);
    servers.replica().resume_replication();
    EXPECT_EQ(ending_of(opened.get()), is_repeatable ? "ok" : "connection_lost, has run");
    EXPECT_EQ(servers.primary().value_of("order"), is_repeatable ? "open" : "paid");
}

// The second run changes nothing, so WAIT does not wait for the first one.
SCENARIO(a_lost_set, with_a_condition_is_not_confirmed_by_its_second_run) {
    servers.replica().stall_replication();
    const auto opened = start(c, raw("SET", "other", "open", "NX").confirmed_by(1).repeatable());
    pass(100ms);
    servers.primary().connections.close();
    pass(1s);
    EXPECT_FALSE(opened.has_ended());
    servers.replica().resume_replication();
    EXPECT_EQ(ending_of(opened.get()), "ok");
}

struct lost_calls {};

// After two such connections, each command may be the reason, and gets a connection of its own.
SCENARIO_FOR(lost_calls, keep_their_order_on_connections_of_their_own, const char* options, "",
             "max_exclusive_connections=1") {
    deployment servers{one_server};
    server& only = servers.primary();
    only.set_round_trip(100ms);
    async_client c{servers.settings(options)};
    call(c, set("k", "")).value();
    std::vector<pending<result<std::int64_t>>> calls;
    for (const char* const text : {"a", "b", "c"}) calls.push_back(start(c, append("k", text).repeatable()));
    pass(10ms);
    only.connections.close();
    pass_until("the next connection", [&] { return only.count_of("PING") != 0; });
    pass(70ms);
    only.connections.close();
    pass(200ms);
    call(c, append("k", "d")).value();
    for (const auto& each : calls) EXPECT_EQ(ending_of(each.get()), "ok");
    EXPECT_EQ(only.value_of("k"), "abcd");
    EXPECT_GE(only.count_of("PING"), 4) << "each was sent apart";
}

struct a_replaced_primary {};

// The client would have to reach the former primary to end its connection there.
SCENARIO(a_replaced_primary, does_not_hold_up_the_repeat_of_a_call_without_keys) {
    deployment servers{three_sentinels};
    async_client c{servers.settings()};
    call(c, set("k", "1")).value();
    servers.primary().stop();
    const auto message = start(c, publish("news", "text").repeatable());
    pass(100ms);
    servers.replica().take_over();
    for (scripted_sentinel& each : servers.sentinels()) each.name(servers.replica());
    EXPECT_EQ(ending_of(message.get()), "ok");
    EXPECT_EQ(servers.replica().count_of("PUBLISH"), 1);
}

// Writes wait at the server while it closes their connections.
struct closed_connections {
    closed_connections() { call(c, get("k")).value(); }

    void close_connection() {
        pass(300ms);
        servers.primary().connections.close();
        pass(1ms);
    }

    deployment servers{one_server};
    async_client c{servers.settings()};
};

// One such connection is enough for the large write. The small one is repeated on the shared connection.
SCENARIO(closed_connections, let_a_large_write_wait_for_the_reply_to_an_earlier_one) {
    servers.primary().pause_writes(1s);
    const auto small = start(c, set("k", "1").repeatable());
    const auto large = start(c, set("k", std::string(std::size_t{1} << 20U, 'x')).repeatable());
    close_connection();
    EXPECT_EQ(ending_of(small.get()), "ok");
    EXPECT_EQ(ending_of(large.get()), "ok");
    EXPECT_GT(large.took(), small.took());
    EXPECT_EQ(servers.primary().value_of("k").size(), std::size_t{1} << 20U);
}

SCENARIO(closed_connections, let_no_write_pass_a_call_that_waits_for_an_exclusive_connection) {
    async_client narrow{servers.settings("max_exclusive_connections=1")};
    call(narrow, get("k")).value();
    servers.primary().pause_writes(1s);
    const auto other = start(narrow, set("other", "1").repeatable());
    const auto first = start(narrow, set("k", "1").repeatable());
    close_connection();
    close_connection();
    const auto second = start(narrow, set("k", "2").repeatable());
    for (const auto* write : {&other, &first, &second}) EXPECT_EQ(ending_of(write->get()), "ok");
    EXPECT_EQ(servers.primary().value_of("k"), "2");
}

// The server gets the calls only after some of them have timed out.
struct a_refused_write {
    a_refused_write() {
        call(c, append("k", "0").exactly_once()).value();
        call(c, get("k")).value();
        servers.primary().connections.hold_packets();
    }

    void release_calls() {
        pass(300ms);
        servers.primary().connections.release_packets();
    }

    deployment servers{one_server};
    async_client c{servers.settings()};
};

// The first write arrives too late to run, so the second one is out of order, and so is the third.
SCENARIO(a_refused_write, is_sent_again_if_the_later_write_that_timed_out_has_a_record) {
    const auto earlier = start(c, append("k", "a").exactly_once().within(20ms));
    const auto refused = start(c, append("k", "b").exactly_once());
    const auto later = start(c, append("k", "c").exactly_once().within(280ms));
    release_calls();
    EXPECT_EQ(ending_of(earlier.get()), "timed_out, may have run");
    EXPECT_EQ(ending_of(refused.get()), "ok");
    EXPECT_EQ(ending_of(later.get()), "timed_out, may have run");
    EXPECT_EQ(servers.primary().value_of("k"), "0b");
}

SCENARIO(a_refused_write, fails_if_the_later_write_that_timed_out_has_no_record) {
    servers.primary().node().scripts.clear();
    const auto refused = start(c, append("k", "b").exactly_once());
    const auto later = start(c, append("k", "c").within(20ms));
    release_calls();
    EXPECT_EQ(ending_of(refused.get()), "server_error, not run");
    EXPECT_EQ(ending_of(later.get()), "timed_out, may have run");
    EXPECT_EQ(servers.primary().value_of("k"), "0c");
}

SCENARIO(a_refused_write, is_sent_again_if_only_an_earlier_write_for_its_key_has_timed_out) {
    servers.primary().node().scripts.clear();
    const auto earlier = start(c, append("k", "a").within(20ms));
    const auto refused = start(c, append("k", "b").exactly_once());
    const auto later = start(c, append("other", "c").within(20ms));
    release_calls();
    EXPECT_EQ(ending_of(earlier.get()), "timed_out, may have run");
    EXPECT_EQ(ending_of(refused.get()), "ok");
    EXPECT_EQ(ending_of(later.get()), "timed_out, may have run");
    EXPECT_EQ(servers.primary().value_of("k"), "0ab");
}

SCENARIO(a_refused_write, does_not_let_a_read_of_its_slot_see_a_later_write_that_timed_out) {
    servers.primary().node().scripts.clear();
    const auto refused = start(c, append("k", "b").exactly_once());
    const auto read = start(c, get("{k}2"));
    const auto later = start(c, append("{k}2", "c").within(20ms));
    release_calls();
    EXPECT_EQ(ending_of(refused.get()), "ok");
    EXPECT_EQ(read.get().value(), std::nullopt);
    EXPECT_EQ(ending_of(later.get()), "timed_out, may have run");
    EXPECT_EQ(servers.primary().value_of("{k}2"), "c");
}

struct a_pipeline_apart {
    deployment servers{one_server};
};

// The first command fails while the others are between their lost connection and their retry.
SCENARIO(a_pipeline_apart, gives_back_the_connection_of_its_retry) {
    async_client c{servers.settings("max_exclusive_connections=1")};
    servers.primary().run({"RPUSH", "jobs", "job"});
    servers.primary().crash();
    pipeline all;
    all.apart();
    all.add(get("k").retry(retry_on::nothing));
    all.add(incr("k"));
    all.add(raw("BLPOP", "jobs", "1"));
    const auto replies = start(c, all);
    pass(100ms);
    servers.primary().restart();
    EXPECT_TRUE(replies.get().failed(0));
    EXPECT_FALSE(replies.get().failed(1));
    EXPECT_FALSE(replies.get().failed(2));
    EXPECT_EQ(ending_of(call(c, incr("k").apart())), "ok");
}

// The first write brings the script to the new connection. The server loses it before the second one.
struct a_repeated_write {
    a_repeated_write() {
        call(c, append("k", "0")).value();
        call(c, incr("other")).value();  // Now the client knows that its record can be in any slot.
        call(c, get("k")).value();
        servers.world().on_answer = [this](const simulation::call& answered, std::string_view /*reply*/) {
            if (answered.word(0) == "EVAL" && !std::exchange(is_lost, true)) only.node().scripts.clear();
        };
    }
    // Its options keep it from sharing a script call with the second.
    pending_number start_first() { return start(c, append("k", "a").within(1min)); }

    deployment servers{one_server};
    server& only = servers.primary();
    async_client c{servers.settings("repeat=exactly_once")};
    bool is_lost = false;
};

SCENARIO_FOR(a_repeated_write, whose_script_is_lost_runs_before_a_later_read, bool has_arrived, false, true) {
    has_arrived ? only.connections.lose_next_reply() : only.connections.drop_packets();
    const auto first = start_first();
    const auto second = start(c, append("k", "b"));
    EXPECT_EQ(call(c, get("k")).value(), "0ab");
    EXPECT_EQ(first.get().value(), 2);
    EXPECT_EQ(second.get().value(), 3);
}

SCENARIO(a_repeated_write, whose_script_is_lost_does_not_run_after_a_later_write_without_a_record) {
    only.connections.drop_packets();
    const auto first = start_first();
    const auto second = start(c, append("k", "b"));
    pass(10ms);
    c.disconnect();
    call(c, append("k", "c").repeatable()).value();
    EXPECT_EQ(ending_of(first.get()), "ok");
    EXPECT_EQ(ending_of(second.get()), "server_error, may have run");
    EXPECT_EQ(only.value_of("k"), "0ac");
}

// The replies to the repeats arrive late, so that later calls can time out before the client reads the refusal.
struct a_refused_repeat : a_repeated_write {
    auto start_repeat(bool has_run) {
        only.set_round_trip(100ms);
        if (!has_run) only.connections.drop_packets();
        std::ignore = start_first();
        auto repeated = start(c, append("k", "b"));
        pass(75ms);
        c.disconnect();
        pass_until("the script is lost", [this] { return is_lost; });
        only.connections.hold_packets();
        return repeated;
    }

    void release_replies() {
        pass(200ms);
        only.connections.release_packets();
    }
};

SCENARIO_FOR(a_refused_repeat, gets_the_result_of_its_first_attempt_after_a_later_write, bool times_out, false, true) {
    const auto repeated = start_repeat(true);
    const auto later = start(c, append("k", "c").repeatable().within(times_out ? 100ms : 2000ms));
    release_replies();
    EXPECT_EQ(repeated.get().value(), 3);
    EXPECT_EQ(ending_of(later.get()), times_out ? "timed_out, may have run" : "ok");
    EXPECT_EQ(only.value_of("k"), "0abc");
}

SCENARIO(a_refused_repeat, runs_although_a_later_write_with_a_record_has_timed_out) {
    const auto repeated = start_repeat(false);
    const auto given_up = start(c, append("k", "c").within(100ms));
    const auto read = start(c, get("k"));
    release_replies();
    EXPECT_EQ(repeated.get().value(), 3);
    EXPECT_EQ(ending_of(given_up.get()), "timed_out, may have run");
    EXPECT_EQ(read.get().value(), "0ab");
}

SCENARIO(a_refused_repeat, does_not_run_after_a_write_that_follows_one_that_has_timed_out) {
    const auto repeated = start_repeat(false);
    const auto given_up = start(c, append("k", "c").within(100ms));
    const auto later = start(c, append("k", "d").repeatable());
    release_replies();
    EXPECT_EQ(ending_of(repeated.get()), "server_error, may have run");
    EXPECT_EQ(ending_of(given_up.get()), "timed_out, may have run");
    EXPECT_EQ(later.get().value(), 3);
    EXPECT_EQ(only.value_of("k"), "0ad");
}

SCENARIO_FOR(a_refused_repeat, fails_a_read_between_it_and_a_write_that_has_timed_out, bool has_run, false, true) {
    const auto scripts = only.node().scripts;
    const auto repeated = start_repeat(has_run);
    only.node().scripts = scripts;  // as by another client
    const auto read = start(c, get("k"));
    const auto given_up = start(c, append("k", "c").within(100ms));
    release_replies();
    EXPECT_EQ(ending_of(repeated.get()), has_run ? "ok" : "server_error, may have run");
    EXPECT_EQ(ending_of(read.get()), "connection_lost, may have run");  // the first attempt may have run after it
    EXPECT_EQ(ending_of(given_up.get()), "timed_out, may have run");
    EXPECT_EQ(only.value_of("k"), has_run ? "0abc" : "0a");
}

struct a_reading_transaction {
    a_reading_transaction() { reads.add(get("k")); }

    deployment servers{one_server_with_replica};
    transaction reads;
};

SCENARIO_FOR(a_reading_transaction, is_repeated_in_resp2, const char* other_key, "k", "of another slot") {
    async_client c{servers.settings("protocol=2")};
    reads.add(get(other_key));
    call(c, reads).value();
    servers.primary().connections.drop_packets();
    const auto again = start(c, reads);
    pass(10ms);
    c.disconnect();
    EXPECT_EQ(ending_of(again.get()), "ok");
}

SCENARIO_FOR(a_reading_transaction, is_repeated_if_its_confirmation_is_lost, client_kind kind, synchronous,
             asynchronous) {
    either_client c{kind, servers.settings()};
    servers.replica().stall_replication();
    call(c, set("k", "1")).value();
    reads.confirmed_by(1);
    const auto waiting = start(c, reads);
    pass(100ms);
    ASSERT_FALSE(waiting.has_ended());
    servers.primary().connections.close();
    pass(100ms);
    EXPECT_FALSE(waiting.has_ended());
    servers.replica().resume_replication();
    EXPECT_EQ(ending_of(waiting.get()), "ok");
}

SCENARIO(a_reading_transaction, does_not_see_a_later_write_when_its_confirmation_is_lost) {
    async_client c{servers.settings()};
    servers.replica().stall_replication();
    call(c, set("k", "1")).value();
    reads.confirmed_by(1);
    const auto waiting = start(c, reads);
    pass(100ms);
    call(c, set("k", "2")).value();
    servers.primary().connections.close();
    servers.replica().resume_replication();
    EXPECT_EQ(ending_of(waiting.get()), "connection_lost, has run");
}

struct a_restarted_machine {};

SCENARIO_FOR(a_restarted_machine, fails_no_read_for_its_idle_connections, client_kind kind, synchronous, asynchronous) {
    deployment servers{one_server};
    either_client c{kind, servers.settings()};
    call(c, get("k")).value();
    std::vector<pending<result<value>>> pops;
    for (int i = 0; i < 6; ++i) pops.push_back(start(c, raw("BLPOP", "jobs", "0.1")));
    for (const auto& each : pops) each.get().value();
    servers.primary().connections.reset_at_next_use();
    pipeline reads;
    const auto read = reads.add(get("k"));
    reads.apart();
    EXPECT_EQ(ending_of(call(c, reads)[read]), "ok");
}

SCENARIO(a_restarted_machine, fails_no_watch_that_begins_a_session) {
    deployment servers{one_server};
    client c{servers.settings()};
    c.new_session().execute(get("k"));
    servers.primary().connections.reset_at_next_use();
    session own = c.new_session();
    EXPECT_EQ(ending_of(own.try_execute(raw("WATCH", "k"))), "ok");
    servers.primary().run({"SET", "k", "changed"});
    transaction writes;
    writes.add(set("k", "own"));
    EXPECT_EQ(ending_of(own.try_execute(writes)), "transaction_conflict, not run");
}

// A new connection would not watch the first key.
SCENARIO(a_restarted_machine, fails_a_later_watch_of_a_session) {
    deployment servers{one_server};
    client c{servers.settings()};
    session own = c.new_session();
    own.execute(raw("WATCH", "k"));
    servers.primary().connections.reset_at_next_use();
    EXPECT_EQ(ending_of(own.try_execute(raw("WATCH", "other"))), "connection_lost, may have run");
    EXPECT_EQ(ending_of(own.try_execute(get("k"))), "connection_lost, not run");
}

SCENARIO(a_reading_transaction, runs_again_behind_a_lost_script) {
    async_client c{servers.settings()};
    call(c, incr("k").exactly_once()).value();
    call(c, get("k")).value();
    servers.primary().node().scripts.clear();
    const auto counted = start(c, incr("k").exactly_once());
    EXPECT_EQ(ending_of(call(c, reads)), "ok");
    EXPECT_EQ(counted.get().value(), 2);
    EXPECT_EQ(servers.primary().count_of("EXEC"), 2);
}

struct a_read_from_a_replica {};

SCENARIO(a_read_from_a_replica, is_repeated_at_the_primary_although_a_write_for_another_slot_has_timed_out) {
    deployment servers{one_server};
    async_client c{servers.settings()};
    call(c, get("a")).value();
    servers.primary().connections.drop_packets();
    pipeline all;
    const auto read = all.add(get("a").at_most_stale(1s));
    all.add(incr("b").within(100ms));
    EXPECT_EQ(ending_of(call(c, all)[read]), "ok");
}

SCENARIO(a_read_from_a_replica, is_repeated_although_a_later_write_of_its_pipeline_has_timed_out) {
    deployment servers{three_shards};
    async_cluster c{servers.settings("read_from=prefer_replica")};
    call(c, set("b", "0")).value();
    pass_until("a read at the replica", [&] { return call(c, get("b")) && servers.replica().count_of("GET") != 0; });
    servers.replica().connections.hold_packets();
    servers.primary().connections.hold_packets();
    pipeline all;
    const auto read = all.add(get("b"));
    all.add(set("b", "1").within(10ms));
    const auto ended = start(c, all);
    pass(50ms);
    c.disconnect();
    EXPECT_EQ(ending_of(ended.get()[read]), "ok");
}

}  // namespace
}  // namespace valkeyxx::scenarios::repeat_test
