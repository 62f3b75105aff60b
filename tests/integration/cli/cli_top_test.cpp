// valkeyxx top in a pseudo-terminal while real servers fail, its modes that print lines, and the plot of bench.
#include <gtest/gtest.h>

#include <algorithm>
#include <filesystem>
#include <future>
#include <sstream>

#include "integration/fixtures/processes/cli_program.hpp"
#include "integration/fixtures/processes/terminal_program.hpp"
#include "integration/testing/deployments.hpp"
#include "testing/servers/server.hpp"

namespace valkeyxx::testing::cli_top_test {
namespace {

constexpr auto entered = "\x1b[?1049h";
constexpr auto left = "\x1b[?7h\x1b[?25h\x1b[?1049l";

// With this deadline, a program that waited for a node that hangs would fail the test.
arguments top_at(const std::string& url) {
    return {VALKEYXX_CLI, "top", "--url", url, "--interval", "0.1", "--deadline", "10m"};
}

program_result printed(const std::string& url, arguments words) {
    words.insert(words.begin(), {"top", "--url", url, "--deadline", "60s"});
    auto run = cli(words);
    EXPECT_EQ(run.exit_code, 0) << run;
    return run;
}

bool has(const std::string& text, const std::string& part) {
    return text.find(part) != std::string::npos;
}

void expect_clean_end(terminal_program& user, int exit_code) {
    EXPECT_EQ(user.exit_code(), exit_code);
    EXPECT_TRUE(user.is_restored());
    EXPECT_TRUE(user.output().ends_with(left));
}

// Reads the output meanwhile, as a terminal does.
void during(terminal_program& user, const std::function<void()>& fault) {
    auto done = std::async(std::launch::async, fault);
    user.await("the fault", [&] { return done.wait_for(std::chrono::seconds{0}) == std::future_status::ready; });
    done.get();
}

void watch_failover(terminal_program& user, deployment& servers) {
    const endpoint old = servers.kill_primary("k");
    user.await(old.text() + " is down");
    during(user, [&] { servers.fail_over("k"); });
    user.await("failover: " + servers.primary_of("k").text() + " has replaced " + old.text());
    during(user, [&] { servers.heal(); });
    user.await(old.text() + " has restarted");
    user.await("6 of 6 nodes ok");
}

TEST(cli_top, shows_the_failover_of_its_only_seed_and_a_slot_move) {
    auto& servers = fresh<local_cluster>();
    terminal_program user{top_at(url_of(servers.primary_of("k").port))};
    user.await("6 of 6 nodes ok");
    user.await("▁");
    watch_failover(user, servers);
    const std::string source = servers.primary_of("k").text();
    during(user, [&] { servers.half_move_slot("k"); });
    user.await("slot 7629 moving from " + source);
    during(user, [&] { servers.move_slot("k"); });
    user.await("slot 7629 moved from " + source + " to " + servers.primary_of("k").text());
    user.await("16384 of 16384 slots served");
    user.type("q");
    expect_clean_end(user, 0);
}

TEST(cli_top, goes_on_and_quits_while_a_node_hangs) {
    auto& servers = fresh<local_cluster>();
    terminal_program user{top_at(servers.url(patient))};
    user.await("6 of 6 nodes ok");
    const endpoint hung = servers.replicas_of("k").front();
    servers.hang(hung);
    user.await(hung.text() + " is silent");
    servers.fill_memory("b");
    user.await(servers.primary_of("b").text() + " has no free memory");
    user.type("\3");
    expect_clean_end(user, 0);
    const auto once = cli({"top", "--url", servers.url()});
    EXPECT_TRUE(has(once.out, hung.text() + " is down")) << once;
    terminal_program stalled{{VALKEYXX_CLI, "top", "--url", servers.url(), "--latency", "--json", "--count", "99"}};
    while (parsed(stalled.await("\n"))["nodes"][3]["max_us"] < 1'000'000) {  // null is less, too
    }
}

TEST(cli_top, uses_host_names_and_serves_no_slot_while_the_cluster_is_down) {
    local_cluster servers{{.replicas = 0}};
    cluster nodes{servers.url(patient)};
    terminal_program user{top_at(servers.url())};
    user.await("3 of 3 nodes ok");
    // Redis 6.2 has no host names.
    if (nodes.try_execute(raw("CONFIG", "SET", "cluster-announce-hostname", "localhost",
                              "cluster-preferred-endpoint-type", "hostname"))) {
        user.await("localhost:" + std::to_string(servers.primary_of("a").port));
    }
    servers.kill_primary("k");
    user.await("the cluster is down");
    user.await(" 0 of 16384 slots served");
    user.await("a rate of errors", [&] {
        EXPECT_TRUE(admin{servers.primary_of("b").port}.call({"GET", "b"}).is_error());
        return has(user.output(), "errors/s");
    });
    during(user, [&] { servers.heal(); });
    user.await("the cluster is up");
}

TEST(cli_top, follows_a_service_with_tls_and_passwords_after_its_sentinel_has_died) {
    local_sentinel servers{{.tls = true, .password = "secret"}};
    std::string url = servers.url(patient);
    url.erase(url.find(','), url.find("/mymaster") - url.find(','));
    terminal_program user{top_at(url)};
    user.await("6 of 6 nodes ok");
    const endpoint seed = parse_url(url).value().seeds.at(0);
    servers.kill(seed);
    user.await(seed.text() + " is down");
    watch_failover(user, servers);
}

TEST(cli_top, finds_the_replica_of_a_single_server_and_lists_each_once) {
    valkey_server primary;
    primary.wait();
    valkey_server replica{{.extra = {"--replicaof", "127.0.0.1", std::to_string(primary.port())}}};
    poll_until("the link", [&] { return replica.replication().is_linked; });
    terminal_program user{top_at("valkey://localhost:" + std::to_string(primary.port()))};
    user.await("2 of 2 nodes ok");
    user.await(primary.address());
    primary.kill9();
    user.await(replica.address() + " has no link");
    replica.insist({"REPLICAOF", "NO", "ONE"});
    user.await("failover: " + replica.address() + " has replaced " + primary.address());
    replica.kill9();
    user.await("0 of 2 nodes ok");
    primary.restart();
    user.await("1 of 2 nodes ok");
}

TEST(cli_top, redraws_for_a_new_size_and_needs_neither_colours_nor_utf8) {
    terminal_program user{
        {VALKEYXX_CLI, "top", "--url", fresh<local_server>().url(patient), "--interval", "60m", "--deadline", "1m"},
        {.environment = {"NO_COLOR=1", "LC_ALL=C"}}};
    EXPECT_EQ(std::ranges::count(user.await("q quit"), '\n'), 39);
    user.resize(7, 30);
    const std::string small = user.await("q quit");
    EXPECT_EQ(std::ranges::count(small, '\n'), 6);
    EXPECT_FALSE(has(small, "clients"));
    EXPECT_TRUE(has(user.output(), "_"));
    EXPECT_FALSE(has(user.output(), "\x1b[0") || has(user.output(), "\xe2"));
}

TEST(cli_top, restores_the_terminal_after_a_signal) {
    for (const int number : {SIGTERM, SIGHUP, SIGUSR1}) {
        terminal_program user{top_at(fresh<local_server>().url(patient))};
        user.await("1 of 1 nodes ok");
        EXPECT_FALSE(user.is_restored());
        user.signal(number);
        expect_clean_end(user, number == SIGUSR1 ? -number : 0);
    }
}

// Unlike bash, this shell does not restore the terminal by itself.
TEST(cli_top, gives_the_terminal_back_at_ctrl_z_and_takes_it_again) {
    arguments line = top_at(fresh<local_server>().url(patient));
    line.insert(line.begin(), {"sh", "-mc", R"("$@"; echo suspended; read -r x; bg; read -r x; fg)", "sh"});
    terminal_program user{line};
    user.await("1 of 1 nodes ok");
    user.type("\x1a");
    user.await(left);
    user.await("suspended");
    EXPECT_TRUE(user.is_restored());
    user.type("\r\r");
    user.await(entered);
    user.await("1 of 1 nodes ok");
    user.type("q");
    expect_clean_end(user, 0);
}

TEST(cli_top, prints_a_table_totals_or_json_without_a_terminal) {
    auto& servers = fresh<local_cluster>();
    const std::string url = servers.url(patient);
    servers.stall_replication("b");  // the first shard
    cluster writer{url};
    for (const char* key : {"a", "b", "c"}) writer.execute(raw("SET", key, std::string(50'000, 'x')));
    const auto all = parsed(printed(url, {"--json"}).out);
    EXPECT_EQ(all["keys"], 3);
    EXPECT_EQ(all["nodes"][1]["address"], servers.replicas_of("b").front().text());
    EXPECT_GT(all["nodes"][1]["lag_bytes"], 50'000);

    const std::string table = printed(url, {}).out;
    for (const auto& node : servers.nodes()) EXPECT_TRUE(has(table, node.address.text())) << table;
    EXPECT_FALSE(has(table, "\x1b"));
    const std::string totals = printed(url, {"--stat", "--count", "2", "--interval", "50ms"}).out;
    EXPECT_EQ(std::ranges::count(totals, '\n'), 3) << totals;
    EXPECT_EQ(std::stoi(totals.substr(totals.find('\n') + 9)), 3) << "the keys follow the time: " << totals;
}

TEST(cli_top, latency_is_measured_for_each_node) {
    auto& servers = fresh<local_cluster>();
    servers.delay(servers.primary_of("b"), std::chrono::milliseconds{30});
    servers.kill(servers.replicas_of("b").front());
    for (const char* mode : {"--latency", "--latency-history"}) {
        arguments line = top_at(servers.url(patient));
        line.insert(line.end(), {mode, "--json", "--count", "500"});
        terminal_program user{line};
        nlohmann::json nodes;
        do {
            nodes = parsed(user.await("\n"))["nodes"];
        } while (nodes[0]["samples"] == 0 || nodes[1]["failed"] == 0 || nodes[2]["samples"] == 0 ||
                 nodes[2]["min_us"] >= 30'000);
        EXPECT_GE(nodes[0]["min_us"], 30'000);
        EXPECT_GE(nodes[0]["max_us"], nodes[0]["avg_us"]);
        EXPECT_TRUE(nodes[1]["min_us"].is_null());
    }
    const auto once = printed(servers.url(patient), {"--latency", "--interval", "0.1"});
    EXPECT_EQ(std::ranges::count(once.out, '\n'), 7) << once;
    EXPECT_TRUE(has(once.err, servers.replicas_of("b").front().text() + " is down")) << once;
}

TEST(cli_top, latency_is_measured_without_the_right_to_info) {
    const local_cluster sharded{{.replicas = 0}};
    const local_server single;
    for (const deployment* servers : std::initializer_list<const deployment*>{&sharded, &single}) {
        for (const auto& node : servers->nodes()) admin{node.address.port}({"ACL", "SETUSER", "default", "-info"});
        const std::string url = url_of(servers->primary_of("a").port);
        const std::string table = printed(url, {"--latency", "--interval", "0.1"}).out;
        for (const auto& node : servers->nodes()) EXPECT_TRUE(has(table, node.address.text())) << table;
        expect_failure(cli({"top", "--url", url, "--deadline", "60s"}), "cannot read any node", "");
    }
}

TEST(cli_top, says_why_it_cannot_start) {
    const reserved_port unused;
    const std::string url = url_of(unused.number());
    expect_failure(cli({"top", "--url", url}), "cannot read any node of the URL: 127.0.0.1:", "refused");
    for (const char* wrong : {"0", "nan", "1e99", "soon"}) {
        expect_failure(cli({"top", "--url", url, "--interval", wrong}), "--interval: ", "(see valkeyxx top --help)");
    }
}

TEST(cli_bench_plot, marks_failures_and_a_failover) {
    const temp_dir folder;
    for (const char* mode : {"sync", "async"}) {
        auto& servers = fresh<local_cluster>();
        servers.lose_next_reply("INCR");
        terminal_program user{{VALKEYXX_CLI, "bench", "--url", servers.url(patient), "--mode", mode, "--command",
                               "incr", "--prefix", "{k}", "--rate", "100", "--seconds", "600", "--plot",
                               folder.file(mode)}};
        user.await("a lost reply", [&] { return servers.lost_replies() == 1; });
        const endpoint primary = servers.fail_over("k");
        const auto before = servers.executed_commands();
        user.await("more commands", [&] { return servers.executed_commands() > before + 70; });
        user.type("\3");
        EXPECT_EQ(user.exit_code(), 1);
        std::ostringstream svg;
        svg << std::ifstream{folder.file(mode)}.rdbuf();
        for (const char* part : {"class='failure'", " connection_lost", "</svg>"}) {
            EXPECT_TRUE(has(svg.str(), part)) << part;
        }
        EXPECT_TRUE(has(svg.str(), "failover to " + primary.text()));
    }
}

TEST(cli_bench_plot, checks_its_file_first_and_leaves_it_alone_without_a_run) {
    const temp_dir folder;
    const reserved_port unused;
    const auto run = [&](const char* name) {
        return cli({"bench", "--url", url_of(unused.number()), "--deadline", "100ms", "--plot", folder.file(name)});
    };
    expect_failure(run("no/folder"), "--plot: cannot write ", "No such file or directory");
    std::ofstream{folder.file("old")} << "kept\n";
    for (const char* name : {"old", "new"}) EXPECT_EQ(run(name).exit_code, 1);
    EXPECT_EQ(lines_of(folder.file("old")), arguments{"kept"});
    EXPECT_FALSE(std::filesystem::exists(folder.file("new")));
}

}  // namespace
}  // namespace valkeyxx::testing::cli_top_test
