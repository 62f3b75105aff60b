// Every subcommand with every kind of URL, and the node that answers where any could.
#include <gtest/gtest.h>

#include <csignal>
#include <optional>
#include <string>
#include <vector>

#include "integration/fixtures/fakes/fake_node.hpp"
#include "integration/fixtures/processes/cli_program.hpp"
#include "support/features.hpp"
#include "support/world.hpp"
#include "testing/servers/cluster.hpp"
#include "testing/servers/sentinel_set.hpp"
#include "testing/system/process.hpp"
#include "testing/system/temp_dir.hpp"

#include <valkeyxx/testing/poll.hpp>

namespace valkeyxx::testing::cli_url_test {

namespace {

using namespace std::chrono_literals;

struct servers {
    temp_dir folder{};
    std::string socket = folder.file("a socket");
    valkey_server single{{.extra = {"--unixsocket", socket}}};
    sentinel_set watched{{.sentinels = 1, .replicas = 1, .down_after = 10s}};
    valkey_cluster cluster{{.shards = 2, .replicas = 1}};
    void wait() {
        single.wait();
        cluster.wait();
        watched.wait();
    }
};
[[maybe_unused]] const auto registered = use_world<servers>();

valkey_cluster& cluster() {
    return world<servers>().cluster;
}

std::vector<std::string> urls() {
    return {url_of(world<servers>().single.port()), world<servers>().watched.url(), cluster().url(),
            "unix://" + world<servers>().socket};
}

std::string at(const valkey_server& node) {
    return "127.0.0.1:" + std::to_string(node.port());
}

TEST(cli_url, may_name_anything_for_exec_scan_and_pub) {
    for (const auto& url : urls()) {
        EXPECT_EQ(cli({"exec", "--url", url, "SET", "one", "1"}), success("OK\n"));
        EXPECT_EQ(cli({"exec", "--url", url, "GET", "one"}), success("1\n"));
        EXPECT_EQ(cli({"exec", "--url", url, "--json", "--all-primaries", "ECHO", "x"}).exit_code, 0);
        EXPECT_EQ(cli({"scan", "--url", url, "--count-only", "--match", "one"}), success("1\n"));
        EXPECT_EQ(cli({"pubsub", "pub", "--url", url, "nobody", "x"}), success("0\n"));
        if (server_has("sharded Pub/Sub")) {
            EXPECT_EQ(cli({"pubsub", "spub", "--url", url, "nobody", "x"}), success("0\n"));
        }
    }
}

TEST(cli_url, may_name_anything_for_bench) {
    for (const auto& url : urls()) {
        for (const std::string mode : {"sync", "pipeline", "async"}) {
            const auto run =
                cli({"bench", "--url", url, "--requests", "200", "--keys", "10", "--mode", mode, "--json"});
            EXPECT_EQ(run.exit_code, 0) << url << " " << mode << run;
            EXPECT_EQ(parsed(run.out)["ops"], 200) << url << " " << mode;
        }
    }
}

TEST(cli_url, may_name_anything_for_topology) {
    const auto one = cli({"topology", "--url", urls()[0]});
    EXPECT_EQ(one.exit_code, 0) << one;
    EXPECT_EQ(one.err, "");
    EXPECT_NE(one.out.find(at(world<servers>().single) + "  primary  up"), std::string::npos) << one;
    EXPECT_EQ(one.out.find("slots are served"), std::string::npos) << one;
    EXPECT_EQ(parsed(cli({"topology", "--json", "--url", urls()[0]}).out)["nodes"].size(), 1U);
    const auto local = parsed(cli({"topology", "--json", "--url", urls()[3]}).out)["nodes"];
    ASSERT_EQ(local.size(), 1U) << local;
    EXPECT_EQ(local[0]["address"], world<servers>().socket);
    EXPECT_EQ(local[0]["up"], true);
    const auto service = parsed(cli({"topology", "--json", "--url", urls()[1]}).out)["nodes"];
    ASSERT_EQ(service.size(), 2U) << service;
    EXPECT_EQ(service[0]["address"], at(world<servers>().watched.primary()));
    EXPECT_EQ(service[1]["role"], "replica");
    EXPECT_EQ(service[1]["up"], true);
}

// The servers of the service stand for a primary and its replica without sentinels.
TEST(cli_url, may_name_the_replicas_of_a_single_server) {
    auto& watched = world<servers>().watched;
    const auto url = url_of(watched.primary().port()) + "?replicas=" + at(watched.replica());
    const auto safe = url + "&read_from=prefer_replica&read_own_writes=yes&max_staleness=500ms";
    EXPECT_EQ(cli({"exec", "--url", safe, "SET", "copied", "1"}), success("OK\n"));
    EXPECT_EQ(cli({"exec", "--url", safe, "GET", "copied"}), success("1\n"));
    EXPECT_EQ(cli({"scan", "--url", safe, "--count-only", "--match", "copied"}), success("1\n"));
    EXPECT_EQ(cli({"pipe", "--url", safe, "/dev/null"}).exit_code, 0);
    for (const std::string mode : {"sync", "pipeline", "async"}) {
        watched.replica().admin()({"CONFIG", "RESETSTAT"});
        const auto run = cli({"bench", "--url", url, "--read-from", "prefer-replica", "--command", "get", "--requests",
                              "2000", "--keys", "10", "--mode", mode, "--json"});
        EXPECT_EQ(run.exit_code, 0) << mode << run;
        EXPECT_NE(watched.replica().admin()({"INFO", "commandstats"}).find("cmdstat_get:"), std::string::npos) << mode;
    }
    const auto nodes = parsed(cli({"topology", "--json", "--url", url}).out)["nodes"];
    ASSERT_EQ(nodes.size(), 2U) << nodes;
    EXPECT_EQ(nodes[1]["address"], at(watched.replica()));
    EXPECT_EQ(nodes[1]["role"], "replica");
    EXPECT_EQ(nodes[1]["up"], true);
}

TEST(cli_url, may_name_anything_for_sub) {
    for (const auto& url : urls()) {
        const temp_dir folder;
        process listening;
        listening.start({{VALKEYXX_CLI, "pubsub", "sub", "--json", "--count", "1", "--url", url, "news"},
                         folder.file("out"),
                         folder.path()});
        poll_until("the subscription", [&] { return !lines_of(folder.file("out")).empty(); });
        EXPECT_EQ(cli({"pubsub", "pub", "--url", url, "news", "all is well"}).exit_code, 0);
        poll_until("its end", [&] { return !listening.running(); });
        EXPECT_EQ(parsed(lines_of(folder.file("out")).at(1))["payload"], "all is well") << url;
    }
}

TEST(cli_url, wins_over_the_environment_for_each_subcommand) {
    const arguments elsewhere{"VALKEY_URL=" + url_of(1)};
    for (const arguments& words : std::vector<arguments>{{"exec", "PING"},
                                                         {"scan", "--count-only"},
                                                         {"pubsub", "pub", "a", "b"},
                                                         {"pubsub", "spub", "a", "b"},
                                                         {"topology"},
                                                         {"pipe", "/dev/null"}}) {
        if (words.size() > 1 && words[1] == "spub" && !server_has("sharded Pub/Sub")) continue;
        auto line = words;
        line.insert(line.begin() + (words[0] == "pubsub" ? 2 : 1), {"--url", cluster().url()});
        EXPECT_EQ(cli(line, stdout_is::pipe, elsewhere).exit_code, 0) << words[0];
    }
}

TEST(cli_url, may_be_written_as_for_valkey_cli) {
    const auto port = std::to_string(world<servers>().single.port());
    EXPECT_EQ(cli({"-h", "127.0.0.1", "-p", port, "SET", "own", "1"}), success("OK\n"));
    EXPECT_EQ(cli({"-p", port, "-n", "2", "GET", "own"}), success("\n"));
    EXPECT_EQ(cli({"scan", "-p", port, "--match", "own"}), success("own\n"));
    EXPECT_EQ(cli({"-p", port, "--csv", "MGET", "own", "none"}), success("\"1\",NULL\r\n"));
    EXPECT_EQ(cli({"-p", port, "--raw", "-D", "|", "GET", "own"}), success("1|"));
    EXPECT_EQ(cli({"-s", world<servers>().socket, "GET", "own"}), success("1\n"));
    EXPECT_EQ(cli({"-s", world<servers>().socket, "-n", "2", "GET", "own"}), success("\n"));
    EXPECT_EQ(cli({"-h"}).out, cli({"--help"}).out);
    EXPECT_EQ(cli({"exec", "-h"}).out, cli({"exec", "--help"}).out);
    EXPECT_EQ(cli({"-n", "2", "--url", url_of(world<servers>().single.port()) + "?db=0", "GET", "own"}), success("\n"));
    EXPECT_EQ(cli({"--url", urls()[0], "scan", "--match", "own"}), success("own\n"));
    const std::string program = VALKEYXX_CLI " -p " + port;
    EXPECT_EQ(run_program({"/bin/sh", "-c", "printf 'two\\nlines' | " + program + " -x SET own"}), success("OK\n"));
    EXPECT_EQ(cli({"-p", port, "GET", "own"}), success("two\nlines\n"));
    EXPECT_EQ(run_program({"/bin/sh", "-c", "printf 3 | " + program + " -X TAG SET own TAG EX 100"}), success("OK\n"));
    EXPECT_EQ(cli({"-p", port, "GET", "own"}), success("3\n"));
}

TEST(cli_url, gets_a_password_from_the_environment) {
    valkey_server locked{{.password = "open-sesame"}};
    locked.wait();
    const auto port = std::to_string(locked.port());
    for (const std::string name : {"VALKEYCLI_AUTH", "REDISCLI_AUTH"}) {
        EXPECT_EQ(cli({"-p", port, "ECHO", "x"}, stdout_is::pipe, {name + "=open-sesame"}), success("x\n"));
    }
    const auto shown = cli({"-p", port, "-a", "open-sesame", "ECHO", "x"});
    EXPECT_EQ(shown.out, "x\n");
    EXPECT_EQ(shown.err.find("valkeyxx: warning: other users of this machine can see a password"), 0U) << shown;
    EXPECT_EQ(shown.err.find("open-sesame"), std::string::npos) << shown;
}

std::string port_in(const std::string& info) {
    const auto found = info.find("tcp_port:");
    return info.substr(found + 9, info.find('\r', found) - found - 9);
}

TEST(cli_exec_node_of_the_url, answers_what_any_could) {
    for (int i = 0; i < cluster().size(); ++i) {
        auto& node = cluster().node(i);
        for (const std::string host : {"127.0.0.1", "localhost"}) {
            const auto info =
                cli({"exec", "--url", "valkey://" + host + ":" + std::to_string(node.port()), "INFO", "server"});
            EXPECT_EQ(info.exit_code, 0);
            EXPECT_EQ(port_in(info.out), std::to_string(node.port())) << host;
            EXPECT_EQ(info.err, "valkeyxx: INFO was answered by " + host + ":" + std::to_string(node.port()) + "\n");
        }
    }
    const auto two = at(cluster().node(0)) + "," + at(cluster().node(1));
    const auto info = cli({"exec", "--url", "valkey://" + two, "INFO", "server"});
    EXPECT_EQ(info.err, "valkeyxx: INFO was answered by 127.0.0.1:" + port_in(info.out) + "\n");
}

TEST(cli_exec_node_of_the_url, does_not_keep_a_command_from_all_others) {
    EXPECT_EQ(cli({"exec", "--url", cluster().url(), "SET", "a", "1"}).exit_code, 0);
    EXPECT_EQ(cli({"exec", "--url", cluster().url(), "SET", "b", "1"}).exit_code, 0);
    EXPECT_EQ(cli({"exec", "--url", url_of(cluster().primary(0).port()), "--all-primaries", "FLUSHALL"}).exit_code, 0);
    EXPECT_EQ(cli({"exec", "--url", cluster().url(), "DBSIZE"}), success("0\n", "DBSIZE reached 2 of 2 primaries"));
}

TEST(cli_exec_node_of_the_url, is_not_replaced_while_it_is_loading) {
    const std::string reason = "LOADING Valkey is loading the dataset in memory";
    fake_node named;
    fake_node other;
    const std::vector<std::string> slots{slots_of(0, 8191, {named.here()}), slots_of(8192, 16383, {other.here()})};
    named.list_slots(slots);
    other.list_slots(slots);
    named.react([reason](const fake_node::request& r) -> std::optional<answer> {
        if (is_command(r, "SAVE")) return resp::error(reason);
        return std::nullopt;
    });
    EXPECT_EQ(cli({"exec", "--url", url_of(named.at().port), "SAVE"}),
              failure("SAVE at " + named.at().text() + ": " + reason));
}

TEST(cli_exec_node_of_the_url, is_named_for_what_may_end_it) {
    const std::string two = "valkey://" + at(cluster().node(0)) + "," + at(cluster().node(1));
    for (const auto& url : {two, world<servers>().watched.url()}) {
        for (const std::string name : {"SHUTDOWN", "debug"}) {
            EXPECT_EQ(cli({"exec", "--url", url, name, "SLEEP", "0"}),
                      failure(name + " needs a node: use --node HOST:PORT (see valkeyxx exec --help)"));
        }
    }
    const auto one = cli({"exec", "--url", url_of(cluster().node(1).port()), "DEBUG", "SLEEP", "0"});
    EXPECT_EQ(one.out, "OK\n");
    EXPECT_EQ(one.err, "valkeyxx: DEBUG was answered by " + at(cluster().node(1)) + "\n");
    EXPECT_EQ(cli({"exec", "--url", two, "--node", at(cluster().node(1)), "DEBUG", "SLEEP", "0"}), success("OK\n"));
}

}  // namespace
}  // namespace valkeyxx::testing::cli_url_test
