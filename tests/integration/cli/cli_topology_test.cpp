// valkeyxx topology: what it tells is what the nodes say of themselves, also of those that are gone.
#include <gtest/gtest.h>
#include <signal.h>

#include <algorithm>
#include <condition_variable>
#include <mutex>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <valkeyxx/slot.hpp>
#include <valkeyxx/testing/poll.hpp>

#include "integration/fixtures/fakes/fake_node.hpp"
#include "integration/fixtures/processes/cli_program.hpp"
#include "support/features.hpp"
#include "support/world.hpp"
#include "testing/protocol/resp_text.hpp"
#include "testing/scripted/fake_server.hpp"
#include "testing/servers/cluster.hpp"
#include "testing/servers/nodes_view.hpp"
#include "testing/system/process.hpp"
#include "testing/system/temp_dir.hpp"

namespace valkeyxx::testing::cli_topology_test {

namespace {

using nlohmann::json;
using namespace std::chrono_literals;

/// The second node is in none.
std::string zone_of(int node, const std::string& if_none = "") {
    return node == 1 || !server_has("availability-zone") ? if_none : "zone-" + std::to_string(node);
}

struct servers {
    // Asked only: no test changes it.
    valkey_cluster calm{{.node_timeout = 5s, .customize = [](int index, node_options& node) {
                             if (!zone_of(index).empty()) node.extra = {"--availability-zone", zone_of(index)};
                         }}};
    valkey_cluster changing{{.node_timeout = 1s}};

    void wait() {
        calm.wait();
        changing.wait();
    }
};
[[maybe_unused]] const auto registered = use_world<servers>();

program_result topology(valkey_cluster& of, const arguments& words = {}) {
    arguments all{"topology", "--url", of.url()};
    all.insert(all.end(), words.begin(), words.end());
    return cli(all);
}

json report(valkey_cluster& of) {
    const auto run = topology(of, {"--json"});
    EXPECT_EQ(run.exit_code, 0);
    EXPECT_EQ(run.err, "");
    EXPECT_EQ(std::count(run.out.begin(), run.out.end(), '\n'), 1);
    return parsed(run.out);
}

// The node's entry in a report; null if it is not there.
json entry_of(const json& report, valkey_cluster& cluster, const valkey_server& node) {
    const auto& nodes = report["nodes"];
    const auto found =
        std::find_if(nodes.begin(), nodes.end(), [&](const json& entry) { return entry["id"] == cluster.id_of(node); });
    return found == nodes.end() ? json{} : *found;
}

json slots_of(const nodes_line& line) {
    auto slots = json::array();
    for (const auto& range : line.slots) slots.push_back({range.first, range.last});
    return slots;
}

TEST(cli_topology, tells_in_json_what_the_nodes_say) {
    auto& cluster = world<servers>().calm;
    const auto r = report(cluster);
    EXPECT_EQ(r["covered_slots"], 16384);
    EXPECT_EQ(r.size(), 2U);
    ASSERT_EQ(r["nodes"].size(), 6U);
    const auto view = parse_nodes(cluster.node(0).admin()({"CLUSTER", "NODES"}));
    for (int i = 0; i < cluster.size(); ++i) {
        auto& node = cluster.node(i);
        const auto line = std::find_if(view.lines.begin(), view.lines.end(),
                                       [&](const auto& l) { return l.id == cluster.id_of(node); });
        ASSERT_NE(line, view.lines.end());
        auto entry = entry_of(r, cluster, node);
        EXPECT_EQ(entry.at("lag").is_number(), !line->is_primary());
        entry.erase("lag");
        EXPECT_EQ(entry, (json{{"id", line->id},
                               {"address", "127.0.0.1:" + std::to_string(node.port())},
                               {"role", line->is_primary() ? "primary" : "replica"},
                               {"shard", i % 3},
                               {"slots", slots_of(*line)},
                               {"availability_zone", zone_of(i)},
                               {"up", true},
                               {"reason", nullptr},
                               {"link", line->is_primary() ? json{} : json("up")},
                               {"open_slots", json::array()}}));
    }
}

// Links to all six nodes would take 24 descriptors.
TEST(cli_topology, it_and_doctor_reach_more_nodes_than_they_can_have_open_at_once) {
    const auto with_few_files = [](const std::string& subcommand) {
        const auto url = world<servers>().calm.url();
        const auto run = run_program(
            {"/bin/sh", "-c", R"(ulimit -n 24; exec "$0" "$@")", VALKEYXX_CLI, subcommand, "--json", "--url", url});
        EXPECT_EQ(run.err, "");
        EXPECT_EQ(run.out.find("open files"), std::string::npos) << run.out;
        return run;
    };
    const auto nodes = parsed(with_few_files("topology").out)["nodes"];
    EXPECT_EQ(std::count_if(nodes.begin(), nodes.end(), [](const json& node) { return node["up"] == true; }), 6);
    const auto examined = with_few_files("doctor");
    EXPECT_TRUE(examined.exit_code == 0 || examined.exit_code == 2) << examined.out;
}

TEST(cli_topology, lists_shards_in_the_order_of_slots_and_primaries_first) {
    const auto r = report(world<servers>().calm);
    std::vector<std::pair<int, std::string>> order;
    for (const auto& node : r["nodes"]) order.emplace_back(node["shard"], node["role"]);
    EXPECT_EQ(order,
              (std::vector<std::pair<int, std::string>>{
                  {0, "primary"}, {0, "replica"}, {1, "primary"}, {1, "replica"}, {2, "primary"}, {2, "replica"}}));
}

TEST(cli_topology, prints_a_table_with_lags_for_people) {
    auto& cluster = world<servers>().calm;
    const auto run = topology(cluster);
    EXPECT_EQ(run.exit_code, 0);
    EXPECT_EQ(run.err, "");
    EXPECT_EQ(std::count(run.out.begin(), run.out.end(), '\n'), 8) << run.out;
    EXPECT_TRUE(run.out.ends_with("16384 of 16384 slots are served\n")) << run.out;
    std::string flat;  // runs of blanks are a matter of taste
    std::unique_copy(run.out.begin(), run.out.end(), std::back_inserter(flat),
                     [](char a, char b) { return a == ' ' && b == ' '; });
    const auto line = [&](int index, const std::string& rest) {
        auto& node = cluster.node(index);
        return "127.0.0.1:" + std::to_string(node.port()) + rest + cluster.id_of(node) + " ";
    };
    EXPECT_NE(flat.find(line(0, " primary up - - " + zone_of(0, "-") + " ") + "0-5460\n"), std::string::npos) << flat;
    EXPECT_NE(flat.find(line(1, " primary up - - - ") + "5461-10921\n"), std::string::npos) << flat;
    EXPECT_NE(flat.find(" replica up up "), std::string::npos) << flat;
    EXPECT_NE(flat.find(" bytes " + zone_of(4, "-") + " " + cluster.id_of(cluster.node(4)) + " -\n"), std::string::npos)
        << flat;
}

TEST(cli_topology, tells_a_silent_node_from_one_that_answers) {
    auto& cluster = world<servers>().calm;
    auto& silent = cluster.replica(2);
    silent.pause();
    const auto run = topology(cluster, {"--json", "--deadline", "4s"});
    silent.resume();
    EXPECT_EQ(run.exit_code, 0) << run.err;
    const auto r = parsed(run.out);
    for (int i = 0; i < cluster.size(); ++i) {
        EXPECT_EQ(entry_of(r, cluster, cluster.node(i))["up"], &cluster.node(i) != &silent);
    }
}

// A node that has all slots, and two without slots. Each of these answers PING only if the other is asked, too.
class nodes_asked_together {
  public:
    nodes_asked_together() {
        const std::lock_guard lock{mutex_};
        slots_ = resp::array({slots_at(0, 16383, known_.port())});
        shards_ = resp::array({shard_of(first_.port()), shard_of(second_.port())});
    }
    std::uint16_t port() const { return known_.port(); }

  private:
    static std::string shard_of(std::uint16_t stranger) {
        const auto node = resp::map({{resp::bulk("id"), resp::bulk(std::to_string(stranger))},
                                     {resp::bulk("port"), resp::integer(stranger)},
                                     {resp::bulk("endpoint"), resp::bulk("127.0.0.1")},
                                     {resp::bulk("role"), resp::bulk("master")}});
        return resp::map({{resp::bulk("nodes"), resp::array({node})}});
    }
    // `which` is 0 for the node with slots.
    answer respond(const fake_server::request& r, int which) {
        if (which != 0 && is_command(r, "PING")) return once_both_are_asked(which);
        if (auto greeting = answer_greeting(r, "cluster")) return *std::move(greeting);
        if (!is_command(r, "CLUSTER")) return resp::bulk("");
        const std::lock_guard lock{mutex_};
        if (is_command({r.at(1)}, "SHARDS")) return shards_;
        if (!is_command({r.at(1)}, "SLOTS")) return resp::bulk("cluster_state:ok\r\ncluster_current_epoch:1\r\n");
        return slots_;
    }
    answer once_both_are_asked(int which) {
        std::unique_lock lock{mutex_};
        asked_.insert(which);
        news_.notify_all();
        const bool both = news_.wait_for(lock, stretched(15s), [this] { return asked_.size() == 2; });
        return both ? answer{resp::bulk("PONG")} : answer::silence();
    }

    std::mutex mutex_;
    std::condition_variable news_;
    std::string slots_;
    std::string shards_;
    std::set<int> asked_;
    // Last: their threads use the others.
    fake_server known_{fake_server::handler{[this](const fake_server::request& r) { return respond(r, 0); }}};
    fake_server first_{fake_server::handler{[this](const fake_server::request& r) { return respond(r, 1); }}};
    fake_server second_{fake_server::handler{[this](const fake_server::request& r) { return respond(r, 2); }}};
};

TEST(cli_topology, asks_nodes_that_clients_do_not_know_at_the_same_time) {
    const nodes_asked_together nodes;
    const auto run = cli({"topology", "--json", "--deadline", "10s", "--url", url_of(nodes.port())});
    EXPECT_EQ(run.exit_code, 0) << run;
    const auto all = parsed(run.out)["nodes"];
    EXPECT_EQ(all.size(), 3U) << all;
    for (const auto& node : all) EXPECT_EQ(node["up"], true) << node;
}

TEST(cli_topology, says_what_it_does_not_understand) {
    const std::string hint = " (see valkeyxx topology --help)";
    EXPECT_EQ(cli({"topology"}), failure("no server is given: use --url valkey://HOST:PORT or set VALKEY_URL" + hint));
    expect_failure(cli({"topology", "--url", url_of(1)}), "", "127.0.0.1:1: Connection refused");
    EXPECT_EQ(topology(world<servers>().calm, {"--deadline", "5"}),
              failure("--deadline: \"5\" is not a duration such as 250ms or 5s" + hint));
    expect_failure(topology(world<servers>().calm, {"--nosuch"}), "", "--nosuch" + hint);
}

// The program with --watch, what it prints in a file.
struct watching {
    watching(valkey_cluster& cluster, const arguments& words) {
        arguments line{VALKEYXX_CLI, "topology", "--watch", "--url", cluster.url()};
        line.insert(line.end(), words.begin(), words.end());
        program.start({line, output, folder.path()});
    }

    void end(int signal) {
        ::kill(program.pid(), signal);
        poll_until("topology to end", [&] { return !program.running(); });
        EXPECT_EQ(program.end_text(), "exit code 0");
    }

    temp_dir folder;
    std::string output = folder.file("output");
    process program;
};

TEST(cli_topology_watch, prints_once_while_nothing_changes_and_ends_at_a_signal) {
    auto& cluster = world<servers>().calm;
    for (const int signal : {SIGINT, SIGTERM}) {
        watching watch(cluster, {"--json"});
        poll_until("the first report", [&] { return !lines_of(watch.output).empty(); });
        watch.end(signal);
        const auto lines = lines_of(watch.output);
        ASSERT_EQ(lines.size(), 1U);
        for (const auto& change : json::diff(parsed(lines.front()), report(cluster))) {
            EXPECT_TRUE(change["path"].get<std::string>().ends_with("/lag")) << change;
        }
    }
}

TEST(cli_topology_watch, prints_again_when_a_replica_takes_over) {
    auto& cluster = world<servers>().changing;
    watching watch(cluster, {"--json"});
    poll_until("the first report", [&] { return !lines_of(watch.output).empty(); });
    auto& before = cluster.primary(0);
    EXPECT_EQ(entry_of(parsed(lines_of(watch.output).front()), cluster, before)["role"], "primary");
    cluster.failover(0);
    poll_until("the new roles", [&] {
        const auto last = parsed(lines_of(watch.output).back());
        return entry_of(last, cluster, before)["role"] == "replica" &&
               entry_of(last, cluster, cluster.primary(0))["role"] == "primary";
    });
    watch.end(SIGTERM);
}

// From here on nodes die, and stay dead.
TEST(cli_topology_losses, show_a_killed_replica_before_and_after_the_cluster_notices) {
    SKIP_WITHOUT("CLUSTER SHARDS");
    auto& cluster = world<servers>().changing;
    auto& dead = cluster.replica(1);
    watching watch(cluster, {"--json"});
    poll_until("the first report", [&] { return !lines_of(watch.output).empty(); });
    dead.kill9();
    const auto expect_dead = [&](const json& r) {
        EXPECT_EQ(r["nodes"].size(), 6U) << r;
        for (int i = 0; i < cluster.size(); ++i) {
            EXPECT_EQ(entry_of(r, cluster, cluster.node(i))["up"], &cluster.node(i) != &dead) << r;
        }
        EXPECT_EQ(entry_of(r, cluster, dead)["shard"], 1);
        EXPECT_EQ(entry_of(r, cluster, dead)["role"], "replica");
        EXPECT_EQ(r["covered_slots"], 16384);
    };
    expect_dead(report(cluster));
    poll_until("the cluster to notice", [&] {
        const auto view = parse_nodes(cluster.primary(1).admin()({"CLUSTER", "NODES"}));
        return std::any_of(view.lines.begin(), view.lines.end(),
                           [&](const nodes_line& l) { return l.id == cluster.id_of(dead) && l.has_flag("fail"); });
    });
    expect_dead(report(cluster));
    poll_until("the watcher to tell",
               [&] { return entry_of(parsed(lines_of(watch.output).back()), cluster, dead)["up"] == false; });
    watch.end(SIGINT);
}

TEST(cli_topology_losses, show_a_killed_primary_in_the_shard_that_its_replica_took_over) {
    SKIP_WITHOUT("CLUSTER SHARDS");
    auto& cluster = world<servers>().changing;
    auto& dead = cluster.primary(2);
    auto& successor = cluster.replica(2);
    dead.kill9();
    cluster.wait_ok();
    const auto r = report(cluster);
    EXPECT_EQ(r["covered_slots"], 16384);
    const auto lost = entry_of(r, cluster, dead);
    EXPECT_EQ(lost["up"], false) << r;
    EXPECT_EQ(lost["slots"], json::array());
    EXPECT_EQ(lost["shard"], 2);
    const auto now = entry_of(r, cluster, successor);
    EXPECT_EQ(now["role"], "primary");
    EXPECT_EQ(now["slots"], (json{{10922, 16383}}));
    EXPECT_EQ(now["up"], true);
}

}  // namespace

}  // namespace valkeyxx::testing::cli_topology_test
