// Writes wait from the moment at which a sentinel announces that it leads a failover.
#include <memory>

#include "scenarios/support/scenario.hpp"
#include "servers/scripts.hpp"

#include <valkeyxx/observer.hpp>
#include <valkeyxx/sentinel_link.hpp>

namespace valkeyxx::scenarios::sentinel_election_test {
namespace {

constexpr auto patience = 3s;         // with a leader that does not answer
constexpr auto time_to_notice = 1ms;  // so often a busy synchronous client reads what sentinels have sent

template <class Client>
bool holds_writes(Client& c) {
    const auto done = call(c, set("{k}probe", "1").within(50ms));
    return ending_of(done) == "timed_out, not run" &&
           done.error().text().find("for an announced failover") != std::string::npos;
}

command<value> append_by_script(const std::string& key, const std::string& text) {
    return raw("EVAL", simulation::scripts::text, 1, key, text);
}

struct election {
    template <class Client>
    void announce_to(Client& c) {
        call(c, get("k")).value();
        leader.announce_election();
        pass(round_trip + time_to_notice);
        EXPECT_TRUE(holds_writes(c));
    }
    void promote() {
        servers.promote_unnoticed(next);
        leader.announce_promotion(next);
        leader.name(next);
    }

    deployment servers{{.replicas = 1, .sentinels = 1}};
    server& old = servers.primary();
    server& next = servers.replica();
    scripted_sentinel& leader = servers.sentinel(0);
};

SCENARIO_FOR(election, sends_each_kind_of_write_to_the_new_primary, const char* options, "", "repeat=exactly_once",
             "max_retries=0", "read_from=prefer_replica", "when_down=fail") {
    async_client c{servers.settings(options)};
    announce_to(c);
    std::vector<pending<result<value>>> writes;
    for (const auto& each :
         {raw("INCR", "k"), raw("INCR", "k").retry(retry_on::nothing), raw("INCR", "k").apart(),
          append_by_script("{k}text", "x"), raw("RPUSH", "{k}list", "x"), raw("BLPOP", "{k}list", 0)}) {
        writes.push_back(start(c, each));
    }
    transaction t;
    t.add(incr("k"));
    const auto together = start(c, t);
    EXPECT_EQ(ending_of(call(c, get("other"))), "ok");
    EXPECT_EQ(ending_of(call(c, raw("PING"))), "ok");
    pass(1s);
    promote();
    for (const auto& each : writes) EXPECT_EQ(ending_of(each.get()), "ok");
    EXPECT_EQ(ending_of(together.get()), "ok");
    EXPECT_EQ(next.value_of("k"), "4");
    EXPECT_EQ(next.value_of("{k}text"), "x");
    EXPECT_TRUE(old.written_keys().empty());
}

SCENARIO_FOR(election, does_not_hold_a_read_that_has_waited_with_a_write_for_the_primary, virtual_time outage, 0ms,
             700ms) {
    async_client c{servers.settings()};
    call(c, set("k", "0")).value();
    pass_until("the replica has the key", [this] { return next.value_of("k") == "0"; });
    old.crash();
    pass(10ms);
    const auto first = start(c, append("k", "a"));
    pass(50ms);
    const auto read = start(c, get("{k}other").within(2500ms));
    const auto second = start(c, append("k", "b"));
    leader.announce_election();
    pass(outage);
    old.restart();
    EXPECT_EQ(ending_of(read.get()), "ok");
    EXPECT_TRUE(holds_writes(c));
    promote();
    EXPECT_EQ(first.get().value(), 2);
    EXPECT_EQ(second.get().value(), 3);
    EXPECT_EQ(next.value_of("k"), "0ab");
}

SCENARIO(election, keeps_the_order_of_writes_and_of_reads_behind_them) {
    config shared = servers.settings();
    shared.shared_sentinels = std::make_shared<sentinel_link>(shared);
    async_client c{shared};
    announce_to(c);
    pipeline calls;
    std::vector<std::string> keys;
    for (int i = 0; i < 20; ++i) calls.add(append_by_script(keys.emplace_back(std::to_string(i)), "x"));
    calls.add(set("k", "v"));
    const auto read = calls.add(get("k"));
    const auto done = start(c, calls);
    const auto separate = start(c, get("k"));
    EXPECT_EQ(ending_of(call(c, get("other"))), "ok");
    promote();
    EXPECT_EQ(separate.get().value(), "v");
    done.get().throw_first_error();
    EXPECT_EQ(done.get()[read].value(), "v");
    keys.emplace_back("k");
    EXPECT_EQ(next.written_keys(), keys);
}

SCENARIO(election, holds_commands_without_keys_and_fails_those_that_name_the_old_primary) {
    async_client c{servers.settings()};
    announce_to(c);
    const auto published = start(c, publish("news", "x"));
    const auto everywhere = start(c, raw("INCR", "k"), on_all_primaries());
    const auto named = start(c, raw("INCR", "k"), on_default_node());
    EXPECT_EQ(ending_of(call(c, get("other"))), "ok");
    promote();
    EXPECT_EQ(ending_of(published.get()), "ok");
    EXPECT_EQ(ending_of(everywhere.get()), "ok");
    EXPECT_EQ(ending_of(named.get()), "connection_lost, not run");
    EXPECT_EQ(next.value_of("k"), "1");
    EXPECT_EQ(old.count_of("PUBLISH") + old.count_of("INCR"), 0);
}

SCENARIO(election, holds_the_write_of_a_session_but_not_the_read_of_another_thread) {
    client c{servers.settings()};
    session watching = c.new_session();
    watching.execute(raw("WATCH", "k"));
    announce_to(c);
    const auto write = start(watching, incr("k"));
    pass(100ms);
    EXPECT_EQ(ending_of(c.try_execute(get("other"))), "ok");
    EXPECT_FALSE(write.has_ended());
    promote();
    EXPECT_EQ(ending_of(write.get()), "connection_lost, not run");
    EXPECT_EQ(servers.count_of("INCR"), 0);
}

SCENARIO(election, holds_a_write_that_has_waited_for_a_connection) {
    async_client c{servers.settings("max_exclusive_connections=1")};
    const auto blocked = start(c, raw("BLPOP", "list", 0));
    const auto write = start(c, incr("k").apart());
    pass_until("the pop to block", [&] { return old.connections.blocked() == 1; });
    announce_to(c);
    old.run({"RPUSH", "list", "x"});
    EXPECT_EQ(ending_of(blocked.get()), "ok");
    pass(100ms);
    promote();
    EXPECT_EQ(write.get().value(), 1);
    EXPECT_EQ(next.value_of("k"), "1");
    EXPECT_EQ(old.count_of("INCR"), 0);
}

SCENARIO(election, outlasts_a_round_that_confirms_the_old_primary_and_ends_with_an_abort) {
    async_client c{servers.settings()};
    announce_to(c);
    const int questions = leader.questions();
    c.refresh_topology();
    pass(1s);
    EXPECT_GT(leader.questions(), questions);
    EXPECT_TRUE(holds_writes(c));
    leader.announce_abort();
    EXPECT_EQ(start(c, incr("k")).took(), 1.5 * round_trip);
    EXPECT_EQ(old.value_of("k"), "1");
}

SCENARIO(election, ends_as_soon_as_the_new_primary_is_verified) {
    async_client c{servers.settings()};
    announce_to(c);
    promote();
    // The announcement, the question to the sentinel, the connection, its handshake, ROLE and the write.
    EXPECT_EQ(start(c, incr("k")).took(), 5.5 * round_trip);
    EXPECT_EQ(next.value_of("k"), "1");
}

SCENARIO(election, is_noticed_by_a_synchronous_client_that_never_pauses) {
    client c{servers.settings()};
    c.execute(incr("k"));
    leader.announce_election();
    const auto latest = now() + time_to_notice + 2 * round_trip;
    while (!holds_writes(c)) ASSERT_LE(now(), latest);
}

SCENARIO(election, leaves_room_for_reads) {
    async_client c{servers.settings("max_in_flight_per_shard=16")};
    announce_to(c);
    std::vector<pending_number> writes;
    for (int i = 0; i < 20; ++i) writes.push_back(start(c, incr("k")));
    const auto read = start(c, get("other"));
    EXPECT_EQ(ending_of(read.get()), "ok");
    EXPECT_EQ(read.took(), round_trip);
    EXPECT_EQ(ending_of(writes.back().get()), "queue_full, not run");
}

struct errors_in_log : observer {
    void happened(const client_event& what) override {
        if (what.level == log_level::error) names.emplace_back(what.name);
    }
    std::vector<std::string> names;
};

SCENARIO_FOR(election, that_is_stuck_stops_writes_until_its_end_and_is_an_error, client_kind kind, synchronous,
             asynchronous) {
    const auto log = std::make_shared<errors_in_log>();
    config settings = servers.settings();
    settings.watcher = log;
    either_client c{kind, settings};
    announce_to(c);
    const int questions = leader.questions();
    for (int i = 0; i < 12; ++i) ASSERT_EQ(ending_of(call(c, incr("k"))), "timed_out, not run");
    EXPECT_LE(leader.questions() - questions, 75);
    EXPECT_EQ(ending_of(call(c, get("other"))), "ok");
    EXPECT_EQ(log->names, std::vector<std::string>{"failover_stuck"});
    const auto write = start(c, incr("k"));
    pass(4s);
    promote();
    EXPECT_EQ(write.get().value(), 1);
    EXPECT_TRUE(old.written_keys().empty());
}

SCENARIO(election, that_is_stuck_keeps_ten_thousand_writes_in_their_order) {
    async_client c{servers.settings("command_timeout=30s")};
    announce_to(c);
    std::vector<pending_number> writes;
    for (int i = 0; i < 10'000; ++i) writes.push_back(start(c, incr("k")));
    pass(20s);
    promote();
    for (std::size_t i = 0; i < writes.size(); ++i) ASSERT_EQ(writes[i].get().value(), i + 1);
    EXPECT_TRUE(old.written_keys().empty());
}

SCENARIO(election, outlasts_the_pauses_of_a_synchronous_client) {
    client c{servers.settings()};
    announce_to(c);
    for (int i = 0; i < 10; ++i) {
        pass(20s);
        if (i % 2 == 0) leader.connections.close();
        ASSERT_EQ(ending_of(c.try_execute(incr("k").within(50ms))), "timed_out, not run");
    }
}

SCENARIO_FOR(election, ends_when_its_leader_has_been_unreachable_for_three_seconds, bool crashes, true, false) {
    async_client c{servers.settings()};
    announce_to(c);
    pass(10s);
    crashes ? leader.crash() : leader.stop();
    const auto write = start(c, incr("k"));
    EXPECT_EQ(write.get().value(), 1);
    EXPECT_GE(write.took(), patience);
    EXPECT_LE(write.took(), patience + (crashes ? 500ms : 1500ms));
}

SCENARIO(election, ends_although_its_abort_is_not_announced) {
    async_client c{servers.settings()};
    announce_to(c);
    leader.end_failover_unannounced();
    EXPECT_LE(start(c, incr("k")).took(), 1500ms);
    EXPECT_EQ(old.value_of("k"), "1");
}

SCENARIO(election, lasts_for_a_user_who_may_not_ask_about_it) {
    leader.hide_state();
    async_client c{servers.settings()};
    announce_to(c);
    pass(20s);
    EXPECT_TRUE(holds_writes(c));
    leader.announce_abort();
    EXPECT_EQ(call(c, incr("k")).value(), 1);
}

SCENARIO(election, that_ends_during_a_pause_of_a_synchronous_client_is_no_error) {
    const auto log = std::make_shared<errors_in_log>();
    config settings = servers.settings();
    settings.watcher = log;
    client c{settings};
    announce_to(c);
    promote();
    pass(10s);
    EXPECT_EQ(c.execute(incr("k")), 1);
    EXPECT_TRUE(log->names.empty());
}

SCENARIO_FOR(election, is_found_by_a_client_that_starts_during_it, const char* options, "", "protocol=2",
             "sentinel_events=no") {
    leader.announce_election();
    client c{servers.settings(options)};
    const auto write = start(c, incr("k"));
    pass(3500ms);
    promote();
    EXPECT_EQ(write.get().value(), 1);
    EXPECT_TRUE(old.written_keys().empty());
}

struct election_among_three {
    deployment servers{three_sentinels};
};

SCENARIO(election_among_three, is_found_by_a_new_client_if_the_leader_answers_last) {
    scripted_sentinel& leader = servers.sentinel(2);
    leader.announce_election();
    leader.stop();
    client c{servers.settings()};
    const auto write = start(c, incr("k"));
    pass(100ms);
    leader.resume();
    EXPECT_EQ(ending_of(write.get()), "timed_out, not run");
}

SCENARIO(election, lets_writes_fail_at_once_with_when_down_fail_if_the_primary_is_dead) {
    async_client c{servers.settings("when_down=fail")};
    announce_to(c);
    old.crash();
    pass(10ms);
    EXPECT_EQ(ending_of(call(c, get("k"))), "cannot_connect, not run");
    const auto write = start(c, incr("k"));
    EXPECT_EQ(ending_of(write.get()), "cannot_connect, not run");
    EXPECT_EQ(write.took(), 0ms);
}

}  // namespace
}  // namespace valkeyxx::scenarios::sentinel_election_test
