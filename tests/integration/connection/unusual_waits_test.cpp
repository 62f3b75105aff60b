// Commands that wait for a node in another way than a plain command with a key does.
#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <string>
#include <thread>
#include <vector>

#include "integration/fixtures/clients/either_client.hpp"
#include "integration/fixtures/faults/outage_world.hpp"
#include "integration/fixtures/faults/paused_node.hpp"
#include "testing/servers/slot_requests.hpp"

namespace valkeyxx::testing::unusual_waits_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;

TEST(unusual_waits, command_without_keys_becomes_the_probe_after_the_first_one_has_timed_out) {
    valkey_server node;
    node.wait();
    async_client client{with_long_limits(with_usual_timers(config_to(node.port())))};
    node.kill9();
    started_calls calls;
    calls.start(client, raw<std::int64_t>("EVAL", "return 1", "0").within(stretched(200ms)));
    wait_for_state(client, node, node_state::unreachable);
    calls.start(client, raw<std::int64_t>("EVAL", "return 2", "0"));
    poll_until("the first command to time out", [&] { return calls.open() == 1; });
    node.restart();
    calls.wait();
    EXPECT_EQ(calls.values(), std::vector<std::int64_t>{2});
}

TEST(unusual_waits, command_for_an_exclusive_connection_follows_its_slot) {
    valkey_cluster nodes{{.shards = 2, .replicas = 0, .node_timeout = longer_than_a_test}};
    nodes.wait();
    valkey_server& primary = nodes.primary(0);
    const valkey_server& owner = nodes.primary(1);
    const std::string list = key_served_by(nodes, primary, "list");
    config settings = with_long_limits(with_usual_timers(config_to(owner.port())));
    settings.dynamic_seeds = false;  // a refresh must not wait for the silent node
    settings.max_exclusive_connections = 1;
    async_cluster client{settings};
    const paused_node silent{primary};  // its kernel still accepts connections
    started_calls writes;
    for (int i = 0; i < 2; ++i) writes.start(client, rpush(list, "x").apart());  // the second waits in the pool
    poll_until("the client to connect", [&] { return seen_of(client, primary).connecting > 0; });

    owner.admin()({"CLUSTER", "BUMPEPOCH"});
    owner.admin()({"CLUSTER", "SETSLOT", std::to_string(key_slot(list)), "NODE", nodes.id_of(owner)});
    poll_until("the writes to follow the topology", [&] {
        client.refresh_topology();
        return writes.open() == 0;
    });
    EXPECT_EQ(writes.values().size(), 2U);
}

TEST(unusual_waits, rare_call_that_fails_fast_waits_for_its_refresh) {
    valkey_cluster nodes{{.shards = 1, .replicas = 0, .node_timeout = longer_than_a_test}};
    nodes.wait();
    valkey_server& only = nodes.primary(0);
    config settings = with_long_limits(with_usual_timers(config_to(only.port())));
    settings.when_down = down_policy::fail;
    cluster client{settings};
    only.admin()({"CLUSTER", "FLUSHSLOTS"});
    EXPECT_EQ(client.try_execute(get("k")).error(), errc::no_topology);
    only.admin()(slots_request("ADDSLOTS", 0, 16383));
    poll_until("the slots", [&] { return only.admin()({"CLUSTER", "INFO"}).find("state:ok") != std::string::npos; });
    std::this_thread::sleep_for(2 * settings.refresh_interval);  // the pause of the program is what is tested
    EXPECT_TRUE(client.try_execute(get("k")));
}

}  // namespace
}  // namespace valkeyxx::testing::unusual_waits_test
