// More messages at once than a subscriber's queue holds. The scenarios test how fast it has to take them.
#include <gtest/gtest.h>

#include <future>
#include <optional>
#include <string>
#include <thread>

#include "integration/fixtures/clients/client_world.hpp"
#include "support/features.hpp"
#include "support/sanitizer.hpp"
#include "support/world.hpp"
#include "testing/servers/cluster.hpp"

#include <valkeyxx/asio.hpp>
#include <valkeyxx/testing/poll.hpp>
#include <valkeyxx/valkeyxx.hpp>

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/asio/use_future.hpp>

namespace valkeyxx::testing::pubsub_burst_test {
namespace {

using namespace std::chrono_literals;
using namespace valkeyxx::commands;
namespace asio = boost::asio;

struct servers {
    valkey_cluster nodes{{.shards = 2, .replicas = 0, .node_timeout = stretched(5s)}};
    valkey_server one;
    void wait() {
        one.wait();
        nodes.wait();
    }
};
const auto registered = use_world<servers>();

constexpr int burst = sanitized ? 20'000 : 100'000;
constexpr subscriber_options small{.max_messages = 2'000, .when_full = overflow::wait, .events = false};

config settings() {
    config c{.seeds = {{"127.0.0.1", world<servers>().one.port()}}};
    c.command_timeout = stretched(20s);
    return c;
}

void send_burst() {
    client sending{settings()};
    pipeline batch;
    for (int i = 0; i < 1000; ++i) batch.add(publish("burst", "abc"));
    for (int i = 0; i < burst / 1000; ++i) sending.execute(batch).throw_first_error();
}

asio::awaitable<int> take_all(async_subscriber& feed) {
    int taken = 0;
    while (taken < burst) {
        const message m = co_await feed.next(asio::use_awaitable);
        if (m.is_message()) ++taken;
    }
    co_return taken;
}

TEST(a_burst, is_taken_whole_by_a_coroutine) {
    asio::io_context loop;
    async_client listening{loop, settings()};
    auto feed = listening.subscriber(small);
    feed.subscribe("burst");
    auto ready = feed.ready(asio::use_future);
    while (ready.wait_for(0s) != std::future_status::ready) loop.run_one();
    auto taken = asio::co_spawn(loop, take_all(feed), asio::use_future);
    std::thread sender{send_burst};
    const auto over = [&] { return taken.wait_for(0s) == std::future_status::ready || feed.statistics().dropped != 0; };
    while (!over()) {
        if (loop.run_one_for(stretched(20s)) == 0) break;
    }
    sender.join();
    EXPECT_EQ(taken.wait_for(0s), std::future_status::ready);
    EXPECT_EQ(feed.statistics().dropped, 0U);
}

// The same words, published once to the old shard and once to the new one, are two messages.
TEST(a_channel_of_a_shard, hears_what_is_said_again_after_its_slot_has_moved) {
    SKIP_WITHOUT("sharded Pub/Sub");
    valkey_cluster& nodes = world<servers>().nodes;
    cluster c{with_usual_timers(config_for(nodes))};
    auto feed = c.subscriber();
    const std::string channel = "moving";
    const auto slot = key_slot(channel);
    feed.ssubscribe(channel);
    ASSERT_TRUE(feed.ready());
    const auto next = [&](message_kind what) {
        for (;;) {
            const auto m = feed.next(stretched(10s));
            if (!m) return std::string{"nothing"};
            if (m->what == what) return m->payload;
        }
    };
    auto& from = nodes.node_serving(slot);
    for (int i = 0; i < 4; ++i) {
        const std::string said = std::to_string(i / 2);
        c.execute(spublish(channel, said));
        EXPECT_EQ(next(message_kind::message), said) << i;
        nodes.move_slot(slot, i % 2 == 0 ? other_primary(nodes, slot) : from);
        next(message_kind::gap);
    }
}

}  // namespace
}  // namespace valkeyxx::testing::pubsub_burst_test
