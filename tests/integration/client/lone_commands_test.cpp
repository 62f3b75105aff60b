// Single asynchronous commands are sent without the state of a request. Here they need it after all, or end in unusual
// ways.
#include <gtest/gtest.h>

#include <atomic>
#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <boost/asio/use_future.hpp>

#include "integration/fixtures/clients/client_world.hpp"
#include "integration/fixtures/fakes/fake_node.hpp"
#include "testing/protocol/resp_text.hpp"

#include <valkeyxx/asio.hpp>
#include <valkeyxx/testing/poll.hpp>
#include <valkeyxx/valkeyxx.hpp>

namespace valkeyxx::testing::lone_commands_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;
namespace asio = boost::asio;

/// Answers GET with the key, and some keys in their own ways.
class lone_commands : public ::testing::Test {
  protected:
    static answer respond(const fake_node::request& r) {
        const std::string key = r.size() > 1 ? r[1] : std::string{};
        if (key == "wrong") return resp::error("WRONGTYPE not a string");
        if (key == "late") return answer{resp::bulk(key)}.after(stretched(2s));
        if (key == "end") return answer::close();
        return resp::bulk(key);
    }

    /// The connection is ready when this returns, so the next command needs no request.
    std::unique_ptr<async_cluster> connected(std::chrono::milliseconds limit = 5s) {
        config c = with_usual_timers(config_to(static_cast<std::uint16_t>(node_.port())));
        c.command_timeout = stretched(limit);
        c.watcher = seen_;
        auto client = std::make_unique<async_cluster>(c);
        poll_until("a connection", [&] {
            const auto first = client->try_execute(get("first"), asio::use_future).get();
            return first && *first == "first";
        });
        return client;
    }

    fake_node node_{respond};
    std::shared_ptr<metrics> seen_;
};

TEST_F(lone_commands, time_out_and_their_late_reply_is_discarded) {
    const auto client = connected(300ms);
    const stopwatch waited;
    const auto late = client->try_execute(get("late"), asio::use_future).get();
    EXPECT_GE(waited.elapsed(), stretched(300ms));
    ASSERT_FALSE(late);
    EXPECT_EQ(late.error(), errc::timed_out);
    EXPECT_EQ(late.error().command(), "GET");
    EXPECT_EQ(late.error().attempts(), 1);
    poll_until("the late reply to pass", [&] {
        const auto next = client->try_execute(get("next"), asio::use_future).get();
        EXPECT_EQ(next ? next->value_or("null") : "next", "next");
        return next.has_value();
    });
}

TEST_F(lone_commands, fail_with_the_error_of_the_server) {
    const auto client = connected();
    auto before = client->execute(get("before"), asio::use_future);
    auto wrong = client->try_execute(get("wrong"), asio::use_future);
    auto after = client->execute(get("after"), asio::use_future);
    EXPECT_EQ(before.get(), "before");
    EXPECT_EQ(after.get(), "after");
    const auto outcome = wrong.get();
    ASSERT_FALSE(outcome);
    EXPECT_EQ(outcome.error().server_code(), "WRONGTYPE");
    EXPECT_EQ(outcome.error().attempts(), 1);
}

TEST_F(lone_commands, name_command_and_node_if_the_reply_has_the_wrong_type) {
    const auto client = connected();
    const auto outcome = client->try_execute(get("text").as<std::int64_t>(), asio::use_future).get();
    ASSERT_FALSE(outcome);
    EXPECT_EQ(outcome.error(), errc::unexpected_reply);
    EXPECT_EQ(outcome.error().command(), "GET");
    EXPECT_EQ(outcome.error().node(), "127.0.0.1:" + std::to_string(node_.port()));
    EXPECT_EQ(outcome.error().executed(), executed::yes);
}

TEST_F(lone_commands, are_sent_again_if_the_connection_ends) {
    const auto client = connected(3s);
    // The server ends each connection on which it gets this. The commands around it are reads, too.
    auto end = client->try_execute(get("end"), asio::use_future);
    auto other = client->try_execute(get("other"), asio::use_future);
    EXPECT_FALSE(end.get());
    static_cast<void>(other.get());  // it may be lost as often
    EXPECT_GT(node_.count("GET"), 3);
    poll_until("the client to connect again",
               [&] { return client->try_execute(get("again"), asio::use_future).get().has_value(); });
}

TEST_F(lone_commands, end_once_each_if_a_callback_closes_the_client) {
    constexpr int many = 500;
    const auto client = connected();
    std::vector<std::atomic<int>> ends(many);
    std::atomic<int> ended = 0;
    for (int i = 0; i < many; ++i) {
        const std::string key = "key:" + std::to_string(i);
        client->execute(get(key), [&, i, key](const result<std::optional<std::string>>& r) {
            EXPECT_TRUE(r ? *r == key : r.error() == errc::client_closed) << key;
            ++ends[static_cast<std::size_t>(i)];
            ++ended;
            if (i == 10) client->close();
        });
    }
    poll_until("all callbacks", [&] { return ended == many; });
    for (const auto& times : ends) EXPECT_EQ(times, 1);
}

TEST_F(lone_commands, are_counted_by_metrics) {
    seen_ = std::make_shared<metrics>();
    const auto client = connected();
    for (int i = 0; i < 20; ++i) client->execute(get("key"), asio::use_future).get();
    EXPECT_FALSE(client->try_execute(get("wrong"), asio::use_future).get());
    const std::string text = seen_->prometheus_text();
    const std::string of_node = "{node=\"127.0.0.1:" + std::to_string(node_.port()) + "\",class=\"read\"} 22\n";
    EXPECT_NE(text.find("valkeyxx_commands_total" + of_node), std::string::npos) << text;
}

}  // namespace
}  // namespace valkeyxx::testing::lone_commands_test
