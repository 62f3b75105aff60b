// config::replicas: the replicas of a single server, by their addresses or behind a reader endpoint.
#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "integration/fixtures/replicas/freshness_world.hpp"
#include "support/features.hpp"
#include "support/stalled_replica.hpp"
#include "support/thrown.hpp"
#include "testing/proxy/fault_proxy.hpp"

namespace valkeyxx::testing::listed_replicas_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;

struct listed_replicas : ::testing::TestWithParam<calls> {
    listed_replicas() {
        primary.wait();
        primary.admin()({"SET", "k", "old"});
        follow(first, primary);
        follow(second, primary);
        wait_caught_up(first, primary);
        wait_caught_up(second, primary);
        settings.reads = read_from::prefer_replica;
        settings.suspect_after = 60s;  // a suspected node would get no reads
        list({first.port(), second.port()});
    }

    static void follow(valkey_server& replica, const valkey_server& source) {
        replica.wait();
        replica.admin()({"REPLICAOF", "127.0.0.1", std::to_string(source.port())});
    }
    void list(const std::vector<std::uint16_t>& ports) {
        settings.replicas.clear();
        for (const auto port : ports) settings.replicas.push_back({"127.0.0.1", port});
    }
    any_client new_client() const { return {deployment_kind::listed, GetParam(), settings}; }
    static int sets_sent_to(const valkey_server& server) { return count_of(server, "set").refused; }

    valkey_server primary;
    valkey_server first;
    valkey_server second;
    config settings = with_usual_timers(config_to(primary.port()));
};
INSTANTIATE_TEST_SUITE_P(calls, listed_replicas, ::testing::Values(calls::waiting, calls::async),
                         [](const auto& kind) { return name_of(kind.param); });

TEST_P(listed_replicas, answer_reads_in_turn_and_get_no_writes) {
    const any_client c{deployment_kind::listed, GetParam(),
                       parse_url("valkey://" + primary.address() +
                                 "?read_from=prefer_replica&replicas=" + first.address() + "," + second.address())
                           .value()};
    poll_until("the replicas to answer in turn", [&] {
        const std::vector before{gets(primary), gets(first) + 10, gets(second) + 10};
        for (int i = 0; i < 20; ++i) EXPECT_EQ(c.execute(get("k")), "old");
        return std::vector{gets(primary), gets(first), gets(second)} == before;
    });
    for (int i = 0; i < 10; ++i) EXPECT_TRUE(c.execute(set("k", "new")));
    EXPECT_EQ(sets_sent_to(first) + sets_sent_to(second), 0);
    EXPECT_EQ(c.about(primary.port()).role, node_role::primary);
    EXPECT_EQ(c.about(first.port()).role, node_role::replica);

    first.kill9();
    wait_caught_up(second, primary);
    for (int i = 0; i < 20; ++i) EXPECT_EQ(c.execute(get("k")), "new");
    second.kill9();
    for (int i = 0; i < 20; ++i) EXPECT_EQ(c.execute(get("k")), "new");
}

TEST_P(listed_replicas, are_not_taken_for_the_primary_while_that_is_down) {
    second.admin()({"CONFIG", "SET", "replica-read-only", "no"});
    const auto c = new_client();
    c.read_until_replica_answers(get("k"), "old");
    primary.kill9();
    const auto late = new_client();
    for (const auto* each : {&c, &late}) {
        EXPECT_FALSE(each->try_execute(set("k", "new").within(300ms)).has_value());
        EXPECT_FALSE(each->try_execute(get("k").at_most_stale(0ms).within(100ms)));
        EXPECT_NE(each->about(first.port()).role, node_role::primary);
        EXPECT_NE(each->about(second.port()).role, node_role::primary);
    }
    EXPECT_EQ(c.execute(get("k")), "old");
    EXPECT_EQ(sets_sent_to(first), 0);
    EXPECT_EQ(second.admin()({"GET", "k"}), "old");

    primary.restart();
    for (const auto* each : {&c, &late}) EXPECT_TRUE(each->execute(set("k", "new")));
    EXPECT_EQ(primary.admin()({"GET", "k"}), "new");
}

TEST_P(listed_replicas, follow_a_failover) {
    SKIP_WITHOUT("CLIENT CAPA redirect");
    settings.read_own_writes = true;
    list({first.port()});
    const auto c = new_client();
    c.read_until_replica_answers(get("k"), "old");
    primary.admin()({"FAILOVER", "TO", "127.0.0.1", std::to_string(first.port())});
    poll_until("the failover to end", [&] {
        EXPECT_EQ(c.execute(get("k")), "old");
        return first.role() == "primary" && info_of(primary, "master_failover_state") == "no-failover";
    });
    wait_caught_up(primary, first);
    const stalled_replica stalled{primary};
    EXPECT_TRUE(c.execute(set("k", "new")));
    EXPECT_EQ(first.admin()({"GET", "k"}), "new");
    for (int i = 0; i < 20; ++i) EXPECT_EQ(c.execute(get("k")), "new");
}

// Both have other data, and a greater offset than the primary.
TEST_P(listed_replicas, are_not_used_if_they_follow_another_primary_or_none) {
    valkey_server stranger;
    valkey_server its_replica;
    stranger.wait();
    follow(its_replica, stranger);
    wait_caught_up(its_replica, stranger);
    stranger.admin()({"MSET", "k", "foreign", "filler", std::string(100'000, 'x')});
    wait_caught_up(its_replica, stranger);
    list({stranger.port(), its_replica.port(), first.port()});
    for (const auto bound : {0min, 1min}) {
        settings.max_staleness = bound;
        const auto c = new_client();
        for (int i = 0; i < 50; ++i) c.read_until_replica_answers(get("k"), "old");
        EXPECT_TRUE(c.execute(set("other", "1")));
    }
    EXPECT_EQ(gets(stranger) + gets(its_replica) + calls_of(stranger, "set"), 0);
}

TEST_P(listed_replicas, are_no_longer_used_once_they_have_left_the_primary) {
    list({first.port()});
    const auto c = new_client();
    c.read_until_replica_answers(get("k"), "old");
    first.admin()({"REPLICAOF", "NO", "ONE"});
    first.admin()({"SET", "k", "foreign"});
    poll_until("the primary to answer", [&] { return c.execute(get("k")) == "old"; });
    for (int i = 0; i < 20; ++i) EXPECT_EQ(c.execute(get("k")), "old");
    EXPECT_TRUE(c.execute(set("k", "new")));
    EXPECT_EQ(primary.admin()({"GET", "k"}), "new");
}

TEST_P(listed_replicas, behind_a_reader_endpoint_are_judged_anew_with_each_connection) {
    fault_proxy reader{first.port()};
    list({reader.port()});
    settings.read_own_writes = true;
    const auto c = new_client();
    c.read_until_replica_answers(get("k"), "old");
    wait_caught_up(second, primary);
    stalled_replica stalled{second};
    c.execute(set("k", "new"));
    c.read_until_replica_answers(get("k"), "new");

    reader.lead_to(second.port());
    reader.reset_all();
    poll_until("the other replica to answer for a key that was not written", [&] {
        EXPECT_EQ(c.execute(get("k")), "new");
        c.execute(raw("STRLEN", "untouched"));
        return calls_of(second, "strlen") > 0;
    });
    for (int i = 0; i < 20; ++i) EXPECT_EQ(c.execute(get("k")), "new");
    EXPECT_EQ(gets(second), 0);
    stalled.resume();
    c.read_until_replica_answers(get("k"), "new");
    EXPECT_GT(gets(second), 0);
}

TEST_P(listed_replicas, are_judged_anew_after_the_user_has_closed_the_connections) {
    fault_proxy reader{first.port()};
    list({reader.port()});
    settings.read_own_writes = true;
    const auto c = new_client();
    const stalled_replica stalled{second};
    c.execute(set("k", "new"));
    c.read_until_replica_answers(get("k"), "new");

    reader.lead_to(second.port());
    c.waiting ? c.waiting->disconnect() : c.async->disconnect();
    // A command for this node connects to it, without a check.
    c.execute_on(raw("STRLEN", "k"), on(settings.replicas.front()));
    EXPECT_EQ(c.execute(get("k")), "new");
    EXPECT_EQ(gets(second), 0);
}

TEST(listed_replicas_option, is_refused_by_clients_of_clusters_and_sentinels) {
    const valkey_server unused;
    config settings = with_usual_timers(config_to(unused.port()));
    settings.replicas = {{"127.0.0.1", unused.port()}};
    EXPECT_EQ(thrown_by([&] { return cluster{settings}; }), errc::invalid_argument);
    EXPECT_EQ(thrown_by([&] { return async_cluster{settings}; }), errc::invalid_argument);
    settings.service = "mymaster";
    EXPECT_EQ(thrown_by([&] { return client{settings}; }), errc::invalid_argument);
    EXPECT_EQ(thrown_by([&] { return async_client{settings}; }), errc::invalid_argument);
}

}  // namespace
}  // namespace valkeyxx::testing::listed_replicas_test
