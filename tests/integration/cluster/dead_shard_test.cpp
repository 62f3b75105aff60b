// Threads that share a synchronous client, while a shard is down for longer than their timeout.
#include <gtest/gtest.h>

#include <atomic>
#include <chrono>
#include <stop_token>
#include <string>
#include <thread>
#include <vector>

#include <valkeyxx/testing.hpp>
#include <valkeyxx/valkeyxx.hpp>

namespace valkeyxx::testing::dead_shard_test {
namespace {

using namespace std::chrono_literals;

TEST(dead_shard, fails_the_calls_of_further_threads_unsent_and_is_used_again_when_it_returns) {
    local_cluster servers{{.shards = 3, .replicas = 0, .arguments = {"--cluster-require-full-coverage", "no"}}};
    valkeyxx::cluster c{servers.url("command_timeout=1s")};
    ASSERT_NE(servers.primary_of("a"), servers.primary_of("b"));
    c.execute(commands::set("b", "1"));
    const endpoint victim = servers.hang_primary("a");

    std::atomic<int> unsent = 0;
    std::atomic<int> served = 0;
    std::vector<std::jthread> pool(4);
    for (std::jthread& each : pool) {
        each = std::jthread{[&](const std::stop_token& stop) {
            // The pause is part of the load.
            for (; !stop.stop_requested(); std::this_thread::sleep_for(5ms)) {
                const auto done = c.try_execute(commands::get("a"));
                served += done.has_value() ? 1 : 0;
                if (done || !done.error().text().contains("another thread waits for it")) continue;
                EXPECT_FALSE(done.error().may_have_run());
                unsent += c.try_execute(commands::get("b")).has_value() ? 1 : 0;
            }
        }};
    }
    poll_until("calls to fail at once, while the other shard serves", [&] { return unsent >= 100; });
    servers.revive(victim);
    poll_until("the shard to serve again", [&] { return served >= 100; });
}

}  // namespace
}  // namespace valkeyxx::testing::dead_shard_test
