// Separate asynchronous calls for a key take effect in their order, as those of a pipeline do, or they fail.
#include <cstddef>
#include <deque>
#include <string>

#include "scenarios/support/scenario.hpp"

namespace valkeyxx::scenarios::one_order_test {
namespace {

struct one_order {
    static void refuse_writes(server& at, bool refuses) {
        at.node().trouble[static_cast<std::size_t>(simulation::fault::read_only)] = refuses ? 100 : 0;
    }
};

// The server refuses the first call, and runs the second, which is sent before the refusal arrives.
struct one_refusal {
    one_refusal() {
        call(c, set("b", "start")).value();
        servers.primary().set_round_trip(20ms);
        servers.primary().node().refuses = true;
    }
    void end_refusal() {
        pass(15ms);
        servers.primary().node().refuses = false;
    }

    deployment servers{three_shards};
    async_cluster c{servers.settings()};
};

SCENARIO(one_refusal, ends_a_write_that_a_later_one_has_passed) {
    const auto older = start(c, set("b", "old"));
    const auto other_key = start(c, set("{b}other", "1"));
    end_refusal();
    const auto newer = start(c, set("b", "new"));
    EXPECT_EQ(ending_of(newer.get()), "ok");
    ASSERT_FALSE(older.get().has_value());
    EXPECT_EQ(older.get().error().executed(), executed::no);
    EXPECT_EQ(ending_of(other_key.get()), "ok");
    EXPECT_EQ(servers.primary().value_of("b"), "new");
}

SCENARIO(one_refusal, ends_a_read_that_a_later_write_has_passed) {
    const auto read = start(c, get("b"));
    end_refusal();
    EXPECT_EQ(ending_of(call(c, set("b", "new"))), "ok");
    EXPECT_FALSE(read.get().has_value());
}

SCENARIO(one_refusal, lets_a_read_run_again_that_has_passed_a_write) {
    const auto write = start(c, set("b", "new"));
    end_refusal();
    EXPECT_EQ(call(c, get("b")).value(), "new");
    EXPECT_EQ(ending_of(write.get()), "ok");
}

SCENARIO_FOR(one_order, does_not_repeat_a_read_after_a_later_write, const char* options, "", "repeat=at_least_once",
             "repeat=exactly_once") {
    deployment servers{three_shards};
    async_cluster c{servers.settings(options)};
    call(c, set("b", "42")).value();
    servers.primary().set_round_trip(20ms);
    const auto before = start(c, get("b"));
    const auto other_key = start(c, get("{b}other"));
    const auto write = start(c, set("b", "0"));
    pass(15ms);
    servers.primary().connections.drop_packets();
    c.disconnect();
    EXPECT_EQ(ending_of(before.get()), "connection_lost, may have run");
    EXPECT_EQ(ending_of(other_key.get()), "ok");
    EXPECT_EQ(write.get().has_value(), *options != '\0');
}

SCENARIO(one_order, does_not_repeat_a_write_after_a_later_one_that_is_not_repeated) {
    deployment servers{one_server};
    async_client c{servers.settings()};
    call(c, set("k", "0")).value();
    servers.primary().connections.lose_next_reply();
    const auto first = start(c, set("k", "1").repeatable());
    const auto second = start(c, incr("k"));
    EXPECT_EQ(ending_of(first.get()), "connection_lost, may have run");
    EXPECT_EQ(ending_of(second.get()), "connection_lost, may have run");
    EXPECT_EQ(servers.count_of("SET"), 2);
}

SCENARIO(one_order, does_not_repeat_a_write_whose_successor_times_out_before_its_repeat) {
    deployment servers{one_server};
    async_client c{servers.settings()};
    call(c, set("k", "0")).value();
    servers.primary().connections.drop_packets();
    const auto first = start(c, set("k", "1").repeatable());
    const auto second = start(c, set("k", "2").repeatable().within(200ms));
    pass(10ms);
    servers.primary().crash();
    servers.primary().connections.close();
    EXPECT_FALSE(second.get().has_value());
    servers.primary().restart();
    ASSERT_FALSE(first.get().has_value());
    EXPECT_TRUE(first.get().error().may_have_run());
}

SCENARIO(one_order, lets_no_call_pass_a_pipeline_that_waits_for_the_topology) {
    deployment servers{three_shards};
    async_cluster c{servers.settings()};
    call(c, set("b", "0")).value();
    pass(5s);
    pipeline both;
    both.add(dbsize());
    both.add(incr("b"));
    const auto replies = start(c, both);
    EXPECT_EQ(call(c, get("b")).value(), "1");
    EXPECT_TRUE(replies.get().ok());
}

SCENARIO(one_order, lets_a_read_but_no_write_pass_a_read_that_has_got_tryagain) {
    deployment servers{three_shards};
    async_cluster c{servers.settings()};
    call(c, set("b", "old")).value();
    const auto chunk = servers.world().keys.chunk_of(key_slot("b"));
    servers.primary().node().migrating[chunk] = servers.primary(1).node().index();
    const auto split = start(c, mget("b", "{b}missing"));
    pass(10ms);
    EXPECT_LE(start(c, get("b")).took(), round_trip);
    const auto write = start(c, set("b", "new"));
    pass(1s);
    servers.primary().node().migrating.erase(chunk);
    EXPECT_EQ(split.get().value().front(), "old");
    EXPECT_EQ(ending_of(write.get()), "ok");
}

SCENARIO(one_order, lets_a_reading_transaction_pass_a_read_that_has_got_tryagain) {
    deployment servers{three_shards};
    async_cluster c{servers.settings()};
    call(c, set("b", "old")).value();
    const auto chunk = servers.world().keys.chunk_of(key_slot("b"));
    servers.primary().node().migrating[chunk] = servers.primary(1).node().index();
    transaction reads;
    reads.add(get("b"));
    const auto split = start(c, mget("b", "{b}missing"));
    EXPECT_EQ(ending_of(call(c, reads)), "ok");
    servers.primary().node().migrating.erase(chunk);
    EXPECT_EQ(ending_of(split.get()), "ok");
}

SCENARIO(one_refusal, lets_a_reading_transaction_run_again_that_has_passed_a_write) {
    transaction reads;
    const auto value = reads.add(get("b"));
    const auto write = start(c, set("b", "new"));
    end_refusal();
    EXPECT_EQ(call(c, reads).value()[value].value(), "new");
    EXPECT_EQ(ending_of(write.get()), "ok");
}

SCENARIO(one_order, sends_a_redirected_read_on_although_other_reads_of_its_key_are_always_open) {
    deployment servers{three_shards};
    async_cluster c{servers.settings()};
    call(c, get("b")).value();
    servers.primary().set_round_trip(20ms);
    const auto chunk = servers.world().keys.chunk_of(key_slot("b"));
    servers.primary().node().migrating[chunk] = servers.primary(1).node().index();
    servers.primary(1).node().importing[chunk] = servers.primary().node().index();
    std::deque<pending_text> reads;
    for (int i = 0; i < 200; ++i, pass(5ms)) reads.push_back(start(c, get("b")));
    for (const auto& read : reads) {
        ASSERT_EQ(ending_of(read.get()), "ok");
        ASSERT_LT(read.took(), 100ms);
    }
}

// The client cannot know that "b" is the key, and "c" only a value.
SCENARIO(one_order, holds_the_calls_for_each_argument_of_an_unknown_command_until_its_keys_are_known) {
    deployment servers{three_shards};
    async_cluster c{servers.settings()};
    for (const char* const key : {"a", "b", "c"}) call(c, get(key)).value();
    servers.primary().set_round_trip(100ms);
    const auto unknown = start(c, raw("SIM.APPEND", "b", "c"));
    const auto argument = start(c, set("c", "1"));
    EXPECT_LE(start(c, set("a", "1")).took(), round_trip);
    EXPECT_GE(argument.took(), 100ms);
    EXPECT_LT(argument.took(), unknown.took());
    EXPECT_EQ(ending_of(argument.get()) + ending_of(unknown.get()), "okok");
}

// The server runs the read of the group although it refuses the group's write.
SCENARIO(one_order, fails_the_read_of_a_refused_group_that_has_passed_a_write) {
    deployment servers{three_shards};
    async_cluster c{servers.settings()};
    call(c, set("b", "old").exactly_once()).value();
    refuse_writes(servers.primary(), true);
    const auto write = start(c, set("b", "new"));
    pipeline group;
    group.add(incr("{b}first").exactly_once().retry(retry_on::nothing));
    const auto read = group.add(get("b").retry(retry_on::nothing));
    group.add(incr("{b}last").exactly_once().retry(retry_on::nothing));
    const auto replies = start(c, group);
    pass(100ms);
    refuse_writes(servers.primary(), false);
    EXPECT_EQ(ending_of(write.get()), "ok");
    EXPECT_FALSE(replies.get()[read].has_value());
}

SCENARIO(one_order, lets_no_large_pipeline_pass_the_parts_of_a_call_that_waits_for_the_first_topology) {
    deployment servers{three_shards};
    async_cluster c{servers.settings("max_in_flight=32")};
    const auto split = start(c, across_slots(mget("b", "c")));
    pipeline large;
    for (int i = 0; i < 40; ++i) large.add(set("b", "new"));
    EXPECT_TRUE(call(c, large).ok());
    EXPECT_EQ(split.get().value().front(), std::nullopt);
}

SCENARIO(one_order, lets_reads_wait_behind_a_refused_write_without_sending_them_again_and_again) {
    deployment servers{three_shards};
    async_cluster c{servers.settings()};
    call(c, set("b", "old")).value();
    refuse_writes(servers.primary(), true);
    const auto write = start(c, set("b", "new"));
    pass(10ms);
    std::deque<pending_text> reads;
    for (int i = 0; i < 10'000; ++i) reads.push_back(start(c, get("b")));
    EXPECT_LE(start(c, get("{b}other")).took(), round_trip);
    pass(2s);
    refuse_writes(servers.primary(), false);
    EXPECT_EQ(ending_of(write.get()), "ok");
    for (const auto& read : reads) ASSERT_EQ(read.get().value(), "new");
    EXPECT_EQ(servers.count_of("GET b"), 10'000);
}

SCENARIO_FOR(one_order, fails_none_of_many_open_calls_in_a_planned_change, bool slot_moves, false, true) {
    deployment servers{three_shards};
    async_cluster c{servers.settings()};
    call(c, set("b", "0")).value();
    if (!slot_moves) servers.replica().begin_failover(50ms, 20ms);
    for (const auto chunk : servers.primary().node().word().chunks)
        ASSERT_TRUE(!slot_moves || servers.world().nodes.migrate(chunk, servers.primary(1).node().index(), 20ms, true));

    std::deque<pending_number> writes;
    std::deque<pending_text> reads;
    for (int i = 1; i <= 5000; ++i) {
        writes.push_back(start(c, incr("b")));
        reads.push_back(start(c, get("b")));
        if (i % 50 == 0) pass(1ms);
    }
    for (std::size_t i = 0; i < writes.size(); ++i) {
        ASSERT_EQ(writes[i].get().value(), i + 1);
        ASSERT_EQ(reads[i].get().value(), std::to_string(i + 1));
    }
}

}  // namespace
}  // namespace valkeyxx::scenarios::one_order_test
