// A server that gets more commands than it can answer before their deadlines.
#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string>

#include "integration/fixtures/clients/either_client.hpp"
#include "integration/fixtures/faults/outage_world.hpp"
#include "support/features.hpp"

#include <valkeyxx/script.hpp>

namespace valkeyxx::testing::overload_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;

struct overload : ::testing::Test {
    /// So many calls take the server twice as long as their deadline.
    static constexpr int too_many = 200;
    /// The script counts processor time, of which a busy machine may give the server a twentieth.
    static constexpr auto patience = 120s;

    overload() {
        node.wait();
        settings.command_timeout = stretched(500ms);
    }
    void SetUp() override { SKIP_WITHOUT("os.clock in scripts"); }

    /// Takes the server 5 ms, and returns how many calls it has run.
    command<std::int64_t> call() const { return work.call<std::int64_t>({"runs"}, stretched(5ms).count()); }
    /// Connects, and leaves the script at the server.
    void warm_up(async_client& client) const {
        execute(client, call().within(stretched(10s)));
        node.admin()({"SET", "runs", "0"});
    }
    void top_up(async_client& client, started_calls& calls) const {
        for (int open = calls.open(); open < too_many; ++open) calls.start(client, call());
    }
    std::int64_t runs() const { return std::stoll(node.admin()({"GET", "runs"})); }

    static std::ptrdiff_t not_run(const started_calls& calls) {
        const auto errors = calls.errors();
        return std::count_if(errors.begin(), errors.end(), [](const error& e) { return e.executed() == executed::no; });
    }

    valkey_server node;
    config settings = with_long_limits(with_usual_timers(config_to(node.port())));
    script work{
        "local till = os.clock() + ARGV[1] / 1000 while os.clock() < till do end return redis.call('INCR', KEYS[1])"};
};

TEST_F(overload, limits_the_commands_in_flight_and_fails_the_others_without_running_them) {
    async_client client{settings};
    warm_up(client);
    started_calls calls;
    poll_until(
        "the node to be slow",
        [&] {
            const node_stats seen = seen_of(client, node);
            // The server has to work all of these off, so a slower one must not get more of them.
            if (seen.in_flight < std::size_t{3} * too_many) top_up(client, calls);
            return seen.state == node_state::slow && seen.in_flight_limit > 0;
        },
        patience);
    // Without a limit, the server would now work only for callers that have given up.
    const std::size_t answered = calls.values().size();
    poll_until(
        "replies in time and early failures under the same load",
        [&] {
            top_up(client, calls);
            return calls.values().size() >= answered + too_many / 2 && not_run(calls) > 0;
        },
        patience);
    EXPECT_GT(seen_of(client, node).latency, 0us);
    calls.wait();

    const auto values = calls.values();
    const auto errors = calls.errors();
    EXPECT_TRUE(std::is_sorted(values.begin(), values.end()));
    for (const error& e : errors) ASSERT_EQ(e.which(), errc::timed_out) << e.message();
    poll_until("the node to be healthy under a light load", [&] {
        execute(client, llen("list"));
        const node_stats seen = seen_of(client, node);
        return seen.state == node_state::healthy && seen.in_flight_limit == 0;
    });
    EXPECT_LE(runs(), std::ssize(values) + std::ssize(errors) - not_run(calls));
}

}  // namespace
}  // namespace valkeyxx::testing::overload_test
