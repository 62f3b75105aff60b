// Tests of a repository class with GoogleTest and valkeyxx::testing.
#include "wallets.hpp"

#include <gtest/gtest.h>

#include <atomic>

#include <valkeyxx/testing.hpp>

namespace vkt = valkeyxx::testing;
namespace cmd = valkeyxx::commands;

namespace {

TEST(wallets, begin_empty_and_report_a_full_server) {
    vkt::scripted_server server;
    server.expect(cmd::get("wallet:ada"), std::nullopt);
    server.expect("INCRBY wallet:*", vkt::reply::error("OOM command not allowed"));

    wallets all{server.url()};
    EXPECT_EQ(all.balance("ada"), 0);
    EXPECT_THROW(all.deposit("ada", 5), vk::exception);
    server.verify();
}

vkt::local_cluster& fresh_cluster() {
    static vkt::local_cluster servers;  // three primaries with a replica each, shared by all tests
    servers.reset();                    // removes the data and the faults of the last test
    return servers;
}

TEST(wallets, count_a_deposit_once_if_its_reply_is_lost) {
    auto& servers = fresh_cluster();
    wallets all{servers.url()};

    servers.lose_next_reply(cmd::incrby("wallet:bob", 5));
    all.deposit_with_naive_retry("bob", 5);
    EXPECT_EQ(all.balance("bob"), 10);  // it has counted twice

    servers.lose_next_reply(cmd::incrby("wallet:ada", 5));
    all.deposit("ada", 5);
    EXPECT_EQ(all.balance("ada"), 5);
    EXPECT_EQ(servers.lost_replies(), 2);
}

TEST(wallets, survive_a_failover) {
    auto& servers = fresh_cluster();
    wallets all{servers.url("command_timeout=30s")};
    all.deposit("ada", 5);

    const vk::endpoint dead = servers.kill_primary("wallet:ada");
    all.deposit("ada", 7);  // waits until the replica has taken over

    EXPECT_EQ(all.balance("ada"), 12);
    EXPECT_NE(servers.primary_of("wallet:ada"), dead);
}

TEST(wallets_under_faults, lose_no_deposit) {
    auto& servers = fresh_cluster();
    wallets all{servers.url("command_timeout=60s&min_replicas_acknowledging=1")};
    std::atomic<int> deposited = 0;
    const auto work = [&](int /*thread*/) {
        all.deposit("ada", 1);
        ++deposited;
    };
    vkt::run_under_faults(servers, work, [&] { return all.balance("ada") == deposited; });
}

}  // namespace
