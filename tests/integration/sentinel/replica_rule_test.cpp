// Which replicas of a Sentinel service may be read, when operators restart or reuse them.
#include <gtest/gtest.h>

#include <chrono>
#include <filesystem>
#include <set>
#include <string>

#include "integration/fixtures/clients/mixed_clients.hpp"
#include "testing/proxy/fault_proxy.hpp"
#include "testing/servers/sentinel_set.hpp"

#include <valkeyxx/scan.hpp>
#include <valkeyxx/testing/poll.hpp>

namespace valkeyxx::testing::replica_rule_test {
namespace {

using namespace std::chrono_literals;

// The key "ours" is only in this service.
struct reused_replica : ::testing::Test {
    reused_replica() {
        service.wait();
        service.server(0).admin()({"SET", "ours", "1"});
        poll_until("the key at the replica", [&] { return replica().admin()({"EXISTS", "ours"}) == "1"; });
        settings = parse_url(service.url() + "?read_from=prefer_replica&command_timeout=30s&suspect_after=5s").value();
    }

    valkey_server& replica() { return service.server(1); }
    static bool finds_key(any_client& c) { return c.call(commands::exists("ours")) == 1; }
    static void read_from_replica(any_client& c) {
        const auto before = c.statistics().reads.replica;
        poll_until("a read from the replica", [&] {
            EXPECT_TRUE(finds_key(c));
            return c.statistics().reads.replica > before;
        });
    }
    void restart_empty() {
        service.server(0).admin()({"CONFIG", "SET", "repl-diskless-sync", "yes"});
        service.server(0).admin()({"CONFIG", "SET", "repl-diskless-sync-delay", "1000"});
        replica().kill9();
        std::filesystem::remove(replica().folder() + "/dump.rdb");
        replica().restart();
        ASSERT_EQ(replica().admin()({"DBSIZE"}), "0");
    }
    // Both kinds of new clients, and a scan.
    void expect_new_readers_to_find_key() {
        mixed_clients fresh{settings, tls};
        fresh.each([](any_client& c) { EXPECT_TRUE(finds_key(c)); });
        client scanner{service.url()};
        std::set<std::string> found;
        for (const std::string& key : scan(scanner, {.from_replicas = true})) found.insert(key);
        EXPECT_EQ(found, std::set<std::string>{"ours"});
    }

    optional_tls tls;
    sentinel_set service{{.sentinels = 1,
                          .replicas = 1,
                          .down_after = 10s,
                          .extra = {"--replica-priority", "0"},
                          .proxies = true,
                          .filters = tls.filters()}};
    config settings;
};

TEST_F(reused_replica, that_has_restarted_empty_is_not_read_by_idle_or_new_clients) {
    mixed_clients idle{settings, tls};
    idle.each(read_from_replica);
    restart_empty();
    idle.each([](any_client& c) { EXPECT_TRUE(finds_key(c)); });
    expect_new_readers_to_find_key();
}

TEST_F(reused_replica, that_follows_another_service_is_left_out) {
    valkey_server other{{.extra = {"--repl-diskless-sync-delay", "0"}}};
    other.wait();
    other.admin()({"SET", "foreign", "1"});
    mixed_clients running{settings, tls};
    running.each(read_from_replica);

    replica().admin()({"REPLICAOF", "127.0.0.1", std::to_string(other.port())});
    poll_until("the other service's data", [&] { return replica().admin().call({"EXISTS", "foreign"}).text == "1"; });
    expect_new_readers_to_find_key();
    running.each([](any_client& c) {
        poll_until("a read from the primary", [&] { return finds_key(c); });
        for (int i = 0; i < 50; ++i) EXPECT_TRUE(finds_key(c));
    });
}

TEST_F(reused_replica, that_reaches_its_primary_at_another_address_is_read) {
    const fault_proxy detour{service.server(0).port()};
    replica().admin()({"REPLICAOF", "127.0.0.1", std::to_string(detour.port())});
    poll_until("the link", [&] { return replica().replication().is_linked; });
    mixed_clients clients{settings, tls};
    clients.each(read_from_replica);
}

TEST_F(reused_replica, is_read_by_new_clients_while_the_primary_is_out_of_reach_or_down) {
    service.server(0).kill9();
    expect_new_readers_to_find_key();

    service.sentinel(0).admin()({"SENTINEL", "SET", service.name(), "down-after-milliseconds", "1500"});
    poll_until("the sentinel to notice", [&] {
        return service.sentinel(0).admin()({"SENTINEL", "MASTER", service.name()}).find("s_down") != std::string::npos;
    });
    expect_new_readers_to_find_key();
    client writer{settings};
    EXPECT_FALSE(writer.try_execute(commands::set("k", "v").within(300ms)).has_value());
}

TEST(a_replica_of_another_service, is_told_from_the_others_by_a_new_client_while_the_primary_is_down) {
    sentinel_set service{{.sentinels = 1, .replicas = 2, .down_after = 60s}};
    valkey_server other{{.extra = {"--repl-diskless-sync-delay", "0"}}};
    service.wait();
    other.wait();
    service.server(0).admin()({"SET", "owner", "ours"});
    other.admin()({"SET", "owner", "foreign"});
    service.server(2).admin()({"REPLICAOF", "127.0.0.1", std::to_string(other.port())});
    poll_until("both copies", [&] {
        return service.server(1).admin()({"GET", "owner"}) == "ours" &&
               service.server(2).admin()({"GET", "owner"}) == "foreign";
    });
    service.server(0).kill9();

    client reader{service.url() + "?read_from=prefer_replica&command_timeout=30s&suspect_after=5s"};
    for (int i = 0; i < 20; ++i) EXPECT_EQ(reader.execute(commands::get("owner")), "ours");
}

}  // namespace
}  // namespace valkeyxx::testing::replica_rule_test
