// Runs each administrative command with the program and with valkey-cli, and compares servers, output and exit code.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <cctype>
#include <cstdlib>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "cli/common/split.hpp"
#include "cli/connection/command_scope.hpp"
#include "cli/connection/node_choice.hpp"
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

bool is_for_several_nodes(std::string_view name) {
    return valkeyxx::cli::implied_nodes(parts_of(name, " ")).has_value();
}

bool is_administrative(std::string_view name) {
    return valkeyxx::cli::concerns_one_node(parts_of(name, " ")) || is_for_several_nodes(name) || name == "SWAPDB";
}

// The options that the program needs beyond those of valkey-cli.
arguments own_options(const std::string& name, const valkey_server& named) {
    const bool is_cluster = named.insist({"INFO"}).text.find("cluster_enabled:1") != std::string::npos;
    const auto placed = valkeyxx::cli::place_of(parts_of(name, " "), {.is_cluster = is_cluster, .named = endpoint{}});
    if (placed.where != valkeyxx::cli::place::refused) return {"--deadline", "60s"};
    return {"--deadline", "60s", "--node", named.address()};
}

// Commands that would end or rearrange the servers get arguments that these reject. The tests of changes run them.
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

// The server's error as valkey-cli prints it, in lower case, after the documented differences.
std::string error_in(const program_result& expected) {
    const std::string text = lowered(expected.err.substr(0, expected.err.find_last_not_of(" \n") + 1));
    EXPECT_NE(text, "");
    return text.substr(0, std::min(text.find(", with args beginning"), text.find(" near '")));
}

class comparison {
  public:
    /// @param watched  the servers whose statistics tell who has got a command; of replicas, only the named one
    comparison(const valkey_server& named, const std::vector<const valkey_server*>& watched) : named_{&named} {
        for (const valkey_server* node : watched) watched_.emplace(node->address(), node->admin());
    }

    void compare_all() {
        // PFSELFTEST takes seconds, and MEMORY USAGE has a key.
        for (const listed_command& listed : command_table()) {
            if (listed.has_subcommands || listed.name == "PFSELFTEST" || listed.name == "MEMORY USAGE") continue;
            if (is_administrative(listed.name)) compare(std::string{listed.name}, example_of(listed));
        }
    }

    void compare(const std::string& name, arguments words) {
        static const names changing_connection{"CLIENT CACHING", "CLIENT CAPA",     "CLIENT IMPORT-SOURCE",
                                               "CLIENT REPLY",   "CLIENT TRACKING", "CLUSTER SYNCSLOTS",
                                               "REPLCONF"};
        SCOPED_TRACE(name);
        if (changing_connection.contains(name)) {
            EXPECT_EQ(run(VALKEYXX_CLI, name, words).result.exit_code, 1);
            return;
        }
        const outcome expected = run("valkey-cli", name, words);
        expect_same(name, run(VALKEYXX_CLI, name, words), expected);
        std::ranges::transform(words, words.begin(), lowered);
        expect_same(name, run(VALKEYXX_CLI, name, words), expected);
    }

  private:
    struct outcome {
        program_result result;
        names servers{};
    };

    static void expect_same(const std::string& name, const outcome& actual, const outcome& expected) {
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
        if (name == "PING" || actual.servers != expected.servers) {  // servers and sentinels send PING too
            EXPECT_TRUE(is_for_several_nodes(name) || name.ends_with("KEYSINSLOT"))
                << ::testing::PrintToString(actual.servers) << actual.result;
            EXPECT_TRUE(name == "PING" ? actual.result.out == expected.result.out : !actual.result.err.empty())
                << actual.result;
            return;
        }
        if (name == "BGREWRITEAOF") return;  // fails while the one before runs
        EXPECT_EQ(actual.result.exit_code, expected.result.exit_code) << actual.result << expected.result;
        if (expected.result.exit_code != 0) {
            EXPECT_THAT(lowered(actual.result.err), ::testing::HasSubstr(error_in(expected.result)));
            EXPECT_EQ(actual.result.out, "");
        } else if (!changing.contains(name)) {
            EXPECT_EQ(actual.result.out, expected.result.out);
        }
    }

    outcome run(const std::string& program, const std::string& name, arguments words) {
        const arguments options = program == VALKEYXX_CLI ? own_options(name, *named_) : arguments{};
        const bool resets = name == "CONFIG RESETSTAT";
        std::string counter = "cmdstat_" + lowered(resets ? "ECHO" : name) + ":";
        std::ranges::replace(counter, ' ', '|');
        for (auto& node : watched_) {
            node.second({"CONFIG", "RESETSTAT"});
            if (resets) node.second({"ECHO", "x"});
        }
        words.insert(words.begin(), options.begin(), options.end());
        words.insert(words.begin(), {program, "-e", "-h", "127.0.0.1", "-p", std::to_string(named_->port())});
        outcome got{.result = run_program(words)};
        for (auto& [address, link] : watched_) {
            if ((link({"INFO", "commandstats"}).find(counter) == std::string::npos) == resets)
                got.servers.insert(address);
        }
        return got;
    }

    const valkey_server* named_;
    std::map<std::string, admin> watched_;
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

// A command that succeeds, and a question whose reply at the named server matches the pattern only afterwards.
struct change {
    std::string command;
    std::string question;
    std::string pattern;
};

arguments words_in(const std::string& line) {
    const auto parts = parts_of(line, " ");
    return {parts.begin(), parts.end()};
}

// Records what one program does to servers of its own.
class change_record {
  public:
    struct entry {
        std::string name;
        program_result result;
        std::vector<bool> has_reached;  // for each of the other servers
    };

    change_record(std::string program, bool in_lower_case)
        : program_{std::move(program)}, in_lower_case_{in_lower_case} {}

    void make(const valkey_server& named, const std::vector<const valkey_server*>& others,
              const std::vector<change>& changes) {
        for (const change& one : changes) {
            const auto holds = [&] {
                return ::testing::Value(named.admin().call(words_in(one.question)).flat(),
                                        ::testing::ContainsRegex(one.pattern));
            };
            EXPECT_FALSE(holds()) << one.command;
            run(named, others, one.command);
            poll_until("the effect of " + one.command, holds, std::chrono::seconds{60});
        }
    }

    void shut_down(valkey_server& named, const std::vector<const valkey_server*>& others) {
        run(named, others, "SHUTDOWN NOSAVE NOW");
        poll_until("the server to end", [&] { return !named.is_running(); });
    }

    void expect_as(const change_record& reference) const {
        for (std::size_t i = 0; i < entries_.size(); ++i) {
            const entry& actual = entries_[i];
            const entry& expected = reference.entries_.at(i);
            SCOPED_TRACE(actual.name + ", step " + std::to_string(i));
            EXPECT_EQ(actual.result.out, expected.result.out);
            if (actual.has_reached == expected.has_reached) continue;
            EXPECT_EQ(actual.name, "SCRIPT LOAD");
            EXPECT_THAT(actual.result.err, ::testing::HasSubstr(" reached "));
        }
    }

  private:
    void run(const valkey_server& named, const std::vector<const valkey_server*>& others, const std::string& line) {
        arguments words = words_in(line);
        const std::string name =
            words[0] == "SENTINEL" ? "SENTINEL " + words.at(1) : encoded_command{parts_of(line, " ")}.name();
        std::string counter = "cmdstat_" + lowered(name) + ":";
        std::ranges::replace(counter, ' ', '|');
        if (in_lower_case_) std::ranges::transform(words, words.begin(), lowered);
        const arguments options = program_ == VALKEYXX_CLI ? own_options(name, named) : arguments{};
        words.insert(words.begin(), options.begin(), options.end());
        words.insert(words.begin(), {program_, "-e", "-h", "127.0.0.1", "-p", std::to_string(named.port())});
        for (const valkey_server* other : others) other->insist({"CONFIG", "RESETSTAT"});
        entry& made = entries_.emplace_back(entry{name, run_program(words), {}});
        EXPECT_EQ(made.result.exit_code, 0) << line << made.result;
        for (const valkey_server* other : others)
            made.has_reached.push_back(other->insist({"INFO", "commandstats"}).text.find(counter) != std::string::npos);
    }

    std::string program_;
    bool in_lower_case_;
    std::vector<entry> entries_;
};

void compare_changes(const std::function<void(change_record&)>& scenario) {
    change_record expected{"valkey-cli", false};
    scenario(expected);
    for (const bool in_lower_case : {false, true}) {
        change_record actual{VALKEYXX_CLI, in_lower_case};
        scenario(actual);
        actual.expect_as(expected);
    }
}

void remove_contents(change_record& record, const valkey_server& named,
                     const std::vector<const valkey_server*>& others) {
    const std::string load = "FUNCTION LOAD #!lua\tname=lib\nredis.register_function('f',function()end)";
    record.make(named, others,
                {{"ACL SETUSER app", "ACL USERS", "app"},
                 {"ACL DELUSER app", "ACL USERS", "^default$"},
                 {"SCRIPT LOAD return", "INFO memory", "cached_scripts:1"},
                 {"SCRIPT FLUSH", "INFO memory", "cached_scripts:0"},
                 {"CONFIG SET replica-priority 7", "CONFIG GET replica-priority", "7"}});
    for (const char* removal : {"FUNCTION DELETE lib", "FUNCTION FLUSH"}) {
        named.admin()(words_in(load));
        for (const valkey_server* other : others) other->admin().call(words_in(load));  // it may still have it
        record.make(named, others, {{removal, "INFO memory", "number_of_functions:0"}});
    }
    for (const char* flush : {"FLUSHDB", "FLUSHALL"}) {
        named.admin()({"DEBUG", "POPULATE", "3"});
        record.make(named, others, {{flush, "DBSIZE", "^0$"}});
    }
    auto victim = named.admin();
    victim({"SUBSCRIBE", "news"});
    record.make(named, others, {{"CLIENT KILL TYPE pubsub", "PUBSUB NUMSUB news", "0"}});
}

TEST_F(cli_comparison, changes_in_a_cluster_differ_only_as_documented) {
    compare_changes([](change_record& record) {
        valkey_cluster nodes{{.shards = 2, .replicas = 0, .node_timeout = std::chrono::seconds{15}}};
        nodes.wait();
        valkey_server& primary = nodes.node(0);
        valkey_server& other = nodes.node(1);
        remove_contents(record, primary, {&other});
        valkey_server& replica = nodes.add_replica(1);
        valkey_server& spare = nodes.add_shard();
        remove_contents(record, spare, {&primary, &other});
        const std::string view = "CLUSTER NODES";
        record.make(spare, {&primary, &other},
                    {{"CLUSTER SETSLOT 5 IMPORTING " + nodes.id_of(primary), view, "5-<-"},
                     {"CLUSTER SETSLOT 5 STABLE", view, "^[^<]*$"},
                     {"CLUSTER REPLICATE " + nodes.id_of(other), "ROLE", "^slave.*connected"},
                     {"CLUSTER RESET HARD", "CLUSTER INFO", "known_nodes:1"}});
        record.shut_down(spare, {&primary, &other});
        record.make(replica, {&primary, &other}, {{"CLUSTER FAILOVER TAKEOVER", "ROLE", "^master"}});
        poll_until("the old primary to follow", [&] { return other.role() == "replica"; });
        poll_until("the other shard to know the new primary", [&] {
            return ::testing::Value(primary.admin()({"CLUSTER", "NODES"}),
                                    ::testing::ContainsRegex(nodes.id_of(replica) + " [^ ]+ master"));
        });
        record.shut_down(other, {&primary, &replica});
        record.make(primary, {&replica},
                    {{"CLUSTER FORGET " + nodes.id_of(spare), "CLUSTER INFO", "known_nodes:3"},
                     {"CLUSTER DELSLOTS 0", view, " 1-8191"},
                     {"CLUSTER DELSLOTSRANGE 1 9", view, " 10-8191"},
                     {"CLUSTER ADDSLOTS 9", view, " 9-8191"},
                     {"CLUSTER ADDSLOTSRANGE 0 8", view, " 0-8191"},
                     {"CLUSTER SETSLOT 0 NODE " + nodes.id_of(replica), view, " 1-8191"},
                     {"CLUSTER FLUSHSLOTS", view, "myself[^\n]*connected\n"}});
        record.shut_down(primary, {&replica});
    });
}

TEST_F(cli_comparison, changes_of_single_servers_differ_only_as_documented) {
    compare_changes([](change_record& record) {
        valkey_server first;
        valkey_server second;
        first.wait();
        second.wait();
        remove_contents(record, first, {&second});
        first.admin()({"SET", "k", "v"});
        record.make(first, {&second},
                    {{"SWAPDB 0 1", "INFO keyspace", "db1"}, {"BGSAVE", "INFO", "rdb_changes_since_last_save:0"}});
        const auto follow = " 127.0.0.1 " + std::to_string(first.port());
        record.make(second, {&first},
                    {{"SLAVEOF" + follow, "ROLE", "connected"},
                     {"REPLICAOF NO ONE", "ROLE", "^master"},
                     {"REPLICAOF" + follow, "ROLE", "connected"}});
        record.make(first, {&second}, {{"FAILOVER", "ROLE", "connected"}});
        record.shut_down(first, {&second});
    });
}

TEST_F(cli_comparison, changes_at_a_sentinel_differ_only_as_documented) {
    compare_changes([](change_record& record) {
        sentinel_set service{{.sentinels = 1, .replicas = 1, .down_after = std::chrono::minutes{2}, .name = "m"}};
        service.wait();
        valkey_server& sentinel = service.sentinel(0);
        sentinel.admin()(
            {"SENTINEL", "DEBUG", "info-period", "20000", "ping-period", "1000"});  // the replica counts as recent
        sentinel.admin()({"SENTINEL", "SET", "m", "failover-timeout", "60000"});
        const std::string state = "SENTINEL MASTER m";
        const auto port = std::to_string(service.server(1).port());
        record.make(sentinel, {},
                    {{"SENTINEL FAILOVER m", state, "port " + port}, {"SENTINEL SET m quorum 7", state, "quorum 7"}});
        service.server(0).kill9();
        record.make(sentinel, {},
                    {{"SENTINEL RESET m", state, "num-slaves 0"},
                     {"SENTINEL REMOVE m", state, "No such"},
                     {"SENTINEL MONITOR m 127.0.0.1 " + port + " 2", state, "quorum 2"}});
        record.shut_down(sentinel, {&service.server(1)});
    });
}

}  // namespace

}  // namespace valkeyxx::testing::cli_comparison_test
