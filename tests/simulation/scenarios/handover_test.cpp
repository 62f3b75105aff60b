// Planned failovers of a cluster, and other cases in which silence or a missing entry proves nothing.
#include "scenarios/support/scenario.hpp"

namespace valkeyxx::scenarios::handover_test {
namespace {

struct handover {};

SCENARIO(handover, write_that_a_planned_failover_pauses_runs_at_the_new_primary) {
    deployment servers{three_shards};
    async_cluster c{servers.settings()};
    call(c, incr("b")).value();
    servers.replica().begin_failover(1500ms, 200ms);
    const auto paused = call(c, incr("b"));
    EXPECT_EQ(ending_of(paused), "ok");
    pass(1s);
    EXPECT_EQ(servers.replica().value_of("b"), "2");
}

SCENARIO(handover, write_waits_at_a_node_that_imports_its_first_slot) {
    deployment servers{three_shards};
    async_cluster c{servers.settings()};
    call(c, get("b")).value();
    server& added = servers.replica(1);
    servers.world().nodes.begin_shard(added.node());
    for (const auto chunk : servers.primary().node().word().chunks)
        ASSERT_TRUE(servers.world().nodes.migrate(chunk, added.node().index(), 1min, true));
    added.pause_writes(3s);
    const std::string ending = ending_of(call(c, incr("b")));
    EXPECT_EQ(ending, "ok");
}

// The client knows the node as a replica when ASK leads there. The next topology omits it.
SCENARIO(handover, blocking_command_stays_at_a_former_replica_that_imports_its_first_slot) {
    deployment servers{three_shards};
    async_cluster c{servers.settings("blocking_check_interval=0")};
    call(c, get("b")).value();
    server& added = servers.replica(1);
    servers.world().nodes.begin_shard(added.node());
    for (const auto chunk : servers.primary().node().word().chunks)
        ASSERT_TRUE(servers.world().nodes.migrate(chunk, added.node().index(), 1min, true));
    const auto popped = start(c, blpop({"{b}jobs"}, 0s));
    pass(1s);
    c.refresh_topology();
    pass(2s);
    call(c, rpush("{b}jobs", {"job"})).value();
    EXPECT_EQ(ending_of(popped.get()), "ok");
}

SCENARIO(handover, writes_for_one_key_keep_their_order_in_a_failover) {
    deployment servers{three_shards};
    async_cluster c{servers.settings()};
    call(c, set("b", "")).value();
    servers.primary().set_round_trip(200ms);
    servers.replica().begin_failover(1ms, 1ms);
    const auto redirected = start(c, get("{b}other"));
    pass(150ms);
    const auto first = start(c, set("b", "created"));
    redirected.get().value();
    call(c, set("b", "paid")).value();
    first.get().value();
    EXPECT_EQ(servers.replica().value_of("b"), "paid");
}

SCENARIO(handover, paused_write_stays_when_a_replica_leaves_for_a_new_shard) {
    deployment servers{three_shards};
    async_cluster c{servers.settings()};
    call(c, incr("b")).value();
    servers.primary().pause_writes(3s);
    const auto paused = start(c, incr("b"));
    pass(2s);
    servers.world().nodes.begin_shard(servers.replica().node());
    const std::string ending = ending_of(paused.get());
    EXPECT_EQ(ending, "ok");
}

SCENARIO_FOR(handover, calls_on_exclusive_connections_are_redirected_too, const char* options, "", "protocol=2",
             "confirmed_by=1") {
    deployment servers{three_shards};
    async_cluster c{servers.settings(options)};
    call(c, incr("b").apart()).value();
    servers.replica().begin_failover(2500ms, 600ms);
    const auto apart = start(c, incr("b").apart());
    const auto usual = start(c, incr("b"));
    EXPECT_EQ(ending_of(apart.get()), "ok");
    EXPECT_EQ(ending_of(usual.get()), "ok");
    EXPECT_EQ(servers.replica().value_of("b"), "3");
}

// The client hears of the takeover before the former primary does.
SCENARIO(handover, blocking_command_without_slices_is_redirected_too) {
    deployment servers{three_shards};
    async_cluster c{servers.settings("blocking_check_interval=0&refresh_interval=10ms")};
    call(c, incr("b")).value();
    servers.replica().begin_failover(1500ms, 200ms);
    const auto popped = start(c, blpop({"{b}jobs"}, 0s));
    call(c, rpush("{b}jobs", {"job"})).value();
    EXPECT_EQ(ending_of(popped.get()), "ok");
}

SCENARIO(handover, blocking_command_without_slices_ends_at_a_primary_that_does_not_redirect_it) {
    deployment servers{three_shards};
    async_cluster c{servers.settings("blocking_check_interval=0")};
    call(c, incr("b")).value();
    const auto popped = start(c, blpop({"{b}jobs"}, 0s));
    pass(100ms);
    servers.primary().stop();
    servers.replica().take_over();
    call(c, get("b")).value();
    EXPECT_EQ(ending_of(popped.get()), "connection_lost, may have run");
    EXPECT_LT(popped.took(), 2s);
}

SCENARIO(handover, write_leaves_a_primary_that_dies_in_its_pause) {
    deployment servers{three_shards};
    async_cluster c{servers.settings("repeat=exactly_once&command_timeout=30s")};
    call(c, incr("b")).value();
    servers.primary().pause_writes(1min);
    const auto paused = start(c, incr("b"));
    pass(8s);
    servers.primary().stop();
    servers.replica().take_over();
    EXPECT_EQ(ending_of(paused.get()), "ok");
    EXPECT_LT(paused.took(), 8s + 1s);
}

SCENARIO_FOR(handover, readiness_probe_needs_only_one_node, client_kind kind, synchronous, asynchronous) {
    deployment servers{three_shards};
    either_client c{kind, servers.settings()};
    for (const char* const key : {"a", "b", "c"}) call(c, incr(key)).value();
    call(c, echo("")).value();
    bool has_spared_one = false;
    for (std::size_t shard = 0; shard < 3; ++shard) {
        if (servers.primary(shard).count_of("ECHO") != 0 || std::exchange(has_spared_one, true))
            servers.primary(shard).stop();
    }
    EXPECT_EQ(ending_of(call(c, echo(""))), "ok");
}

SCENARIO_FOR(handover, sentinels_are_asked_again_on_new_connections, std::size_t dead, 2U, 3U) {
    deployment servers{three_sentinels};
    client c{servers.settings("command_timeout=10s")};
    c.execute(set("k", "before"));
    pass(1s);
    c.execute(get("k"));
    for (std::size_t i = 0; i < dead; ++i) {
        servers.sentinel(i).connections.drop_packets();
        servers.sentinel(i).name(servers.replica());
    }
    servers.promote_unnoticed(servers.replica());
    pass(1min);
    c.execute(set("k", "after"));
    EXPECT_EQ(servers.replica().value_of("k"), "after");
}

// The second write waits in the client, since the shared connection has a paused write for another slot.
SCENARIO(handover, unsent_confirmed_write_does_not_wait_for_other_slots_at_the_former_primary) {
    deployment servers{{.shards = 3, .replicas = 2}};
    async_cluster c{servers.settings()};
    call(c, incr("b")).value();
    servers.primary().pause_writes(4s);
    const auto confirmed = start(c, incr("06S").confirmed_by(1));
    pass(10ms);
    const auto shared = start(c, incr("f"));
    const auto unsent = start(c, incr("b").confirmed_by(1).within(2s));
    pass(10ms);
    servers.replica().take_over();
    EXPECT_EQ(ending_of(unsent.get()), "ok");
    EXPECT_EQ(ending_of(confirmed.get()), "ok");
    EXPECT_EQ(ending_of(shared.get()), "ok");
    EXPECT_EQ(servers.replica().value_of("b"), "2");
}

// The primary names its replica too early. The pipeline already has a connection with READONLY to that node.
SCENARIO(handover, read_for_the_primary_does_not_use_the_replica_connection_of_its_pipeline) {
    deployment servers{three_shards};
    async_cluster c{servers.settings()};
    call(c, set("b", "old")).value();
    call(c, get("b").read(read_from::prefer_replica)).value();
    pass(2s);
    servers.replica().stall_replication();
    call(c, set("b", "new")).value();
    simulation::node& owner = servers.primary().node();
    for (const auto chunk : owner.word().chunks) owner.lies[chunk] = servers.replica().node().index();
    pipeline all;
    all.apart();
    const auto of_replica = all.add(get("b").read(read_from::prefer_replica));
    const auto of_primary = all.add(get("b"));
    const auto replies = start(c, all);
    pass(50ms);
    owner.lies.clear();
    EXPECT_EQ(replies.get()[of_replica].value(), "old");
    EXPECT_EQ(replies.get()[of_primary].value(), "new");
}

SCENARIO_FOR(handover, blocking_command_waits_at_a_silent_former_replica_that_imports, bool is_listed, true, false) {
    deployment servers{three_shards};
    async_cluster c{servers.settings()};
    call(c, get("b")).value();
    server& added = servers.replica(1);
    servers.world().nodes.begin_shard(added.node());
    for (const auto chunk : servers.primary().node().word().chunks)
        ASSERT_TRUE(servers.world().nodes.migrate(chunk, added.node().index(), 1min, true));
    pass(500ms);
    if (!is_listed) c.refresh_topology();
    pass(500ms);
    call(c, get("b")).value();
    const auto popped = start(c, blpop({"{b}jobs"}, 0s));
    pass(20ms);
    added.stop();
    const auto read = start(c, get("b"));
    pass(4s);
    added.resume();
    call(c, rpush("{b}jobs", {"job"})).value();
    EXPECT_EQ(ending_of(popped.get()), "ok");
    EXPECT_EQ(ending_of(read.get()), "ok");
}

// While the primary is silent, the client asks its replica for its role.
SCENARIO(handover, subscriber_stays_when_the_replica_of_a_silent_primary_begins_a_new_shard) {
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
    EXPECT_EQ(servers.replica().count_of("SSUBSCRIBE"), 0);
}

}  // namespace
}  // namespace valkeyxx::scenarios::handover_test
