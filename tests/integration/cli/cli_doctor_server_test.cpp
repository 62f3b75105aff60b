// valkeyxx doctor with single servers that are ill.
#include <filesystem>
#include <fstream>
#include <vector>

#include "integration/fixtures/processes/cli_doctor_program.hpp"
#include "support/features.hpp"
#include "support/stalled_replica.hpp"
#include "testing/proxy/fault_proxy.hpp"
#include "testing/system/temp_dir.hpp"
#include "testing/tls/certificates.hpp"

namespace valkeyxx::testing::cli_doctor_server_test {

namespace {

using namespace doctoring;

struct ready_server : valkey_server {
    explicit ready_server(const arguments& extra = {}, const std::string& password = "")
        : valkey_server{{.extra = calm(extra), .password = password}} {
        wait();
    }
};

void follow(const valkey_server& replica, const valkey_server& primary) {
    replica.admin()({"REPLICAOF", "127.0.0.1", std::to_string(primary.port())});
    poll_until("the link", [&] { return replica.replication().is_linked; });
}

TEST(cli_doctor_server, tells_a_hung_seed_from_a_paused_and_a_dead_one) {
    ready_server hung;
    const ready_server paused;
    ready_server dead;
    hung.pause();
    paused.admin()({"CLIENT", "PAUSE", "3600000", "ALL"});
    dead.kill9();
    auto got = await_findings(url_at(hung) + "," + paused.address() + "," + dead.address(),
                              "node_down! node_hung! clients_paused!", {"--deadline", "1s"});
    EXPECT_TRUE(mentions(got.facts["node_down"], dead.address()));
    EXPECT_TRUE(mentions(got.facts["node_hung"], hung.address()));
    EXPECT_TRUE(mentions(got.facts["clients_paused"], paused.address()));
    EXPECT_TRUE(mentions(got.unchecked, "other nodes;"));
}

TEST(cli_doctor_server, finds_a_server_that_loads) {
    SKIP_WITHOUT("loading-process-events-interval-bytes");
    const ready_server server{
        {"--rdbcompression", "no", "--key-load-delay", "20000", "--loading-process-events-interval-bytes", "1024"}};
    auto reloader = server.admin();
    reloader({"DEBUG", "POPULATE", "5000", "key", "1024"});
    reloader.send({"DEBUG", "RELOAD"});
    EXPECT_TRUE(mentions(await_findings(url_at(server), "loading! primary_unavailable!").facts["loading"], " %"));
}

TEST(cli_doctor_server, finds_full_memory_and_eviction_but_not_their_old_counters) {
    const ready_server server{{"--maxmemory", "8mb"}};
    server.admin()({"DEBUG", "POPULATE", "1000", "key", "10000"});
    {
        const steady_load writes{server, {"SET", "k", "v"}};
        auto got = await_findings(url_at(server), "memory_full! commands_refused");
        EXPECT_TRUE(mentions(got.facts["memory_full"], "maxmemory 8M, with the policy noeviction"));
        EXPECT_TRUE(mentions(got.facts["commands_refused"], "OOM"));
    }
    configure(server, "maxmemory-policy", "allkeys-lru");
    await_findings(url_at(server), "evicting");
    configure(server, "maxmemory", "1");  // less than it needs without keys
    await_findings(url_at(server), "memory_full!");
    configure(server, "maxmemory", "1gb");
    await_findings(url_at(server), "");
}

TEST(cli_doctor_server, finds_a_failed_save) {
    const ready_server server;
    configure(server, "save", "3600 1");
    std::filesystem::create_directory(server.folder() + "/dump.rdb");
    server.admin()({"BGSAVE"});
    EXPECT_TRUE(mentions(await_findings(url_at(server), "save_failed!").facts["save_failed"], "MISCONF"));
}

TEST(cli_doctor_server, finds_a_client_table_that_fills_up) {
    const ready_server server;
    std::vector<admin> clients;
    while (clients.size() < 45) clients.emplace_back(server.port())({"PING"});
    clients.front()({"CONFIG", "SET", "maxclients", "50"});
    EXPECT_TRUE(mentions(await_findings(url_at(server), "clients_full").facts["clients_full"],
                         "maxclients 50, 46 from 127.0.0.1"));
    clients.front()({"CONFIG", "SET", "maxclients", "45"});
    await_findings(url_at(server), "clients_full!");
}

TEST(cli_doctor_server, names_clients_that_do_not_read_or_that_monitor) {
    const ready_server server;
    auto greedy = server.admin();
    greedy({"CLIENT", "SETNAME", "greedy"});
    greedy({"HSET", "k", "f", std::string(1 << 20, 'x')});
    for (int i = 0; i < 50; ++i) greedy.send({"HGETALL", "k"});
    auto watcher = server.admin();
    watcher({"MONITOR"});
    EXPECT_TRUE(
        mentions(await_findings(url_at(server), "client_buffers monitor_running").facts["client_buffers"], "(greedy)"));
}

TEST(cli_doctor_server, names_slow_commands_without_their_arguments) {
    const ready_server server{{"--slowlog-log-slower-than", "100000"}};
    server.admin()({"DEBUG", "SLEEP", "0.2secret"});
    const steady_load load{server, {"DEBUG", "SLEEP", "0.03"}};
    auto got = await_findings(url_at(server), "slow_commands overloaded");
    EXPECT_TRUE(mentions(got.facts["slow_commands"], "debug took up to"));
    EXPECT_TRUE(mentions(got.facts["overloaded"], "in debug"));
    EXPECT_FALSE(mentions(got.run.out, "secret"));
}

TEST(cli_doctor_server, finds_a_replica_that_is_behind_and_why) {
    const ready_server primary;
    const ready_server replica;
    follow(replica, primary);
    const steady_load writes{primary, {"INCR", "n"}};
    await_findings(url_at(replica), "");
    stall_replication(replica);
    EXPECT_TRUE(mentions(await_findings(url_at(primary), "clients_paused replica_behind").facts["replica_behind"],
                         replica.address() + ": lacks"));
}

// The proxy stands for a distant machine with another clock and another release.
TEST(cli_doctor_server, finds_another_clock_another_version_and_a_slow_network) {
    const ready_server primary;
    const ready_server replica;
    fault_proxy proxy{replica.port()};
    proxy.set([](toxics& t) {
        t.delay = std::chrono::milliseconds{70};
        t.mangle = [](std::string& bytes, direction /*way*/) {
            if (const std::string time = "*2\r\n$10\r\n"; bytes.starts_with(time)) bytes[time.size()] = '9';
            for (const std::string field : {"redis_version:", "valkey_version:"}) {
                if (const auto at = bytes.find(field); at != std::string::npos) bytes[at + field.size()] = '5';
            }
        };
    });
    configure(replica, "replica-announce-port", std::to_string(proxy.port()));
    follow(replica, primary);
    auto got = await_findings(url_at(primary), "slow_node clock_wrong versions_differ", {"--deadline", "20s"});
    EXPECT_TRUE(mentions(got.facts["slow_node"], std::to_string(proxy.port())));
    EXPECT_TRUE(mentions(got.facts["clock_wrong"], "days ahead of this machine"));
}

TEST(cli_doctor_server, finds_certificates_near_their_end_and_after_it) {
    certificate_authority authority;
    const auto own = authority.issue("DNS:client");
    const auto with_days = [&](int days, const std::string& names) {
        const reserved_port port;
        const ready_server server{
            authority.server_arguments(port.number(), authority.issue("IP:127.0.0.1", days), "yes")};
        return await_findings("valkeys://127.0.0.1:" + std::to_string(port.number()) + "?tls_ca=" + authority.file() +
                                  "&tls_certificate=" + own.certificate + "&tls_key=" + own.key,
                              names)
            .facts["certificate"];
    };
    EXPECT_TRUE(mentions(with_days(1, "certificate"), "expires in 24 h"));
    EXPECT_TRUE(mentions(with_days(-1, "certificate!"), "expired"));
}

TEST(cli_doctor_server, tells_a_forgotten_tls_option_from_a_dead_server) {
    certificate_authority authority;
    const reserved_port port;
    const ready_server server{authority.server_arguments(port.number(), authority.issue("IP:127.0.0.1"), "yes")};
    EXPECT_TRUE(mentions(consult(url_of(port.number()), {"--deadline", "60s"}).run.out, "again with --tls"));
}

TEST(cli_doctor_server, lists_what_it_may_not_ask_and_fails_if_that_is_everything) {
    const ready_server server{{}, "secret"};
    server.admin()({"ACL", "SETUSER", "reader", "on", ">secret", "+ping", "+info"});
    server.admin()({"ACL", "SETUSER", "nobody", "on", ">secret", "+ping"});
    EXPECT_TRUE(mentions(await_findings(url_at(server, "reader:secret@"), "").unchecked,
                         "settings;single clients;slow commands;users;"));
    for (const char* login : {"", ":wrong@", "nobody:secret@"}) {
        expect_failure(cli({"doctor", "--deadline", "60s"}, stdout_is::pipe, {"VALKEY_URL=" + url_at(server, login)}),
                       "cannot examine " + server.address(), "name another node too)");
    }
}

TEST(cli_doctor_server, finds_users_that_a_restart_would_lose_until_they_are_saved) {
    SKIP_WITHOUT("ACL DRYRUN");  // older servers do not count subcommands
    const temp_dir folder;
    std::ofstream{folder.file("users")} << "user old on >secret\n";
    const ready_server server{{"--aclfile", folder.file("users")}};
    await_findings(url_at(server), "");
    server.admin()({"ACL", "SETUSER", "app", "on", ">secret"});
    auto got = await_findings(url_at(server), "users_unsaved");
    EXPECT_TRUE(mentions(got.facts["users_unsaved"], "has run ACL SETUSER, but no ACL SAVE"));
    EXPECT_FALSE(mentions(got.run.out, "secret"));
    EXPECT_FALSE(mentions(got.run.out, "2bb80d53"));  // its digest
    server.admin()({"ACL", "SAVE"});
    await_findings(url_at(server), "");
}

TEST(cli_doctor_server, refuses_options_for_a_sample_that_it_would_not_take) {
    expect_failure(cli({"doctor", "--url", url_of(1), "--match", "user:*"}), "--match, --rate and", "--help)");
}

TEST(cli_doctor_server, samples_keys_on_request_and_prints_their_names_as_text) {
    const ready_server server;
    server.admin()({"SET", "big\x1b[2J\n", std::string(2 << 20, 'x')});
    const steady_load load{server,
                           {"EVAL", "for i = 1, 50 do redis.call('SET', KEYS[1], 'secret') end", "1", "popular"}};
    auto got = await_findings(url_at(server), "big_keys hot_keys", {"--big-keys", "--hot-keys"});
    EXPECT_TRUE(mentions(got.facts["hot_keys"], "\"popular\" was in"));
    EXPECT_FALSE(mentions(got.run.out, "secret"));
    EXPECT_TRUE(mentions(cli({"doctor", "--big-keys", "--deadline", "60s", "--url", url_at(server)}).out,
                         "\nWARNING Some keys are very large [big_keys]\n  " + server.address() +
                             R"(: the string "big\x1b[2J\n" takes)"));
}

}  // namespace

}  // namespace valkeyxx::testing::cli_doctor_server_test
