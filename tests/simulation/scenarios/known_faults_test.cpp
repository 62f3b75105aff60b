// Faults of the client that are not mended yet. Each scenario states the right behaviour.
#include "scenarios/support/scenario.hpp"

#include <valkeyxx/async_command_monitor.hpp>

namespace valkeyxx::scenarios::known_faults_test {
namespace {

struct known_faults {};

SCENARIO(known_faults, lost_script_fails_no_call_that_a_plain_write_for_its_key_has_followed) {
    deployment servers{one_server};
    async_client c{servers.settings()};
    call(c, incr("hits").exactly_once()).value();
    servers.primary().node().scripts.clear();
    const auto counted = start(c, incr("hits").exactly_once());
    call(c, set("hits", "0")).value();
    const std::string ending = ending_of(counted.get());
    KNOWN_FAULT("server_error, not run", EXPECT_EQ(ending, "ok"));
}

SCENARIO(known_faults, write_is_confirmed_just_after_a_failback) {
    deployment servers{one_server_with_replica};
    client c{servers.settings("confirmed_by=1")};
    servers.primary().set_round_trip(20ms);
    c.execute(incr("n"));
    for (server* const next : {&servers.replica(), &servers.primary()}) {
        next->take_over();
        pass(300ms);
    }
    const std::string ending = ending_of(c.try_execute(incr("n")));
    KNOWN_FAULT("connection_lost, has run", EXPECT_EQ(ending, "ok"));
}

SCENARIO(known_faults, transaction_that_only_reads_is_repeated_in_resp2) {
    deployment servers{one_server};
    async_client c{servers.settings("protocol=2")};
    transaction reads;
    reads.add(get("k"));
    call(c, reads).value();
    servers.primary().connections.drop_packets();
    const auto again = start(c, reads);
    pass(10ms);
    c.disconnect();
    const std::string ending = ending_of(again.get());
    KNOWN_FAULT("connection_lost, may have run", EXPECT_EQ(ending, "ok"));
}

SCENARIO(known_faults, writes_with_and_without_records_for_one_key_share_a_round_trip) {
    deployment servers{one_server_with_replica};
    async_client c{servers.settings("repeat=exactly_once&confirmed_by=1")};
    call(c, incr("n")).value();
    servers.primary().set_round_trip(50ms);
    for (int i = 0; i < 20; ++i) {
        static_cast<void>(start(c, incr("n")));
        static_cast<void>(start(c, set("n", "0").repeatable()));
    }
    const std::string ending = ending_of(call(c, incr("n").within(500ms)));
    KNOWN_FAULT("timed_out, not run", EXPECT_EQ(ending, "ok"));
}

// The client closes its working connection before it has another one.
SCENARIO(known_faults, reads_go_on_at_a_full_server_that_refuses_writes) {
    deployment servers{one_server};
    async_client c{servers.settings()};
    call(c, set("k", "1")).value();
    for (const auto why : {simulation::fault::read_only, simulation::fault::crowded})
        servers.primary().node().trouble[static_cast<std::size_t>(why)] = 100;
    EXPECT_FALSE(call(c, set("k", "2")).has_value());
    const std::string ending = ending_of(call(c, get("k")));
    KNOWN_FAULT("timed_out, not run", EXPECT_EQ(ending, "ok"));
}

SCENARIO(known_faults, all_lanes_follow_the_redirect_that_one_has_got) {
    deployment servers{one_server_with_replica};
    async_client c{servers.settings("lanes=2")};
    servers.replica().take_over();
    pass(1s);
    call(c, set("k", "1")).value();
    std::string endings;
    for (int lane = 0; lane < 2; ++lane) {
        async_session own = c.new_session();
        call(own, raw("WATCH", "k")).value();
        endings += ending_of(call(own, get("k"))) + ";";
    }
    KNOWN_FAULT("server_error", EXPECT_EQ(endings, "ok;ok;"));
}

// A script gets READONLY where its command would get REDIRECT, and a redirect is no retry.
SCENARIO(known_faults, write_with_a_record_and_without_retries_follows_the_redirect) {
    deployment servers{one_server_with_replica};
    client c{servers.settings()};
    c.execute(incr("n").exactly_once());
    servers.replica().take_over();
    pass(1s);
    const std::string ending = ending_of(c.try_execute(incr("n").exactly_once().retry(retry_on::nothing)));
    KNOWN_FAULT("server_error, not run", EXPECT_EQ(ending, "ok"));
}

// While the primary is silent, the client asks its replica for its role.
SCENARIO(known_faults, subscriber_stays_when_the_replica_of_a_silent_primary_begins_a_new_shard) {
    deployment servers{three_shards};
    async_cluster c{servers.settings()};
    async_subscriber feed = c.subscriber();
    feed.ssubscribe("b");
    ASSERT_EQ(next_of(feed).what, message_kind::subscribed);
    servers.primary().stop();
    const auto waiting = start(c, get("b"));
    pass(1s);
    servers.world().nodes.begin_shard(servers.replica().node());
    pass(1s);
    servers.primary().resume();
    waiting.get().value();
    KNOWN_FAULT("SSUBSCRIBE", EXPECT_EQ(servers.replica().count_of("SSUBSCRIBE"), 0));
}

// All sentinels name another primary, with an epoch before that of the last failover.
SCENARIO(known_faults, client_follows_sentinels_that_were_set_up_again) {
    deployment servers{three_sentinels};
    for (scripted_sentinel& each : servers.sentinels()) each.name(servers.primary());
    async_client c{servers.settings()};
    call(c, set("k", "1")).value();
    servers.primary().crash();
    servers.replica().take_over();
    const simulation::node& next = servers.replica().node();
    for (const auto& each : servers.world().sentinels.all())
        each->believe({.primary = next.index(), .at = next.at, .epoch = 0});
    const std::string ending = ending_of(call(c, set("k", "2").within(3s)));
    KNOWN_FAULT("timed_out", EXPECT_EQ(ending, "ok"));
}

// A primary and its replica redirect to each other for 3.5 s. Each redirect in one lane ends the pause in the other.
SCENARIO(known_faults, sessions_in_two_lanes_outlast_a_redirect_loop) {
    deployment servers{three_shards};
    async_cluster c{servers.settings("lanes=2")};
    call(c, get("b")).value();
    simulation::node& owner = servers.primary().node();
    simulation::node& other = servers.replica().node();
    for (const auto chunk : owner.word().chunks) {
        owner.lies[chunk] = other.index();
        other.lies[chunk] = owner.index();
    }
    async_session first = c.new_session();
    async_session second = c.new_session();
    const auto earlier = start(first, raw("WATCH", "b"));
    pass(500ms);
    const auto later = start(second, raw("WATCH", "b"));
    pass(3s);
    owner.lies.clear();
    other.lies.clear();
    const std::string endings = ending_of(earlier.get()) + ";" + ending_of(later.get());
    KNOWN_FAULT("too_many_redirects", EXPECT_EQ(endings, "ok;ok"));
}

// The key "06S" has slot 0, which stays at the first shard.
SCENARIO(known_faults, read_behind_a_paused_write_follows_its_slot) {
    deployment servers{three_shards};
    async_cluster c{servers.settings()};
    call(c, set("b", "1")).value();
    simulation::world& all = servers.world();
    ASSERT_TRUE(all.nodes.migrate(all.keys.chunk_of(key_slot("b")), servers.primary(1).node().index(), 1ms));
    pass(50ms);
    servers.primary().pause_writes(4s);
    const auto paused = start(c, incr("06S"));
    const std::string ending = ending_of(call(c, get("b").within(3s)));
    KNOWN_FAULT("timed_out", EXPECT_EQ(ending, "ok"));
    EXPECT_EQ(ending_of(paused.get()), "ok");
}

SCENARIO(known_faults, call_for_all_nodes_leaves_out_the_former_address_of_a_single_server) {
    deployment servers{one_server_with_replica};
    config settings = servers.settings();
    settings.replicas = {{.host = "readers.sim", .port = 6379}};
    async_client c{settings};
    servers.replica().take_over();
    pass(1s);
    call(c, set("k", "1")).value();
    servers.replica().crash();
    servers.world().nodes.restart(servers.replica().node(), true);
    pass(1s);
    call(c, set("k", "2")).value();
    pass(1min);
    const std::string ending = ending_of(call(c, raw("PING"), on_all_nodes()));
    KNOWN_FAULT("partly_failed", EXPECT_EQ(ending, "ok"));
}

// The name of the URL leads to the new primary a second after the failover.
struct known_faults_with_a_name {
    deployment servers{one_server_with_replica};

    [[nodiscard]] config settings() const {
        config c = servers.settings();
        c.seeds.front().host = "seed.sim";
        return c;
    }
    void fail_over() {
        servers.replica().take_over();
        servers.world().nodes.publish_names_after(1s);
        pass(500ms);
    }
};

SCENARIO(known_faults_with_a_name, publisher_that_began_at_a_replica_follows_its_url) {
    fail_over();
    async_client c{settings()};
    for (int second = 0; second < 30; ++second) {
        call(c, publish("news", "text")).value();
        pass(1s);
    }
    KNOWN_FAULT("0 vs 0", EXPECT_GT(servers.replica().count_of("PUBLISH"), 0));
}

SCENARIO(known_faults_with_a_name, paused_write_waits_at_the_server_that_had_the_name) {
    async_client c{settings()};
    call(c, incr("n")).value();
    pass(5s);
    servers.primary().pause_writes(4s);
    const auto paused = start(c, incr("n"));
    servers.replica().take_over();
    servers.world().nodes.publish_names();
    const std::string ending = ending_of(paused.get());
    KNOWN_FAULT("connection_lost, may have run", EXPECT_EQ(ending, "ok"));
}

SCENARIO(known_faults_with_a_name, shared_connection_follows_one_that_has_reached_the_new_primary) {
    async_client c{settings()};
    call(c, set("k", "1")).value();
    fail_over();
    pass(1s);
    call(c, set("k", "2").apart()).value();
    EXPECT_EQ(servers.replica().value_of("k"), "2");
    servers.primary().stop();
    const std::string ending = ending_of(call(c, get("k").within(400ms)));
    KNOWN_FAULT("timed_out", EXPECT_EQ(ending, "ok"));
}

SCENARIO(known_faults_with_a_name, monitor_follows_its_url) {
    async_client c{settings()};
    const auto monitor = c.command_monitor();
    pass(1s);
    EXPECT_EQ(servers.primary().count_of("MONITOR"), 1);
    fail_over();
    pass(30s);
    KNOWN_FAULT("0 vs 0", EXPECT_GT(servers.replica().count_of("MONITOR"), 0));
}

}  // namespace
}  // namespace valkeyxx::scenarios::known_faults_test
