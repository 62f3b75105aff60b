// A server without a cluster or sentinels that is a replica, or becomes one.
#include "scenarios/support/scenario.hpp"
#include "servers/scripts.hpp"

#include <valkeyxx/script.hpp>

namespace valkeyxx::scenarios::single_server_test {
namespace {

// The name in the URL leads to the first server, until lead_url_to() changes that.
struct single_server {
    deployment servers{one_server_with_replica};
    server& former = servers.primary();
    server& successor = servers.replica();

    [[nodiscard]] config settings(const std::string& options = {}) {
        lead_url_to(former);
        config c = servers.settings(options);
        c.seeds.front().host = "store.sim";
        return c;
    }
    void lead_url_to(const server& one) { servers.world().net.name("store.sim", {one.node().at.on_network()}); }
    // The servers know each other by addresses that the client cannot reach.
    void hide_addresses() { servers.world().settings.remapped = true; }
    // As with Redis, which has no REDIRECT.
    void forbid_redirects() { servers.world().settings.forbidden = {"CLIENT|CAPA"}; }
    void fail_over() {
        successor.take_over();
        pass(500ms);
    }
};

bool names_the_option(const error& why) {
    return why.text().contains("read_from=prefer_replica");
}

SCENARIO_FOR(single_server, that_is_a_replica_sends_a_first_pipeline_apart_on, bool writes, false, true) {
    fail_over();
    client c{settings()};
    pipeline all;
    all.add(get("a").apart());
    if (writes) all.add(incr("b").apart());
    EXPECT_FALSE(c.execute(all).failed(0));
    EXPECT_EQ(successor.count_of("GET"), 1);
}

SCENARIO(single_server, that_is_a_replica_answers_no_read_after_a_write_of_the_first_pipeline) {
    fail_over();
    former.stall_replication();
    client c{settings()};
    pipeline all;
    all.add(get("a"));
    all.add(set("b", "1"));
    EXPECT_FALSE(c.execute(all).failed(1));
    EXPECT_EQ(c.execute(get("b")), "1");
}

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

// The write waits for the reply to the read, whose REDIRECT names the primary. So the replica never refuses the write.
SCENARIO(single_server, that_is_a_replica_answers_no_read_after_a_write_that_it_has_not_seen) {
    fail_over();
    async_client c{settings()};
    call(c, raw("PING")).value();
    const auto read = start(c, get("k"));
    EXPECT_EQ(ending_of(call(c, set("k", "1").confirmed_by(1))), "ok");
    EXPECT_EQ(ending_of(read.get()), "ok");
    former.forget_commands();
    EXPECT_EQ(call(c, get("k")).value(), "1");
    EXPECT_EQ(former.count_of("GET"), 0);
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

SCENARIO_FOR(single_server, answers_no_read_while_its_successor_cannot_be_reached, client_kind kind, synchronous,
             asynchronous) {
    hide_addresses();
    either_client c{kind, settings()};
    call(c, set("k", "1")).value();
    fail_over();
    for (const auto limit : {50ms, 3000ms, 50ms}) {
        const auto read = call(c, get("k").within(limit));
        ASSERT_EQ(ending_of(read), "timed_out, not run");
        EXPECT_TRUE(names_the_option(read.error())) << read.error().message();
    }
    const auto refused = call(c, set("k", "2").within(2s));
    EXPECT_NE(refused.error().message().find("its primary"), std::string::npos) << refused.error().message();
    lead_url_to(successor);
    EXPECT_EQ(call(c, get("k")).value(), "1");
    EXPECT_EQ(successor.count_of("GET"), 1);
}

SCENARIO_FOR(single_server, gets_one_waiting_read_at_a_time_while_it_has_no_successor, bool redirects, true, false) {
    constexpr int count = 200;
    hide_addresses();
    if (!redirects) forbid_redirects();
    fail_over();
    async_client c{settings("command_timeout=30s")};
    std::vector<pending<result<std::optional<std::string>>>> reads;
    reads.reserve(count);
    for (int i = 0; i < count; ++i) reads.push_back(start(c, get("k" + std::to_string(i))));
    pass(5s);
    former.forget_commands();
    pass(5s);
    EXPECT_LT(former.count_of("GET") + former.count_of("HELLO"), count);
    lead_url_to(successor);
    for (const auto& each : reads) ASSERT_EQ(ending_of(each.get()), "ok");
    EXPECT_EQ(successor.count_of("GET"), count);
}

SCENARIO_FOR(single_server, that_is_a_replica_without_redirects_gets_no_read, const std::string& options, "",
             "protocol=2", "cache=yes", "retry_on=nothing", "when_down=fail") {
    forbid_redirects();
    fail_over();
    client c{settings(options)};
    for (const auto& read : {get("k"), get("k").apart(), get("k").cached(1min)}) {
        const auto refused = c.try_execute(read);
        ASSERT_FALSE(refused.has_value());
        EXPECT_EQ(refused.error().executed(), executed::no);
        EXPECT_TRUE(names_the_option(refused.error())) << refused.error().message();
    }
    pipeline all;
    all.add(get("k"));
    EXPECT_TRUE(c.execute(all).failed(0));
    transaction together;
    together.add(get("k"));
    EXPECT_FALSE(c.try_execute(together).has_value());
    EXPECT_FALSE(c.new_session().try_execute(get("k")).has_value());
    EXPECT_EQ(ending_of(c.try_execute(raw("PING"))), "ok");
    EXPECT_EQ(former.count_of("GET") + successor.connections.accepted(), 0);
    EXPECT_EQ(ending_of(c.try_execute(get("k").read(read_from::prefer_replica))), "ok");

    former.take_over();
    pass(500ms);
    EXPECT_EQ(ending_of(c.try_execute(get("k"))), "ok");
}

SCENARIO_FOR(single_server, without_redirects_answers_no_read_five_seconds_after_its_demotion, bool is_busy, false,
             true) {
    forbid_redirects();
    client c{settings()};
    c.execute(get("k"));
    fail_over();
    for (const auto end = now() + 4400ms; is_busy && now() < end;) c.execute(get("k"));
    pass(is_busy ? 200ms : 5000ms);
    EXPECT_EQ(ending_of(c.try_execute(get("k"))), "timed_out, not run");
    lead_url_to(successor);
    EXPECT_EQ(ending_of(c.try_execute(get("k"))), "ok");
    EXPECT_EQ(successor.count_of("GET"), 1);
}

// A long reply takes another way through the connection.
SCENARIO_FOR(single_server, delivers_no_reply_of_a_script_five_seconds_after_its_demotion, int bytes, 1, 1'000'000) {
    const script reads{simulation::scripts::reading_text};
    client c{settings()};
    c.execute(set("k", std::string(static_cast<std::size_t>(bytes), 'a')));
    c.execute(reads.call({"k"}));
    pass(100ms);
    hide_addresses();
    fail_over();
    pass(1min);
    EXPECT_EQ(ending_of(c.try_execute(reads.call({"k"}))), "connection_lost, may have run");
    lead_url_to(successor);
    EXPECT_EQ(ending_of(c.try_execute(reads.call({"k"}))), "ok");
}

SCENARIO_FOR(single_server, delivers_no_reply_of_the_first_script_after_its_demotion, std::string_view way, "alone",
             "in a transaction", "after MULTI") {
    const auto reads = raw("EVAL", simulation::scripts::reading_text, 1, "k");
    transaction together;
    together.add(reads);
    client c{settings()};
    session own = c.new_session();
    own.execute(get("k"));
    c.execute(get("k"));
    fail_over();
    pass(10s);
    if (way == "after MULTI") {
        own.execute(raw("MULTI"));
        own.execute(reads);
        EXPECT_EQ(ending_of(own.try_execute(raw("EXEC"))), "connection_lost, may have run");
        EXPECT_EQ(ending_of(own.try_execute(reads)), "server_error, not run");
        return;
    }
    const auto run = [&] {
        return way == "alone" ? ending_of(c.try_execute(reads)) : ending_of(c.try_execute(together));
    };
    EXPECT_EQ(run(), "connection_lost, may have run");
    EXPECT_EQ(run(), "ok");
    EXPECT_EQ(successor.count_of("EVAL"), 1);
}

SCENARIO(single_server, that_was_promoted_commits_a_transaction_on_a_connection_from_before) {
    config at_replica = settings("max_redirects=0");
    lead_url_to(successor);
    client c{at_replica};
    c.new_session().execute(raw("PING"));
    fail_over();
    session own = c.new_session();
    own.execute(raw("MULTI"));
    own.execute(raw("INCR", "n"));
    EXPECT_EQ(ending_of(own.try_execute(raw("EXEC"))), "ok");
    EXPECT_EQ(successor.value_of("n"), "1");
}

SCENARIO(single_server, that_is_a_replica_redirects_the_transaction_of_a_user_who_may_not_read) {
    former.node().forbidden = successor.node().forbidden = {"EXISTS"};
    config at_replica = settings();
    lead_url_to(successor);
    client c{at_replica};
    transaction counts;
    counts.add(incr("n"));
    EXPECT_EQ(ending_of(c.try_execute(counts)), "ok");
    EXPECT_EQ(former.value_of("n"), "1");
}

SCENARIO(single_server, that_was_demoted_long_ago_passes_a_repeatable_script_on) {
    const script reads{simulation::scripts::reading_text};
    client c{settings()};
    c.execute(reads.call({"k"}));
    fail_over();
    pass(1min);
    successor.stall_replication();
    former.stall_replication();
    successor.run({"SET", "k", "new"});
    EXPECT_EQ(c.execute(reads.call({"k"}).as<std::string>().repeatable()), "new");
}

SCENARIO(single_server, without_redirects_answers_no_read_after_it_has_refused_a_write) {
    forbid_redirects();
    client c{settings("retry_on=nothing&cache=yes")};
    c.execute(get("c").cached(1min));
    fail_over();
    EXPECT_FALSE(c.try_execute(set("k", "1")).has_value());
    EXPECT_FALSE(c.try_execute(get("k")).has_value());
    EXPECT_FALSE(c.try_execute(get("c").cached(1min)).has_value());
}

SCENARIO(single_server, is_asked_for_its_role_every_five_seconds_while_it_is_used) {
    client c{settings()};
    for (int i = 0; i < 180; ++i, pass(100ms)) c.execute(get("k"));
    pass(1min);
    EXPECT_EQ(former.count_of("HELLO"), 1 + 3);
}

SCENARIO_FOR(single_server, that_is_a_replica_answers_with_prefer_replica, bool redirects, true, false) {
    if (!redirects) forbid_redirects();
    fail_over();
    client c{settings("read_from=prefer_replica")};
    for (int i = 0; i < 10; ++i, pass(1s)) c.execute(get("k"));
    c.new_session().execute(get("k"));
    EXPECT_EQ(former.count_of("GET"), 11);
    EXPECT_EQ(successor.connections.accepted(), 0);
    EXPECT_EQ(c.try_execute(get("k"), on_primary()).has_value(), redirects);
    EXPECT_EQ(former.count_of("GET"), 11);
    EXPECT_EQ(c.try_execute(set("k", "1")).has_value(), redirects);
    pass(1s);
    c.execute(get("k"));
    EXPECT_EQ(former.count_of("GET"), 12);
}

// The shared connection reaches the successor without a search.
SCENARIO(single_server, answers_no_read_of_a_pipeline_whose_write_has_reached_its_successor) {
    hide_addresses();
    async_client c{settings()};
    call(c, set("k", "1")).value();
    fail_over();
    former.stall_replication();
    pipeline all;
    all.add(set("k", "2"));
    const auto read = all.add(get("k"));
    const auto results = start(c, all);
    pass(20ms);
    lead_url_to(successor);
    former.connections.close_oldest();
    EXPECT_EQ(results.get()[read].value(), "2");
}

SCENARIO(single_server, keeps_reads_behind_a_write_that_waits_for_its_successor) {
    hide_addresses();
    async_client c{settings()};
    call(c, set("k", "1")).value();
    fail_over();
    const auto write = start(c, set("k", "2"));
    const auto plain = start(c, get("k"));
    const auto fresh = start(c, get("k").read(read_from::primary));
    pass(100ms);
    lead_url_to(successor);
    EXPECT_EQ(ending_of(write.get()), "ok");
    EXPECT_EQ(plain.get().value(), "2");
    EXPECT_EQ(fresh.get().value(), "2");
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
    former.node().stream.unlinked_until = simulation::time_point::max();
    pass(2s);
    EXPECT_EQ(successor.count_of("SUBSCRIBE"), 0);
    pass(3s);
    EXPECT_EQ(successor.count_of("SUBSCRIBE"), 1);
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

SCENARIO(single_server, that_is_a_replica_answers_no_read_after_a_write_that_began_before_the_connection) {
    fail_over();
    former.stall_replication();
    async_client c{settings("repeat=exactly_once&cache=yes")};
    const auto before = start(c, get("n").cached(1min));
    const auto counted = start(c, incr("n").confirmed_by(1));
    before.get().value();
    const auto after = start(c, get("n").cached(1min));
    former.resume_replication();
    EXPECT_EQ(after.get().value(), "1");
}

}  // namespace
}  // namespace valkeyxx::scenarios::single_server_test
