// Separate calls that share a script call and a record, while time passes and servers fail.
#include <deque>
#include <string>

#include "scenarios/support/scenario.hpp"

namespace valkeyxx::scenarios::shared_call_test {
namespace {

struct shared_call {
    static constexpr auto store = "repeat=exactly_once&confirmed_by=1&command_timeout=2s";

    // Starts two INCRs in one turn. The second one is called a second later, so it has a later deadline.
    static void start_apart_in_time(async_client& c, const pending_number& early, const pending_number& late) {
        const pending_text started;
        c.execute(get("{b}"), [&](const result<std::optional<std::string>>& reply) {
            c.execute(incr("{b}early"), early.callback());
            pass(1s);
            c.execute(incr("{b}late"), late.callback());
            started.callback()(reply);
        });
        started.get().value();
    }
};

SCENARIO_FOR(shared_call, late_attempt_runs_only_the_write_whose_deadline_has_not_passed, const layout& kind,
             one_server_with_replica, three_shards) {
    deployment servers{kind};
    async_client c{servers.settings(store)};
    call(c, incr("{b}")).value();
    servers.primary().pause_writes(2500ms);
    const pending_number early;
    const pending_number late;
    start_apart_in_time(c, early, late);

    EXPECT_EQ(ending_of(early.get()), "timed_out, may have run");
    EXPECT_EQ(late.get().value(), 1);
    EXPECT_EQ(servers.primary().value_of("{b}early"), "");
}

SCENARIO(shared_call, each_write_waits_for_the_replica_until_its_own_deadline) {
    deployment servers{one_server_with_replica};
    async_client c{servers.settings(store)};
    call(c, incr("{b}")).value();
    servers.primary().forget_commands();
    servers.replica().stall_replication();
    const pending_number early;
    const pending_number late;
    start_apart_in_time(c, early, late);

    EXPECT_EQ(ending_of(early.get()), "timed_out, has run");
    EXPECT_NE(early.get().error().text().find("0 of 1 replicas"), std::string::npos);
    pass(500ms);
    EXPECT_FALSE(late.has_ended());
    servers.replica().resume_replication();
    EXPECT_EQ(late.get().value(), 1);
    EXPECT_EQ(servers.count_of("EVALSHA"), 1);
}

SCENARIO(shared_call, write_that_has_timed_out_is_not_run_at_the_next_primary) {
    deployment servers{three_shards};
    async_client c{servers.settings(store)};
    call(c, incr("{b}")).value();
    servers.replica().stall_replication();
    const pending_number early;
    const pending_number late;
    start_apart_in_time(c, early, late);

    EXPECT_EQ(ending_of(early.get()), "timed_out, has run");
    servers.replica().take_over();
    EXPECT_EQ(late.get().value(), 1);
    EXPECT_EQ(servers.replica().value_of("{b}early"), "");
    EXPECT_EQ(servers.replica().value_of("{b}late"), "1");
}

SCENARIO_FOR(shared_call, writes_keep_their_order_after_a_refusal, bool is_moving, false, true) {
    deployment servers{three_shards};
    async_client c{servers.settings("repeat=exactly_once&confirmed_by=1&command_timeout=30s")};
    call(c, set("b", "old")).value();
    if (!is_moving) servers.primary().node().scripts.clear();
    for (const auto chunk : servers.primary().node().word().chunks)
        ASSERT_TRUE(!is_moving || servers.world().nodes.migrate(chunk, servers.primary(1).node().index(), 200ms, true));

    std::deque<pending<result<bool>>> writes;
    std::deque<pending_text> reads;
    for (int i = 0; i < 9; ++i) {
        writes.push_back(start(c, set("b", std::to_string(i))));
        if (i % 3 == 2) reads.push_back(start(c, get("b")));
    }
    for (const auto& write : writes) EXPECT_EQ(ending_of(write.get()), "ok");
    EXPECT_EQ(call(c, get("b")).value(), "8");
    for (std::size_t i = 0; i < reads.size(); ++i) EXPECT_EQ(reads[i].get().value(), std::to_string(3 * i + 2));
}

SCENARIO_FOR(shared_call, pipeline_for_several_slots_keeps_its_order_with_later_calls, int fault, 0, 1, 2) {
    deployment servers{fault == 0 ? three_sentinels : one_server_with_replica};
    async_client c{servers.settings(store)};
    if (fault != 0) call(c, incr("first")).value();
    servers.primary().forget_commands();
    if (fault == 1) servers.primary().node().scripts.clear();
    if (fault == 2) servers.primary().connections.lose_next_reply();
    pipeline all;
    all.add(set("a", "1"));
    all.add(set("b", "1"));
    all.add(get("b"));
    for (int i = 0; i < 10; ++i) all.add(set("other" + std::to_string(i), "1"));  // more than there are later calls
    all.add(set("c", "1"));
    const auto replies = start(c, all);
    const auto read = start(c, get("c"));
    const auto with_record = start(c, set("a", "2"));
    const auto without = start(c, set("b", "2").repeatable());

    for (std::size_t i = 0; i < all.size(); ++i) EXPECT_FALSE(replies.get().failed(i)) << i;
    EXPECT_EQ(replies.get().get<std::string>(2).value(), "1");
    EXPECT_EQ(read.get().value(), "1");
    EXPECT_EQ(ending_of(with_record.get()) + ending_of(without.get()), "okok");
    EXPECT_EQ(servers.primary().value_of("a") + servers.primary().value_of("b"), "22");
    if (fault == 0) {
        EXPECT_EQ(servers.count_of("EVAL") + servers.count_of("EVALSHA"), 2);
    }
}

// The last write of the pipeline waits for the one without a record, and that one for the first.
SCENARIO(shared_call, read_follows_a_write_that_waits_behind_a_pipeline) {
    deployment servers{one_server_with_replica};
    async_client c{servers.settings(store)};
    call(c, incr("{b}")).value();
    pipeline all;
    all.add(incr("{b}first"));
    all.add(set("{b}second", "1").repeatable());
    all.add(incr("{b}"));
    const auto replies = start(c, all);
    const auto write = start(c, incr("{b}"));
    EXPECT_EQ(call(c, get("{b}")).value(), "3");
    EXPECT_EQ(write.get().value(), 3);
    EXPECT_FALSE(replies.get().failed(2));
}

SCENARIO(shared_call, each_write_counts_towards_the_limit_of_its_shard) {
    deployment servers{three_shards};
    async_client c{servers.settings(std::string{store} + "&max_in_flight_per_shard=100")};
    call(c, incr("b")).value();
    servers.primary().stop();
    std::deque<pending_number> all;
    for (int i = 0; i < 150; ++i) all.push_back(start(c, incr("b")));
    const auto is_refused = [](const pending_number& p) { return p.get().error() == errc::queue_full; };
    EXPECT_EQ(std::ranges::count_if(all, is_refused), 50);
}

SCENARIO(shared_call, close_ends_writes_that_were_not_sent) {
    deployment servers{one_server_with_replica};
    async_client c{servers.settings(store)};
    call(c, incr("b")).value();
    const auto first = start(c, incr("b"));
    const auto second = start(c, incr("b"));
    c.close();
    EXPECT_EQ(ending_of(first.get()), "client_closed, not run");
    EXPECT_EQ(ending_of(second.get()), "client_closed, not run");
    EXPECT_EQ(c.statistics().under_way, 0U);
}

struct without_replicas {
    without_replicas() {
        for (int i = 0; i < 2; ++i) call(c, incr("first")).value();
        only.forget_commands();
    }

    deployment servers{one_server};
    server& only = servers.primary();
    async_client c{servers.settings("repeat=exactly_once&command_timeout=30s")};
};

SCENARIO(without_replicas, writes_that_share_a_call_count_once_if_its_reply_is_lost) {
    only.connections.lose_next_reply();
    std::deque<pending_number> all;
    for (const char* const key : {"a", "b", "c"}) all.push_back(start(c, incr(key)));
    for (const pending_number& each : all) EXPECT_EQ(each.get().value(), 1);
    EXPECT_EQ(c.statistics().found_done, 3U);
    EXPECT_EQ(only.count_of("EVAL") + only.count_of("EVALSHA"), 2);
}

SCENARIO(without_replicas, write_that_overtakes_a_lost_script_fails_only_the_call_for_its_key) {
    only.node().scripts.clear();
    const auto overtaken = start(c, append("a", "1"));
    const auto other = start(c, append("b", "1"));
    const auto later = start(c, set("a", "2").repeatable());
    const auto next = start(c, append("b", "2"));
    const auto beside_it = start(c, append("c", "1"));
    const auto read = start(c, get("b"));
    EXPECT_EQ(ending_of(overtaken.get()), "server_error, not run");
    EXPECT_EQ(other.get().value(), 1);
    EXPECT_EQ(ending_of(later.get()), "ok");
    EXPECT_EQ(next.get().value(), 2);
    EXPECT_EQ(beside_it.get().value(), 1);
    EXPECT_EQ(read.get().value(), "12");
    EXPECT_EQ(only.value_of("a"), "2");
}

SCENARIO(without_replicas, writes_without_a_record_do_not_wait_for_shared_calls) {
    only.set_round_trip(100ms);
    for (int i = 0; i < 20; ++i) {
        start(c, append("a", "1"));
        start(c, append("b", "1"));
        start(c, set("a", "2").repeatable());
    }
    const auto last = start(c, get("a"));
    EXPECT_EQ(last.get().value(), "2");
    EXPECT_LT(last.took(), 200ms);
    EXPECT_EQ(only.count_of("EVALSHA"), 20);
}

// They wait for the first reply, which shows that the server takes a record in another slot than the keys.
SCENARIO(without_replicas, first_burst_of_a_client_does_not_take_a_round_trip_for_each_write) {
    only.set_round_trip(100ms);
    async_client fresh{servers.settings("repeat=exactly_once&command_timeout=30s")};
    call(fresh, get("a")).value();
    for (int i = 0; i < 50; ++i) {
        start(fresh, append("a", "1"));
        start(fresh, set("a", std::to_string(i)).repeatable());
    }
    const auto last = start(fresh, get("a"));
    EXPECT_EQ(last.get().value(), "49");
    EXPECT_LT(last.took(), 400ms);
}

}  // namespace
}  // namespace valkeyxx::scenarios::shared_call_test
