// An exactly-once write fails if the server refuses it and runs a later SET. The client must not cause such a refusal.
#include <deque>
#include <string>

#include "scenarios/support/scenario.hpp"

#include <valkeyxx/script.hpp>

namespace valkeyxx::scenarios::once_order_test {
namespace {

struct the_record_of_a_write {
    the_record_of_a_write() {
        call(c, append("k", "0")).value();
        call(c, incr("other")).value();  // Now the client knows that its record can be in any slot.
        call(c, get("k")).value();       // Now the question about the eviction policy has its reply, too.
        only.set_round_trip(100ms);
    }

    deployment servers{one_server};
    server& only = servers.primary();
    async_client c{servers.settings("repeat=exactly_once")};
};

SCENARIO_FOR(the_record_of_a_write, stays_until_the_next_write_has_checked_it, bool has_name, false, true) {
    const auto first = start(c, append("k", "a"));
    pass(90ms);
    const auto second = has_name ? start(c, append("k", "b").exactly_once("name", 10min)) : start(c, append("k", "b"));
    const auto without_record = start(c, set("k", "c").repeatable());
    EXPECT_EQ(first.get().value(), 2);
    only.connections.hold_packets();
    EXPECT_EQ(ending_of(call(c, append("{k}other", "x").apart())), "ok");
    only.connections.release_packets();
    EXPECT_EQ(second.get().value(), 3);
    EXPECT_EQ(ending_of(without_record.get()), "ok");
    EXPECT_EQ(only.value_of("k"), "c");
}

SCENARIO(the_record_of_a_write, is_reused_although_each_write_names_the_one_before) {
    std::deque<decltype(start(c, append("k", "a")))> writes;
    for (int i = 0; i < 200; ++i) {
        writes.push_back(start(c, append("k", "a")));
        pass(30ms);  // four are in progress
    }
    EXPECT_EQ(writes.back().get().value(), 201);
    auto& keys = servers.world().keys;
    const auto records = keys.record("one more") - keys.keys().size();  // they are numbered after the keys
    EXPECT_EQ(records, 6U);                                             // with that of the write before the handshake
}

struct a_refused_script {
    deployment servers{three_shards};
    server& owner = servers.primary();
    async_cluster c{servers.settings("repeat=exactly_once")};
};

SCENARIO(a_refused_script, is_sent_whole_again) {
    call(c, get("b")).value();
    owner.node().reset = true;  // it answers CLUSTERDOWN
    const auto refused = start(c, append("b", "a"));
    pass_until("the script is refused", [this] { return owner.count_of("EVAL") == 1; });
    owner.node().reset = false;
    pass(round_trip);
    const auto next = start(c, append("b", "b"));
    const auto without_record = start(c, set("b", "c").repeatable());
    EXPECT_EQ(refused.get().value(), 1);
    EXPECT_EQ(next.get().value(), 2);
    EXPECT_EQ(ending_of(without_record.get()), "ok");
    EXPECT_EQ(owner.count_of("EVAL"), 2);
    EXPECT_EQ(owner.count_of("EVALSHA"), 1);
}

// A simulated server runs each script as an APPEND of its last argument.
SCENARIO_FOR(a_refused_script, of_the_user_keeps_the_order_of_its_calls, bool is_followed, false, true) {
    async_cluster plain{servers.settings()};
    const script appends{"return redis.call('APPEND', KEYS[1], ARGV[1])"};
    call(plain, get("b")).value();
    owner.set_round_trip(100ms);
    owner.node().reset = true;
    const auto refused = start(plain, appends.call({"b"}, {"1"}));
    pass_until("the script is refused", [this] { return owner.count_of("EVAL") == 1; });
    owner.node().reset = false;
    pass(is_followed ? 40ms : 60ms);  // The refusal arrives after 50 ms.
    const auto second = start(plain, appends.call({"f"}, {"2"}));
    pass(20ms);
    const auto third = start(plain, appends.call({"f"}, {"3"}));
    for (const auto* each : {&refused, &second, &third}) EXPECT_EQ(ending_of(each->get()), "ok");
    EXPECT_EQ(owner.value_of("f"), "23");
    if (!is_followed) {
        EXPECT_EQ(owner.count_of("EVAL") + owner.count_of("EVALSHA"), 4);  // none has got NOSCRIPT
    }
}

struct a_lost_script {
    a_lost_script() {
        call(c, append("{k}a", "0")).value();
        call(c, get("{k}a")).value();  // Now the question about the eviction policy has its reply.
        only.node().scripts.clear();
    }

    const script appends{"return redis.call('APPEND', KEYS[1], ARGV[1])"};
    deployment servers{one_server};
    server& only = servers.primary();
    async_client c{servers.settings("repeat=exactly_once")};
};

// The user's script is sent with its text, so it runs.
SCENARIO(a_lost_script, does_not_let_a_read_of_two_keys_see_a_later_write) {
    const auto refused = start(c, append("{k}a", "1"));
    const auto read = start(c, mget("{k}a", "{k}b"));
    const auto later = start(c, appends.call({"{k}b"}, {"later"}));
    EXPECT_EQ(ending_of(later.get()), "ok");
    EXPECT_EQ(read.get().value().at(0), "0");
    EXPECT_EQ(read.get().value().at(1), std::nullopt);
    EXPECT_EQ(ending_of(refused.get()), "server_error, not run");
    EXPECT_EQ(only.value_of("{k}a"), "0");
}

// The first transaction on a connection waits for the reply to its MULTI.
SCENARIO_FOR(a_lost_script, fails_its_call_only_if_a_later_transaction_runs, bool is_refused, false, true) {
    async_client plain{servers.settings()};
    call(plain, appends.call({"{k}a"}, {"1"})).value();
    only.node().scripts.clear();
    transaction later;
    later.add(set("{k}a", "later"));
    const auto lost = start(plain, appends.call({"{k}a"}, {"2"}));
    const auto committed = start(plain, later);
    pass_until("MULTI is accepted", [this] { return only.count_of("MULTI") == 1; });
    auto& lack_of_memory = only.node().trouble[static_cast<std::size_t>(simulation::fault::memory_full)];
    lack_of_memory = is_refused ? 100 : 0;
    EXPECT_EQ(committed.get().has_value(), !is_refused);
    lack_of_memory = 0;
    EXPECT_EQ(ending_of(lost.get()), is_refused ? "ok" : "server_error, not run");
    EXPECT_EQ(only.value_of("{k}a"), is_refused ? "012" : "later");
}

}  // namespace
}  // namespace valkeyxx::scenarios::once_order_test
