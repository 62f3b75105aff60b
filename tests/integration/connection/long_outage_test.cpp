// Nodes that cannot be reached: commands wait in their order, and the client asks less the longer it lasts.
#include <gtest/gtest.h>

#include <chrono>
#include <cstddef>
#include <future>
#include <memory>
#include <string>

#include "integration/fixtures/clients/either_client.hpp"
#include "integration/fixtures/faults/outage_world.hpp"
#include "integration/fixtures/faults/paused_node.hpp"
#include "integration/fixtures/sentinel/sentinel_world.hpp"
#include "support/exposition_parser.hpp"
#include "support/server_report.hpp"
#include "testing/servers/sentinel_set.hpp"

#include <valkeyxx/metrics.hpp>

namespace valkeyxx::testing::long_outage_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;

constexpr int many = 100;

struct long_outage : ::testing::Test {
    config watched(const config& c) const {
        config all = with_long_limits(c);
        all.watcher = counts;
        return all;
    }

    /// Kills the node. `reads` gets the command that finds this out: unlike a write, it survives the lost connection.
    static void lose(valkey_server& node, async_client& client, const std::string& list, started_calls& reads) {
        execute(client, llen(list));
        node.kill9();
        reads.start(client, llen(list));
        wait_for_state(client, node, node_state::unreachable);
    }

    /// The limits are for the time that has really passed, so a busy machine does not exceed them.
    /// @param replica  of the dead primary; nullptr: it has none
    void expect_few_questions(const valkey_server& dead, const valkey_server* replica) const {
        struct asked {
            double connects;
            double refreshes;
            int roles;
        };
        const auto so_far = [&] {
            const exposition_parser page{counts->prometheus_text()};
            return asked{page.sum("valkeyxx_disconnects_total", {{"node", dead.address()}}),
                         page.sum("valkeyxx_topology_refreshes_total"),
                         replica == nullptr ? 0 : calls_of(*replica, "role")};
        };
        const stopwatch outage;
        poll_until("the outage to be a long one", [&] { return outage.elapsed() > 4s; });
        const stopwatch time;
        const asked before = so_far();
        poll_until("two more attempts to connect",
                   [&] { return time.elapsed() > 2s && so_far().connects >= before.connects + 2; });
        const asked after = so_far();
        const double seconds = std::chrono::duration<double>{time.elapsed()}.count();
        // One more may have begun before the time, and one at its very start.
        EXPECT_LE(after.connects - before.connects, seconds + 2);
        EXPECT_LE(after.refreshes - before.refreshes, seconds + 2);
        EXPECT_LE(after.roles - before.roles, 3 * seconds + 2);
    }

    std::shared_ptr<metrics> counts = std::make_shared<metrics>();
};

TEST_F(long_outage, of_a_server_costs_a_synchronous_client_one_connect_a_second) {
    valkey_server node;
    node.wait();
    config settings = watched(with_usual_timers(config_to(node.port())));
    settings.command_timeout = stretched(40s);  // so that the thread ends if the test fails
    client waiting{settings};
    node.kill9();
    pipeline writes;
    for (int i = 0; i < many; ++i) writes.add(rpush("list", "x"));
    auto later = std::async(std::launch::async, [&] { return waiting.execute(writes); });
    wait_for_state(waiting, node, node_state::unreachable);
    expect_few_questions(node, nullptr);

    node.restart();
    const pipeline_result lengths = later.get();
    for (int i = 0; i < many; ++i) ASSERT_EQ(lengths.get<int>(static_cast<std::size_t>(i)).value(), i + 1);
    EXPECT_EQ(seen_of(waiting, node).state, node_state::healthy);
}

TEST_F(long_outage, of_a_primary_costs_a_cluster_few_questions_and_ends_with_the_promotion) {
    valkey_cluster nodes{{.node_timeout = longer_than_a_test}};
    nodes.wait();
    valkey_server& primary = nodes.primary(0);
    const valkey_server& replica = nodes.replica(0);
    const std::string list = key_served_by(nodes, primary, "list");
    const std::string elsewhere = key_served_by(nodes, nodes.primary(1), "list");
    async_cluster client{watched(with_usual_timers(config_for(nodes)))};
    started_calls reads;
    lose(primary, client, list, reads);
    started_calls writes;
    writes.push(client, list, many);
    expect_few_questions(primary, &replica);
    EXPECT_EQ(execute(client, rpush(elsewhere, "x").within(stretched(5s))), 1);
    EXPECT_EQ(writes.open(), many);

    replica.admin()({"CLUSTER", "FAILOVER", "TAKEOVER"});
    writes.expect_in_order(many);
    EXPECT_EQ(calls_of(replica, "rpush"), many);
}

TEST_F(long_outage, of_a_primary_costs_sentinels_few_questions_and_ends_with_the_failover) {
    sentinel_set set{{.sentinels = 1, .replicas = 1, .down_after = longer_than_a_test}};
    set.wait();
    valkey_server& primary = set.server(0);
    async_client client{watched(with_usual_timers(config_for(set)))};
    started_calls reads;
    lose(primary, client, "list", reads);
    started_calls writes;
    writes.push(client, "list", many);
    expect_few_questions(primary, &set.server(1));
    EXPECT_EQ(writes.open(), many);

    set.wait_replaced(primary);
    writes.expect_in_order(many);
}

TEST_F(long_outage, does_not_hold_a_command_that_waits_for_a_connection_when_its_slot_has_moved) {
    valkey_cluster nodes{{.replicas = 0, .node_timeout = longer_than_a_test}};
    nodes.wait();
    valkey_server& primary = nodes.primary(0);
    const valkey_server& owner = nodes.primary(1);
    const valkey_server& third = nodes.primary(2);
    const std::string list = key_served_by(nodes, primary, "list");
    config settings = with_long_limits(with_usual_timers(config_to(owner.port())));
    settings.dynamic_seeds = false;  // a refresh must not wait for the silent node
    async_cluster client{settings};
    const paused_node silent{primary};  // its kernel still accepts connections
    started_calls writes;
    writes.push(client, list, many);
    poll_until("the client to connect", [&] { return seen_of(client, primary).connecting > 0; });

    // The silent node remains the primary of its other slots, so the client keeps connecting to it.
    owner.admin()({"CLUSTER", "BUMPEPOCH"});
    for (const valkey_server* const node : {&owner, &third}) {
        node->admin()({"CLUSTER", "SETSLOT", std::to_string(key_slot(list)), "NODE", nodes.id_of(owner)});
    }
    poll_until("the writes to follow the topology", [&] {
        client.refresh_topology();
        return writes.open() == 0;
    });
    writes.expect_in_order(many);
}

TEST(replica_reads, connect_to_and_watch_only_the_shards_that_were_read_from) {
    valkey_cluster nodes{{.node_timeout = longer_than_a_test}};
    nodes.wait();
    const valkey_server& used = nodes.replica(0);
    const valkey_server* const unused[] = {&nodes.replica(1), &nodes.replica(2)};
    const std::string key = key_served_by(nodes, nodes.primary(0), "key");
    config settings = with_long_limits(with_usual_timers(config_to(nodes.primary(0).port())));
    settings.reads = read_from::prefer_replica;
    settings.dynamic_seeds = false;  // a refresh could ask any node
    settings.client_name = "reader";
    forget_counts(nodes);
    async_cluster client{settings};
    poll_until("the replica to be read from and watched", [&] {
        execute(client, get(key));
        return gets(used) > 0 && calls_of(used, "role") >= 2;
    });
    for (const valkey_server* const other : unused) {
        EXPECT_EQ(calls_of(*other, "role"), 0);
        EXPECT_EQ(clients_with(*other, " name=reader ").size(), 0U);
    }
}

}  // namespace
}  // namespace valkeyxx::testing::long_outage_test
