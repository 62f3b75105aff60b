// A primary that hangs is suspected soon, waited for until it is replaced, and then no longer used.
#include <algorithm>
#include <memory>

#include "scenarios/support/scenario.hpp"

#include <valkeyxx/observer.hpp>

namespace valkeyxx::scenarios::suspicion_test {
namespace {

struct events final : observer {
    void suspected(const endpoint& node) override { suspects.push_back(node); }
    void connected(const endpoint& node, int /*protocol*/) override { connections.push_back(node); }
    void disconnected(const endpoint& /*node*/, const error& why) override { losses.push_back(why.text()); }

    std::vector<endpoint> suspects;
    std::vector<endpoint> connections;
    std::vector<std::string> losses;
};

// The key "b" is the victim's, and "c" is not.
struct suspicion {
    suspicion() {
        settings.watcher = std::make_shared<observers>(std::vector<std::shared_ptr<observer>>{settings.watcher, seen});
    }

    // Afterwards, no refresh is due.
    template <class Client, class Command>
    static void warm_up(Client& c, const Command& what) {
        for (int i = 0; i < 10; ++i) {
            pass(100ms);
            call(c, what).value();
        }
    }

    deployment servers{three_shards};
    server& victim = servers.primary(0);
    server& successor = servers.replica(0);
    std::shared_ptr<events> seen = std::make_shared<events>();
    config settings = servers.settings();
};

SCENARIO_FOR(suspicion, falls_on_a_silent_primary_soon_and_the_others_are_asked, client_kind kind, synchronous,
             asynchronous) {
    either_client c{kind, settings};
    warm_up(c, set("b", "0"));
    victim.stop();
    for (server& each : servers.all()) each.forget_commands();
    const auto write = start(c, incr("b"));
    const auto silent = pass_until("the suspicion", [&] { return !seen->suspects.empty(); });
    EXPECT_GE(silent, settings.suspect_after);
    EXPECT_LE(silent, 2 * settings.suspect_after);
    pass(settings.refresh_interval);
    EXPECT_EQ(seen->suspects, std::vector{victim.address()});
    EXPECT_GT(servers.count_of("CLUSTER SLOTS"), 0);
    EXPECT_GT(successor.count_of("ROLE"), 0);
    victim.resume();
    EXPECT_EQ(write.get().value(), 1);
}

SCENARIO(suspicion, falls_on_no_node_that_answers) {
    async_cluster c{settings};
    warm_up(c, set("c", "0"));
    EXPECT_TRUE(seen->suspects.empty());
    victim.stop();
    const auto write = start(c, incr("b"));
    for (int i = 0; i < 900; ++i) ASSERT_EQ(start(c, incr("c")).took(), round_trip);
    victim.resume();
    EXPECT_EQ(write.get().value(), 1);
    EXPECT_EQ(servers.primary(1).value_of("c"), "900");
    EXPECT_EQ(seen->suspects, std::vector{victim.address()});
}

SCENARIO(suspicion, does_not_fall_on_nodes_that_a_busy_caller_does_not_need) {
    settings.reads = read_from::prefer_replica;  // so the client asks each node for its role once a second
    cluster c{settings};
    c.execute(set("b", "0"));
    while (now() < 4s) c.execute(get("b"));
    EXPECT_TRUE(seen->suspects.empty());
}

SCENARIO(suspicion, that_proves_wrong_costs_nothing) {
    async_cluster c{settings};
    cluster other{settings};
    warm_up(c, set("b", "0"));
    warm_up(other, set("{b}other", "0"));
    for (int round = 1; round <= 2; ++round) {
        victim.stop();
        std::vector<pending_number> writes;
        for (int i = 0; i < 200; ++i) writes.push_back(start(c, incr("b")));
        const auto write = start(other, incr("{b}other"));
        pass_until("both to suspect it", [&] { return std::ssize(seen->suspects) == 2 * round; });
        EXPECT_TRUE(std::ranges::none_of(writes, &pending_number::has_ended));
        victim.resume();
        for (const auto& each : writes) ASSERT_EQ(ending_of(each.get()), "ok");
        EXPECT_EQ(write.get().value(), round);
        EXPECT_EQ(call(c, get("b")).value(), std::to_string(200 * round));
    }
    EXPECT_EQ(seen->losses, std::vector<std::string>{});
    EXPECT_EQ(std::ranges::count(seen->connections, victim.address()), 2);
    EXPECT_EQ(c.statistics().moved + c.statistics().retries + other.statistics().retries, 0U);
}

SCENARIO(suspicion, reaches_calls_that_have_a_connection_to_themselves) {
    cluster reads{settings};
    cluster writes{settings};
    cluster with_session{settings};
    session own = with_session.new_session();
    own.execute(get("b"));
    writes.execute(set("b", "v").confirmed_by(1));
    warm_up(reads, get("b").apart());
    victim.stop();
    const auto written = start(writes, incr("b").confirmed_by(1));
    const auto read = start(reads, get("b").apart());
    const auto in_session = start(own, get("b"));
    pass(100ms);
    successor.take_over();
    EXPECT_EQ(read.get().value(), "v");
    EXPECT_EQ(ending_of(in_session.get()), "connection_lost, may have run");
    EXPECT_EQ(ending_of(written.get()), "connection_lost, may have run");
}

SCENARIO(suspicion, does_not_end_a_slow_command_that_names_a_replica) {
    async_cluster c{settings};
    const auto there = on(successor.address());
    call(c, raw("ECHO", "x"), there).value();
    successor.stop();
    const auto slow = start(c, raw("ECHO", "x"), there);
    pass_until("the suspicion", [&] { return seen->suspects == std::vector{successor.address()}; });
    const auto before = c.statistics().refreshes;
    pass_until("some refreshes", [&] { return c.statistics().refreshes > before + 1; });
    successor.resume();
    EXPECT_EQ(ending_of(slow.get()), "ok");
}

SCENARIO(suspicion, ends_what_was_in_flight_when_the_node_is_replaced_and_not_at_the_deadline) {
    async_cluster c{settings};
    call(c, set("b", "v").confirmed_by(1)).value();
    warm_up(c, get("b"));
    victim.stop();
    std::vector<pending_number> counts;
    std::vector<pending_text> reads;
    std::vector<pending<result<bool>>> writes;
    for (int i = 0; i < 100; ++i) {
        counts.push_back(start(c, incr("{b}count")));
        reads.push_back(start(c, get("b")));
        writes.push_back(start(c, set("{b}text", "w").repeatable()));
    }
    pass(1s);
    successor.take_over();
    const auto replaced = now();
    for (const auto& each : counts) ASSERT_EQ(ending_of(each.get()), "connection_lost, may have run");
    for (const auto& each : reads) ASSERT_TRUE(each.get().value());
    for (const auto& each : writes) ASSERT_EQ(ending_of(each.get()), "ok");
    EXPECT_LT(now() - replaced, settings.refresh_interval);
    EXPECT_EQ(successor.count_of("INCR"), 0);
}

SCENARIO(suspicion, of_confirmed_writes_fails_no_other_call_while_the_node_answers) {
    async_cluster c{servers.settings("when_down=fail")};
    call(c, incr("b").confirmed_by(1)).value();
    call(c, get("f")).value();
    servers.primary().pause_writes(2s);
    const auto paused = start(c, incr("b").confirmed_by(1));
    for (int i = 0; i < 12; ++i, pass(100ms)) EXPECT_EQ(ending_of(call(c, get("f"))), "ok");
    EXPECT_EQ(ending_of(call(c, incr("f").confirmed_by(1))), "cannot_connect, not run");
    EXPECT_EQ(paused.get().value(), 2);
}

SCENARIO(suspicion, of_confirmed_writes_fails_all_calls_if_the_node_has_not_answered_since) {
    async_cluster c{servers.settings("when_down=fail")};
    call(c, incr("b").confirmed_by(1)).value();
    call(c, get("f")).value();
    servers.primary().stop();
    const auto unanswered = start(c, incr("b").confirmed_by(1));
    pass(1200ms);
    EXPECT_EQ(ending_of(call(c, get("f"))), "cannot_connect, not run");
}

struct a_suspicion {};

// Between its calls, a synchronous client sends nothing of the rest.
SCENARIO(a_suspicion, after_an_upload_that_was_given_up_fails_no_call_with_when_down_fail) {
    deployment well{one_server};
    client c{well.settings("when_down=fail")};
    c.connect();
    EXPECT_FALSE(c.try_execute(set("large", std::string(4'000'000, 'x')).within(1ms)).has_value());
    for (int i = 0; i < 4; ++i) {
        pass(600ms);
        EXPECT_EQ(ending_of(c.try_execute(blpop("jobs", 1ms))), "ok");
    }
    EXPECT_EQ(ending_of(c.try_execute(get("k"))), "ok");
}

}  // namespace
}  // namespace valkeyxx::scenarios::suspicion_test
