// disconnect(): every connection is dropped, and what was under way ends as after any loss.
#include <gtest/gtest.h>

#include <future>
#include <memory>
#include <string>

#include <boost/asio/use_future.hpp>

#include "integration/fixtures/clients/client_world.hpp"
#include "integration/fixtures/clients/either_client.hpp"
#include "integration/fixtures/clients/sent_calls.hpp"
#include "support/server_report.hpp"
#include "support/thrown.hpp"
#include "support/world.hpp"
#include "testing/servers/server.hpp"

#include <valkeyxx/asio.hpp>

namespace valkeyxx::testing::disconnect_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;
namespace asio = boost::asio;

struct servers {
    valkey_server one;
    valkey_cluster nodes{{.shards = 2, .replicas = 1, .node_timeout = stretched(5s)}};
    void wait() {
        one.wait();
        nodes.wait();
    }
};
const auto registered = use_world<servers>();

config to_one() {
    return config_to(world<servers>().one.port());
}

template <class Client>
class disconnecting : public ::testing::Test {
  protected:
    std::int64_t id() { return execute(c_, raw<std::int64_t>("CLIENT", "ID")); }

    std::shared_ptr<recorder> seen_ = std::make_shared<recorder>();
    Client c_{[this] {
        config settings = to_one();
        settings.watcher = seen_;
        return settings;
    }()};
};
using clients = ::testing::Types<client, async_client>;
TYPED_TEST_SUITE(disconnecting, clients);

TYPED_TEST(disconnecting, makes_the_next_command_connect_anew) {
    this->c_.disconnect();  // nothing yet
    const auto first = this->id();
    EXPECT_EQ(this->id(), first);
    this->c_.disconnect();
    EXPECT_NE(this->id(), first);
    ASSERT_EQ(this->seen_->losses().size(), 1U);
    EXPECT_EQ(this->seen_->losses()[0], errc::client_closed) << "which is neither counted nor logged as a loss";
    EXPECT_EQ(this->seen_->losses()[0].text(), "dropped by disconnect()");
    this->c_.disconnect();
    this->c_.disconnect();
    execute(this->c_, set("k", "v"));
}

TEST(disconnect, ends_commands_under_way_as_any_loss_does) {
    auto& server = world<servers>().one;
    server.admin()({"SET", "k", "v"});
    async_client c{with_usual_timers(to_one())};
    c.execute(ping(), asio::use_future).get();
    server.pause();
    auto safe = c.execute(get("k"), asio::use_future);
    auto unsafe = c.try_execute(incr("n"), asio::use_future);
    wait_until_sent(c, 2);
    c.disconnect();
    const auto failed = unsafe.get();
    ASSERT_FALSE(failed);
    EXPECT_EQ(failed.error(), errc::connection_lost);
    EXPECT_TRUE(failed.error().may_have_run());
    server.resume();
    EXPECT_EQ(safe.get(), "v");
}

TEST(disconnect, wakes_threads_that_wait) {
    client c{to_one()};
    auto waiting = std::async(std::launch::async, [&] { return c.try_execute(blpop("empty", 60s)); });
    wait_for_blocked(world<servers>().one, 1);
    c.disconnect();
    const auto reply = waiting.get();
    ASSERT_FALSE(reply);
    EXPECT_EQ(reply.error(), errc::connection_lost);
}

TEST(disconnect, ends_sessions_and_makes_a_gap_for_subscribers) {
    client c{to_one()};
    session own = c.new_session();
    own.execute(raw("WATCH", "k"));
    subscriber feed = c.subscriber();
    feed.subscribe("news");
    feed.ready(stretched(5s)).value();
    c.disconnect();
    EXPECT_EQ(thrown_by([&] { return own.execute(get("k")); }), errc::connection_lost);
    bool began = false;
    for (auto m = feed.next(); m.what != message_kind::gap; m = feed.next()) {
        began = began || m.what == message_kind::gap_began;
    }
    EXPECT_TRUE(began);
    c.execute(publish("news", "x"));
    EXPECT_EQ(feed.next().payload, "x");
}

TEST(disconnect, drops_the_connections_to_all_nodes_and_blames_none) {
    auto& nodes = world<servers>().nodes;
    cluster c{config_for(nodes)};
    c.execute(dbsize());
    for (int i = 0; i < 10; ++i) {
        c.disconnect();
        for (const node_stats& n : c.node_statistics()) {
            EXPECT_EQ(n.connections, 0U);
            EXPECT_FALSE(n.suspected);
        }
        c.execute(dbsize());
    }
}

}  // namespace
}  // namespace valkeyxx::testing::disconnect_test
