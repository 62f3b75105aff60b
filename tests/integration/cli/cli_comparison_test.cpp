// Runs each administrative command with the program and with valkey-cli, and compares servers, output and exit code.
#include <gtest/gtest.h>

#include <algorithm>
#include <cctype>
#include <cstdlib>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "cli/common/split.hpp"
#include "command_core/table.hpp"
#include "integration/fixtures/processes/cli_program.hpp"
#include "support/features.hpp"
#include "testing/servers/cluster.hpp"
#include "testing/servers/sentinel_set.hpp"

#include <valkeyxx/testing/poll.hpp>

namespace valkeyxx::testing::cli_comparison_test {

namespace {

using names = std::set<std::string>;
using valkeyxx::cli::parts_of;

// The commands in the second column of the rows that begin so.
names documented(const std::string& start) {
    names all;
    for (const std::string& line : lines_of(VALKEYXX_DOCS "/reference/cli-nodes.md")) {
        if (!line.starts_with("| " + start)) continue;
        for (const auto name : parts_of(parts_of(line, "|").at(1), ","))
            all.emplace(name.substr(1, name.find_last_not_of(' ')));
    }
    return all;
}

// Commands that would end or rearrange the servers get arguments that these reject.
arguments example_of(const listed_command& listed) {
    static const std::map<std::string_view, std::string_view> special{{"BGSAVE", "x"},
                                                                      {"CLIENT KILL", "ID 99999999"},
                                                                      {"CLIENT PAUSE", "0"},
                                                                      {"CLUSTER DELSLOTS", "9000 9000"},
                                                                      {"CLUSTER DELSLOTSRANGE", "9000 9000 9000 9000"},
                                                                      {"CLUSTER FAILOVER", "x"},
                                                                      {"CLUSTER RESET", "x"},
                                                                      {"CLUSTER SETSLOT", "9000 STABLE"},
                                                                      {"CLUSTER COUNTKEYSINSLOT", "9000"},
                                                                      {"CLUSTER GETKEYSINSLOT", "9000 1"},
                                                                      {"CONFIG GET", "port"},
                                                                      {"CONFIG SET", "hz 10"},
                                                                      {"DEBUG", "SLEEP 0"},
                                                                      {"FAILOVER", "ABORT"},
                                                                      {"INFO", "cluster"},
                                                                      {"SHUTDOWN", "ABORT"},
                                                                      {"SWAPDB", "1 2"},
                                                                      {"WAIT", "0 1"},
                                                                      {"WAITAOF", "0 0 1"}};
    arguments words;
    for (const auto word : parts_of(listed.name, " ")) words.emplace_back(word);
    if (special.contains(listed.name)) {
        for (const auto word : parts_of(special.at(listed.name), " ")) words.emplace_back(word);
    }
    while (std::ssize(words) < std::abs(listed.arity)) words.emplace_back("x");
    return words;
}

std::string lowered(std::string text) {
    for (char& c : text) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
    return text;
}

class comparison {
  public:
    /// @param watched  the servers whose statistics tell who has got a command; of replicas, only the named one
    comparison(const valkey_server& named, const std::vector<const valkey_server*>& watched)
        : port_{std::to_string(named.port())} {
        for (const valkey_server* node : watched) watched_.emplace(node->address(), node->admin());
    }

    void compare_all() {
        names chosen = documented("the ");
        chosen.insert({"CLUSTER COUNTKEYSINSLOT", "CLUSTER GETKEYSINSLOT"});
        ASSERT_GT(chosen.size(), 100U);
        chosen.erase("PFSELFTEST");  // takes seconds
        for (const listed_command& listed : command_table()) {
            if (chosen.contains(std::string{listed.name})) compare(std::string{listed.name}, example_of(listed));
        }
    }

    void compare(const std::string& name, arguments words) {
        SCOPED_TRACE(name);
        if (refused_.contains(name)) {
            EXPECT_EQ(run(VALKEYXX_CLI, name, words).result.exit_code, 1);
            return;
        }
        const outcome theirs = run("valkey-cli", name, words);
        expect_same(name, run(VALKEYXX_CLI, name, words), theirs);
        std::ranges::transform(words, words.begin(), lowered);
        expect_same(name, run(VALKEYXX_CLI, name, words), theirs);
    }

  private:
    struct outcome {
        program_result result;
        names servers{};
    };

    void expect_same(const std::string& name, const outcome& ours, const outcome& theirs) const {
        // Two runs of these differ anyway.
        static const names changing{"BGREWRITEAOF",
                                    "CLIENT ID",
                                    "CLIENT INFO",
                                    "CLIENT LIST",
                                    "CLUSTER BUMPEPOCH",
                                    "CLUSTER INFO",
                                    "CLUSTER LINKS",
                                    "CLUSTER NODES",
                                    "CLUSTER SHARDS",
                                    "CLUSTER SLOTS",
                                    "CLUSTER SLOT-STATS",
                                    "LASTSAVE",
                                    "LATENCY HISTOGRAM",
                                    "MEMORY DOCTOR",
                                    "MEMORY MALLOC-STATS",
                                    "MEMORY STATS",
                                    "ROLE",
                                    "SENTINEL REPLICAS",
                                    "SLOWLOG GET",
                                    "SLOWLOG LEN",
                                    "WAIT"};
        if (name == "PING" || ours.servers != theirs.servers) {  // servers and sentinels send PING too
            EXPECT_TRUE(moving_.contains(name)) << ::testing::PrintToString(ours.servers) << ours.result;
            EXPECT_TRUE(name == "PING" ? ours.result.out == theirs.result.out : !ours.result.err.empty())
                << ours.result;
            return;
        }
        if (name == "BGREWRITEAOF") return;  // fails while the one before runs
        EXPECT_EQ(ours.result.exit_code, theirs.result.exit_code) << ours.result << theirs.result;
        if (theirs.result.exit_code == 0 && !changing.contains(name)) {
            EXPECT_EQ(ours.result.out, theirs.result.out);
        }
    }

    outcome run(const std::string& program, const std::string& name, arguments words) {
        const bool resets = name == "CONFIG RESETSTAT";
        std::string counter = "cmdstat_" + lowered(resets ? "ECHO" : name) + ":";
        std::ranges::replace(counter, ' ', '|');
        for (auto& node : watched_) {
            node.second({"CONFIG", "RESETSTAT"});
            if (resets) node.second({"ECHO", "x"});
        }
        if (program == VALKEYXX_CLI) words.insert(words.begin(), {"--deadline", "60s"});
        words.insert(words.begin(), {program, "-e", "-h", "127.0.0.1", "-p", port_});
        outcome got{.result = run_program(words)};
        for (auto& [address, link] : watched_) {
            if ((link({"INFO", "commandstats"}).find(counter) == std::string::npos) == resets)
                got.servers.insert(address);
        }
        return got;
    }

    std::string port_;
    std::map<std::string, admin> watched_;
    names moving_ = documented("runs ");
    names refused_ = documented("refused");
};

class cli_comparison : public ::testing::Test {
  protected:
    void SetUp() override {
        SKIP_WITHOUT("subcommands in COMMAND and in statistics");
        if (run_program({"sh", "-c", "command -v valkey-cli"}).exit_code != 0) GTEST_SKIP() << "no valkey-cli here";
    }
};

TEST_F(cli_comparison, a_primary_a_replica_and_a_node_without_slots_differ_only_as_documented) {
    valkey_cluster nodes{{.shards = 2, .replicas = 0, .node_timeout = std::chrono::seconds{15}}};
    nodes.wait();

    const valkey_server& replica = nodes.add_replica(0);
    const valkey_server& primary = nodes.node(0);
    const auto compare_at = [&](const valkey_server* named) {
        SCOPED_TRACE(named->role() + " " + named->address());
        primary.admin()({"SET", "b", "v"});  // with a key, it refuses CLUSTER FLUSHSLOTS
        nodes.wait_replicated();
        comparison{*named, {named, &primary, &nodes.node(1)}}.compare_all();
        EXPECT_EQ(primary.admin()({"DBSIZE"}), named == &primary ? "0" : "1");
    };
    compare_at(&replica);
    compare_at(&primary);
    compare_at(&nodes.add_shard());  // last, since it makes commands for several nodes slower
}

TEST_F(cli_comparison, a_replica_outside_of_a_cluster_differs_only_as_documented) {
    valkey_server primary;
    valkey_server replica{{.extra = {"--replicaof", "127.0.0.1", std::to_string(primary.port())}}};
    primary.wait();
    replica.wait();
    poll_until("the link", [&] { return replica.replication().is_linked; });
    primary.admin()({"SET", "b", "v"});
    poll_until("the key", [&] { return replica.admin()({"DBSIZE"}) == "1"; });
    comparison{replica, {&replica, &primary}}.compare_all();
    EXPECT_EQ(primary.admin()({"DBSIZE"}), "1");
}

TEST_F(cli_comparison, a_sentinel_differs_only_as_documented) {
    sentinel_set service{{.sentinels = 1, .replicas = 1, .down_after = std::chrono::minutes{2}}};
    service.wait();
    comparison both{service.sentinel(0), {}};
    both.compare_all();
    for (const std::string word : {"REPLICAS", "SENTINELS", "CKQUORUM", "GET-MASTER-ADDR-BY-NAME"})
        both.compare("SENTINEL " + word, {"SENTINEL", word, service.name()});
    for (const std::string word : {"FAILOVER", "RESET", "REMOVE", "MASTER"})
        both.compare("SENTINEL " + word, {"SENTINEL", word, "x"});
}

}  // namespace

}  // namespace valkeyxx::testing::cli_comparison_test
