// Reads from replicas in the statistics and the metrics, joined over clients.
#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "base/read_counts.hpp"
#include "integration/fixtures/clients/either_client.hpp"
#include "integration/fixtures/clients/observability_world.hpp"
#include "integration/fixtures/faults/outage_world.hpp"
#include "support/stalled_replica.hpp"

namespace valkeyxx::testing::observed_reads_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;

struct observed_reads : ::testing::Test {
    observed_reads() {
        primary.wait();
        replica.wait();
        poll_until("the link", [&] {
            return replica.admin()({"INFO", "replication"}).find("link_status:up") != std::string::npos;
        });
        settings.replicas = {{replica.host(), replica.port()}};
        settings.reads = read_from::prefer_replica;
        settings.watcher = counts;
    }

    [[nodiscard]] exposition_parser page() const { return exposition_parser{counts->prometheus_text()}; }

    valkey_server primary;
    valkey_server replica{{.extra = {"--replicaof", primary.host(), std::to_string(primary.port())}}};
    std::shared_ptr<metrics> counts = std::make_shared<metrics>();
    config settings = with_long_limits(with_usual_timers(config_to(primary.port())));
};

TEST_F(observed_reads, add_up_over_clients_and_stay_when_a_client_is_gone) {
    std::optional<async_client> first{settings};
    async_client second{settings};
    std::uint64_t each = 0;
    poll_until("reads from the replica", [&] {
        for (int i = 0; i < 20; ++i, ++each) {
            execute(*first, get("key:" + std::to_string(i)));
            execute(second, get("key:" + std::to_string(i)));
        }
        return first->statistics().reads.replica > 0 && second.statistics().reads.replica > 0;
    });
    const read_stats own = first->statistics().reads;
    EXPECT_EQ(seen_of(*first, replica).reads, own.replica);
    EXPECT_EQ(seen_of(*first, primary).reads, each - own.replica);

    const auto expect_all = [&](const exposition_parser& now) {
        EXPECT_EQ(now.count("valkeyxx_reads_total"), base::read_counts.size());
        EXPECT_EQ(now.sum("valkeyxx_reads_total"), static_cast<double>(2 * each));
        EXPECT_EQ(now.sum("valkeyxx_reads_total", {{"role", "replica"}}),
                  static_cast<double>(own.replica + second.statistics().reads.replica));
    };
    expect_all(page());
    first.reset();
    poll_until("the end of the client", [&] { return page().sum("valkeyxx_clients") == 1; });
    expect_all(page());
}

TEST_F(observed_reads, show_the_lag_of_a_stalled_replica_and_why_the_primary_answers) {
    settings.read_own_writes = true;
    async_client client{settings};
    const auto read_until = [&](const std::string& what, auto holds) {
        poll_until(what, [&] {
            execute(client, get("key"));
            return holds(page());
        });
    };
    const exposition_parser::label_set of_replica{{"node", replica.address()}};
    read_until("a read from the replica", [&](const exposition_parser& now) {
        return now.sum("valkeyxx_reads_total", {{"role", "replica"}, {"kind", "preference"}}) > 0 &&
               now.count("valkeyxx_replica_lag_seconds", of_replica) == 1;
    });
    EXPECT_EQ(page().count("valkeyxx_replica_lag_seconds"), 1U) << "a primary has no lag";
    EXPECT_EQ(page().count("valkeyxx_node_read_share"), 2U);
    EXPECT_EQ(page().sum("valkeyxx_node_read_share", {{"node", primary.address()}}), 1);

    stalled_replica stalled{replica};
    const auto from = std::chrono::steady_clock::now();
    execute(client, set("key", "new"));
    read_until("the lag", [&](const exposition_parser& now) {
        return now.sum("valkeyxx_replica_lag_seconds", of_replica) >= 0.2;
    });
    const double lag = page().sum("valkeyxx_replica_lag_seconds", of_replica);
    EXPECT_LE(lag, std::chrono::duration<double>{std::chrono::steady_clock::now() - from}.count());
    EXPECT_GT(page().sum("valkeyxx_reads_total", {{"role", "primary"}, {"kind", "own_write"}}), 0);

    stalled.resume();
    read_until("the end of the lag",
               [&](const exposition_parser& now) { return now.sum("valkeyxx_replica_lag_seconds", of_replica) < 0.2; });
}

}  // namespace
}  // namespace valkeyxx::testing::observed_reads_test
