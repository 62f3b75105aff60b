// Breaks deployments that hold data, and runs the steps that doctor prints until it finds nothing. `make advice` runs
// all faults; otherwise a few run.
#include <gtest/gtest.h>

#include <cstdlib>
#include <filesystem>
#include <functional>
#include <ostream>
#include <string>
#include <vector>

#include "integration/fixtures/processes/cli_doctor_program.hpp"
#include "support/features.hpp"
#include "testing/servers/cluster.hpp"
#include "testing/servers/sentinel_set.hpp"

namespace valkeyxx::testing::cli_advice_test {

namespace {

using namespace doctoring;
using namespace std::chrono_literals;

void await_finding(const std::string& url, const std::string& name) {
    poll_until(
        "the finding " + name, [&] { return consult(url).facts.contains(name); }, 120s);
}

// A step may fail, since the servers have moved on: the next run of doctor says what is left.
void follow_advice(const std::string& url) {
    const std::string folder = std::filesystem::path{VALKEYXX_CLI}.parent_path();
    const auto is_healthy = [&] {
        const verdict got = consult(url);
        const auto report = parsed(got.run.out);
        std::string done;
        for (const auto& finding : report.at("findings")) {
            for (const auto& step : finding.at("steps")) {
                done +=
                    run_program({"sh", "-c", R"(PATH=$0:$PATH; yes yes | sh -c "$1")", folder, step.get<std::string>()},
                                stdout_is::pipe, {"VALKEY_URL="})
                        .err;
            }
        }
        // No command replaces a server that has died.
        const bool lacks_a_server = got.names == "replica_missing" && !mentions(got.run.out, "has no ") &&
                                    report.at("findings").at(0).at("steps").empty();
        if (!got.names.empty() && !lacks_a_server) throw std::runtime_error{got.run.out + done};
        return true;
    };
    poll_until("the advice to work", is_healthy, 120s);
}

void expect_data(const std::string& url) {
    EXPECT_EQ(cli({"--url", url, "--deadline", "60s", "MGET", "{b}1", "{b}2"}).out, "1\n2\n");
}

// The keys are at node 0, whose replicas are 3 and 6. The URL has no node that a fault ends.
struct ill_cluster : valkey_cluster {
    ill_cluster() : valkey_cluster{{.replicas = 2, .node_timeout = stretched(3s), .extra = calm()}} {
        wait();
        node(0).admin()({"MSET", "{b}1", "1", "{b}2", "2"});
        wait_replicated();
    }
    std::string seeds() { return url_at(node(2)) + "," + node(5).address(); }
    void bar_failover() {
        for (const int i : {3, 6}) configure(node(i), "cluster-replica-no-failover", "yes");
    }
    void kill_primary() {
        bar_failover();
        node(0).kill9();
    }
};

struct ill_service : sentinel_set {
    ill_service() : sentinel_set{{.sentinels = 4, .replicas = 3, .down_after = stretched(3s), .extra = calm()}} {
        wait();
        server(0).admin()({"MSET", "{b}1", "1", "{b}2", "2"});
        for (const int i : {1, 2, 3}) poll_until("the keys", [&] { return server(i).admin()({"DBSIZE"}) == "2"; });
    }
    std::string seeds() {
        return "valkey+sentinel://" + sentinel(0).address() + "," + sentinel(1).address() + "/" + name();
    }
    void tell_sentinels(const admin::request& words) {
        for (int i = 0; i < sentinels(); ++i) sentinel(i).admin()(words);
    }
    void tell_replicas(const admin::request& words) {
        for (const int i : {1, 2, 3}) server(i).admin()(words);
    }
    void kill_primary() { server(0).kill9(); }
};

template <class Servers>
struct fault {
    std::string finding;
    std::function<void(Servers&)> cause;
    bool primary_dies = false;  ///< as a second fault

    [[nodiscard]] std::string name() const { return finding + (primary_dies ? "_and_a_dead_primary" : ""); }
    friend std::ostream& operator<<(std::ostream& to, const fault& one) { return to << one.name(); }

    void run() const {
        SKIP_WITHOUT("ACL DRYRUN");
        Servers servers;
        cause(servers);
        await_finding(servers.seeds(), finding);
        if (primary_dies) servers.kill_primary();
        follow_advice(servers.seeds());
        expect_data(servers.seeds());
    }
};

// The short form has only the first one, with a dead primary.
template <class Servers>
std::vector<fault<Servers>> chosen_of(const std::vector<fault<Servers>>& faults) {
    std::vector<fault<Servers>> all;
    for (const auto& one : faults) {
        if (one.primary_dies) all.push_back(one);
        all.push_back({one.finding, one.cause});
    }
    // NOLINTNEXTLINE(concurrency-mt-unsafe): before main()
    if (std::getenv("VALKEYXX_ALL_ADVICE") == nullptr) all.resize(1);
    return all;
}

std::vector<fault<ill_cluster>> cluster_faults() {
    return chosen_of<ill_cluster>({
        {"failover_disabled", [](ill_cluster& c) { c.bar_failover(); }, true},
        {"node_down",
         [](ill_cluster& c) {
             c.node(7).kill9();
             c.node(8).kill9();
         },
         true},
        {"node_reset",
         [](ill_cluster& c) {
             c.node(5).admin()({"CLUSTER", "RESET", "HARD"});
         },
         true},
        {"replica_missing",
         [](ill_cluster& c) {
             c.node(5).admin()({"CLUSTER", "RESET", "SOFT"});
         },
         true},
        {"node_forgotten",
         [](ill_cluster& c) {
             c.node(2).admin()({"CLUSTER", "FORGET", c.id_of(c.node(5))});
         },
         true},
        {"majority_lost",
         [](ill_cluster& c) {
             c.node(0).kill9();
             c.node(1).kill9();
         }},
        {"slots_open",
         [](ill_cluster& c) {
             c.begin_migration(3300, c.node(1));
             c.migrate_keys(3300, c.node(1), 1);
         },
         true},
        {"slots_uncovered",
         [](ill_cluster& c) {
             c.node(0).admin()({"CLUSTER", "DELSLOTS", "3300"});
         }},
        {"keys_stranded",
         [](ill_cluster& c) {
             c.begin_migration(3300, c.node(1));
             c.migrate_keys(3300, c.node(1), 1);
             c.cancel_migration(3300, c.node(1));
         },
         true},
    });
}

std::vector<fault<ill_service>> service_faults() {
    return chosen_of<ill_service>({
        {"promotion_refused",
         [](ill_service& s) {
             s.tell_replicas({"ACL", "SETUSER", "default", "-config|rewrite"});
             s.server(0).admin()({"ACL", "SETUSER", "default", "-config|rewrite"});
         },
         true},
        {"node_down", [](ill_service& s) { s.server(3).kill9(); }, true},
        {"failover_disabled",
         [](ill_service& s) {
             s.tell_replicas({"CONFIG", "SET", "replica-priority", "0"});
         },
         true},
        {"vote_refused",
         [](ill_service& s) {
             s.tell_sentinels({"ACL", "SETUSER", "default", "-sentinel|is-master-down-by-addr"});
         },
         true},
        {"sentinel_quorum",
         [](ill_service& s) {
             s.tell_sentinels({"SENTINEL", "SET", s.name(), "quorum", "9"});
         },
         true},
        {"sentinel_blind",
         [](ill_service& s) {
             s.sentinel(1).admin()({"SENTINEL", "REMOVE", s.name()});
         },
         true},
        {"sentinels_disagree",
         [](ill_service& s) {
             s.sentinel(1).admin()({"SENTINEL", "REMOVE", s.name()});
             s.sentinel(1).admin()(
                 {"SENTINEL", "MONITOR", s.name(), "127.0.0.1", std::to_string(s.server(3).port()), "3"});
             s.sentinel(1).admin()({"SENTINEL", "SET", s.name(), "failover-timeout", "3000", "parallel-syncs", "2",
                                    "down-after-milliseconds", std::to_string(stretched(3s).count())});
         },
         true},
    });
}

using cli_advice_cluster = ::testing::TestWithParam<fault<ill_cluster>>;
TEST_P(cli_advice_cluster, mends_it_and_keeps_the_data) {
    GetParam().run();
}
INSTANTIATE_TEST_SUITE_P(fault, cli_advice_cluster, ::testing::ValuesIn(cluster_faults()),
                         ::testing::PrintToStringParamName());

using cli_advice_service = ::testing::TestWithParam<fault<ill_service>>;
TEST_P(cli_advice_service, mends_it_and_keeps_the_data) {
    GetParam().run();
}
INSTANTIATE_TEST_SUITE_P(fault, cli_advice_service, ::testing::ValuesIn(service_faults()),
                         ::testing::PrintToStringParamName());

TEST(cli_advice, ends_a_monitor_a_pause_a_script_and_a_failed_save) {
    valkey_server server{{.extra = calm({"--lua-time-limit", "10"})}};
    server.wait();
    auto link = server.admin();
    link({"MSET", "{b}1", "1", "{b}2", "2"});
    std::filesystem::create_directory(server.folder() + "/dump.rdb");
    link({"BGSAVE"});
    poll_until("the save to fail", [&] { return bool{mentions(link({"INFO"}), "rdb_last_bgsave_status:err")}; });
    std::filesystem::remove(server.folder() + "/dump.rdb");
    auto monitor = server.admin();
    monitor({"MONITOR"});
    link({"CLIENT", "PAUSE", "3600000", "WRITE"});
    link.send({"EVAL", "while true do end", "0"});  // begins after the pause
    follow_advice(url_at(server));
    expect_data(url_at(server));
}

TEST(cli_advice, lets_a_stray_replica_follow_only_if_it_has_no_writes_of_its_own) {
    valkey_server primary{{.extra = calm()}};
    valkey_server replica{{.extra = calm()}};
    primary.wait();
    replica.wait();
    primary.admin()({"MSET", "{b}1", "1", "{b}2", "2"});
    const auto url = url_at(primary) + "?replicas=" + replica.address();
    follow_advice(url);
    expect_data(url);
    replica.admin()({"REPLICAOF", "NO", "ONE"});
    replica.admin()({"SET", "own", "v"});
    const auto finding = parsed(await_findings(url, "wrong_primary! replica_missing").run.out).at("findings").at(0);
    EXPECT_TRUE(finding.at("steps").empty());
    EXPECT_TRUE(mentions(finding.at("advice").get<std::string>(), "loses its 3 keys"));
}

TEST(cli_advice, promotes_the_replica_of_a_single_server_and_closes_a_client_that_does_not_read) {
    valkey_server primary{{.extra = calm()}};
    valkey_server replica{{.extra = calm({"--replicaof", "127.0.0.1", std::to_string(primary.port())})}};
    primary.wait();
    replica.wait();
    primary.admin()({"MSET", "{b}1", "1", "{b}2", "2"});
    poll_until("the keys", [&] { return replica.admin()({"DBSIZE"}) == "2"; });
    primary.kill9();
    auto slow = replica.admin();
    slow.send({"EVAL", "return string.rep('x', 40000000)", "0"});
    await_finding(url_at(replica), "client_buffers");
    follow_advice(url_at(replica));
    EXPECT_EQ(replica.role(), "primary");
    expect_data(url_at(replica));
}

TEST(cli_advice, ends_a_loop_of_full_copies) {
    valkey_server primary{{.extra = calm({"--repl-backlog-size", "16384", "--rdb-key-save-delay", "300000"})}};
    valkey_server replica{{.extra = calm({"--repl-backlog-size", "16384"})}};
    primary.wait();
    replica.wait();
    if (!mentions(primary.admin()({"INFO"}), "client_output_buffer_limit_disconnections"))
        GTEST_SKIP() << "the server does not count closed buffers";
    primary.admin()({"MSET", "{b}1", "1", "{b}2", "2"});
    configure(primary, "client-output-buffer-limit", "replica 32kb 0 0");
    const steady_load writes{primary, {"SET", "load", std::string(8000, 'v')}};
    replica.admin()({"REPLICAOF", "127.0.0.1", std::to_string(primary.port())});
    const auto url = url_at(primary) + "?replicas=" + replica.address();
    await_finding(url, "sync_loop");
    follow_advice(url);
    expect_data(url);
}

TEST(cli_advice, names_a_renamed_command_and_sentinels_that_share_an_id) {
    valkey_server primary{{.extra = calm({"--rename-command", "SLAVEOF", "HIDDEN"})}};
    const auto lines = "sentinel myid " + std::string(40, 'a') + "\nsentinel monitor m 127.0.0.1 " +
                       std::to_string(primary.port()) + " 2\n";
    valkey_server first{{.sentinel_config = lines}};
    valkey_server second{{.sentinel_config = lines}};
    for (valkey_server* node : {&primary, &first, &second}) node->wait();
    auto got = consult("valkey+sentinel://" + first.address() + "," + second.address() + "/m", {"--deadline", "60s"});
    EXPECT_TRUE(mentions(got.facts["promotion_refused"], "SLAVEOF"));
    EXPECT_TRUE(mentions(got.facts["sentinel_id_shared"], second.address()));
}

}  // namespace

}  // namespace valkeyxx::testing::cli_advice_test
