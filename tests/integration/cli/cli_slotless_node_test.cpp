// valkeyxx exec with the URL of a node without slots, which a cluster does not report to its clients.
#include <gtest/gtest.h>

#include <string>

#include "integration/fixtures/processes/cli_program.hpp"
#include "testing/servers/server.hpp"
#include "testing/servers/slot_requests.hpp"

#include <valkeyxx/testing/poll.hpp>

namespace valkeyxx::testing::cli_slotless_node_test {

namespace {

const arguments as_node{"--cluster-enabled", "yes"};

program_result exec_at(const valkey_server& node, const arguments& command) {
    arguments all{"exec", "-h", "127.0.0.1", "-p", std::to_string(node.port())};
    all.insert(all.end(), command.begin(), command.end());
    return cli(all);
}

TEST(cli_exec_slotless_node, runs_commands_before_the_cluster_has_slots) {
    valkey_server node{{.extra = as_node}};
    node.wait();
    EXPECT_EQ(exec_at(node, {"CLUSTER", "MYID"}), success(node.admin()({"CLUSTER", "MYID"}) + "\n"));
    EXPECT_EQ(exec_at(node, {"CLUSTER", "ADDSLOTS", "7"}), success("OK\n"));
    EXPECT_FALSE(node.admin()({"CLUSTER", "SLOTS"}).empty());
}

TEST(cli_exec_slotless_node, runs_commands_in_place_of_the_nodes_with_slots) {
    valkey_server serving{{.extra = as_node}};
    valkey_server spare{{.extra = as_node}};
    serving.wait();
    spare.wait();
    serving.admin()(slots_request("ADDSLOTS", 0, 16383));
    serving.admin()({"CLUSTER", "MEET", "127.0.0.1", std::to_string(spare.port())});
    poll_until("the spare node to know who has the slots", [&] {
        return !spare.admin()({"CLUSTER", "SLOTS"}).empty();
    });
    const std::string note = "valkeyxx: CLUSTER was answered by " + spare.address() + "\n";
    EXPECT_EQ(exec_at(spare, {"CLUSTER", "MYID"}),
              (program_result{.exit_code = 0, .out = spare.admin()({"CLUSTER", "MYID"}) + "\n", .err = note}));
    EXPECT_EQ(exec_at(spare, {"--read-from", "random", "CONFIG", "GET", "port"}),
              success("port\n" + std::to_string(spare.port()) + "\n"));
}

}  // namespace

}  // namespace valkeyxx::testing::cli_slotless_node_test
