// The program reaches the node that is named, whatever it announces, and says which nodes it has left out.
#include <gtest/gtest.h>

#include <algorithm>
#include <future>
#include <string>

#include <valkeyxx/testing/poll.hpp>

#include "integration/fixtures/processes/cli_program.hpp"
#include "support/features.hpp"
#include "support/world.hpp"
#include "testing/servers/cluster.hpp"
#include "testing/servers/sentinel_set.hpp"

namespace valkeyxx::testing::cli_named_node_test {
namespace {

using nlohmann::json;
using namespace std::chrono_literals;

struct servers {
    valkey_cluster pair{{.shards = 2, .replicas = 0, .node_timeout = 60s}};  // "b" is in the first shard
    valkey_cluster replicated{{.shards = 1, .replicas = 1, .node_timeout = stretched(3s)}};
    sentinel_set service{{.sentinels = 1, .replicas = 1, .down_after = 60s, .sentinel_password = "sentinel"}};
    valkey_server stranger;

    void wait() {
        pair.wait();
        replicated.wait();
        service.wait();
        stranger.wait();
    }
};
[[maybe_unused]] const auto registered = use_world<servers>();

program_result with_url(const std::string& url, const arguments& words) {
    return cli(words, stdout_is::pipe, {"VALKEY_URL=" + url});
}
program_result at(const valkey_server& node, const arguments& words) {
    return with_url(url_of(node.port()), words);
}
void expect_in(const std::string& text, const std::string& part) {
    EXPECT_NE(text.find(part), std::string::npos) << "no \"" << part << "\" in:\n" << text;
}

// Only the first node is asked for the topology: the other one learns of changes much later.
class cli_named_node : public ::testing::Test {
  protected:
    void TearDown() override { announce(named().port()); }

    static valkey_cluster& pair() { return world<servers>().pair; }
    static valkey_server& named() { return pair().node(0); }
    static valkey_server& other() { return pair().node(1); }
    static program_result run(const arguments& words) {
        return with_url(url_of(named().port()) + "?dynamic_seeds=no", words);
    }
    static std::string announce(std::uint16_t port) {
        auto address = "127.0.0.1:" + std::to_string(port);
        named().admin()({"CONFIG", "SET", "cluster-announce-port", std::to_string(port)});
        return address;
    }
    // Redis 6.2 tells the port that it announces only to other nodes, until it restarts.
    static bool lists_itself_at(const std::string& address) {
        return named().admin()({"CLUSTER", "NODES"}).find(pair().id_of(named()) + " " + address + "@") !=
               std::string::npos;
    }
    static std::vector<std::uint16_t> wrong_ports() { return {1, other().port(), world<servers>().stranger.port()}; }
};

TEST_F(cli_named_node, runs_commands_without_keys_whatever_it_announces) {
    const auto own = success("port\n" + std::to_string(named().port()) + "\n");
    for (const auto port : wrong_ports()) {
        announce(port);
        EXPECT_EQ(run({"CONFIG", "GET", "port"}), own);
        EXPECT_EQ(with_url(url_of(1), {"--node", named().address(), "CONFIG", "GET", "port"}), own);
        for (const std::string word : {"a", "b"}) {
            expect_failure(run({"exec", "NO.SUCH", word}), "NO.SUCH at " + named().address() + ": ERR unknown", "");
        }
    }
}

TEST_F(cli_named_node, gets_commands_for_all_nodes_whatever_it_announces) {
    for (const auto port : wrong_ports()) {
        announce(port);
        const auto all = run({"--all-nodes", "--json", "CLUSTER", "MYID"});
        EXPECT_EQ(parsed(all.out),
                  (json{{named().address(), pair().id_of(named())}, {other().address(), pair().id_of(other())}}));
        EXPECT_EQ(all.err, "valkeyxx: CLUSTER MYID reached 2 of 2 nodes\n");
        EXPECT_EQ(run({"--all-nodes", "CONFIG", "SET", "cluster-announce-port", "0"}).exit_code, 0);
        EXPECT_TRUE(lists_itself_at(named().address()));
    }
}

TEST_F(cli_named_node, serves_its_keys_to_each_subcommand_if_it_announces_a_dead_address) {
    announce(1);
    const temp_dir folder;
    std::ofstream{folder.file("commands")} << "SET b piped\n";
    EXPECT_EQ(run({"pipe", folder.file("commands")}).exit_code, 0);
    EXPECT_EQ(run({"GET", "b"}), success("piped\n"));
    EXPECT_EQ(run({"scan", "--match", "b"}), success("b\n"));
    EXPECT_EQ(run({"bench", "--mode", "async", "--requests", "20", "--keys", "9"}).exit_code, 0);
}

TEST_F(cli_named_node, is_monitored_whatever_it_announces) {
    announce(1);
    const temp_dir folder;
    process monitor;
    monitor.start({.argv = {VALKEYXX_CLI, "monitor", "--url", url_of(1), "--node", named().address(), "--node",
                            other().address()},
                   .output = folder.file("out"),
                   .folder = folder.path()});
    for (const valkey_server* node : {&named(), &other()}) {
        poll_until("a command of " + node->address(), [&] {
            node->admin()({"ECHO", "seen"});
            return std::ranges::any_of(lines_of(folder.file("out")), [&](const std::string& line) {
                return line.starts_with(node->address()) && line.ends_with("\"seen\"");
            });
        });
    }
}

TEST_F(cli_named_node, serves_no_slots_in_the_topology_if_its_address_leads_elsewhere) {
    for (const auto port : wrong_ports()) {
        if (!lists_itself_at(announce(port))) GTEST_SKIP() << "the server does not list its new port";
        const auto shown = run({"topology", "--json"});
        EXPECT_EQ(shown.exit_code, 0) << shown;
        const auto report = parsed(shown.out);
        EXPECT_EQ(report["covered_slots"], 8192);
        EXPECT_EQ(report["nodes"].size(), 2U);
        EXPECT_EQ(report["nodes"][0]["up"], false);
        expect_in(report["nodes"][0]["reason"], "but answers at " + named().address());
    }
}

TEST_F(cli_named_node, serves_no_slots_in_top_if_its_address_leads_elsewhere) {
    for (const auto port : wrong_ports()) {
        if (!lists_itself_at(announce(port))) GTEST_SKIP() << "the server does not list its new port";
        const auto board = parsed(run({"top", "--json", "--deadline", "60s"}).out);
        EXPECT_EQ(board["served_slots"], 8192) << board;
        EXPECT_EQ(board["nodes"][0]["state"], "bad addr");
        EXPECT_EQ(board["nodes"][0]["reason"], "the node answers only at " + named().address());
    }
}

TEST_F(cli_named_node, keeps_commands_from_the_node_whose_address_it_announces) {
    if (!lists_itself_at(announce(other().port()))) GTEST_SKIP() << "the server does not list its new port";
    expect_failure(run({"DBSIZE"}), "DBSIZE was not sent: a node announces " + other().address(), "");
    EXPECT_EQ(std::ranges::count(run({"--all-primaries", "PING"}).out, '\n'), 4) << "each node runs it once";
    for (const std::string key : {"a", "b"}) EXPECT_EQ(run({"SET", key, "v"}), success("OK\n"));
}

TEST_F(cli_named_node, shows_both_ends_of_an_open_slot) {
    pair().begin_migration(7, other());
    const auto table = run({"topology"});
    const auto nodes = parsed(run({"topology", "--json"}).out)["nodes"];
    pair().cancel_migration(7, other());
    EXPECT_EQ(table.exit_code, 0);
    expect_in(table.out, "slot 7 is open: " + named().address() + " is migrating it to " + other().address());
    EXPECT_EQ(nodes[1]["open_slots"],
              json::array({{{"slot", 7}, {"state", "importing"}, {"peer", named().address()}}}));
}

TEST_F(cli_named_node, tells_that_another_node_wants_a_password) {
    auto admin = other().admin();
    admin({"CONFIG", "SET", "requirepass", "other"});
    admin({"AUTH", "other"});
    const auto table = run({"topology"});
    const auto counted = run({"DBSIZE"});
    admin({"CONFIG", "SET", "requirepass", ""});
    EXPECT_EQ(table.exit_code, 0);
    expect_in(table.out, "node " + other().address() + " is down: the server refused the handshake: NOAUTH");
    EXPECT_EQ(counted.exit_code, 1);
    expect_in(counted.err, "DBSIZE reached 1 of 2 primaries\nvalkeyxx: not reached: " + other().address());
}

TEST_F(cli_named_node, names_the_right_that_its_user_lacks) {
    for (const std::string hidden : {"-info", "-hello"}) {
        named().admin()({"ACL", "SETUSER", "narrow", "reset", "on", ">pw", "~*", "+@all", "-cluster", hidden});
        const auto url = "valkey://narrow:pw@" + named().address();
        for (const arguments& words : {arguments{"GET", "b"}, {"scan"}, {"topology"}}) {
            expect_failure(with_url(url, words), named().address() + " is a node of a cluster",
                           "give the user the right +cluster|slots, or use exec --node");
        }
        EXPECT_EQ(with_url(url, {"ECHO", "here"}), success("here\n"));
    }
}

TEST_F(cli_named_node, gets_the_command_that_ends_its_script) {
    named().admin()({"CONFIG", "SET", "lua-time-limit", "10"});
    auto script = std::async(std::launch::async, run, arguments{"--deadline", "60s", "EVAL", "while true do end", "0"});
    poll_until("the script to run", [] { return run({"TIME"}).err.find("BUSY") != std::string::npos; });
    EXPECT_EQ(run({"SCRIPT", "KILL"}), success("OK\n"));
    EXPECT_EQ(script.get().exit_code, 1);
}

void expect_reads_at(const std::string& url, const valkey_server& replica) {
    ASSERT_EQ(with_url(url, {"SET", "k", "v"}), success("OK\n"));
    poll_until("the replica to have it", [&] { return replica.admin()({"DBSIZE"}) == "1"; });
    EXPECT_EQ(with_url(url, {"--node", replica.address(), "GET", "k"}), success("v\n"));
    expect_failure(with_url(url, {"--node", replica.address(), "SET", "k", "w"}), "SET at " + replica.address(), "");
}

TEST(cli_named_replica, of_a_cluster_answers_reads_and_is_reported_when_it_has_failed) {
    auto& cluster = world<servers>().replicated;
    auto& primary = cluster.primary(0);
    auto& replica = cluster.replica(0);
    expect_reads_at(cluster.url(), replica);
    const temp_dir folder;
    std::ofstream{folder.file("commands")} << "LASTSAVE\nSCRIPT LOAD return\n";
    const arguments pipe{"pipe", folder.file("commands")};
    EXPECT_EQ(at(replica, pipe).exit_code, 0);
    EXPECT_EQ(at(replica, {"SCAN", "0"}), success("0\nk\n"));
    for (const std::string name : {"lastsave", "scan"})
        expect_in(replica.admin()({"INFO", "commandstats"}), "cmdstat_" + name);
    replica.kill9();
    // In Redis 6.2, a single primary only suspects it.
    poll_until("the cluster to notice", [&] {
        return primary.admin()({"CLUSTER", "NODES"}).find(is_redis_6() ? "slave,fail" : "slave,fail ") !=
               std::string::npos;
    });
    for (const arguments& words :
         {arguments{"--all-nodes", "CONFIG", "SET", "hz", "11"}, {"SCRIPT", "LOAD", "return"}, pipe}) {
        const auto done = at(primary, words);
        EXPECT_EQ(done.exit_code, 1) << words[0];
        expect_in(done.err, " reached 1 of 2 nodes\nvalkeyxx: not reached: " + replica.address() + ": ");
    }
    expect_in(at(primary, {"--all-replicas", "--json", "PING"}).err, "PING reached 0 of 1 replicas\n");
    EXPECT_EQ(at(primary, {"DBSIZE"}), success("1\n", "DBSIZE reached 1 of 1 primaries"));
}

TEST(cli_named_sentinel, is_no_primary_in_the_topology) {
    const auto& sentinel = world<servers>().service.sentinel(0);
    expect_failure(with_url("valkey://:sentinel@" + sentinel.address(), {"topology", "--deadline", "60s"}),
                   sentinel.address() + " is a sentinel", "/NAME");
}

TEST(cli_named_replica, of_a_service_answers_reads_and_is_reported_when_it_has_failed) {
    auto& service = world<servers>().service;
    const auto url = "valkey+sentinel://" + service.sentinel(0).address() + "/mymaster?sentinel_password=sentinel";
    auto& replica = service.replica();
    expect_reads_at(url, replica);
    expect_in(with_url(url, {"--node", service.sentinel(0).address(), "ROLE"}).out, "sentinel\n");
    EXPECT_EQ(with_url(url, {"--all-nodes", "PING"}).err, "valkeyxx: PING reached 2 of 2 nodes\n");
    replica.kill9();
    expect_in(with_url(url, {"--all-nodes", "PING"}).err, "1 of 2 nodes\nvalkeyxx: not reached: " + replica.address());
    expect_in(with_url(url, {"topology"}).out, "node " + replica.address() + " is down: Connection refused\n");
}

}  // namespace
}  // namespace valkeyxx::testing::cli_named_node_test
