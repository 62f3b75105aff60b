// The client leaves a server only when a successor has answered, and lets the former primary answer what it has got.
#include "scenarios/support/scenario.hpp"

#include <valkeyxx/async_command_monitor.hpp>
#include <valkeyxx/log.hpp>
#include <valkeyxx/metrics.hpp>

namespace valkeyxx::scenarios::former_primary_test {
namespace {

struct former_primary {};

SCENARIO(former_primary, reads_go_on_at_a_full_server_that_refuses_writes) {
    deployment servers{one_server};
    async_client c{servers.settings()};
    call(c, set("k", "1")).value();
    for (const auto why : {simulation::fault::read_only, simulation::fault::crowded})
        servers.primary().node().trouble[static_cast<std::size_t>(why)] = 100;
    EXPECT_FALSE(call(c, set("k", "2")).has_value());
    const std::string ending = ending_of(call(c, get("k")));
    EXPECT_EQ(ending, "ok");
}

SCENARIO(former_primary, a_session_follows_the_redirect_that_a_command_has_got) {
    deployment servers{one_server_with_replica};
    async_client c{servers.settings()};
    servers.replica().take_over();
    pass(1s);
    call(c, set("k", "1")).value();
    async_session own = c.new_session();
    call(own, raw("WATCH", "k")).value();
    EXPECT_EQ(ending_of(call(own, get("k"))), "ok");
}

SCENARIO(former_primary, log_and_metrics_report_a_redirect_as_one_failover) {
    deployment servers{one_server_with_replica};
    std::vector<std::string> events;
    const auto counts = std::make_shared<metrics>();
    config settings = servers.settings();
    settings.watcher = std::make_shared<observers>(std::vector<std::shared_ptr<observer>>{
        counts, std::make_shared<log_observer>([&](const log_record& r) { events.emplace_back(r.event); })});
    async_client c{settings};
    call(c, set("k", "1")).value();
    servers.replica().take_over();
    pass(1s);
    call(c, set("k", "2")).value();
    pass(1s);
    EXPECT_EQ(std::ranges::count(events, "failover"), 1);
    const std::string text = counts->prometheus_text();
    EXPECT_NE(text.find("\nvalkeyxx_failovers_total 1\n"), std::string::npos) << text;
    EXPECT_NE(text.find("\nvalkeyxx_slots_moved_total 0\n"), std::string::npos) << text;
}

// Confirmed writes have connections of their own, and a script gets READONLY instead of REDIRECT.
SCENARIO_FOR(former_primary, store_that_begins_with_a_write_follows_the_redirect, client_kind kind, synchronous,
             asynchronous) {
    deployment servers{one_server_with_replica};
    either_client c{kind, servers.settings("repeat=exactly_once&confirmed_by=1")};
    servers.replica().take_over();
    pass(1s);
    EXPECT_EQ(ending_of(call(c, incr("n").retry(retry_on::nothing))), "ok");
    EXPECT_EQ(call(c, get("n")).value(), "1");
}

// A script gets READONLY where its command would get REDIRECT, and a redirect is no retry.
SCENARIO(former_primary, write_with_a_record_and_without_retries_follows_the_redirect) {
    deployment servers{one_server_with_replica};
    client c{servers.settings()};
    c.execute(incr("n").exactly_once());
    servers.replica().take_over();
    pass(1s);
    const std::string ending = ending_of(c.try_execute(incr("n").exactly_once().retry(retry_on::nothing)));
    EXPECT_EQ(ending, "ok");
}

// A primary and its replica redirect to each other for 3.5 s.
SCENARIO(former_primary, two_sessions_outlast_a_redirect_loop) {
    deployment servers{three_shards};
    async_cluster c{servers.settings()};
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
    EXPECT_EQ(endings, "ok;ok");
}

// The key "06S" has slot 0, which stays at the first shard.
SCENARIO(former_primary, read_behind_a_paused_write_follows_its_slot) {
    deployment servers{three_shards};
    async_cluster c{servers.settings()};
    call(c, set("b", "1")).value();
    simulation::world& all = servers.world();
    ASSERT_TRUE(all.nodes.migrate(all.keys.chunk_of(key_slot("b")), servers.primary(1).node().index(), 1ms));
    pass(50ms);
    servers.primary().pause_writes(4s);
    const auto paused = start(c, incr("06S"));
    const std::string ending = ending_of(call(c, get("b").within(3s)));
    EXPECT_EQ(ending, "ok");
    EXPECT_EQ(ending_of(paused.get()), "ok");
}

SCENARIO(former_primary, call_for_all_nodes_leaves_out_the_former_address_of_a_single_server) {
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
    EXPECT_EQ(ending, "ok");
}

// The name of the URL leads to the new primary a second after the failover.
struct moving_name {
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

SCENARIO(moving_name, publisher_that_began_at_a_replica_follows_its_url) {
    fail_over();
    async_client c{settings()};
    for (int second = 0; second < 30; ++second) {
        call(c, publish("news", "text")).value();
        pass(1s);
    }
    EXPECT_GT(servers.replica().count_of("PUBLISH"), 0);
}

SCENARIO(moving_name, paused_write_waits_at_the_server_that_had_the_name) {
    async_client c{settings()};
    call(c, incr("n")).value();
    pass(5s);
    servers.primary().pause_writes(4s);
    const auto paused = start(c, incr("n"));
    servers.replica().take_over();
    servers.world().nodes.publish_names();
    const std::string ending = ending_of(paused.get());
    EXPECT_EQ(ending, "ok");
}

SCENARIO(moving_name, shared_connection_follows_one_that_has_reached_the_new_primary) {
    async_client c{settings()};
    call(c, set("k", "1")).value();
    fail_over();
    pass(1s);
    call(c, set("k", "2").apart()).value();
    EXPECT_EQ(servers.replica().value_of("k"), "2");
    servers.primary().stop();
    const std::string ending = ending_of(call(c, get("k").within(400ms)));
    EXPECT_EQ(ending, "ok");
}

SCENARIO_FOR(moving_name, monitor_follows_its_url, std::string_view refusal_before, "none", "BUSY", "NOPERM for PING") {
    async_client c{settings()};
    const auto monitor = c.command_monitor();
    pass(1s);
    EXPECT_EQ(servers.primary().count_of("MONITOR"), 1);
    auto& node = servers.primary().node();
    if (refusal_before == "BUSY") node.trouble[static_cast<std::size_t>(simulation::fault::script_runs)] = 100;
    if (refusal_before == "NOPERM for PING") node.forbidden = {"PING"};
    pass(7s);
    node.trouble = {};
    fail_over();
    pass(30s);
    EXPECT_GT(servers.replica().count_of("MONITOR"), 0);
}

}  // namespace
}  // namespace valkeyxx::scenarios::former_primary_test
