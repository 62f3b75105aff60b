// Nodes that refuse commands for a while: one command finds out when that ends, and the others wait in their order.
#include <gtest/gtest.h>

#include <atomic>
#include <chrono>
#include <functional>
#include <future>
#include <string>
#include <thread>
#include <vector>

#include "integration/fixtures/clients/either_client.hpp"
#include "integration/fixtures/faults/outage_world.hpp"
#include "integration/fixtures/sentinel/sentinel_world.hpp"
#include "support/features.hpp"
#include "support/server_report.hpp"
#include "testing/servers/sentinel_set.hpp"

namespace valkeyxx::testing::refusing_node_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;

constexpr int many = 300;  // far more than the probes of a test

int refused_pushes(const valkey_server& node) {
    return count_of(node, "rpush").refused;
}

void wait_for_probes(const valkey_server& node, int count) {
    const int before = refused_pushes(node);
    poll_until("the node to be probed", [&] { return refused_pushes(node) >= before + count; });
}

// The node refuses writes until `end_refusal` is called.
void expect_writes_to_wait(async_client& client, const valkey_server& node, const std::function<void()>& end_refusal) {
    started_calls writes;
    writes.push(client, "list", 1);
    wait_for_state(client, node, node_state::refusing);
    writes.push(client, "list", many - 1);
    wait_for_probes(node, 3);
    EXPECT_EQ(writes.open(), many);

    end_refusal();
    writes.expect_in_order(many);
    EXPECT_LT(refused_pushes(node), many / 2);
    wait_for_state(client, node, node_state::healthy);
}

struct refusing_node : ::testing::Test {
    refusing_node() { node.wait(); }

    valkey_server node;
    config settings = with_long_limits(with_usual_timers(config_to(node.port())));
};

TEST_F(refusing_node, that_loads_gets_one_command_at_a_time_and_later_all_in_order) {
    SKIP_WITHOUT("loading-process-events-interval-bytes");
    async_client client{settings};
    execute(client, llen("list"));
    loading_node loading{node};
    expect_writes_to_wait(client, node, [&] { loading.finish(); });
}

TEST_F(refusing_node, that_has_become_a_replica_gets_one_command_at_a_time_and_later_all_in_order) {
    // Else it would answer REDIRECT.
    if (server_has("CLIENT CAPA redirect")) node.admin()({"ACL", "SETUSER", "default", "-client|capa"});
    const valkey_server primary{{.password = "unknown to the replica"}};  // so that their link stays down
    for (const char* const serves_stale_data : {"yes", "no"}) {           // READONLY, MASTERDOWN
        SCOPED_TRACE(serves_stale_data);
        async_client client{settings};
        execute(client, del("list"));
        node.admin()({"CONFIG", "RESETSTAT"});
        node.admin()({"CONFIG", "SET", "replica-serve-stale-data", serves_stale_data});
        node.admin()({"REPLICAOF", "127.0.0.1", std::to_string(primary.port())});
        expect_writes_to_wait(client, node, [&] { node.admin()({"REPLICAOF", "NO", "ONE"}); });
    }
}

TEST(refusing_cluster, that_is_down_gets_one_command_at_a_time_and_later_all_in_order) {
    valkey_cluster nodes{{.shards = 1, .replicas = 0, .extra = {"--cluster-require-full-coverage", "yes"}}};
    nodes.wait();
    const valkey_server& node = nodes.node(0);
    async_cluster client{with_long_limits(with_usual_timers(config_for(nodes)))};
    execute(client, llen("list"));
    node.admin()({"CLUSTER", "DELSLOTS", "0"});  // which is not the slot of the list
    poll_until("the cluster to be down", [&] { return node.admin().call({"LLEN", "list"}).is_error(); });
    expect_writes_to_wait(client, node, [&] { node.admin()({"CLUSTER", "ADDSLOTS", "0"}); });
}

TEST(refusing_service, without_enough_replicas_gets_one_write_at_a_time_and_later_all_in_order) {
    sentinel_set set{{.sentinels = 1, .replicas = 1, .down_after = longer_than_a_test}};
    set.wait();
    const valkey_server& node = set.server(0);
    async_client client{with_long_limits(with_usual_timers(config_for(set)))};
    refuse_writes(node);
    expect_writes_to_wait(client, node, [&] { accept_writes(node); });
}

TEST_F(refusing_node, that_refuses_writes_answers_reads_unless_they_follow_a_write_for_their_key) {
    async_client client{settings};
    refuse_writes(node);
    started_calls writes;
    writes.push(client, "list", 1);
    wait_for_state(client, node, node_state::refusing);
    pipeline both;
    both.add(rpush("list", "x"));
    const auto length = both.add(llen("list"));
    auto later = client.execute(both, boost::asio::use_future);

    EXPECT_EQ(execute(client, llen("other").within(stretched(5s))), 0);
    wait_for_probes(node, 2);
    EXPECT_EQ(calls_of(node, "llen"), 1);
    EXPECT_EQ(seen_of(client, node).state, node_state::refusing);  // a read does not show that writes work

    accept_writes(node);
    writes.expect_in_order(1);
    ASSERT_EQ(later.wait_for(stretched(15s)), std::future_status::ready);
    EXPECT_EQ(later.get()[length].value(), 2);
}

TEST_F(refusing_node, gets_a_command_that_wants_no_retry_at_once) {
    async_client client{settings};
    refuse_writes(node);
    started_calls writes;
    writes.push(client, "list", 1);
    wait_for_state(client, node, node_state::refusing);

    const auto outcome = try_execute(client, incr("counter").retry(retry_on::nothing).within(stretched(5s)));
    ASSERT_FALSE(outcome);
    EXPECT_EQ(outcome.error().server_code(), "NOREPLICAS") << outcome.error().message();
    EXPECT_EQ(count_of(node, "incr").refused, 1);
    EXPECT_EQ(writes.open(), 1);
}

TEST_F(refusing_node, uses_up_the_retries_of_all_waiting_commands_with_each_probe) {
    settings.max_retries = 5;
    settings.pause_before = [](int) { return 50ms; };
    async_client client{settings};
    refuse_writes(node);
    started_calls writes;
    writes.push(client, "list", many);
    writes.wait();

    const auto errors = writes.errors();
    EXPECT_EQ(std::ssize(errors), many);
    for (const error& e : errors) ASSERT_EQ(e.server_code(), "NOREPLICAS") << e.message();
    EXPECT_LT(refused_pushes(node), 2 * many);  // each may have been sent before the first refusal came
}

TEST_F(refusing_node, is_probed_by_one_thread_of_a_synchronous_client_after_each_pause) {
    constexpr int threads = 8;
    static constexpr auto pause = 100ms;
    settings.command_timeout = stretched(30s);  // so that the threads end if the test fails
    settings.pause_before = [](int) { return pause; };
    client shared{settings};
    refuse_writes(node);
    const stopwatch time;
    std::atomic<int> done{0};
    std::vector<std::jthread> callers;
    callers.reserve(threads);
    for (int i = 0; i < threads; ++i) {
        callers.emplace_back([&, i] { done += shared.try_execute(rpush("list" + std::to_string(i), "x")) ? 1 : 0; });
    }
    wait_for_state(shared, node, node_state::refusing);
    wait_for_probes(node, threads);
    const int refused = refused_pushes(node);
    EXPECT_LE(refused, threads + 1 + time.elapsed() / pause);

    accept_writes(node);
    callers.clear();
    EXPECT_EQ(done, threads);
    EXPECT_EQ(calls_of(node, "rpush"), threads);
    EXPECT_EQ(seen_of(shared, node).state, node_state::healthy);
}

}  // namespace
}  // namespace valkeyxx::testing::refusing_node_test
