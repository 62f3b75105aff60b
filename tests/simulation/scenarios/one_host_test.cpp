// A client that has to ask its only seed whether it is a node of a cluster, while that seed has faults.
#include <gmock/gmock.h>

#include "scenarios/support/scenario.hpp"

namespace valkeyxx::scenarios::one_host_test {
namespace {

using ::testing::HasSubstr;

struct one_host {
    static config asking(deployment& servers, const std::string& options = {}) {
        config settings = servers.settings(options);
        settings.seeds = {servers.primary().address()};
        settings.cluster = false;
        settings.may_be_cluster = true;
        return settings;
    }
};

SCENARIO_FOR(one_host, that_is_down_at_first_is_not_taken_for_a_single_server, client_kind kind, synchronous,
             asynchronous) {
    deployment servers{three_shards};
    servers.primary().crash();
    either_client c{kind, asking(servers)};
    const auto missed = call(c, incr("a"));
    EXPECT_EQ(ending_of(missed), "timed_out, not run");
    EXPECT_THAT(missed.error().text(), HasSubstr("whether it is a node of a cluster; the last error was: "));

    const auto waiting = start(c, incr("a"));
    pass(1s);
    servers.primary().restart();
    EXPECT_EQ(ending_of(waiting.get()), "ok");
    EXPECT_EQ(servers.primary(2).value_of("a"), "1");
}

SCENARIO_FOR(one_host, that_stalls_is_waited_for, layout kind, one_server, three_shards) {
    deployment servers{kind};
    servers.primary().stop();
    async_client c{asking(servers)};
    const auto impatient = start(c, incr("a").within(100ms));
    const auto first = start(c, incr("a"));
    const auto second = start(c, incr("a"));
    EXPECT_EQ(ending_of(impatient.get()), "timed_out, not run");
    EXPECT_EQ(impatient.took(), 100ms);
    pass(3s);
    servers.primary().resume();
    EXPECT_EQ(first.get().value(), 1);
    EXPECT_EQ(second.get().value(), 2);
}

SCENARIO_FOR(one_host, that_is_down_fails_a_call_after_its_retries, client_kind kind, synchronous, asynchronous) {
    deployment servers{one_server};
    servers.primary().crash();
    either_client c{kind, asking(servers, "max_retries=3")};
    const auto first = start(c, incr("a"));
    EXPECT_EQ(ending_of(first.get()), "cannot_connect, not run");
    EXPECT_LT(first.took(), 1s);
}

SCENARIO(one_host, keeps_the_order_of_a_command_for_several_slots_in_a_cluster) {
    deployment servers{three_shards};
    async_client c{asking(servers)};
    EXPECT_EQ(ending_of(call(c, incr("a"))), "ok");
    for (const char* const first : {"a", "b"}) {
        const auto removed = start(c, del(first, "a", "b"));
        const auto a = start(c, incr("a"));
        const auto b = start(c, incr("b"));
        EXPECT_EQ(ending_of(removed.get()), "ok");
        EXPECT_EQ(a.get().value(), 1);
        EXPECT_EQ(b.get().value(), 1);
    }
}

SCENARIO(one_host, that_is_down_fails_only_the_calls_without_retries_at_once) {
    deployment servers{one_server};
    servers.primary().crash();
    async_client c{asking(servers)};
    const auto patient = start(c, incr("a"));
    EXPECT_EQ(ending_of(call(c, incr("a").retry(retry_on::nothing))), "cannot_connect, not run");
    servers.primary().restart();
    EXPECT_EQ(patient.get().value(), 1);
}

SCENARIO_FOR(one_host, ends_the_calls_that_wait_when_it_is_closed, client_kind kind, synchronous, asynchronous) {
    deployment servers{three_shards};
    servers.primary().stop();
    either_client c{kind, asking(servers)};
    const auto waiting = start(c, incr("a"));
    pass(10ms);
    c.visit([](auto& any) { any.close(); });
    EXPECT_EQ(ending_of(waiting.get()), "client_closed, not run");
}

SCENARIO(one_host, that_is_a_single_server_is_asked_once_and_keeps_one_connection) {
    deployment servers{one_server};
    async_client c{asking(servers)};
    pass(1s);
    EXPECT_EQ(servers.primary().connections.accepted(), 0) << "the first command connects";
    EXPECT_EQ(ending_of(call(c, incr("a"))), "ok");
    pass(1s);
    EXPECT_EQ(servers.primary().connections.open(), 1);
    servers.primary().connections.close();
    pass(1s);
    EXPECT_EQ(ending_of(call(c, incr("a"))), "ok");
    EXPECT_EQ(servers.count_of("CLUSTER SLOTS"), 1);
}

SCENARIO_FOR(one_host, that_is_down_leaves_a_blocking_call_its_time, client_kind kind, synchronous, asynchronous) {
    deployment servers{one_server};
    servers.primary().crash();
    either_client c{kind, asking(servers)};
    const auto worker = start(c, raw("BLPOP", "jobs", 20));
    pass(10s);
    servers.primary().restart();
    EXPECT_TRUE(worker.get().value().view().is_null());
    EXPECT_GE(worker.took(), 20s);
    EXPECT_LT(worker.took(), 21s);
}

SCENARIO_FOR(one_host, that_is_cut_off_fails_calls_at_once_on_request, client_kind kind, synchronous, asynchronous) {
    deployment servers{three_shards};
    servers.primary().cut_off();
    either_client c{kind, asking(servers, "when_down=fail")};
    EXPECT_EQ(ending_of(call(c, incr("a"))), "cannot_connect, not run");
    const auto second = start(c, incr("a"));
    EXPECT_EQ(ending_of(second.get()), "cannot_connect, not run");
    EXPECT_EQ(second.took(), 0ms);
    servers.primary().end_cut();
    pass(1min);
    EXPECT_EQ(ending_of(call(c, incr("a"))), "ok") << "an old failure does not count";
}

SCENARIO(one_host, that_is_a_replica_without_a_cluster_leads_reads_to_its_primary) {
    deployment servers{one_server_with_replica};
    config settings = asking(servers);
    settings.seeds = {servers.replica().address()};
    client c{settings};
    EXPECT_EQ(c.topology()->shards().size(), 1U);
    c.execute(get("a"));
    EXPECT_EQ(servers.primary().count_of("GET"), 1);
    EXPECT_EQ(statistics_of(c, servers.replica().address()).reconnects, 0U);
}

SCENARIO(one_host, is_no_longer_needed_once_it_has_led_to_its_cluster) {
    deployment servers{three_shards};
    client c{asking(servers, "command_timeout=30s")};
    c.execute(set("b", "1"));
    pass(1s);
    servers.primary().crash();
    EXPECT_EQ(c.execute(get("b")), "1");
}

}  // namespace
}  // namespace valkeyxx::scenarios::one_host_test
