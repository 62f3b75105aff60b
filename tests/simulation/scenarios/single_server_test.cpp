// The client leaves a server without a cluster or sentinels for its successor.
#include "scenarios/support/single_server.hpp"
#include "servers/scripts.hpp"

#include <valkeyxx/script.hpp>

namespace valkeyxx::scenarios::single_server_test {
namespace {

SCENARIO_FOR(single_server, that_is_a_replica_with_an_unusable_primary_is_left_when_the_url_changes, client_kind kind,
             synchronous, asynchronous) {
    hide_addresses();
    fail_over();
    either_client c{kind, settings()};
    EXPECT_EQ(ending_of(call(c, get("a"))), "timed_out, not run");
    lead_url_to(successor);
    EXPECT_EQ(ending_of(call(c, get("a"))), "ok");
}

// The network keeps a write on the connection to the address in the REDIRECT. When that connection has ended, the
// client finds that the URL leads to the same server, and uses that address.
struct another_address : single_server {
    void follow_redirect(async_client& c) {
        call(c, set("k", "start")).value();
        fail_over();
        call(c, set("k", "redirected")).value();
        lead_url_to(successor);
    }
    static bool uses_url(async_client& c) { return c.topology()->shards().front().primary.address.host == "store.sim"; }
    std::string value_after_arrival() {
        successor.connections.release_packets();
        pass(1s);
        return successor.value_of("k");
    }
};

SCENARIO_FOR(another_address, lets_no_failed_write_run_after_a_later_one, int within_ms, 100, 400, 1000, 3000) {
    async_client c{settings()};
    follow_redirect(c);
    successor.connections.hold_packets();
    EXPECT_NE(ending_of(call(c, append("k", "old").within(within_ms * 1ms))), "ok");
    EXPECT_EQ(ending_of(call(c, set("k", "new").repeatable())), "ok");
    EXPECT_TRUE(uses_url(c));
    EXPECT_EQ(value_after_arrival(), "new");
}

// The session begins between the end of the dead connection and the change of address.
SCENARIO(another_address, lets_no_failed_write_run_after_that_of_a_session_at_the_former_address) {
    async_client c{settings()};
    follow_redirect(c);
    successor.connections.hold_packets();
    EXPECT_NE(ending_of(call(c, append("k", "old").within(100ms))), "ok");
    const auto behind = start(c, set("other", "1").repeatable());
    const auto lost = c.statistics().retries;
    pass_until("the end of the connection", [&] { return c.statistics().retries != lost; });
    async_session own = c.new_session();
    call(own, get("unrelated")).value();
    pass_until("the change of address", [&c] { return uses_url(c); });
    EXPECT_EQ(ending_of(call(own, set("k", "new"))), "ok");
    EXPECT_EQ(value_after_arrival(), "new");
    EXPECT_EQ(ending_of(behind.get()), "ok");
}

// The connection with the WAIT is dead, and a new process answers at its address. That one is a replica by then.
SCENARIO(single_server, that_has_lost_power_and_returns_as_a_replica_holds_no_confirmed_write) {
    async_client c{settings("repeat=exactly_once&confirmed_by=1&command_timeout=60s")};
    call(c, incr("n")).value();
    successor.stall_replication();
    const auto unconfirmed = start(c, incr("n"));
    pass(500ms);
    former.connections.drop_packets();
    former.crash();
    successor.take_over();
    former.restart();
    pass(500ms);
    EXPECT_EQ(ending_of(call(c, incr("other"))), "ok");
    EXPECT_EQ(unconfirmed.get().value(), 2);
    EXPECT_LT(unconfirmed.took(), 10s);
}

SCENARIO_FOR(single_server, that_hangs_in_a_wait_is_left_by_its_confirmed_writes, bool with_traffic, false, true) {
    async_client c{settings("repeat=exactly_once&confirmed_by=1&command_timeout=60s")};
    call(c, incr("n")).value();
    successor.stall_replication();
    const auto unconfirmed = start(c, incr("n"));
    pass(500ms);
    former.stop();
    successor.take_over();
    lead_url_to(successor);
    if (with_traffic) call(c, get("other")).value();
    pass_until("the second attempt", [this] { return successor.value_of("n") == "2"; });
    former.resume();
    EXPECT_EQ(unconfirmed.get().value(), 2);
    EXPECT_LT(unconfirmed.took(), 10s);
}

// The connection belongs to the former node, but has reached the successor.
SCENARIO(single_server, confirms_a_write_on_a_connection_that_is_about_to_be_replaced) {
    async_client c{settings()};
    async_subscriber feed = c.subscriber();
    feed.subscribe("news");
    pass(1s);
    fail_over();
    lead_url_to(successor);
    const auto worker = start(c, raw("BLPOP", "jobs", 0).confirmed_by(1));
    pass_until("the move", [this] { return successor.count_of("SUBSCRIBE") != 0; });
    successor.run({"RPUSH", "jobs", "one"});
    EXPECT_EQ(ending_of(worker.get()), "ok");
}

// The write is paused at the former primary, whose REDIRECT names an address that the client cannot reach.
SCENARIO(single_server, is_not_left_for_a_late_redirect_of_the_former_one) {
    hide_addresses();
    async_client c{settings("blocking_check_interval=0")};
    async_subscriber feed = c.subscriber();
    feed.subscribe("news");
    former.run({"RPUSH", "jobs", "one"});
    pass(1s);
    former.pause_writes(12s);
    const auto write = start(c, raw("BLPOP", "jobs", 0));
    pass(2s);
    fail_over();
    lead_url_to(successor);
    pass_until("the move", [this] { return successor.count_of("SUBSCRIBE") != 0; });
    EXPECT_FALSE(write.has_ended());
    EXPECT_EQ(ending_of(write.get()), "ok");
    pass(5s);
    EXPECT_EQ(successor.count_of("SUBSCRIBE"), 1);
}

// The second PUBLISH finds that the server is a replica, and the third one leaves it.
SCENARIO(single_server, keeps_a_subscription_that_has_reached_it_before_the_publisher) {
    async_client c{settings()};
    call(c, publish("news", "first")).value();
    fail_over();
    lead_url_to(successor);
    pass(6s);
    call(c, publish("news", "second")).value();
    pass(500ms);
    async_subscriber feed = c.subscriber();
    feed.subscribe("news");
    pass(500ms);
    call(c, publish("news", "third")).value();
    pass(1s);
    EXPECT_EQ(successor.count_of("PUBLISH"), 1);
    EXPECT_EQ(successor.count_of("SUBSCRIBE"), 1);
}

// The second call notices that the address in the REDIRECT is of no use, and ends before the URL has answered.
SCENARIO(single_server, is_asked_again_if_a_question_has_expired_between_two_calls) {
    hide_addresses();
    successor.set_round_trip(50ms);
    client c{settings("connect_timeout=2s")};
    c.execute(set("k", "1"));
    fail_over();
    lead_url_to(successor);
    EXPECT_FALSE(c.try_execute(set("k", "2").within(100ms)).has_value());
    pass(3s);
    EXPECT_FALSE(c.try_execute(set("k", "3").within(1ms)).has_value());
    pass(1100ms);
    EXPECT_EQ(ending_of(c.try_execute(set("k", "4").within(700ms))), "ok");
}

// The client asks the former primary about the dead connection. That server knows nothing of the next one.
SCENARIO(single_server, is_asked_itself_about_a_paused_write_after_a_dead_connection) {
    async_client c{settings()};
    call(c, set("k", "1")).value();
    former.connections.drop_packets();
    const auto read = start(c, get("k"));
    pass_until("the question", [this] { return former.count_of("CLIENT LIST") != 0; });
    fail_over();
    lead_url_to(successor);
    read.get().value();
    successor.pause_writes(4s);
    EXPECT_EQ(ending_of(call(c, incr("k"))), "ok");
}

// The client has the address from a REDIRECT, and the URL leads to the same server by now.
SCENARIO(single_server, keeps_a_paused_write_when_a_blocking_command_times_out) {
    async_client c{settings()};
    call(c, set("k", "1")).value();
    fail_over();
    call(c, incr("k")).value();
    lead_url_to(successor);
    successor.pause_writes(4s);
    const auto paused = start(c, incr("k"));
    EXPECT_FALSE(call(c, raw("BLPOP", "jobs", 0).within(1500ms)).has_value());
    EXPECT_EQ(ending_of(paused.get()), "ok");
}

SCENARIO(single_server, has_a_successor_that_takes_seconds_to_connect_to) {
    successor.set_round_trip(600ms);
    client c{settings("connect_timeout=5s&command_timeout=10s")};
    c.execute(set("k", "1"));
    fail_over();
    EXPECT_EQ(ending_of(c.try_execute(set("k", "2"))), "ok");
}

SCENARIO(single_server, that_hangs_is_left_by_the_calls_that_may_be_repeated) {
    async_client c{settings()};
    call(c, set("k", "1")).value();
    pass(100ms);
    former.stop();
    const auto counted = start(c, incr("n"));
    const auto behind = start(c, get("n"));
    const auto read = start(c, get("k"));
    const auto once = start(c, incr("m").exactly_once());
    successor.take_over();
    lead_url_to(successor);
    pass(2s);
    EXPECT_TRUE(read.has_ended() && once.has_ended());
    EXPECT_EQ(ending_of(read.get()) + ending_of(once.get()), "okok");
    EXPECT_EQ(ending_of(call(c, incr("other").within(100ms))), "ok");
    EXPECT_FALSE(counted.has_ended() || behind.has_ended()) << "the server may only have paused";
    EXPECT_EQ(ending_of(counted.get()), "timed_out, may have run");
    EXPECT_EQ(c.node_statistics().size(), 1U);
    EXPECT_EQ(c.topology()->shards().front().replicas.size(), 0U);
}

// The former primary has not heard of the failover when it goes on.
SCENARIO(single_server, that_was_replaced_while_it_hung_has_no_write_reported_as_a_success) {
    async_client c{settings()};
    call(c, set("k", "1")).value();
    former.stop();
    const auto counted = start(c, incr("n"));
    successor.take_over();
    lead_url_to(successor);
    pass(2s);
    former.resume();
    const std::string ending = ending_of(counted.get());
    EXPECT_EQ(ending, successor.value_of("n") == "1" ? "ok" : "connection_lost, may have run");
}

SCENARIO_FOR(single_server, keeps_its_subscribers_until_the_url_leaves_it, const std::string& options, "",
             "protocol=2") {
    async_client c{settings(options)};
    async_subscriber feed = c.subscriber();
    feed.subscribe("news");
    feed.ssubscribe("orders");
    pass(1s);
    fail_over();
    call(c, set("k", "1")).value();
    pass(20s);
    EXPECT_EQ(successor.count_of("SUBSCRIBE") + successor.count_of("SSUBSCRIBE"), 0);
    lead_url_to(successor);
    pass(8s);
    EXPECT_EQ(successor.count_of("SUBSCRIBE") + successor.count_of("SSUBSCRIBE"), 2);
    EXPECT_EQ(former.count_of("UNSUBSCRIBE"), 1);
}

// A replica reports an expiry as "del".
SCENARIO_FOR(single_server, is_left_by_subscribers_to_notifications_with_a_gap, const std::string& options, "",
             "protocol=2") {
    async_client c{settings(options)};
    async_subscriber feed = c.subscriber();
    feed.subscribe("__keyevent@0__:expired");
    feed.psubscribe("*:expired");
    feed.subscribe("news");
    pass(1s);
    fail_over();
    pass(8s);
    EXPECT_EQ(successor.count_of("SUBSCRIBE"), 1);
    EXPECT_EQ(successor.count_of("SUBSCRIBE __keyevent@0__:expired"), 1);
    EXPECT_EQ(successor.count_of("PSUBSCRIBE"), 1);
    EXPECT_EQ(feed.statistics().gaps, 2U);
}

SCENARIO_FOR(single_server, that_is_a_replica_supplies_notifications_only_with_prefer_replica, bool prefers, false,
             true) {
    fail_over();
    async_client c{settings(prefers ? "read_from=prefer_replica" : "")};
    async_subscriber feed = c.subscriber();
    feed.subscribe("__keyevent@0__:expired");
    pass(prefers ? 20s : 1s);
    EXPECT_EQ(successor.count_of("SUBSCRIBE"), prefers ? 0 : 1);
}

SCENARIO_FOR(single_server, is_not_left_for_an_address_that_it_names_without_redirects, const std::string& options,
             "max_redirects=0", "max_redirects=0&read_from=prefer_replica") {
    async_client c{settings(options)};
    call(c, set("k", "1")).value();
    fail_over();
    for (int i = 0; i < 20; ++i, pass(1s)) call(c, publish("news", "x")).value();
    EXPECT_EQ(call(c, get("k")).has_value(), options.contains("prefer_replica"));
    EXPECT_FALSE(call(c, set("k", "2")).has_value());
    EXPECT_EQ(successor.connections.accepted(), 0);
}

SCENARIO(single_server, loses_no_message_when_its_subscriber_moves) {
    async_client c{settings()};
    async_subscriber feed = c.subscriber({.events = false});
    feed.subscribe("news");
    pass(1s);
    fail_over();
    call(c, set("k", "1")).value();
    successor.set_round_trip(10ms);
    async_client publisher{settings()};
    lead_url_to(successor);
    int sent = 0;
    for (; former.count_of("UNSUBSCRIBE") == 0 && sent < 1000; pass(10ms))
        static_cast<void>(start(publisher, publish("news", std::to_string(sent++))));
    ASSERT_LT(sent, 1000);
    int repeated = 0;
    for (int expected = 0; expected < sent;) {
        const int number = std::stoi(next_of(feed).payload);
        ASSERT_LE(number, expected);
        ++(number == expected ? expected : repeated);
    }
    EXPECT_LE(repeated, 1) << "only what was on its way from the successor, which is 10 ms away";
}

SCENARIO(single_server, delivers_equal_messages_while_its_subscriber_moves) {
    async_client c{settings()};
    async_subscriber feed = c.subscriber({.events = false});
    feed.subscribe("news");
    pass(1s);
    fail_over();
    call(c, set("k", "1")).value();
    lead_url_to(successor);
    std::uint64_t sent = 0;
    for (int left = 10; left != 0; pass(100ms)) {
        call(c, publish("news", "same")).value();
        ++sent;
        if (former.count_of("UNSUBSCRIBE") != 0) --left;
    }
    EXPECT_EQ(feed.statistics().messages, sent);
}

SCENARIO(single_server, that_has_lost_the_link_to_its_successor_is_left_by_subscribers) {
    async_client c{settings()};
    async_subscriber feed = c.subscriber();
    feed.subscribe("news");
    pass(1s);
    fail_over();
    call(c, set("k", "1")).value();
    pass(2s);
    const auto unlinked_at = simulation::scheduler::now();
    former.node().stream.unlinked_until = simulation::time_point::max();
    pass(2s);
    EXPECT_EQ(successor.count_of("SUBSCRIBE"), 0);
    pass(3s);
    EXPECT_EQ(successor.count_of("SUBSCRIBE"), 1);
    message event = next_of(feed);
    while (event.what != message_kind::gap) event = next_of(feed);
    EXPECT_LE(event.from.time_since_epoch(), unlinked_at.time_since_epoch());
}

SCENARIO(single_server, is_left_for_the_url_without_redirects) {
    async_client c{settings("max_redirects=0")};
    call(c, set("k", "1")).value();
    fail_over();
    EXPECT_EQ(call(c, set("k", "2")).error(), errc::too_many_redirects);
    pass(1s);
    EXPECT_EQ(successor.connections.accepted(), 0);
    lead_url_to(successor);
    static_cast<void>(call(c, set("k", "3")));
    pass(1s);
    EXPECT_EQ(ending_of(call(c, set("k", "4"))), "ok");
}

SCENARIO_FOR(single_server, that_names_a_silent_primary_holds_up_one_message, client_kind kind, synchronous,
             asynchronous) {
    hide_addresses();
    either_client c{kind, settings()};
    call(c, publish("news", "x")).value();
    fail_over();
    int held = 0;
    for (const auto end = now() + 20s; now() < end; pass(100ms)) {
        const auto sent = start(c, publish("news", "x"));
        sent.get().value();
        held += sent.took() > 200ms ? 1 : 0;
    }
    EXPECT_EQ(held, 1);
}

}  // namespace
}  // namespace valkeyxx::scenarios::single_server_test
