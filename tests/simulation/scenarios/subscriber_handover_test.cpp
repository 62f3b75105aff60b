// A client that only subscribes follows a planned failover in a cluster.
#include "scenarios/support/scenario.hpp"

namespace valkeyxx::scenarios::subscriber_handover_test {
namespace {

struct subscriber_handover {
    // From the takeover until the successor has the subscription.
    virtual_time time_to_follow(const std::string& options, virtual_time idle) {
        async_cluster c{servers.settings(options)};
        async_subscriber feed = c.subscriber();
        feed.subscribe_keyspace("__keyspace@0__:*");
        pass(idle);
        server& successor = servers.replica(1);
        successor.forget_commands();
        const auto began = now();
        successor.take_over();
        pass_until("the subscription", [&] { return successor.count_of("PSUBSCRIBE") != 0; });
        return successor.times_of("PSUBSCRIBE").front() - began;
    }

    deployment servers{three_shards};
};

// The former primary hears of the takeover within 100 ms.
SCENARIO_FOR(subscriber_handover, takes_a_second, int idle_ms, 1000, 1250, 1500, 1750, 1950, 8000, 20'000) {
    EXPECT_LE(time_to_follow("", std::chrono::milliseconds{idle_ms}), 1150ms);
}

SCENARIO(subscriber_handover, waits_for_the_next_check_in_resp2) {
    EXPECT_LE(time_to_follow("protocol=2", 1s), 7700ms);
}

SCENARIO(subscriber_handover, costs_one_command_a_second_at_each_primary) {
    async_cluster c{servers.settings()};
    async_subscriber feed = c.subscriber();
    feed.subscribe_keyspace("__keyspace@0__:*");
    pass(10s);
    for (server& each : servers.all()) each.forget_commands();
    pass(60s);
    // The connections for refreshes have their handshakes and rare PINGs, too.
    EXPECT_LE(servers.count_of("HELLO") + servers.count_of("PING"), 3 * 60 + 30);
    EXPECT_LE(servers.count_of("CLUSTER SLOTS"), 60 / 5);
}

}  // namespace
}  // namespace valkeyxx::scenarios::subscriber_handover_test
