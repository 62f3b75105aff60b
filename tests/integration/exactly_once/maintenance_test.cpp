// A rolling restart of all servers under load, in which each primary is handed over first, loses no write. It runs only
// in `make maintenance`: on a machine that is too busy, replicas lag, and then sentinels do lose writes.
#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <iostream>
#include <string>

#include "integration/exactly_once/write_audit.hpp"
#include "support/environment.hpp"
#include "testing/servers/cluster.hpp"
#include "testing/servers/sentinel_set.hpp"

#include <valkeyxx/testing/poll.hpp>
#include <valkeyxx/valkeyxx.hpp>

namespace valkeyxx::testing::maintenance_test {
namespace {

using namespace std::chrono_literals;
using namespace mixed_writes;

constexpr std::size_t callers = 16;

// The parameter: with `repeat=exactly_once`; otherwise with the default options.
struct maintenance : ::testing::TestWithParam<bool> {
    void SetUp() override {
        if (rounds == 0) GTEST_SKIP() << "needs VALKEYXX_MAINTENANCE_ROUNDS, which `make maintenance` sets";
    }

    static std::string options() { return GetParam() ? "?repeat=exactly_once" : ""; }

    template <class Load>
    void expect_each_write_once(Load& work, client& reader) const {
        const auto& all = work.finish();
        const findings found = audit(reader, all);
        const auto longest = std::ranges::max_element(all, {}, &caller::longest_call)->longest_call();
        std::cout << rounds << " failovers: " << found.acknowledged << " writes acknowledged, " << found.missing
                  << " lost, " << found.doubled << " doubled, " << found.failed << " failed; longest wait "
                  << longest / 1ms << " ms\n";
        for (const error& one : found.errors) std::cout << "  " << one.message() << '\n';
        EXPECT_EQ(found.missing, 0U);
        EXPECT_EQ(found.doubled, 0U);
        EXPECT_TRUE(found.failed == 0 || !GetParam());
    }

    int rounds = static_cast<int>(number_from_environment("VALKEYXX_MAINTENANCE_ROUNDS", 0));
};

INSTANTIATE_TEST_SUITE_P(planned, maintenance, ::testing::Bool(),
                         [](const auto& run) { return run.param ? "exactly_once" : "default_options"; });

TEST_P(maintenance, of_a_cluster_loses_no_write) {
    valkey_cluster servers{{.node_timeout = 2s}};
    servers.wait();
    load<cluster, async_cluster> work{servers.url() + options(), callers};
    work.await_calls_of_each(10);
    for (int round = 0; round < rounds; ++round) {
        const int shard = round % servers.shards();
        valkey_server& old = servers.primary(shard);
        servers.wait_replicated();
        servers.failover(shard);
        servers.wait();
        // With these calls, a node's next turn comes after more than twice the node timeout, as voters demand.
        work.await_calls_of_each(40);
        old.restart();
        servers.wait();
    }
    cluster reader{servers.url()};
    expect_each_write_once(work, reader);
}

TEST_P(maintenance, of_a_sentinel_service_loses_no_write) {
    sentinel_set servers{{.replicas = 1, .down_after = 10s}};
    servers.wait();
    load<client, async_client> work{servers.url() + options(), callers};
    work.await_calls_of_each(10);
    for (int round = 0; round < rounds; ++round) {
        valkey_server& old = servers.primary();
        const auto written = old.replication().offset;
        poll_until("the replica to catch up", [&] { return servers.replica().replication().offset >= written; });
        servers.begin_failover(round % servers.sentinels());
        servers.wait_replaced(old);
        work.await_calls_of_each(10);
        old.restart();
        servers.wait();
    }
    client reader{servers.url()};
    expect_each_write_once(work, reader);
}

}  // namespace
}  // namespace valkeyxx::testing::maintenance_test
