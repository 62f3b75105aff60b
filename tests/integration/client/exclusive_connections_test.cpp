// Exclusive connections are kept while they are used, and their limit does not go unnoticed.
#include <gtest/gtest.h>

#include <atomic>
#include <chrono>
#include <future>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <boost/asio/use_future.hpp>

#include "integration/fixtures/clients/client_world.hpp"
#include "integration/fixtures/servers/one_server.hpp"
#include "support/server_report.hpp"

#include <valkeyxx/asio.hpp>
#include <valkeyxx/log.hpp>

namespace valkeyxx::testing::exclusive_connections_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;
namespace asio = boost::asio;

struct exclusive_connections : ::testing::Test {
    exclusive_connections() {
        server().admin()({"FLUSHALL"});
        wait_for_blocked(server(), 0);
    }

    // So many calls block at the same time, and end.
    static void use_at_once(async_client& c, int count) {
        std::vector<std::future<std::optional<popped_element>>> all(static_cast<std::size_t>(count));
        for (auto& each : all) each = c.execute(blpop({"q"}, 0s), asio::use_future);
        wait_for_blocked(server(), count);
        for (int i = 0; i < count; ++i) server().admin()({"RPUSH", "q", "x"});
        for (auto& each : all) EXPECT_TRUE(each.get());
    }

    config settings = config_to(server().port());
};

TEST_F(exclusive_connections, are_used_again_however_many_were_idle) {
    async_client c{settings};
    for (int round = 0; round < 3; ++round) use_at_once(c, 32);
    EXPECT_EQ(c.statistics().connects, 32U);
}

TEST_F(exclusive_connections, are_closed_when_fewer_have_sufficed_for_long) {
    settings.exclusive_idle_timeout = 300ms;
    settings.client_name = "shrinking";
    async_client c{settings};
    use_at_once(c, 10);
    poll_until("one connection to be left", [&] {
        use_at_once(c, 1);
        return clients_with(server(), " name=shrinking ").size() == 1;
    });
    poll_until("none to be left", [] { return clients_with(server(), " name=shrinking ").empty(); });
    EXPECT_EQ(c.statistics().disconnects, 0U);
}

TEST_F(exclusive_connections, limit_is_named_in_the_log_and_in_the_error) {
    auto logged = std::make_shared<std::atomic<bool>>(false);
    settings.watcher = std::make_shared<log_observer>([logged](const log_record& r) {
        const std::string line = to_logfmt(r);
        if (line.find("exclusive_connections_full") != std::string::npos) *logged = true;
    });
    settings.max_exclusive_connections = 1;
    client c{settings};
    session holder = c.new_session();
    holder.execute(get("k"));
    EXPECT_FALSE(*logged);
    const auto late = c.try_execute(blpop({"q"}, 0s).within(50ms));
    ASSERT_FALSE(late);
    EXPECT_EQ(late.error(), errc::timed_out);
    EXPECT_EQ(late.error().executed(), executed::no);
    EXPECT_NE(late.error().text().find("max_exclusive_connections"), std::string::npos) << late.error();
    EXPECT_TRUE(*logged);
}

TEST_F(exclusive_connections, are_passed_on_by_calls_that_block_without_limit) {
    settings.max_exclusive_connections = 1;
    settings.blocking_check_interval = 50ms;
    async_client c{settings};
    auto first = c.execute(blpop({"first"}, 0s), asio::use_future);
    auto second = c.execute(blpop({"second"}, 0s), asio::use_future);
    server().admin()({"RPUSH", "second", "x"});
    EXPECT_TRUE(second.get());
    server().admin()({"RPUSH", "first", "x"});
    EXPECT_TRUE(first.get());
}

}  // namespace
}  // namespace valkeyxx::testing::exclusive_connections_test
