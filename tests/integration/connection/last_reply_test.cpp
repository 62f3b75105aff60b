// A server closes the connection after some errors. The client learns of that a moment after the error, and a command
// that it sent in between would be lost.
#include <gtest/gtest.h>

#include <chrono>
#include <future>
#include <optional>
#include <string>
#include <utility>

#include <boost/asio/io_context.hpp>
#include <boost/asio/use_future.hpp>

#include "integration/fixtures/clients/client_world.hpp"
#include "testing/protocol/resp_text.hpp"
#include "testing/scripted/fake_server.hpp"
#include "testing/servers/server.hpp"

#include <valkeyxx/asio.hpp>
#include <valkeyxx/testing/poll.hpp>
#include <valkeyxx/valkeyxx.hpp>

namespace valkeyxx::testing::last_reply_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;

constexpr auto unblocked =
    "UNBLOCKED force unblock from blocking operation, instance state changed (master -> replica?)";
constexpr auto too_long = "ERR Protocol error: invalid bulk length";

// Answers the first command with the error. It closes that connection as late as possible: when the next command
// arrives.
fake_server::connection_handler closing_late(std::string error) {
    return [error = std::move(error), refused = std::optional<int>{}](int connection,
                                                                      const fake_server::request& r) mutable -> answer {
        if (refused == connection) return answer::close();
        if (auto greeting = answer_greeting(r)) return *std::move(greeting);
        if (!refused) {
            refused = connection;
            return resp::error(error);
        }
        return is_command(r, "BLPOP") ? resp::array({resp::bulk("q"), resp::bulk("job")}) : resp::integer(1);
    };
}

TEST(last_reply, blocking_command_is_retried_on_a_new_connection) {
    fake_server server{closing_late(unblocked)};
    client c{with_usual_timers(config_to(server.port()))};
    const auto popped = c.try_execute(blpop({"q"}, 0ms));
    ASSERT_TRUE(popped) << popped.error().message();
    EXPECT_TRUE(popped->has_value());
}

TEST(last_reply, next_blocking_command_gets_a_new_connection) {
    fake_server server{closing_late(too_long)};
    async_client c{with_usual_timers(config_to(server.port()))};
    EXPECT_EQ(c.try_execute(blpop({"q"}, 0ms), boost::asio::use_future).get().error(), errc::server_error);
    const auto popped = c.try_execute(blpop({"q"}, 0ms), boost::asio::use_future).get();
    ASSERT_TRUE(popped) << popped.error().message();
    EXPECT_TRUE(popped->has_value());
}

TEST(last_reply, command_that_waits_for_the_connection_gets_a_new_one) {
    fake_server server{closing_late(too_long)};
    config settings = with_usual_timers(config_to(server.port()));
    settings.max_exclusive_connections = 1;
    settings.max_retries = 0;
    boost::asio::io_context loop{1};
    async_client c{loop, settings};
    auto first = c.try_execute(blpop({"q"}, 0ms), boost::asio::use_future);
    auto second = c.try_execute(blpop({"q"}, 0ms), boost::asio::use_future);
    while (second.wait_for(0s) != std::future_status::ready) loop.run_one();
    EXPECT_EQ(first.get().error(), errc::server_error);
    const auto popped = second.get();
    ASSERT_TRUE(popped) << popped.error().message();
    EXPECT_TRUE(popped->has_value());
}

TEST(last_reply, next_command_gets_a_new_shared_connection) {
    fake_server server{closing_late(too_long)};
    client c{with_usual_timers(config_to(server.port()))};
    EXPECT_EQ(c.try_execute(set("k", "v")).error(), errc::server_error);
    const auto count = c.try_execute(incr("n"));
    ASSERT_TRUE(count) << count.error().message();
    EXPECT_EQ(*count, 1);
}

TEST(last_reply, other_errors_keep_the_connection) {
    fake_server server{[](const fake_server::request& r) {
        return answer_greeting(r).value_or(resp::error("UNBLOCKED client unblocked via CLIENT UNBLOCK"));
    }};
    client c{with_usual_timers(config_to(server.port()))};
    for (int i = 0; i < 3; ++i) EXPECT_EQ(c.try_execute(blpop({"q"}, 0ms)).error(), errc::server_error);
    EXPECT_EQ(c.statistics().disconnects, 0U);
}

TEST(last_reply, command_after_a_value_above_the_limit_of_the_server_runs) {
    valkey_server server;
    server.wait();
    server.admin()({"CONFIG", "SET", "proto-max-bulk-len", "1mb"});
    client c{with_usual_timers(config_to(server.port()))};
    const std::string value(1'100'000, 'v');
    for (int i = 1; i <= 20; ++i) {
        EXPECT_FALSE(c.try_execute(append("k", value)));
        const auto count = c.try_execute(incr("n"));
        ASSERT_TRUE(count) << count.error().message();
        EXPECT_EQ(*count, i);
    }
}

TEST(last_reply, other_subscriptions_go_on_after_a_channel_above_the_limit_of_the_server) {
    valkey_server server;
    server.wait();
    server.admin()({"CONFIG", "SET", "proto-max-bulk-len", "1mb"});
    client c{with_usual_timers(config_to(server.port()))};
    subscriber news = c.subscriber();
    news.subscribe("news");
    news.ready().value();

    subscriber other = c.subscriber();
    other.subscribe(std::string(1'100'000, 'c'));
    const auto refused = other.ready(stretched(10s));
    ASSERT_FALSE(refused);
    EXPECT_EQ(refused.error(), errc::server_error) << refused.error().message().substr(0, 200);

    poll_until("a message", [&] {
        c.execute(publish("news", "again"));
        while (const auto m = news.try_next()) {
            if (m->what == message_kind::message) return true;
        }
        return false;
    });
}

}  // namespace
}  // namespace valkeyxx::testing::last_reply_test
