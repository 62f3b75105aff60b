// Commands stay at the named node from stdin, in pipe and at the prompt, whatever ran before.
#include <gtest/gtest.h>

#include <string>

#include "integration/fixtures/processes/cli_doctor_program.hpp"
#include "integration/fixtures/processes/terminal_program.hpp"
#include "testing/servers/cluster.hpp"

namespace valkeyxx::testing::cli_scope_test {

namespace {

using doctoring::mentions;

program_result feed(const valkey_server& node, const std::string& mode, const std::string& lines) {
    return run_program({"sh", "-c", R"(printf %s "$1" | "$0" "$2" --deadline 60s -h 127.0.0.1 -p "$3")", VALKEYXX_CLI,
                        lines, mode, std::to_string(node.port())});
}

TEST(cli_scope, nothing_about_a_replica_follows_a_write_to_its_primary) {
    valkey_server primary;
    primary.wait();
    primary.admin()({"SET", "kept", "v"});
    for (const char* mode : {"prompt", "pipe"}) {
        valkey_server replica{{.extra = {"--replicaof", "127.0.0.1", std::to_string(primary.port())}}};
        replica.wait();
        poll_until("the link", [&] { return replica.replication().is_linked; });
        feed(replica, mode,
             "SET a 1\nconfig set hz 17\nFLUSHALL\nMULTI\nFLUSHDB\nEXEC\nEVAL \"redis.call('flushall')\" 0\nMULTI\nSET "
             "a 2\nCONFIG SET hz 18\nEXEC\nSHUTDOWN NOSAVE\n");
        poll_until("the replica to end", [&] { return !replica.is_running(); });
        EXPECT_EQ(primary.admin()({"GET", "kept"}), "v") << mode;
        EXPECT_EQ(primary.admin()({"CONFIG", "GET", "hz"}), "hz 10") << mode;
    }
}

TEST(cli_scope, renamed_commands_and_writes_after_a_promotion_do_not_reach_the_old_primary) {
    valkey_server primary{{.extra = {"--rename-command", "FLUSHDB", "zap"}}};
    valkey_server replica{{.extra = {"--rename-command", "FLUSHDB", "zap"}}};
    primary.wait();
    replica.wait();
    primary.admin()({"SET", "kept", "v"});
    for (const std::string& mode : arguments{"prompt", "pipe", "--node=" + replica.address()}) {
        replica.admin()({"REPLICAOF", "127.0.0.1", std::to_string(primary.port())});
        poll_until("the link", [&] { return replica.replication().is_linked; });
        feed(replica, mode,
             "SET a 1\nzap\nWATCH a\nUNWATCH\nMULTI\nSET a 2\nzap\nEXEC\nREPLICAOF NO ONE\nSET kept mine\n");
        EXPECT_EQ(primary.admin()({"GET", "kept"}), "v") << mode;
        EXPECT_EQ(replica.admin()({"GET", "kept"}), "mine") << mode;
    }
}

TEST(cli_scope, a_cluster_is_emptied_only_from_a_primary_with_slots_and_the_prompt_asks_first) {
    valkey_cluster nodes{{.shards = 2, .replicas = 0, .node_timeout = std::chrono::seconds{15}}};
    nodes.wait();
    const valkey_server& spare = nodes.add_shard();
    auto other = nodes.node(0).admin();
    other({"SET", "b", "v"});
    for (const char* mode : {"prompt", "pipe"}) {
        EXPECT_TRUE(mentions(feed(spare, mode, "GET b\nflushall\n").err, "reached only " + spare.address()));
        EXPECT_EQ(feed(nodes.node(1), mode, "CONFIG SET replica-priority 7\nCONFIG SET hz 11\n").exit_code, 0);
    }
    EXPECT_EQ(cli({"--url", nodes.url(), "CONFIG", "SET", "replica-priority", "7"}).exit_code, 1);
    EXPECT_EQ(other({"CONFIG", "GET", "replica-priority"}), "replica-priority 100");
    EXPECT_EQ(other({"CONFIG", "GET", "hz"}), "hz 11");

    terminal_program user{{VALKEYXX_CLI, "--deadline", "60s", "--url", url_of(nodes.node(1).port())}};
    for (const std::string answer : {"no", "yes"}) {
        user.await("> ");
        EXPECT_EQ(other({"DBSIZE"}), "1");
        user.type("FLUSHALL\r");
        EXPECT_TRUE(mentions(user.await("(yes/no)"), nodes.node(0).address()));
        user.type(answer + "\r");
    }
    user.await("OK");
    EXPECT_EQ(other({"DBSIZE"}), "0");
}

TEST(cli_scope, a_script_for_a_single_server_goes_on_after_it_has_set_a_password) {
    for (const char* mode : {"prompt", "pipe"}) {
        valkey_server server;
        server.wait();
        EXPECT_EQ(feed(server, mode, "CONFIG SET requirepass x\nSET a 1\nFLUSHALL\nINFO\n").exit_code, 0) << mode;
    }
}

TEST(cli_scope, stdin_warns_as_pipe_does_also_if_a_line_stops_the_run) {
    valkey_server server;
    server.wait();
    for (const char* mode : {"prompt", "pipe"}) {
        const auto said = feed(server, mode, "SET a M\xfcn\nPEXPIREAT a 5\nPERSIST a\nSET b O'Brien\n").err;
        EXPECT_TRUE(mentions(said, "not UTF-8"));
        EXPECT_TRUE(mentions(said, "expiry time"));
    }
}

}  // namespace

}  // namespace valkeyxx::testing::cli_scope_test
