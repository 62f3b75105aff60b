// While a node refuses writes, reads wait only behind the writes for their keys.
#include "scenarios/support/scenario.hpp"

namespace valkeyxx::scenarios::refusal_test {
namespace {

// The first write finds out whether the node still refuses. The second one waits for its reply.
struct an_old_refusal {
    an_old_refusal() {
        call(c, raw("SIM.MOVABLE", "{b}other", "x")).value();  // Nothing is sent behind the first COMMAND INFO.
        refuse_writes(true);
        EXPECT_FALSE(call(c, set("b", "refused")).has_value());
        pass(2s);
    }

    void refuse_writes(bool refuses) {
        servers.primary().node().trouble[static_cast<std::size_t>(simulation::fault::read_only)] = refuses ? 100 : 0;
    }

    deployment servers{three_shards};
    async_cluster c{servers.settings()};
};

SCENARIO(an_old_refusal, that_has_ended_lets_no_read_pass_a_write) {
    refuse_writes(false);
    const auto first = start(c, set("b", "created"));
    const auto second = start(c, set("b", "paid"));
    EXPECT_EQ(call(c, get("b")).value(), "paid");
    EXPECT_EQ(ending_of(first.get()), "ok");
    EXPECT_EQ(ending_of(second.get()), "ok");
}

SCENARIO_FOR(an_old_refusal, lets_no_read_pass_a_write_that_waits_for_a_look_up, int writes, 1, 3) {
    refuse_writes(false);
    std::vector<pending<result<value>>> all;
    all.reserve(static_cast<std::size_t>(writes));
    for (int i = 0; i < writes; ++i) all.push_back(start(c, raw("SIM.APPEND", "b", "x")));
    EXPECT_EQ(call(c, get("b")).value(), std::string(static_cast<std::size_t>(writes), 'x'));
}

SCENARIO(an_old_refusal, that_lasts_delays_no_read_of_another_key) {
    const auto first = start(c, set("b", "created"));
    const auto second = start(c, set("b", "paid"));
    EXPECT_EQ(ending_of(call(c, get("b").within(1s))), "timed_out, not run");
    for (int i = 0; i < 1000; ++i) ASSERT_LE(start(c, get("{b}other")).took(), round_trip);
    EXPECT_EQ(ending_of(first.get()), "timed_out, not run");
    EXPECT_EQ(ending_of(second.get()), "timed_out, not run");
}

struct refused_writes {
    void refuse() { servers.primary().node().trouble[static_cast<std::size_t>(simulation::fault::read_only)] = 100; }

    deployment servers{one_server};
    async_client c{servers.settings()};
};

// READONLY makes the client connect again, and the first transaction on each connection is sent alone.
SCENARIO(refused_writes, in_a_transaction_do_not_keep_reads_from_each_new_connection) {
    servers.primary().set_round_trip(50ms);
    refuse();
    transaction write;
    write.add(incr("k"));
    const auto refused = start(c, write);
    for (int i = 0; i < 10; ++i) {
        EXPECT_EQ(ending_of(call(c, get("other").within(600ms))), "ok");
        pass(70ms);
    }
    EXPECT_FALSE(refused.get().has_value());
}

SCENARIO(refused_writes, with_and_without_records_let_reads_of_other_keys_pass) {
    call(c, set("k", "1").exactly_once()).value();
    refuse();
    const auto with_record = start(c, set("k", "2").exactly_once());
    const auto without = start(c, incr("k"));
    pass(100ms);
    EXPECT_EQ(ending_of(call(c, get("other").within(1s))), "ok");
    const auto read = start(c, get("k"));
    pass(100ms);
    servers.primary().node().trouble = {};
    EXPECT_EQ(read.get().value(), "3");
    EXPECT_EQ(ending_of(with_record.get()), "ok");
    EXPECT_EQ(without.get().value(), 3);
}

struct a_loading_server {};

SCENARIO_FOR(a_loading_server, counts_as_back_after_a_call_with_keys_of_several_slots, bool is_transaction, false,
             true) {
    deployment servers{one_server};
    async_client c{servers.settings("when_down=fail")};
    call(c, get("a")).value();
    servers.primary().node().loading_until = simulation::scheduler::now() + 100ms;
    EXPECT_FALSE(call(c, get("a")).has_value());
    pass(150ms);
    transaction both;
    both.add(get("a"));
    both.add(get("b"));
    EXPECT_EQ(is_transaction ? ending_of(call(c, both)) : ending_of(call(c, raw("MGET", "a", "b"))), "ok");
    const auto first = start(c, get("a"));
    const auto second = start(c, get("b"));
    EXPECT_EQ(ending_of(first.get()), "ok");
    EXPECT_EQ(ending_of(second.get()), "ok");
}

}  // namespace
}  // namespace valkeyxx::scenarios::refusal_test
