// The promise of the README: with its settings, no acknowledged write is lost or doubled when primaries die whose
// replicas lag. VALKEYXX_FAILOVER_ROUNDS sets the number of failovers; `make failovers` runs 20.
#include <gtest/gtest.h>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <iostream>
#include <string>

#include "integration/exactly_once/write_audit.hpp"
#include "support/environment.hpp"

#include <valkeyxx/testing/deployment.hpp>
#include <valkeyxx/testing/poll.hpp>
#include <valkeyxx/valkeyxx.hpp>

namespace valkeyxx::testing::failover_rounds_test {
namespace {

using namespace std::chrono_literals;
using namespace mixed_writes;

constexpr auto with_confirmation = "repeat=exactly_once&confirmed_by=1&command_timeout=60s";
constexpr auto without_confirmation = "repeat=exactly_once&command_timeout=60s";

constexpr std::size_t callers = 64;

template <class Load>
void lose_primary(deployment& servers, const std::string& key, const Load& work, bool confirms) {
    // The replica gets some writes whose replies are lost. The delay holds their next attempts back until the stall,
    // so that only their records at the next primary keep them from running twice.
    const endpoint victim = servers.primary_of(key);
    const int lost = servers.lost_replies();
    servers.delay(victim, 30ms);
    servers.lose_next_reply(commands::incr(key + "counter"));
    poll_until("a reply to be lost", [&] { return servers.lost_replies() > lost; });
    servers.stall_replication(key);
    servers.delay(victim, 0ms);

    const std::size_t enough = work.calls() + 8 * callers;
    poll_until("writes that the replica does not get",
               [&] { return work.calls() >= enough || (confirms && work.have_all_waited(150ms)); });
    servers.kill(victim);
    servers.fail_over(key);
    servers.revive(victim);
    work.await_calls_of_each(3);
}

template <class Client, class AsyncClient>
findings run_rounds(deployment& servers, const std::string& options) {
    const std::uint64_t rounds = number_from_environment("VALKEYXX_FAILOVER_ROUNDS", 2);
    const std::string url = servers.url(options);
    load<Client, AsyncClient> work{url, callers};
    work.await_calls_of_each(3);
    for (std::uint64_t round = 0; round < rounds; ++round) {
        lose_primary(servers, tags.at(round % tags.size()), work, parse_url(url).value().confirmed_by != 0);
    }
    Client reader{url};
    findings found = audit(reader, work.finish());
    EXPECT_GT(work.found_done(), 0U);
    std::cout << options << ", " << rounds << " failovers: " << found.acknowledged << " writes acknowledged, "
              << found.missing << " missing, " << found.doubled << " doubled; " << found.failed << " failed, "
              << work.found_done() << " answered from a record\n";
    return found;
}

findings run_in_cluster(const std::string& options) {
    local_cluster servers{{.shards = 3, .replicas = 1, .automatic_failover = false}};
    return run_rounds<cluster, async_cluster>(servers, options);
}

findings run_with_sentinel(const std::string& options) {
    local_sentinel servers{{.replicas = 1, .automatic_failover = false}};
    return run_rounds<client, async_client>(servers, options);
}

void expect_each_write_once(const findings& found) {
    EXPECT_EQ(found.missing, 0U);
    EXPECT_EQ(found.doubled, 0U);
    for (const error& one : found.errors) ADD_FAILURE() << one.message();
}

TEST(failover_rounds, cluster_keeps_each_confirmed_write_once) {
    expect_each_write_once(run_in_cluster(with_confirmation));
}

TEST(failover_rounds, sentinel_service_keeps_each_confirmed_write_once) {
    expect_each_write_once(run_with_sentinel(with_confirmation));
}

TEST(failover_rounds, cluster_loses_writes_without_confirmation) {
    EXPECT_GT(run_in_cluster(without_confirmation).missing, 0U);
}

TEST(failover_rounds, sentinel_service_loses_writes_without_confirmation) {
    EXPECT_GT(run_with_sentinel(without_confirmation).missing, 0U);
}

}  // namespace
}  // namespace valkeyxx::testing::failover_rounds_test
