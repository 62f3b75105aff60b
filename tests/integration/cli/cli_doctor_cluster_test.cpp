// valkeyxx doctor with clusters that are ill.
#include <set>

#include "integration/fixtures/processes/cli_doctor_program.hpp"
#include "support/features.hpp"
#include "testing/servers/cluster.hpp"

namespace valkeyxx::testing::cli_doctor_cluster_test {

namespace {

using namespace doctoring;

// Nodes 0 to 2 are the primaries, 3 to 5 their replicas. None counts as failed until notice_failures().
struct six_nodes : valkey_cluster {
    explicit six_nodes(cluster_options options = {}) : valkey_cluster{patient(std::move(options))} { wait(); }

    static cluster_options patient(cluster_options options) {
        options.node_timeout = std::chrono::minutes{2};
        options.extra = calm(options.extra);
        return options;
    }
    void notice_failures(std::chrono::seconds after = std::chrono::seconds{1}) {
        for (int i = 0; i < size(); ++i) {
            if (node(i).is_answering())
                configure(node(i), "cluster-node-timeout", std::to_string(stretched(after).count()));
        }
    }
    std::string at(int index) { return node(index).address(); }
    std::string seed() { return url_at(node(0)); }
};

cluster_options on_hosts(const std::string& last_digits) {
    return {.customize = [last_digits](int index, node_options& own) {
        own.host = std::string{"127.0.0."} + last_digits.at(static_cast<std::size_t>(index));
    }};
}

TEST(cli_doctor_cluster, a_healthy_one_has_no_finding_and_is_only_read) {
    six_nodes nodes;
    auto link = nodes.node(0).admin();
    link({"SET", "b", "value"});
    await_findings(nodes.seed(), "");
    EXPECT_EQ(consult(nodes.seed(), {"--deadline", "60s"}).unchecked, "hosts;");

    // Unlike MONITOR, the slow log also has the commands of administrators.
    link({"CONFIG", "SET", "slowlog-max-len", "100000"});
    link({"CONFIG", "SET", "slowlog-log-slower-than", "0"});
    link({"SLOWLOG", "RESET"});
    consult(nodes.seed(), {"--big-keys", "--hot-keys", "--deadline", "60s"});
    const std::set<std::string> containers{"ACL", "CLIENT", "CLUSTER", "COMMAND", "CONFIG", "MEMORY", "SLOWLOG"};
    std::set<std::string> sent;
    auto log = link.call({"SLOWLOG", "GET", "100000"}).items;
    log.pop_back();  // SLOWLOG RESET
    for (const auto& entry : log) {
        const auto& words = entry.items.at(3).items;
        sent.insert(words[0].text + (containers.contains(words[0].text) ? " " + words.at(1).text : ""));
    }
    sent.erase("REPLCONF");  // of the replica
    EXPECT_TRUE(sent.contains("CONFIG GET") && sent.contains("MEMORY USAGE"));
    const std::set<std::string> reading{"ACL LIST",
                                        "CLIENT CAPA",
                                        "CLIENT ID",
                                        "CLIENT LIST",
                                        "CLIENT SETINFO",
                                        "CLUSTER INFO",
                                        "CLUSTER LINKS",
                                        "CLUSTER NODES",
                                        "CLUSTER SHARDS",
                                        "CLUSTER SLOTS",
                                        "COMMAND GETKEYS",
                                        "CONFIG GET",
                                        "HELLO",
                                        "INFO",
                                        "MEMORY USAGE",
                                        "MONITOR",
                                        "PFCOUNT",
                                        "PING",
                                        "SCAN",
                                        "SLOWLOG GET",
                                        "TIME",
                                        "TYPE",
                                        "CLUSTER COUNTKEYSINSLOT"};
    for (const auto& command : sent) EXPECT_TRUE(reading.contains(command)) << command;
    EXPECT_EQ(link({"KEYS", "*"}), "b");
}

TEST(cli_doctor_cluster, writes_cause_no_false_alarm_and_missing_rights_no_false_comfort) {
    six_nodes nodes;
    const steady_load writes{nodes.node(0), {"SET", "b", "v", "PX", "1"}};
    await_findings(nodes.seed(), "");
    for (int run = 0; run < 2; ++run) {
        auto facts = consult(nodes.seed(), {"--deadline", "60s"}).facts;
        for (const char* of_busy_machine : {"slow_node", "overloaded"}) facts.erase(of_busy_machine);
        EXPECT_TRUE(facts.empty()) << ::testing::PrintToString(facts);
    }
    for (int i = 0; i < nodes.size(); ++i)
        nodes.node(i).admin()({"ACL", "SETUSER", "app", "on", ">secret", "~*", "+@all", "-info"});
    program_result blind;
    poll_until("a run without a slow node", [&] {
        blind = cli({"doctor", "--deadline", "60s"}, stdout_is::pipe,
                    {"VALKEY_URL=" + url_at(nodes.node(0), "app:secret@")});
        return blind.out.find("slow_node") == std::string::npos;
    });
    EXPECT_EQ(blind.exit_code, 1);
    EXPECT_TRUE(mentions(blind.out, "No findings. The check is incomplete"));
    EXPECT_FALSE(mentions(blind.out, "MOVED"));
    EXPECT_TRUE(mentions(blind.err, "+info"));
}

TEST(cli_doctor_cluster, is_not_called_healthy_if_its_members_cannot_be_listed) {
    six_nodes nodes;
    nodes.node(0).admin()({"ACL", "SETUSER", "app", "on", ">secret", "~*", "+@all", "-cluster"});
    nodes.node(0).admin()({"CONFIG", "RESETSTAT"});  // or the user would be a finding
    program_result blind;
    poll_until("a run without the findings of a busy machine", [&] {
        blind = cli({"doctor", "--json", "--deadline", "60s"}, stdout_is::pipe,
                    {"VALKEY_URL=" + url_at(nodes.node(0), "app:secret@")});
        return blind.exit_code < 2;
    });
    EXPECT_EQ(parsed(blind.out)["severity"], "unknown");
    EXPECT_EQ(blind.exit_code, 1);
    EXPECT_TRUE(mentions(blind.err, "+cluster|nodes"));
}

TEST(cli_doctor_cluster, finds_an_emptied_replica_and_a_long_node_timeout) {
    six_nodes nodes{{.extra = {"--replica-read-only", "no"}}};
    nodes.node(0).admin()({"SET", "b", "v"});
    nodes.wait_replicated();
    nodes.node(3).admin()({"FLUSHALL"});
    nodes.notice_failures(std::chrono::hours{1});
    EXPECT_TRUE(mentions(await_findings(nodes.seed(), "replica_differs failover_slow").facts["replica_differs"],
                         nodes.at(3) + ": has 0 keys"));
}

TEST(cli_doctor_cluster, says_why_a_dead_primary_is_not_replaced) {
    six_nodes nodes{{.extra = {"--cluster-replica-no-failover", "yes"}}};
    nodes.node(0).kill9();
    nodes.notice_failures();
    auto got = await_findings(nodes.url(), "node_down! failover_disabled! primary_unavailable! cluster_down!");
    EXPECT_TRUE(mentions(got.facts["failover_disabled"], nodes.at(3) + ": has cluster-replica-no-failover yes"));
    EXPECT_TRUE(mentions(got.facts["primary_unavailable"], "5461 slots (0-5460)"));
    nodes.node(1).pause();
    got = await_findings(nodes.url(),
                         "node_down! node_hung! failover_disabled! majority_lost! primary_unavailable! cluster_down!");
    EXPECT_TRUE(mentions(got.facts["majority_lost"], "1 of 3 votes"));
}

TEST(cli_doctor_cluster, finds_paused_writes_a_busy_script_and_another_password) {
    six_nodes nodes{{.extra = {"--lua-time-limit", "10"}}};
    for (const int index : {0, 3}) nodes.node(index).admin()({"CLIENT", "PAUSE", "3600000", "WRITE"});
    configure(nodes.node(5), "requirepass", "secret");
    auto script = nodes.node(1).admin();
    script.send({"EVAL", "while true do end", "0"});
    auto got = await_findings(nodes.url(), "clients_paused! script_busy! login_refused primary_unavailable!");
    EXPECT_TRUE(mentions(got.facts["clients_paused"], nodes.at(0)));
    EXPECT_TRUE(mentions(got.facts["clients_paused"], nodes.at(3)));
    EXPECT_TRUE(mentions(got.facts["script_busy"], nodes.at(1)));
    EXPECT_TRUE(mentions(got.facts["login_refused"], nodes.at(5)));
}

TEST(cli_doctor_cluster, finds_the_keys_that_a_migration_has_left_behind) {
    six_nodes nodes;
    const std::string slot = "3300";  // of the key
    auto target = nodes.node(1).admin();
    target({"CLUSTER", "SETSLOT", slot, "IMPORTING", nodes.id_of(nodes.node(0))});
    target({"ASKING"});
    target({"SET", "b", "v"});
    await_findings(nodes.seed(), "slots_open");
    target({"CLUSTER", "SETSLOT", slot, "STABLE"});
    if (is_redis() && target({"CLUSTER", "COUNTKEYSINSLOT", slot}) == "0")
        GTEST_SKIP() << "needs a server that counts its keys in the slots of other nodes";
    EXPECT_TRUE(mentions(consult(nodes.seed(), {"--deadline", "60s"}).facts["keys_stranded"],
                         nodes.at(1) + ": has 1 key in slot " + slot));
}

TEST(cli_doctor_cluster, finds_open_disputed_and_uncovered_slots) {
    six_nodes nodes;
    nodes.begin_migration(7, nodes.node(1));
    EXPECT_TRUE(mentions(await_findings(nodes.seed(), "slots_open").facts["slots_open"],
                         nodes.at(0) + ": is migrating slot 7 to " + nodes.at(1)));
    nodes.cancel_migration(7, nodes.node(1));
    // Repeated, since newer servers correct it.
    const steady_load mistake{nodes.node(1), {"CLUSTER", "SETSLOT", "9", "NODE", nodes.id_of(nodes.node(2))}};
    nodes.node(0).admin()({"CLUSTER", "DELSLOTS", "100", "101"});
    auto got = await_findings(nodes.seed(), "slots_uncovered! slots_disagree! cluster_down!");
    EXPECT_TRUE(mentions(got.facts["slots_uncovered"], "2 slots (100-101)"));
    EXPECT_TRUE(mentions(got.facts["slots_disagree"], "assigns slot 9 to " + nodes.at(2)));
}

TEST(cli_doctor_cluster, finds_an_address_that_leads_nowhere_or_to_another_node) {
    six_nodes nodes;
    nodes.notice_failures(std::chrono::seconds{8});  // so that they ping each other often
    const reserved_port unused;
    configure(nodes.node(4), "cluster-announce-port", std::to_string(unused.number()));
    configure(nodes.node(5), "cluster-announce-port", std::to_string(nodes.node(0).port()));

    poll_until(
        "node 0 to learn both",
        [&] {
            const auto view = nodes.node(0).admin()({"CLUSTER", "NODES"});
            return view.find(nodes.at(4)) == std::string::npos && view.find(nodes.at(5)) == std::string::npos;
        },
        std::chrono::seconds{90});
    EXPECT_TRUE(mentions(await_findings(nodes.url(), "wrong_address").facts["wrong_address"],
                         "which answers at " + nodes.at(4)));
    auto got = await_findings(nodes.seed(), "wrong_address replica_missing");
    EXPECT_TRUE(mentions(got.facts["wrong_address"], "which other nodes still hear"));
    EXPECT_TRUE(mentions(got.facts["wrong_address"], "leads to node " + nodes.id_of(nodes.node(0))));
}

TEST(cli_doctor_cluster, does_not_take_a_node_with_a_wrong_ip_for_dead_and_finds_missing_hostnames) {
    SKIP_WITHOUT("CLUSTER LINKS");
    six_nodes nodes{on_hosts("123231")};
    configure(nodes.node(4), "cluster-announce-ip", "127.0.0.1");
    EXPECT_TRUE(
        mentions(await_findings(nodes.seed(), "wrong_address replica_missing").facts["wrong_address"], "still hear"));
    configure(nodes.node(1), "cluster-preferred-endpoint-type", "hostname");
    EXPECT_TRUE(
        mentions(await_findings(nodes.seed(), "wrong_address! replica_missing settings_differ").facts["wrong_address"],
                 "has no hostname"));
}

TEST(cli_doctor_cluster, finds_a_node_whose_bus_cannot_be_reached) {
    six_nodes nodes{{.extra = {"--cluster-replica-no-failover", "yes"}}};
    const reserved_port unused;
    configure(nodes.node(5), "cluster-announce-bus-port", std::to_string(unused.number()));
    nodes.notice_failures(std::chrono::seconds{4});
    poll_until(
        "the pings to be overdue",
        [&] {
            const auto facts = await_findings(nodes.seed(), "bus_broken failover_disabled").facts["bus_broken"];
            // If its own pings are late once, the others mark it, and no PONG ever clears that.
            return mentions(facts, "gets no PONG from " + nodes.at(5)) ||
                   mentions(facts, nodes.at(5) + ": is marked as failing");
        },
        std::chrono::seconds{60});
}

TEST(cli_doctor_cluster, finds_reset_forgotten_and_foreign_nodes) {
    valkey_server other;
    six_nodes nodes;
    other.wait();
    for (const int index : {0, 1, 2, 3, 4})
        nodes.node(index).admin().call({"CLUSTER", "FORGET", nodes.id_of(nodes.node(5))});
    auto got = await_findings(nodes.url() + "," + other.address(), "node_forgotten foreign_node!");
    EXPECT_TRUE(mentions(got.facts["node_forgotten"], "does not know " + nodes.at(5)));
    EXPECT_TRUE(mentions(got.facts["foreign_node"], other.address()));
    nodes.node(5).kill9();
    nodes.node(4).admin()({"CLUSTER", "RESET", "SOFT"});
    EXPECT_TRUE(mentions(await_findings(nodes.seed(), "node_reset replica_missing").facts["node_reset"], nodes.at(4)));
    nodes.node(4).admin()({"CLUSTER", "RESET", "HARD"});
    await_findings(nodes.seed(), "node_reset replica_missing");
}

TEST(cli_doctor_cluster, follows_a_wrong_replication_password_to_refused_writes_and_prints_no_secret) {
    six_nodes nodes{{.password = "secret"}};
    const auto url = url_at(nodes.node(0), ":secret@");
    configure(nodes.node(4), "masterauth", "old-secret");
    EXPECT_TRUE(mentions(await_findings(url, "replication_login").facts["replication_login"], "when it reconnects"));
    configure(nodes.node(1), "min-replicas-to-write", "1");
    nodes.node(1).admin()({"CLIENT", "KILL", "TYPE", "replica"});
    nodes.node(2).admin()({"ACL", "SETUSER", "default", ">second-secret", "-set"});
    const std::string first = "replication_login replica_unlinked too_few_replicas! users_differ";
    const bool counts_changes = server_has("subcommands in COMMAND and in statistics");
    const auto last = std::string{"replica_missing "} + (counts_changes ? "users_unsaved " : "") + "settings_differ";
    // Each attempt of a newer replica has enough commands for another finding.
    auto got = await_findings(url, first + " " + last, {}, first + " commands_refused " + last);
    EXPECT_TRUE(mentions(got.facts["replication_login"],
                         nodes.at(4) + ": its masterauth is not the password of " + nodes.at(1)));
    EXPECT_TRUE(mentions(got.facts["users_differ"], nodes.at(2) + ": the user default has -set, which"));
    EXPECT_TRUE(mentions(got.facts["users_differ"], "the user default does not have the same passwords as on "));
    EXPECT_TRUE(mentions(got.facts["settings_differ"], nodes.at(1) + R"(: min-replicas-to-write is "1", but "0")"));
    EXPECT_FALSE(mentions(got.run.out, "secret"));
    EXPECT_FALSE(mentions(got.run.out, "2bb80d53"));  // its digest
}

TEST(cli_doctor_cluster, finds_what_one_host_would_take_with_it) {
    six_nodes nodes{on_hosts("112232")};
    auto got = await_findings(nodes.seed(), "replica_beside_primary majority_at_risk");
    EXPECT_EQ(got.facts["replica_beside_primary"],
              " " + nodes.at(2) + ": shares the host 127.0.0.2 with " + nodes.at(5) + "\n");
    EXPECT_TRUE(mentions(got.facts["majority_at_risk"], "without the host 127.0.0.1, 1 of 3 votes"));
}

TEST(cli_doctor_cluster, finds_what_one_zone_would_take_with_it_and_an_uneven_shard) {
    SKIP_WITHOUT("availability-zone");
    six_nodes nodes{on_hosts("123231")};
    EXPECT_EQ(await_findings(nodes.seed(), "").unchecked, "");
    for (int i = 0; i < nodes.size(); ++i) configure(nodes.node(i), "availability-zone", i % 2 == 0 ? "a" : "b");
    nodes.node(0).admin()({"SETRANGE", "b", "70000000", "x"});
    auto got = await_findings(nodes.seed(), "majority_at_risk uneven_shards");
    EXPECT_TRUE(mentions(got.facts["majority_at_risk"], "without the zone a"));
    EXPECT_TRUE(mentions(got.facts["uneven_shards"], nodes.at(0)));
}

}  // namespace

}  // namespace valkeyxx::testing::cli_doctor_cluster_test
