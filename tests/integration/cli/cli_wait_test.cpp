// WAIT in the program. A paused replica has no new write, but still counts as connected.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

#include "integration/fixtures/faults/paused_node.hpp"
#include "integration/fixtures/processes/cli_program.hpp"
#include "integration/fixtures/processes/terminal_program.hpp"
#include "integration/fixtures/replicas/replication_world.hpp"
#include "support/features.hpp"
#include "testing/servers/server.hpp"

#include <valkeyxx/testing/poll.hpp>

namespace valkeyxx::testing::cli_wait_test {
namespace {

using ::testing::EndsWith;
using ::testing::HasSubstr;
using ::testing::Not;

program_result with_input(const std::string& input, arguments words) {
    words.insert(words.begin(), {"sh", "-c", R"(printf %s "$0" | "$@")", input, VALKEYXX_CLI});
    return run_program(words, stdout_is::pipe, {"VALKEY_URL="});
}

std::string enter(terminal_program& user, const std::string& line) {
    user.type(line + "\r");
    user.await("\n");
    return user.await("> ");
}

void await_blocked_client(valkey_server& server) {
    poll_until("a blocked client", [&] {
        return server.admin()({"INFO", "clients"}).find("\nblocked_clients:1") != std::string::npos;
    });
}

struct server_with_replica {
    valkey_server primary;
    valkey_server replica{{.extra = {"--replicaof", "127.0.0.1", std::to_string(primary.port())}}};
    void wait() {
        primary.wait();
        replica.wait();
    }
};
const auto registered = use_world<server_with_replica>();

struct cli_wait : ::testing::Test {
    void SetUp() override { catch_up(); }
    void catch_up() const {
        poll_until("the replica", [this] {
            auto admin = primary.admin();
            admin({"SET", "ready", "1"});
            return admin({"WAIT", "1", "500"}) == "1";
        });
    }
    [[nodiscard]] program_result on_stdin(const std::string& input) const { return with_input(input, {"--url", url}); }

    valkey_server& primary = world<server_with_replica>().primary;
    valkey_server& replica = world<server_with_replica>().replica;
    const std::string url = url_of(primary.port()) + "?command_timeout=30s";
};

TEST_F(cli_wait, runs_as_a_single_command) {
    EXPECT_EQ(cli({"--url", url, "wait", "1", "20000"}), success("1\n"));
    EXPECT_EQ(cli({"--url", url, "--node", "127.0.0.1:" + std::to_string(primary.port()), "WAIT", "1", "20000"}),
              success("1\n"));
}

TEST_F(cli_wait, counts_for_each_kind_of_earlier_write) {
    for (const std::string writes :
         {"SET a 1\n", "SET a 1\nGET a\nDEL nothing\nINFO cluster\n", "MULTI\nSET a 1\nEXEC\n",
          "WATCH a\nMULTI\nSET a 1\nEXEC\n", "WATCH a\nSET a 1\nUNWATCH\n", "SET a 1\nSELECT 1\nCLIENT SETNAME me\n",
          "MULTI\nSELECT 2\nSET a 1\nEXEC\n", "EVAL \"return redis.call('SET', 'a', 1)\" 0\n", "FLUSHALL\n"}) {
        SCOPED_TRACE(writes);
        const auto confirmed = on_stdin(writes + "WAIT 1 20000\n");
        EXPECT_EQ(confirmed.exit_code, 0) << confirmed;
        EXPECT_THAT(confirmed.out, EndsWith("\n1\n"));
        catch_up();
        const paused_node behind{replica};
        const auto missing = on_stdin(writes + "WAIT 1 50\n");
        EXPECT_EQ(missing.exit_code, 0) << missing;
        EXPECT_THAT(missing.out, EndsWith("\n0\n"));
    }
}

TEST_F(cli_wait, leaves_the_database_and_watched_keys_as_typed) {
    EXPECT_EQ(on_stdin("SET b 0\nSELECT 1\nSET b 1\nMULTI\nSELECT 0\nEXEC\nGET b\n").out,
              "OK\nOK\nOK\nOK\nQUEUED\nOK\n0\n");
    EXPECT_EQ(on_stdin("WATCH b\nSET b 2\nMULTI\nDISCARD\nMULTI\nINCR b\nEXEC\n"),
              success("OK\nOK\nOK\nOK\nOK\nQUEUED\n3\n"));
}

TEST_F(cli_wait, fails_on_stdin_if_the_connection_of_a_write_has_ended) {
    const paused_node behind{replica};
    const auto run = on_stdin("SET a 1\nRESET\nWAIT 1 50\n");
    EXPECT_EQ(run.exit_code, 1);
    EXPECT_EQ(run.out, "OK\nRESET\n");
    EXPECT_THAT(run.err, HasSubstr("their connection has ended"));
}

TEST_F(cli_wait, does_not_count_a_replica_that_lacks_a_failed_write) {
    const paused_node behind{replica};
    const auto confirming = url_of(primary.port()) + "?confirmed_by=1&command_timeout=500ms";
    for (const std::string write : {"SET a 1\n", "GET a\nSET a 1\n", "MULTI\nSET a 1\nEXEC\n"}) {
        const auto run = with_input(write + "WAIT 1 50\n", {"--url", confirming});
        EXPECT_THAT(run.err, HasSubstr("it cannot count for earlier writes")) << write << run;
    }
    const auto run = on_stdin("EVAL \"redis.call('SET', 'a', 1) error('late')\" 0\nRESET\nWAIT 1 50\n");
    EXPECT_THAT(run.err, HasSubstr("it cannot count for earlier writes")) << run;
}

TEST_F(cli_wait, keeps_failing_at_the_prompt_after_the_connection_of_a_write_was_lost) {
    terminal_program user{{VALKEYXX_CLI, "--url", url}};
    user.await("> ");
    const auto cut = [this] { primary.admin()({"CLIENT", "KILL", "TYPE", "normal"}); };
    enter(user, "GET a");
    cut();
    EXPECT_THAT(enter(user, "WAIT 1 20000"), HasSubstr("(integer) 1")) << "nothing was written";
    const paused_node behind{replica};
    enter(user, "SADD s x");
    EXPECT_THAT(enter(user, "WAIT 1 50"), HasSubstr("(integer) 0"));
    cut();
    EXPECT_THAT(enter(user, "SCARD s"), HasSubstr("(integer) 1"));
    for (const std::string line : {"PING", "SADD s x", "DEL nothing", "SCRIPT EXISTS 0", "SET a 2"}) {
        enter(user, line);
        EXPECT_THAT(enter(user, "WAIT 1 50"), HasSubstr("has ended: start the program again")) << line;
    }
}

TEST_F(cli_wait, a_write_is_not_sent_again_if_its_primary_is_demoted_before_the_confirmation) {
    valkey_server alone;
    alone.wait();
    terminal_program user{{VALKEYXX_CLI, "--url", url_of(alone.port()) + "?command_timeout=10s&confirmed_by=1"}};
    user.await("> ");
    enter(user, "GET n");
    user.type("INCR n\r");
    user.await("\n");
    await_blocked_client(alone);
    auto admin = alone.admin();
    admin({"MULTI"});
    admin({"REPLICAOF", "127.0.0.1", std::to_string(primary.port())});
    admin({"REPLICAOF", "NO", "ONE"});
    admin({"EXEC"});
    EXPECT_THAT(user.await("> "), HasSubstr("confirmed"));
    EXPECT_EQ(admin({"GET", "n"}), "1");
}

TEST_F(cli_wait, a_script_is_not_sent_again_if_its_error_looks_like_a_refusal) {
    const auto run =
        on_stdin("SET n 0\nEVAL \"redis.call('INCR', 'n'); return redis.error_reply('READONLY frozen')\" 0\n");
    EXPECT_THAT(run.err, HasSubstr("READONLY frozen"));
    EXPECT_EQ(primary.admin()({"GET", "n"}), "1");
}

TEST_F(cli_wait, a_command_is_not_sent_again_after_client_unblock) {
    terminal_program user{{VALKEYXX_CLI, "--url", url}};
    user.await("> ");
    const std::string shown = enter(user, "CLIENT ID");
    const auto id = std::stoll(shown.substr(shown.find("(integer) ") + 10));
    user.type("BLPOP nothing 20\r");
    user.await("\n");
    await_blocked_client(primary);
    EXPECT_EQ(primary.admin()({"CLIENT", "UNBLOCK", std::to_string(id), "ERROR"}), "1");
    EXPECT_THAT(user.await("> "), HasSubstr("UNBLOCKED"));
}

TEST_F(cli_wait, is_refused_by_pipe_and_with_exactly_once) {
    for (const arguments& words : {arguments{"pipe", "--url", url}, {"--url", url + "&repeat=exactly_once"}}) {
        const auto run = with_input("SET a 1\nWAIT 1 50\n", words);
        EXPECT_EQ(run.exit_code, 1);
        EXPECT_THAT(run.err, HasSubstr("confirmed_by"));
        EXPECT_THAT(run.err, Not(HasSubstr("--node")));
    }
}

struct cli_wait_in_cluster : replication_test {
    const std::string url = url_of(home.port()) + "?command_timeout=30s";
};

TEST_F(cli_wait_in_cluster, runs_on_all_primaries_as_a_single_command) {
    const auto joined = cli({"--url", url, "WAIT", "1", "20000"});
    EXPECT_EQ(joined.out, "1\n") << joined;
    EXPECT_THAT(joined.err, HasSubstr("2 of 2 primaries"));
    EXPECT_EQ(parsed(cli({"--url", url, "--json", "--all-primaries", "WAIT", "1", "20000"}).out).size(), 2U);
    if (server_has("WAITAOF")) {
        EXPECT_THAT(cli({"--url", url, "WAITAOF", "0", "0", "1"}).out, ::testing::AnyOf("0\n0\n", "0\n1\n"));
    }
}

TEST_F(cli_wait_in_cluster, fails_after_connect_to_a_single_server) {
    valkey_server single;
    single.wait();
    terminal_program user{{VALKEYXX_CLI, "--url", url}, {.environment = {"TERM=dumb"}}};
    for (const std::string& line : {"SET " + key + " 1", "CONNECT 127.0.0.1 " + std::to_string(single.port())}) {
        user.await("> ");
        user.type(line + "\r");
        user.await("OK");
    }
    user.await("> ");
    EXPECT_THAT(enter(user, "WAIT 1 50"), HasSubstr("their connection has ended"));
}

TEST_F(cli_wait_in_cluster, needs_a_node_on_stdin) {
    const std::string input = "SET " + key + " 1\nWAIT 1 50\n";
    const auto refused = with_input(input, {"--url", url});
    EXPECT_EQ(refused.exit_code, 1);
    EXPECT_THAT(refused.err, HasSubstr("add confirmed_by to the URL, or start with --node"));
    const paused_node behind{home_replica};
    EXPECT_EQ(with_input(input, {"--url", url, "--node", "127.0.0.1:" + std::to_string(home.port())}),
              success("OK\n0\n"));
}

}  // namespace
}  // namespace valkeyxx::testing::cli_wait_test
