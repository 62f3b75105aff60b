// Corners of the promise that the writes for a key are linearizable. `valkeyxx_simulation --store` has the random runs.
#include "scenarios/support/scenario.hpp"

#include <valkeyxx/outcome.hpp>

namespace valkeyxx::scenarios::store_test {
namespace {

struct store {
    static constexpr auto both = "repeat=exactly_once&confirmed_by=1&command_timeout=30s";
};

SCENARIO(store, cached_read_sees_a_confirmed_write_that_began_before_it) {
    deployment servers{one_server_with_replica};
    servers.primary().run({"SET", "k", "old"});
    async_client c{servers.settings("cache=yes&confirmed_by=1")};
    const auto read = get("k").cached(30s);
    const pending_text second;
    c.execute(read, [&](const result<std::optional<std::string>>& /*first*/) { c.execute(read, second.callback()); });
    EXPECT_EQ(ending_of(call(c, set("k", "new"))), "ok");
    const auto found = second.get().value();
    EXPECT_EQ(found, "new");
}

// The ages of the connections hardly differ, so only the run ID tells them apart.
SCENARIO(store, write_is_repeated_although_a_restarted_server_uses_the_id_of_its_connection_again) {
    deployment servers{one_server_with_replica};
    async_client c{servers.settings(both)};
    servers.replica().stall_replication();
    const auto counted = start(c, incr("n"));
    pass(100ms);
    servers.primary().connections.drop_packets();
    servers.primary().crash();
    servers.primary().restart();
    servers.replica().resume_replication();
    EXPECT_EQ(ending_of(counted.get()), "ok");
    EXPECT_EQ(servers.primary().value_of("n"), "1");
}

SCENARIO(store, lost_script_fails_no_call_for_the_sake_of_another_key) {
    deployment servers{one_server};
    async_client c{servers.settings()};
    call(c, incr("{user}hits").exactly_once()).value();
    servers.primary().node().scripts.clear();
    const auto counted = start(c, incr("{user}hits").exactly_once());
    call(c, set("{user}seen", "1")).value();
    const std::string ending = ending_of(counted.get());
    EXPECT_EQ(ending, "ok");
}

SCENARIO(store, exactly_once_set_does_not_run_after_a_later_write_while_its_script_is_lost) {
    deployment servers{one_server};
    async_client c{servers.settings()};
    call(c, set("k", "0").exactly_once()).value();
    servers.primary().node().scripts.clear();
    const auto first = start(c, set("k", "1").exactly_once());
    call(c, set("k", "2")).value();
    EXPECT_EQ(ending_of(first.get()), "server_error, not run");
    EXPECT_EQ(servers.primary().value_of("k"), "2");
}

SCENARIO(store, many_writes_with_and_without_records_keep_their_order) {
    deployment servers{one_server_with_replica};
    async_client c{servers.settings(both)};
    std::string expected;
    int failures = 0;
    for (int i = 0; i < 600; ++i) {
        const std::string text = std::to_string(i) + ';';
        const auto write = append(i % 7 == 0 ? "{k}other" : "k", text);
        if (i % 7 != 0) expected += text;
        c.execute(i % 2 == 0 ? write : write.repeatable(),
                  [&](const result<std::int64_t>& done) { failures += done ? 0 : 1; });
    }
    for (const char* const key : {"k", "{k}other"}) call(c, append(key, "")).value();
    EXPECT_EQ(failures, 0);
    EXPECT_EQ(servers.primary().value_of("k"), expected);
}

SCENARIO(store, pipeline_of_exactly_once_sets_survives_a_lost_reply) {
    deployment servers{one_server};
    client c{servers.settings()};
    c.connect();
    pipeline both;
    both.add(set("k", "1").exactly_once());
    both.add(set("k", "2").exactly_once());
    servers.primary().connections.reset_at_next_use();
    const auto replies = c.execute(both);
    const std::string ending = replies.failed(1) ? ending_of(replies.failure(1)) : "ok";
    EXPECT_EQ(ending, "ok");
}

SCENARIO(store, write_that_a_failover_has_lost_runs_again_before_a_later_one) {
    deployment servers{three_shards};
    async_cluster c{servers.settings(both)};
    call(c, raw("HSET", "b", "state", "new")).value();
    servers.replica().stall_replication();
    const auto created = start(c, raw("HSET", "b", "state", "created"));
    pass(400ms);
    servers.primary().pause_writes(1500ms);
    const auto paid = start(c, raw("HSET", "b", "state", "paid"));
    pass(100ms);
    servers.replica().take_over();
    EXPECT_EQ(ending_of(created.get()), "ok");
    EXPECT_EQ(ending_of(paid.get()), "ok");
    EXPECT_EQ(servers.replica().value_of("b"), "state=paid;");
}

// The record with the name exists already, so it says nothing about the write before it.
SCENARIO(store, write_follows_the_one_before_a_named_write_that_was_done_earlier) {
    deployment servers{one_server};
    async_client c{servers.settings("repeat=exactly_once")};
    const auto named = append("k", "n").exactly_once("order 1", 1h);
    call(c, named).value();
    for (int round = 0; round < 40; ++round) {  // Some of these meet a lost script.
        const auto first = start(c, append("k", "a"));
        const auto again = start(c, named);
        call(c, append("k", "b")).value();
        first.get().value();
        again.get().value();
        ASSERT_TRUE(servers.primary().value_of("k").ends_with("ab"));
    }
}

SCENARIO(store, set_does_not_run_again_after_the_write_of_another_client) {
    deployment servers{{.shards = 3, .replicas = 2}};
    const config settings = servers.settings("repeat=exactly_once&confirmed_by=2&command_timeout=30s");
    async_cluster one{settings};
    async_cluster other{settings};
    call(one, set("b", "0")).value();
    servers.replica(0, 1).stall_replication();
    const auto first = start(one, set("b", "100"));
    pass(300ms);
    const auto second = start(other, incrby("b", 5));
    pass(300ms);
    servers.replica().take_over();
    servers.replica(0, 1).resume_replication();
    EXPECT_EQ(ending_of(first.get()), "ok");
    EXPECT_EQ(second.get().value(), 105);
    EXPECT_EQ(servers.replica().value_of("b"), "105");
}

SCENARIO_FOR(store, write_that_was_lost_before_a_failback_runs_again_or_fails, const char* options, store::both,
             "confirmed_by=1&command_timeout=30s") {
    deployment servers{three_shards};
    async_cluster c{servers.settings(options)};
    call(c, incr("{b}other")).value();
    servers.replica().stall_replication();
    const auto counted = start(c, incr("b"));
    pass(100ms);
    servers.primary().connections.hold_packets();
    pass(200ms);
    servers.world().computer.freeze(6s);
    servers.world().time.after(100ms, [&] { servers.replica().take_over(); });
    servers.world().time.after(2s, [&] {
        for (int i = 0; i < 20; ++i) servers.replica().run({"INCR", "{b}other"});
    });
    servers.world().time.after(4s, [&] { servers.world().nodes.promote(servers.primary().node(), true); });
    servers.world().time.after(5s, [&] {
        servers.replica().resume_replication();
        servers.primary().connections.release_packets();
    });
    // With a record, it runs again.
    const bool has_record = std::string_view{options} == both;
    const auto& ended = counted.get();
    EXPECT_EQ(ended.has_value(), has_record);
    EXPECT_TRUE(ended || ended.error().may_have_run());
    EXPECT_EQ(servers.primary().value_of("b"), has_record ? "1" : "");
}

SCENARIO(store, reply_that_rests_on_the_write_of_another_client_waits_for_the_replica) {
    deployment servers{one_server_with_replica};
    client c{servers.settings("confirmed_by=1&command_timeout=2s")};
    client other{servers.settings()};
    c.execute(set("ready", "1"));
    servers.replica().stall_replication();
    other.execute(raw("SADD", "k", "a").exactly_once("order 1", 1h));
    transaction again;
    again.add(raw("SADD", "k", "a"));
    session own = c.new_session();
    const auto outcome = find_outcome<std::int64_t>("order 1", "k");
    EXPECT_EQ(ending_of(c.try_execute(raw("SADD", "k", "a"))), "timed_out, has run");
    EXPECT_EQ(ending_of(own.try_execute(again)), "timed_out, has run");
    EXPECT_EQ(ending_of(c.try_execute(outcome)), "timed_out, has run");
    EXPECT_EQ(c.execute(find_outcome<std::int64_t>("order 2", "k")).has_value(), false);
    servers.replica().resume_replication();
    EXPECT_EQ(ending_of(c.try_execute(raw("SADD", "k", "a"))), "ok");
    EXPECT_TRUE(c.execute(outcome).has_value());
}

SCENARIO(store, set_without_confirmation_does_not_run_again_after_a_lost_reply) {
    deployment servers{one_server};
    async_client c{servers.settings("repeat=exactly_once")};
    call(c, set("k", "0")).value();
    call(c, get("k")).value();  // Now the question about the eviction policy has its reply, too.
    servers.primary().connections.lose_next_reply();
    const auto first = start(c, set("k", "open"));
    pass_until("the write", [&] { return servers.primary().value_of("k") == "open"; });
    servers.primary().run({"SET", "k", "paid"});
    EXPECT_EQ(ending_of(first.get()), "ok");
    EXPECT_EQ(servers.primary().value_of("k"), "paid");
}

SCENARIO(store, set_waits_for_the_replicas_that_must_acknowledge_unless_it_is_repeatable) {
    deployment servers{one_server_with_replica};
    client c{servers.settings("repeat=exactly_once&min_replicas_acknowledging=1&command_timeout=2s")};
    c.execute(set("k", "0"));
    servers.replica().stall_replication();
    EXPECT_EQ(ending_of(c.try_execute(set("other", "1").repeatable())), "ok");
    EXPECT_EQ(ending_of(c.try_execute(set("k", "1"))), "timed_out, has run");
    EXPECT_EQ(ending_of(std::get<0>(c.try_execute(set("k", "2"), get("k")))), "timed_out, has run");
}

SCENARIO_FOR(store, sets_wait_while_their_slot_moves_and_name_it_at_their_deadline, const char* options, store::both,
             "repeat=exactly_once&command_timeout=30s") {
    deployment servers{three_shards};
    async_cluster c{servers.settings(options)};
    servers.primary().run({"SET", "b", "old"});
    call(c, get("b")).value();
    const auto chunk = servers.world().keys.chunk_of(key_slot("b"));
    servers.primary().node().migrating[chunk] = servers.primary(1).node().index();
    const auto first = start(c, set("b", "1").within(2s));
    const auto behind = start(c, set("b", "2").within(1s));
    for (const auto* each : {&first, &behind}) {
        ASSERT_EQ(ending_of(each->get()), "timed_out, not run");
        const std::string text = each->get().error().text();
        EXPECT_NE(text.find("slot " + std::to_string(key_slot("b")) + " was open"), std::string::npos) << text;
        EXPECT_NE(text.find("repeatable()"), std::string::npos);
    }
    EXPECT_EQ(servers.primary().value_of("b"), "old");
    EXPECT_EQ(ending_of(call(c, set("b", "3").repeatable())), "ok");

    const auto waiting = start(c, set("b", "4"));
    pass(1s);
    EXPECT_FALSE(waiting.has_ended());
    servers.primary().node().migrating.erase(chunk);
    EXPECT_EQ(ending_of(waiting.get()), "ok");
    EXPECT_EQ(servers.primary().value_of("b"), "4");
}

enum class later_write : std::uint8_t { set, mset, append, transaction };

command<value> write_of_kind(later_write kind) {
    if (kind == later_write::set) return raw("SET", "b", "later");
    return kind == later_write::mset ? raw("MSET", "b", "later", "{b}old", "later") : raw("APPEND", "b", "later");
}

// The old primary has only one key of the MSET, and all keys of the later write.
SCENARIO_FOR(store, no_write_passes_an_mset_whose_keys_are_on_two_nodes, int which, 0, 1, 2, 3) {
    const auto kind = static_cast<later_write>(which);
    deployment servers{three_shards};
    async_cluster c{servers.settings(both)};
    call(c, raw("MSET", "b", "old", "{b}old", "old")).value();
    servers.primary().run({"SET", "{b}other", "old"});
    const auto chunk = servers.world().keys.chunk_of(key_slot("b"));
    ASSERT_TRUE(servers.world().nodes.migrate(chunk, servers.primary(1).node().index(), 200ms, true));

    const auto first = start(c, raw("MSET", "b", "first", "{b}new", "first"));
    EXPECT_EQ(ending_of(call(c, set("{b}other", "not delayed").repeatable())), "ok");
    EXPECT_FALSE(first.has_ended());
    if (kind == later_write::transaction) {
        transaction alone;
        alone.add(set("b", "later"));
        EXPECT_EQ(ending_of(call(c, alone)), "ok");
    } else {
        EXPECT_EQ(ending_of(call(c, write_of_kind(kind))), "ok");
    }
    EXPECT_EQ(ending_of(first.get()), "ok");
    EXPECT_EQ(call(c, get("b")).value(), kind == later_write::append ? "firstlater" : "later");
}

// The replicas of Valkey 8 know of a migration, so it goes on after a failover.
SCENARIO_FOR(store, mset_keeps_its_place_when_the_source_of_its_slot_fails_over, bool crashes, false, true) {
    deployment servers{{.shards = 3, .replicas = 2}};
    async_cluster c{servers.settings(both)};
    call(c, set("b", "old")).value();
    pass(100ms);
    const auto chunk = servers.world().keys.chunk_of(key_slot("b"));
    const int target = servers.primary(1).node().index();
    servers.primary().node().migrating[chunk] = target;
    const auto first = start(c, raw("MSET", "b", "first", "{b}new", "first"));
    const auto later = start(c, set("b", "later"));
    pass(100ms);
    EXPECT_FALSE(later.has_ended());

    if (crashes) servers.primary().crash();
    servers.replica().take_over();
    servers.replica().node().migrating[chunk] = target;
    pass(3s);
    EXPECT_NE(servers.replica().count_of("EVAL") + servers.replica().count_of("EVALSHA"), 0);
    EXPECT_FALSE(later.has_ended());

    servers.replica().node().migrating.erase(chunk);
    EXPECT_EQ(ending_of(first.get()), "ok");
    EXPECT_EQ(ending_of(later.get()), "ok");
    EXPECT_EQ(call(c, get("b")).value(), "later");
}

SCENARIO_FOR(store, msets_and_sets_that_start_together_keep_their_order_while_their_slot_moves, int step_ms, 1, 7, 50) {
    deployment servers{three_shards};
    async_cluster c{servers.settings(both)};
    call(c, set("b", "old")).value();
    const auto chunk = servers.world().keys.chunk_of(key_slot("b"));
    ASSERT_TRUE(servers.world().nodes.migrate(chunk, servers.primary(1).node().index(), step_ms * 1ms, true));
    for (int round = 0; round < 20; ++round) {
        std::vector<pending<result<value>>> calls;
        for (int i = 0; i < 50; ++i) {
            calls.push_back(start(c, raw("MSET", "b", "first", "{b}" + std::to_string(round), i)));
            calls.push_back(start(c, raw("SET", "b", i)));
        }
        for (const auto& each : calls) ASSERT_EQ(ending_of(each.get()), "ok");
        ASSERT_EQ(call(c, get("b")).value(), "49");
        ASSERT_EQ(call(c, get("{b}" + std::to_string(round))).value(), "49");
    }
}

// One at a time, they would need ten seconds.
SCENARIO(store, backlog_of_msets_goes_on_together_when_its_slot_has_moved) {
    deployment servers{three_shards};
    async_cluster c{servers.settings(both)};
    call(c, set("b", "old")).value();
    const auto chunk = servers.world().keys.chunk_of(key_slot("b"));
    ASSERT_TRUE(servers.world().nodes.migrate(chunk, servers.primary(1).node().index(), 200ms, true));
    std::vector<pending<result<value>>> calls;
    calls.reserve(10'000);
    for (int i = 0; i < 10'000; ++i) calls.push_back(start(c, raw("MSET", "b", i, "{b}new", i)));
    for (const auto& each : calls) ASSERT_EQ(ending_of(each.get()), "ok");
    EXPECT_LT(calls.back().took() - calls.front().took(), 1s);
    EXPECT_EQ(call(c, get("b")).value(), "9999");
}

SCENARIO(store, blocking_write_without_info_takes_an_element_only_if_wait_counts_for_that) {
    deployment servers{one_server_with_replica};
    servers.primary().node().forbidden = {"INFO"};
    async_client c{servers.settings("confirmed_by=1&command_timeout=2s")};
    const auto take = raw<std::optional<std::string>>("BLMOVE", "{q}jobs", "{q}taken", "LEFT", "RIGHT", 1);
    EXPECT_EQ(call(c, take).value(), std::nullopt);
    const auto waiting = start(c, take);
    pass(300ms);
    servers.primary().run({"RPUSH", "{q}jobs", "one"});
    EXPECT_EQ(waiting.get().value(), "one");
    const auto popped = start(c, raw<std::vector<std::string>>("BLPOP", "{q}taken", 1).confirmed_by(1));
    EXPECT_EQ(popped.get().value(), (std::vector<std::string>{"{q}taken", "one"}));

    servers.replica().stall_replication();
    const auto unconfirmed = start(c, take);
    pass(300ms);
    servers.primary().run({"RPUSH", "{q}jobs", "two"});
    EXPECT_EQ(ending_of(unconfirmed.get()), "timed_out, has run");
}

// The command waits for the node's first reply to INFO REPLICATION, which is that of a replica.
SCENARIO(store, confirmed_blocking_command_follows_the_redirect_of_a_former_primary) {
    deployment servers{three_shards};
    async_cluster c{servers.settings()};
    call(c, rpush("b", {"job"})).value();
    servers.replica().take_over();
    pass(200ms);
    const auto popped = start(c, raw<std::vector<std::string>>("BLPOP", "b", 1).confirmed_by(1));
    EXPECT_EQ(ending_of(popped.get()), "ok");
    EXPECT_LE(servers.primary().count_of("INFO REPLICATION"), 2);
}

// The connection knows the replication ID from before the failback. The first SET is no write that still needs it.
SCENARIO(store, write_behind_an_unconfirmed_one_is_confirmed_after_a_failback) {
    deployment servers{one_server_with_replica};
    client c{servers.settings()};
    c.execute(incr("n").apart().confirmed_by(1));
    for (server* const next : {&servers.replica(), &servers.primary()}) {
        next->take_over();
        pass(1s);
    }
    pipeline all;
    all.apart();
    all.add(set("k", "1"));
    all.add(incr("n").confirmed_by(1));
    const auto replies = c.execute(all);
    EXPECT_EQ(replies.failed(1) ? ending_of(replies.failure(1)) : "ok", "ok");
}

// The session gets the connection of the first write, which knows the replication ID from before the failback.
SCENARIO(store, exec_of_a_session_is_confirmed_after_a_failback) {
    deployment servers{one_server_with_replica};
    client c{servers.settings()};
    c.execute(incr("n").apart().confirmed_by(1));
    for (server* const next : {&servers.replica(), &servers.primary()}) {
        next->take_over();
        pass(1s);
    }
    servers.primary().set_round_trip(20ms);
    session own = c.new_session();
    own.execute(raw("MULTI"));
    own.execute(raw("INCR", "n"));
    EXPECT_EQ(ending_of(own.try_execute(raw("EXEC").confirmed_by(1))), "ok");
}

// The third server hears of the first takeover only from the former primary, and so claims no slots in the second.
SCENARIO(store, writes_wait_while_a_replica_is_left_as_a_primary_without_slots) {
    deployment servers{{.shards = 3, .replicas = 2}};
    simulation::cluster& nodes = servers.world().nodes;
    async_client c{servers.settings("repeat=exactly_once&confirmed_by=2&command_timeout=30s")};
    call(c, incr("b")).value();
    server& second = servers.replica(0, 0);
    server& third = servers.replica(0, 1);
    nodes.promote(second.node(), true);
    second.stop();
    pass(1s);
    third.take_over();
    second.resume();
    pass_until("the nodes to agree", [&] { return nodes.settled(); });
    EXPECT_EQ(ending_of(call(c, incr("b"))), "timed_out, has run");

    const auto waiting = start(c, incr("b"));
    pass(5s);
    EXPECT_TRUE(nodes.rejoin_empty_primaries());
    EXPECT_EQ(ending_of(waiting.get()), "ok");
    EXPECT_EQ(third.value_of("b"), "3");
    EXPECT_FALSE(nodes.rejoin_empty_primaries());
}

}  // namespace
}  // namespace valkeyxx::scenarios::store_test
