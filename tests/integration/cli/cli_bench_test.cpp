// valkeyxx bench: every number of its report is there, and those that can be checked at the servers are true.
#include <gtest/gtest.h>

#include <algorithm>
#include <set>
#include <stop_token>
#include <string>
#include <thread>
#include <utility>

#include "integration/fixtures/processes/cli_bench_program.hpp"
#include "testing/protocol/resp_text.hpp"
#include "testing/scripted/fake_server.hpp"

namespace valkeyxx::testing::cli_bench_test {

namespace {

using nlohmann::json;

// How often a command was called at all primaries or replicas.
std::int64_t calls(const std::string& command, bool at_replicas) {
    std::int64_t sum = 0;
    for (int shard = 0; shard < bench_cluster().shards(); ++shard) {
        auto& node = at_replicas ? bench_cluster().replica(shard) : bench_cluster().primary(shard);
        const auto stats = node.admin()({"INFO", "commandstats"});
        const auto label = "cmdstat_" + command + ":calls=";
        const auto at = stats.find(label);
        if (at != std::string::npos) sum += std::stoll(stats.substr(at + label.size()));
    }
    return sum;
}

TEST(cli_bench, reports_all_fields_in_every_mode_for_every_command) {
    for (const std::string mode : {"sync", "pipeline", "async"}) {
        for (const std::string command : {"get", "set", "incr", "mix"}) {
            SCOPED_TRACE(mode + " " + command);
            const auto prefix = mode + ":" + command + ":";
            const auto r = report({"--mode", mode, "--command", command, "--clients", "3", "--depth", "5", "--pipeline",
                                   "7", "--keys", "20", "--size", "33", "--requests", "500", "--prefix", prefix});
            std::vector<std::string> names;
            for (const auto& [name, _] : r.items()) names.push_back(name);
            EXPECT_EQ(names, (std::vector<std::string>{"confirmed_by", "cpu_us_per_op", "errors", "incr_acknowledged",
                                                       "incr_keys", "latency_us", "longest_gap_ms", "ops",
                                                       "ops_per_second", "reconnects", "redirects", "refreshes"}));
            EXPECT_EQ(r["ops"], 500);
            EXPECT_GT(r["ops_per_second"], 0);
            EXPECT_EQ(r["errors"], (json{{"total", 0}, {"may_have_run", 0}, {"by_kind", json::object()}}));
            EXPECT_GT(r["latency_us"]["p50"], 0);
            EXPECT_GE(r["latency_us"]["p99"], r["latency_us"]["p50"]);
            EXPECT_GE(r["latency_us"]["p999"], r["latency_us"]["p99"]);
            EXPECT_GE(r["latency_us"]["max"], r["latency_us"]["p999"]);
            EXPECT_GT(r["cpu_us_per_op"], 0);
            EXPECT_GT(r["longest_gap_ms"], 0);
            EXPECT_LE(r["longest_gap_ms"].get<double>() / 1000, 1.001 * 500 / r["ops_per_second"].get<double>());
            EXPECT_EQ(r["redirects"], (json{{"moved", 0}, {"ask", 0}}));
            EXPECT_TRUE(r["refreshes"].is_number_unsigned());
            EXPECT_EQ(r["reconnects"], 0);
            EXPECT_EQ(r["confirmed_by"], 0);
            EXPECT_EQ(r["incr_keys"], (json{{"prefix", prefix + "counter:"}, {"count", 20}}));
            EXPECT_EQ(r["incr_acknowledged"], counted(prefix, 20));
            if (command == "incr") {
                EXPECT_EQ(r["incr_acknowledged"], 500);
            }
        }
    }
}

TEST(cli_bench, leaves_the_data_as_it_was_without_a_prefix) {
    valkey_server server;
    server.wait();
    server.admin()({"SET", "bench:key:0", "mine"});
    std::set<std::string> prefixes;
    for (const std::string mode : {"sync", "pipeline", "async"}) {
        for (const arguments& load : {arguments{"mix", "1500"}, {"set", "100000000"}, {"incr", "33"}}) {
            const auto run = cli({"bench", "--url", url_of(server.port()), "--mode", mode, "--command", load[0],
                                  "--keys", load[1], "--requests", "500", "--json"});
            EXPECT_EQ(run.exit_code, 0) << run;
            prefixes.insert(parsed(run.out)["incr_keys"]["prefix"].get<std::string>());
            EXPECT_EQ(server.admin()({"DBSIZE"}), "1") << mode << " " << load[0];
        }
    }
    EXPECT_EQ(server.admin()({"GET", "bench:key:0"}), "mine");
    EXPECT_EQ(prefixes.size(), 9U);
}

TEST(cli_bench, removes_its_keys_after_errors_and_names_those_that_it_cannot_remove) {
    const auto keys_at = [](int shard) { return bench_cluster().primary(shard).admin()({"KEYS", "bench:*"}); };
    const auto unconfirmed = bench({"--command", "set", "--requests", "4", "--confirmed-by", "2", "--deadline", "1s"});
    EXPECT_EQ(unconfirmed.exit_code, 1);
    EXPECT_EQ(unconfirmed.err.find("may be left"), std::string::npos) << unconfirmed;
    EXPECT_EQ(keys_at(0) + keys_at(1) + keys_at(2), "");

    auto admin = bench_cluster().primary(1).admin();
    admin({"ACL", "SETUSER", "default", "-del"});
    const auto refused = bench({"--command", "get", "--keys", "3000", "--requests", "1"});
    admin({"ACL", "SETUSER", "default", "+del"});
    EXPECT_EQ(refused.exit_code, 1);
    EXPECT_TRUE(refused.err.starts_with("valkeyxx: keys that match '" + keys_at(1).substr(0, 23) + "*' may be left: "))
        << refused;
    EXPECT_EQ(std::ranges::count(refused.err, '\n'), 1);
    EXPECT_EQ(keys_at(0) + keys_at(2), "");
    admin({"FLUSHALL"});
}

TEST(cli_bench, writes_nothing_at_the_primary_of_a_named_replica) {
    valkey_server primary;
    valkey_server replica{{.extra = {"--replicaof", "127.0.0.1", std::to_string(primary.port())}}};
    primary.wait();
    replica.wait();
    for (const std::string mode : {"sync", "async"}) {
        const auto run = cli({"bench", "--url", url_of(replica.port()), "--mode", mode, "--requests", "20", "--keys",
                              "5", "--prefix", "p:", "--deadline", "300ms"});
        EXPECT_EQ(run.exit_code, 1) << run;
        EXPECT_EQ(primary.admin()({"DBSIZE"}), "0");
    }
}

TEST(cli_bench, lets_replicas_confirm_writes_in_every_mode) {
    for (const std::string mode : {"sync", "pipeline", "async"}) {
        SCOPED_TRACE(mode);
        const auto prefix = "confirmed:" + mode + ":";
        const auto waits = calls("wait", false);
        const auto r = report({"--mode", mode, "--command", "incr", "--keys", "20", "--requests", "500", "--prefix",
                               prefix, "--confirmed-by", "1"});
        EXPECT_EQ(r["confirmed_by"], 1);
        EXPECT_EQ(counted(prefix, 20), 500);
        EXPECT_GT(calls("wait", false), waits);
    }
}

TEST(cli_bench, takes_confirmed_by_from_the_url_unless_the_option_is_given) {
    arguments line{"bench",     "--url", url_of(bench_cluster().node(0).port()) + "?confirmed_by=1",
                   "--command", "set",   "--requests",
                   "50"};
    const auto before = calls("wait", false);
    const auto confirmed = cli(line);
    EXPECT_EQ(confirmed.exit_code, 0) << confirmed.err;
    EXPECT_NE(confirmed.out.find("; writes confirmed by 1 replica\n"), std::string::npos) << confirmed.out;
    const auto waits = calls("wait", false);
    EXPECT_GT(waits, before);

    line.insert(line.end(), {"--confirmed-by", "0"});
    const auto plain = cli(line);
    EXPECT_EQ(plain.exit_code, 0) << plain.err;
    EXPECT_EQ(plain.out.find("confirmed"), std::string::npos) << plain.out;
    EXPECT_EQ(calls("wait", false), waits);

    expect_failure(bench({"--confirmed-by", "31"}), "--confirmed-by", "--help)");
}

TEST(cli_bench, counts_writes_that_too_few_replicas_confirm_as_errors_that_may_have_run) {
    const auto run = bench({"--command", "incr", "--keys", "20", "--requests", "4", "--prefix",
                            "unconfirmed:", "--confirmed-by", "2", "--deadline", "1500ms", "--json"});
    EXPECT_EQ(run.exit_code, 1);
    const auto r = parsed(run.out);
    EXPECT_EQ(r["incr_acknowledged"], 0);
    EXPECT_EQ(r["errors"]["by_kind"], (json{{"timed_out", 4}}));
    EXPECT_GT(counted("unconfirmed:", 20), 0);
    EXPECT_GE(r["errors"]["may_have_run"], counted("unconfirmed:", 20));
}

TEST(cli_bench, mixes_gets_sets_and_incrs_six_to_three_to_one) {
    const auto gets = calls("get", false);
    const auto sets = calls("set", false);
    const auto r = report({"--command", "mix", "--keys", "50", "--requests", "5000", "--prefix", "mix:"});
    // The draws are pseudo-random with fixed seeds: 5 standard deviations and more.
    EXPECT_NEAR(static_cast<double>(calls("get", false) - gets), 3000, 200);
    EXPECT_NEAR(static_cast<double>(calls("set", false) - sets - 50), 1500, 200) << "50 were set before";
    EXPECT_NEAR(r["incr_acknowledged"].get<double>(), 500, 150);
}

TEST(cli_bench, uses_keys_of_all_shards_with_values_of_the_size) {
    report({"--command", "set", "--keys", "30", "--size", "100", "--requests", "2000", "--prefix", "size:"});
    std::set<std::string> values;
    std::set<std::uint16_t> ports;
    for (int i = 0; i < 30; ++i) {
        const auto key = "size:key:" + std::to_string(i);
        auto& node = bench_cluster().node_serving(key_slot(key));
        const auto value = node.admin()({"GET", key});
        EXPECT_EQ(value.size(), 100U);
        values.insert(value);
        ports.insert(node.port());
    }
    EXPECT_EQ(values.size(), 30U) << "each key has its own";
    EXPECT_EQ(ports.size(), 3U);
}

TEST(cli_bench, accepts_values_that_runs_with_another_size_have_set) {
    report({"--command", "set", "--keys", "5", "--size", "300", "--requests", "50", "--prefix", "sizes:"});
    const std::jthread other([](const std::stop_token& over) {
        while (!over.stop_requested())
            bench({"--command", "set", "--keys", "5", "--size", "9", "--requests", "50", "--prefix", "sizes:"});
    });
    report({"--command", "get", "--keys", "5", "--requests", "2000", "--rate", "4000", "--prefix", "sizes:"});
}

TEST(cli_bench, finds_values_that_nobody_set) {
    for (const std::string mode : {"sync", "pipeline", "async"}) {
        const std::jthread vandal([](const std::stop_token& over) {
            const std::string key = "wrong:key:0";
            auto admin = bench_cluster().node_serving(key_slot(key)).admin();
            while (!over.stop_requested()) admin({"SET", key, "something else"});
        });
        const auto run = bench({"--mode", mode, "--command", "get", "--keys", "1", "--requests", "2000", "--rate",
                                "4000", "--prefix", "wrong:", "--json"});
        EXPECT_EQ(run.exit_code, 1);
        const auto r = parsed(run.out);
        EXPECT_GT(r["errors"]["total"], 0);
        EXPECT_EQ(r["errors"]["by_kind"], (json{{"wrong_value", r["errors"]["total"]}}));
        EXPECT_EQ(r["errors"]["may_have_run"], 0);
        EXPECT_EQ(r["ops"].get<int>() + r["errors"]["total"].get<int>(), 2000);
    }
}

TEST(cli_bench, counts_errors_by_their_kind) {
    const std::string key = "kinds:counter:0";
    bench_cluster().node_serving(key_slot(key)).admin()({"RPUSH", key, "no counter"});
    for (const std::string mode : {"sync", "pipeline", "async"}) {
        const auto run = bench(
            {"--mode", mode, "--command", "incr", "--keys", "1", "--requests", "20", "--prefix", "kinds:", "--json"});
        EXPECT_EQ(run.exit_code, 1);
        const auto r = parsed(run.out);
        EXPECT_EQ(r["ops"], 0);
        EXPECT_EQ(r["errors"],
                  (json{{"total", 20}, {"may_have_run", 0}, {"by_kind", {{"server_error:WRONGTYPE", 20}}}}));
        EXPECT_EQ(r["latency_us"], (json{{"p50", 0.0}, {"p99", 0.0}, {"p999", 0.0}, {"max", 0.0}}));
        EXPECT_EQ(r["incr_acknowledged"], 0);
    }
    const auto run = bench({"--command", "incr", "--keys", "1", "--requests", "20", "--prefix", "kinds:"});
    EXPECT_EQ(run.exit_code, 1);
    EXPECT_NE(run.out.find("20 server_error:WRONGTYPE, such as: INCR at 127.0.0.1:"), std::string::npos) << run.out;
}

// The first SET of the preparation gets no reply, and is repeated on another connection.
TEST(cli_bench, counts_reconnects_of_the_measurement_only) {
    std::string stored;
    bool was_lost = false;
    fake_server server{fake_server::handler{[&](const fake_server::request& r) -> answer {
        if (auto greeting = answer_greeting(r)) return *std::move(greeting);
        if (is_command(r, "GET")) return resp::bulk(stored);
        if (!is_command(r, "SET")) return resp::error("ERR This instance has cluster support disabled");
        if (!std::exchange(was_lost, true)) return answer::close();
        stored = r.at(2);
        return resp::status("OK");
    }}};
    const auto run = cli({"bench", "--url", url_of(server.port()), "--command", "get", "--keys", "1", "--clients", "1",
                          "--requests", "5", "--prefix", "kept:", "--json"});
    EXPECT_EQ(run.exit_code, 0) << run;
    const auto all = server.requests();
    EXPECT_EQ(std::count_if(all.begin(), all.end(), [](const auto& r) { return is_command(r, "SET"); }), 2);
    EXPECT_EQ(parsed(run.out)["reconnects"], 0);
}

TEST(cli_bench, reads_from_replicas_when_told_to) {
    for (const std::string mode : {"sync", "pipeline", "async"}) {
        const auto before = calls("get", true);
        const auto r = report({"--mode", mode, "--command", "get", "--keys", "30", "--requests", "300", "--read-from",
                               "prefer-replica", "--prefix", "reads:"});
        EXPECT_GT(calls("get", true), before);
        EXPECT_EQ(r["reconnects"], 0);
    }
}

TEST(cli_bench, prints_a_table_for_people) {
    const auto run =
        bench({"--command", "mix", "--requests", "500", "--keys", "30", "--prefix", "table:", "--verbose"});
    EXPECT_EQ(run.exit_code, 0);
    EXPECT_EQ(run.err, "");
    EXPECT_EQ(run.out.find("60 % GET, 30 % SET, 10 % INCR; 4 threads"), 0U) << run.out;
    for (const std::string part : {"\nsucceeded         500 in ", "\nlatency           p50 ", "\nlongest gap       ",
                                   " ms in slots 0-5460\n", " ms in slots 5461-10921\n", " ms in slots 10922-16383\n",
                                   "\nerrors            0, of which 0 may have run\n"}) {
        EXPECT_NE(run.out.find(part), std::string::npos) << part << " in " << run.out;
    }
}

TEST(cli_bench, refuses_what_it_does_not_understand) {
    const std::string hint = " (see valkeyxx bench --help)";
    EXPECT_EQ(bench({"--mode", "fast"}), failure("--mode: \"fast\" is not one of sync, pipeline, async" + hint));
    EXPECT_EQ(bench({"--command", "del"}), failure("--command: \"del\" is not one of get, set, incr, mix" + hint));
    EXPECT_EQ(bench({"--clients", "0"}), failure("--clients: Value 0 not in range 1 to 1000" + hint));
    for (const std::string wrong : {"0", "-1", "nan", "inf", "1s", "", "1e300", "0x10"}) {
        EXPECT_EQ(bench({"--seconds", wrong}),
                  failure("--seconds: \"" + wrong + "\" is not a number above 0 such as 10 or 0.5" + hint));
        EXPECT_EQ(bench({"--rate", wrong}),
                  failure("--rate: \"" + wrong + "\" is not a number above 0 such as 10 or 0.5" + hint));
    }
    for (const std::string option : {"--requests", "--keys", "--size", "--depth", "--pipeline"}) {
        for (const std::string wrong : {"0", "-1", "many", "99999999999999999999999"}) {
            expect_failure(bench({option, wrong}), option + ": ", hint);
        }
    }
    EXPECT_EQ(bench({"--seconds", "1", "--requests", "1"}), failure("--seconds excludes --requests" + hint));
    EXPECT_EQ(bench({"--pipeline", "16"}), failure("--pipeline requires --mode" + hint));
    expect_failure(bench({"--nosuch"}), "", "--nosuch" + hint);
    EXPECT_EQ(cli({"bench"}), failure("no server is given: use --url valkey://HOST:PORT or set VALKEY_URL" + hint));
    EXPECT_EQ(cli({"bench", "--url", url_of(1), "--mode", "async"}), failure("127.0.0.1:1: Connection refused"));
}

}  // namespace

}  // namespace valkeyxx::testing::cli_bench_test
