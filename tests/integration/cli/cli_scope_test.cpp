// Commands change only the servers that were named, in exec, pipe and at the prompt, whatever ran before.
#include <gtest/gtest.h>

#include <string>
#include <utility>

#include "integration/fixtures/processes/cli_doctor_program.hpp"
#include "integration/fixtures/processes/terminal_program.hpp"
#include "support/world.hpp"
#include "testing/servers/cluster.hpp"
#include "testing/servers/sentinel_set.hpp"

namespace valkeyxx::testing::cli_scope_test {

namespace {

using doctoring::mentions;

program_result feed(const std::string& lines, arguments words) {
    words.insert(words.begin(), {"sh", "-c", R"(printf %s "$0" | "$@" --deadline 60s)", lines, VALKEYXX_CLI});
    return run_program(words, stdout_is::pipe, {"VALKEY_URL="});
}

program_result feed(const valkey_server& node, const std::string& mode, const std::string& lines) {
    return feed(lines, {mode, "-h", "127.0.0.1", "-p", std::to_string(node.port())});
}

program_result exec(const std::string& url, arguments words) {
    words.insert(words.begin(), {"--deadline", "60s", "--url", url});
    return cli(words);
}

void follow(const valkey_server& replica, const valkey_server& primary) {
    replica.insist({"REPLICAOF", "127.0.0.1", std::to_string(primary.port())});
    poll_until("the link", [&] { return replica.replication().is_linked; });
}

TEST(cli_scope, nothing_goes_from_a_named_replica_to_its_primary) {
    valkey_server primary;
    primary.wait();
    primary.admin()({"SET", "kept", "v"});
    for (const char* mode : {"prompt", "pipe"}) {
        valkey_server replica{{.extra = {"--replicaof", "127.0.0.1", std::to_string(primary.port())}}};
        replica.wait();
        poll_until("the link", [&] { return replica.replication().is_linked; });
        feed(replica, mode,
             "GET kept\nSET a 1\nconfig set hz 17\nFLUSHALL\nMULTI\nFLUSHDB\nEXEC\nEVAL \"redis.call('flushall')\" "
             "0\nMULTI\nSET "
             "a 2\nCONFIG SET hz 18\nEXEC\nSHUTDOWN NOSAVE\n");
        poll_until("the replica to end", [&] { return !replica.is_running(); });
        EXPECT_EQ(primary.admin()({"KEYS", "*"}), "kept") << mode;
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
        follow(replica, primary);
        feed(replica, mode,
             "SET a 1\nzap\nWATCH a\nUNWATCH\nMULTI\nSET a 2\nzap\nEXEC\nREPLICAOF NO ONE\nSET kept mine\n");
        EXPECT_EQ(primary.admin()({"GET", "kept"}), "v") << mode;
        EXPECT_EQ(replica.admin()({"GET", "kept"}), "mine") << mode;
    }
}

TEST(cli_scope, a_named_replica_answers_reads_and_passes_no_write_on) {
    valkey_server primary;
    valkey_server replica;
    primary.wait();
    replica.wait();
    primary.admin()({"SET", "kept", "v"});
    follow(replica, primary);
    replica.admin()({"ACL", "SETUSER", "narrow", "on", ">pw", "~*", "+@all", "-role"});
    primary.admin()({"ACL", "SETUSER", "narrow", "on", ">pw", "~*", "+@all"});
    const std::string url = url_of(replica.port());
    EXPECT_EQ(feed(replica, "prompt", "WATCH kept\nMULTI\nGET kept\nEXEC\n"), success("OK\nOK\nQUEUED\nv\n"));
    EXPECT_EQ(feed(replica, "pipe", "GET kept\n").exit_code, 0);
    for (const arguments& words : {arguments{"FLUSHALL"}, {"DEL", "kept"}, {"EVAL", "redis.call('FLUSHDB')", "0"}})
        expect_failure(exec(url, words), words[0] + " at " + replica.address() + ": READONLY", "");
    EXPECT_EQ(feed("GET kept\n", {"--url", "valkey://narrow:pw@" + replica.address()}).out, "v\n");

    EXPECT_EQ(cli({"scan", "--url", url}).out, "kept\n");
    EXPECT_EQ(primary.admin()({"INFO", "commandstats"}).find("cmdstat_scan"), std::string::npos);

    replica.admin()({"CONFIG", "SET", "replica-read-only", "no"});
    EXPECT_EQ(exec(url, {"SET", "own", "v"}), success("OK\n"));
    EXPECT_EQ(primary.admin()({"EXISTS", "own"}), "0");
    for (const std::string& login : arguments{"", "narrow:pw@"}) {
        for (const char* mode : {"prompt", "pipe"}) {
            feed("GET kept\nSELECT 0\nGET kept\nDEL kept\nFLUSHALL\n",
                 {mode, "--url", "valkey://" + login + replica.address()});
        }
    }
    EXPECT_EQ(primary.admin()({"GET", "kept"}), "v");
}

TEST(cli_scope, the_prompt_stays_at_a_server_that_becomes_a_replica) {
    valkey_server primary;
    valkey_server named;
    primary.wait();
    named.wait();
    primary.admin()({"SET", "kept", "v"});
    terminal_program user{{VALKEYXX_CLI, "--url", url_of(named.port()) + "?retry_on=connection&command_timeout=60s"}};
    const auto enter = [&user](const std::string& line, const std::string& reply) {
        user.await("> ");
        user.type(line + "\r");
        user.await(reply);
    };
    enter("SET a 1", "OK");
    follow(named, primary);
    enter("GET kept", "\"v\"");
    enter("FLUSHALL", "(error)");
    enter("CONNECT 127.0.0.1 " + std::to_string(primary.port()), "OK");
    enter("SET b 1", "OK");
    enter("CONNECT 127.0.0.1 " + std::to_string(named.port()), "OK");
    enter("DEL kept", "(error)");
    EXPECT_EQ(primary.admin()({"DBSIZE"}), "2");
}

TEST(cli_scope, publishing_leads_no_later_write_to_the_primary_of_a_demoted_server) {
    valkey_server primary;
    valkey_server named;
    primary.wait();
    named.wait();
    primary.admin()({"SET", "kept", "v"});
    // The pauses are part of the load: a client that publishes checks its server every five seconds.
    const std::string script = R"({ echo PUBLISH a b; echo REPLICAOF 127.0.0.1 $2
        for i in 1 2 3 4 5 6 7 8; do sleep 1; echo PUBLISH a b; done
        sleep 1; echo FLUSHALL; } | "$0" pipe --chunk 1 --url "$1")";
    const auto done =
        run_program({"sh", "-c", script, VALKEYXX_CLI, url_of(named.port()), std::to_string(primary.port())});
    EXPECT_EQ(done.exit_code, 1) << done;
    EXPECT_EQ(primary.admin()({"GET", "kept"}), "v");
}

TEST(cli_scope, all_nodes_of_a_single_server_misses_no_replica_silently) {
    valkey_server primary;
    valkey_server replica;
    primary.wait();
    replica.wait();
    EXPECT_EQ(exec(url_of(primary.port()), {"--all-nodes", "ACL", "DELUSER", "bob"}).exit_code, 0);
    follow(replica, primary);
    poll_until("the replica to be listed",
               [&] { return primary.admin()({"ROLE"}).find("127.0.0.1") != std::string::npos; });
    for (const auto& [named, other] : {std::pair{&primary, &replica}, {&replica, &primary}}) {
        const auto done = exec(url_of(named->port()), {"--all-nodes", "ACL", "DELUSER", "bob"});
        EXPECT_EQ(done.exit_code, 1);
        EXPECT_TRUE(mentions(done.err, "not reached: " + other->address() + ": the URL does not name it"));
    }
}

TEST(cli_scope, a_service_changes_at_its_primary_and_names_the_option_for_replicas) {
    sentinel_set set{{.sentinels = 1, .replicas = 1, .down_after = std::chrono::minutes{3}}};
    set.wait();
    const std::string note = "ACL SETUSER ran only at the primary; for its replicas too, use exec --all-nodes";
    EXPECT_EQ(exec(set.url(), {"ACL", "SETUSER", "typed"}), success("OK\n", note));
    for (const char* mode : {"prompt", "pipe"}) {
        const auto done = feed("ACL SETUSER typed\nFLUSHALL\n", {mode, "--url", set.url()});
        EXPECT_EQ(done.exit_code, 0) << done;
        EXPECT_TRUE(mentions(done.err, note)) << mode;
    }
    EXPECT_EQ(set.server(0).admin()({"ACL", "USERS"}), "default typed");
    EXPECT_EQ(set.server(1).admin()({"ACL", "USERS"}), "default");
    EXPECT_EQ(exec(set.url(), {"--all-nodes", "ACL", "SETUSER", "typed"}).exit_code, 0);
    EXPECT_EQ(set.server(1).admin()({"ACL", "USERS"}), "default typed");
}

struct two_shards {
    valkey_cluster nodes{{.shards = 2, .replicas = 1, .node_timeout = std::chrono::seconds{60}}};
    void wait() { nodes.wait(); }
};
[[maybe_unused]] const auto registered = use_world<two_shards>();

struct cli_scope_in_cluster : ::testing::Test {
    void SetUp() override {
        for (const auto& [node, key] : {std::pair{&first, "b"}, {&second, "a"}}) {
            node->admin()({"FLUSHALL"});
            node->admin()({"SET", key, "v"});
        }
    }
    [[nodiscard]] std::string keys() const { return first.admin()({"DBSIZE"}) + second.admin()({"DBSIZE"}); }

    valkey_cluster& nodes = world<two_shards>().nodes;
    const valkey_server& first = nodes.primary(0);
    const valkey_server& second = nodes.primary(1);
    const valkey_server& replica = nodes.replica(0);
};

TEST_F(cli_scope_in_cluster, exec_needs_a_choice_whatever_the_url_names) {
    for (const std::string& url : {url_of(first.port()), url_of(replica.port()), nodes.url()}) {
        for (const arguments& words : {arguments{"flushall"}, {"CONFIG", "SET", "hz", "11"}, {"ACL", "SETUSER", "x"}}) {
            const auto done = exec(url, words);
            EXPECT_EQ(done.exit_code, 1);
            EXPECT_TRUE(mentions(done.err, "--node ") && mentions(done.err, "--all-primaries")) << done;
        }
    }
    EXPECT_EQ(keys(), "11");
    EXPECT_EQ(first.admin()({"CONFIG", "GET", "hz"}), "hz 10");
    EXPECT_EQ(exec(nodes.url(), {"--node", first.address(), "FLUSHALL"}), success("OK\n"));
    EXPECT_EQ(keys(), "01");
    EXPECT_EQ(exec(url_of(replica.port()), {"--all-primaries", "FLUSHALL"}).exit_code, 0);
    EXPECT_EQ(keys(), "00");
}

TEST_F(cli_scope_in_cluster, input_stops_at_a_refused_command) {
    for (const char* mode : {"prompt", "pipe"}) {
        for (const std::string refused : {"flushdb\n", "MULTI\nDEL b\nFLUSHALL\nEXEC\n"}) {
            const auto done = feed(first, mode, "SET a before\n" + refused + "SET a after\n");
            EXPECT_EQ(done.exit_code, 1) << mode << done;
            EXPECT_EQ(second.admin()({"GETSET", "a", "v"}), "before") << mode << done;
            EXPECT_EQ(keys(), "11") << mode;
        }
    }
}

TEST_F(cli_scope_in_cluster, input_with_all_primaries_keeps_keys_at_their_slots) {
    for (const char* mode : {"prompt", "pipe"}) {
        first.admin()({"SET", "{b}old", "v"});
        const auto done = feed("FLUSHALL\nINCR a\nMULTI\nINCR b\nEXEC\n", {mode, "--all-primaries", "-u", nodes.url()});
        EXPECT_EQ(done.exit_code, 0) << mode << done;
        EXPECT_EQ(keys(), "11") << mode;
        EXPECT_EQ(first.admin()({"GET", "b"}) + second.admin()({"GET", "a"}), "11") << mode;
    }
}

TEST_F(cli_scope_in_cluster, a_transaction_may_empty_the_node_of_the_option) {
    EXPECT_EQ(feed("MULTI\nFLUSHALL\nEXEC\n", {"--url", nodes.url(), "--node", second.address()}).exit_code, 0);
    EXPECT_EQ(keys(), "10");
}

TEST_F(cli_scope_in_cluster, a_script_without_keys_runs_at_the_named_node) {
    const std::string script = "EVAL \"redis.call('FLUSHALL')\" 0\n";
    for (const char* mode : {"prompt", "pipe"}) {
        EXPECT_EQ(feed(replica, mode, script).exit_code, 1) << mode;
        for (const std::string& lines : {script, "MULTI\n" + script + "EXEC\n"}) {
            second.admin()({"SET", "a", "v"});
            EXPECT_EQ(feed(second, mode, lines).exit_code, 0) << mode;
            EXPECT_EQ(keys(), "10") << mode;
        }
    }
}

TEST_F(cli_scope_in_cluster, the_prompt_refuses_also_after_connect) {
    valkey_server single;
    single.wait();
    terminal_program user{{VALKEYXX_CLI, "--deadline", "60s", "--url", url_of(single.port())}};
    for (const auto& [line, reply] : {std::pair<std::string, std::string>{"FLUSHALL", "OK"},
                                      {"CONNECT 127.0.0.1 " + std::to_string(first.port()), "OK"},
                                      {"FLUSHALL", "use --node " + first.address()}}) {
        user.await("> ");
        user.type(line + "\r");
        user.await(reply);
    }
    EXPECT_EQ(keys(), "11");
}

TEST(cli_scope, a_node_without_slots_gets_its_scripts_and_is_missed_only_by_changes_of_the_primaries) {
    valkey_cluster nodes{{.shards = 1, .replicas = 0, .node_timeout = std::chrono::seconds{15}}};
    nodes.wait();
    const valkey_server& spare = nodes.add_shard();
    for (const char* mode : {"prompt", "pipe"}) {
        spare.admin()({"SCRIPT", "FLUSH"});
        const auto done =
            feed(spare, mode, "SCRIPT LOAD 'return 1'\nEVALSHA e0e1f9fabfc9d4800c877a703b823ac0578ff8db 0\n");
        EXPECT_EQ(done.exit_code, 0) << mode << done;
    }
    const std::string url = url_of(nodes.node(0).port());
    EXPECT_EQ(exec(url, {"PING"}), success("PONG\n"));
    EXPECT_EQ(exec(url, {"DBSIZE"}).exit_code, 0);
    const auto changed = exec(url, {"--all-nodes", "CONFIG", "SET", "hz", "11"});
    EXPECT_EQ(changed.exit_code, 0);
    EXPECT_EQ(spare.admin().call({"CONFIG", "GET", "hz"}).items.at(1).text, "11");
    for (const char* mode : {"prompt", "pipe"}) {
        EXPECT_EQ(feed("FLUSHDB\n", {mode, "--url", url, "--all-primaries"}).exit_code, 0) << mode;
        const auto done = feed("CONFIG SET hz 12\n", {mode, "--url", url, "--all-primaries"});
        EXPECT_EQ(done.exit_code, 1) << mode;
        EXPECT_TRUE(mentions(done.err, "not reached: " + spare.address())) << mode;
    }
}

TEST(cli_scope, a_script_for_a_single_server_goes_on_after_it_has_set_a_password) {
    for (const char* mode : {"prompt", "pipe"}) {
        valkey_server server;
        server.wait();
        EXPECT_EQ(
            feed(server, mode, "CONFIG SET requirepass x\nSET a 1\nFLUSHALL\nINFO\nMULTI\nSET a 2\nEXEC\n").exit_code,
            0)
            << mode;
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
