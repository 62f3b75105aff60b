// Replies above the client's own limits cost their command, and nothing else of the connection. Pushes cost no command.
#include <gtest/gtest.h>

#include <chrono>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "integration/fixtures/servers/one_server.hpp"
#include "testing/protocol/resp_text.hpp"
#include "testing/scripted/fake_server.hpp"

#include <valkeyxx/commands.hpp>
#include <valkeyxx/testing/poll.hpp>
#include <valkeyxx/valkeyxx.hpp>

namespace valkeyxx::testing::reply_limit_test {
namespace {

using namespace commands;

struct reply_limit : ::testing::TestWithParam<int> {
    client c{"valkey://" + server().address() +
             "?max_reply_bytes=65536&max_reply_values=1024&protocol=" + std::to_string(GetParam())};
};

TEST_P(reply_limit, ends_the_command_and_leaves_the_others_of_its_connection) {
    c.execute(set("large", std::string(3'000'000, 'x')));
    c.execute(set("most", std::string(65'000, 'x')));
    c.execute(del("hash", "list"));
    c.execute(hset("hash", {{"a", "1"}, {"b", std::string(100'000, 'y')}, {"c", "3"}}));
    std::vector<std::string> many(2000, "v");
    c.execute(rpush("list", many));

    pipeline batch;
    const auto before = batch.add(incr("n"));
    const auto large = batch.add(get("large"));
    const auto hash = batch.add(hgetall("hash"));
    const auto list = batch.add(lrange("list", 0, -1));
    const auto most = batch.add(get("most"));
    const auto after = batch.add(incr("n"));
    const auto done = c.execute(batch);
    EXPECT_EQ(done[after].value(), done[before].value() + 1);
    EXPECT_EQ(done[most].value()->size(), 65'000U);
    const auto refused = [](const auto& r, const std::string& why) {
        ASSERT_FALSE(r.has_value());
        EXPECT_EQ(r.error().which(), errc::protocol_error);
        EXPECT_NE(r.error().text().find("max_reply_bytes"), std::string::npos) << r.error().text();
        EXPECT_NE(r.error().text().find(why), std::string::npos) << r.error().text();
    };
    refused(done[large], "3000000 bytes");
    refused(done[hash], "100000 bytes");
    refused(done[list], "2001 values");
    refused(c.try_execute("MGET", "large", std::string(300'000, 'k')), "3000000 bytes");  // a command that is lent
    EXPECT_EQ(c.statistics().connects, 1U);
    EXPECT_EQ(c.statistics().disconnects, 0U);
}

TEST_P(reply_limit, holds_for_lines_too) {
    const auto refused = c.try_execute("EVAL", "return redis.status_reply(string.rep('x', 3000000))", "0");
    ASSERT_FALSE(refused);
    EXPECT_EQ(refused.error().which(), errc::protocol_error);
    EXPECT_NE(refused.error().text().find("max_reply_bytes"), std::string::npos) << refused.error().text();
    EXPECT_EQ(c.execute(ping()), "PONG");
    EXPECT_EQ(c.statistics().disconnects, 0U);
}

// A connection waits for the reply to its first EXEC before it sends anything else.
TEST_P(reply_limit, ends_the_first_transaction_like_any_other) {
    c.execute(set("large", std::string(3'000'000, 'x')));
    transaction t;
    t.add(get("large"));
    for (int i = 0; i < 2; ++i) {
        const auto refused = c.try_execute(t);
        ASSERT_FALSE(refused.has_value());
        EXPECT_EQ(refused.error().which(), errc::protocol_error);
        EXPECT_EQ(c.execute(ping()), "PONG");
    }
    EXPECT_EQ(c.statistics().disconnects, 0U);
}

TEST(reply_above_the_limits, to_a_cached_read_leaves_the_connection) {
    config settings{.seeds = {{"127.0.0.1", server().port()}}};
    settings.max_reply_bytes = 65'536;
    settings.cache.enabled = true;
    client c{settings};
    c.execute(set("k", std::string(3'000'000, 'x')));
    const auto read = get("k").cached(std::chrono::minutes{1});
    for (int i = 0; i < 2; ++i) {
        const auto refused = c.try_execute(read);
        ASSERT_FALSE(refused);
        EXPECT_EQ(refused.error().which(), errc::protocol_error);
    }
    c.execute(set("k", "short"));
    EXPECT_EQ(c.execute(read), "short");
    EXPECT_EQ(c.statistics().disconnects, 0U);
}

// Scripts can return them, and some errors repeat a key.
TEST(long_lines, are_replies_like_others) {
    client c{"valkey://" + server().address()};
    const std::string text(300'000, 'x');
    const auto status = c.try_execute("EVAL", "return redis.status_reply(string.rep('x', 300000))", "0");
    ASSERT_TRUE(status) << status.error().text();
    EXPECT_EQ(status->text(), text);
    const auto refused = c.try_execute("XREADGROUP", "GROUP", "g", "c", "STREAMS", text, ">");
    ASSERT_FALSE(refused);
    EXPECT_EQ(refused.error().which(), errc::server_error);
    EXPECT_EQ(refused.error().server_code(), "NOGROUP");
    EXPECT_EQ(c.statistics().disconnects, 0U);
}

config with_low_limits(const fake_server& peer) {
    config c{.seeds = {{peer.host(), peer.port()}}};
    c.max_reply_bytes = 65'536;
    return c;
}

// As a server sends it when a key of that length has changed.
std::string long_invalidation() {
    return resp::push({resp::bulk("invalidate"), resp::array({resp::bulk(std::string(200'000, 'k'))})});
}

TEST(push_above_the_limits, is_not_taken_for_a_reply) {
    const fake_server peer{fake_server::handler{[](const fake_server::request& r) -> answer {
        if (auto greeting = answer_greeting(r)) return *std::move(greeting);
        return long_invalidation() + resp::bulk(r.at(1));
    }}};
    config settings = with_low_limits(peer);
    settings.cache.enabled = true;
    client c{settings};
    EXPECT_EQ(c.execute(get("single")), "single");
    pipeline batch;
    const auto first = batch.add(get("first"));
    const auto second = batch.add(get("second"));
    const auto done = c.execute(batch);
    EXPECT_EQ(done[first].value(), "first");
    EXPECT_EQ(done[second].value(), "second");
    EXPECT_EQ(c.statistics().connects, 1U);
}

TEST(push_above_the_limits, invalidates_whatever_is_cached) {
    int reads = 0;
    fake_server peer{fake_server::handler{[&](const fake_server::request& r) -> answer {
        if (auto greeting = answer_greeting(r)) return *std::move(greeting);
        return is_command(r, "GET") ? resp::bulk(std::to_string(++reads)) : resp::integer(-1);
    }}};
    config settings = with_low_limits(peer);
    settings.cache.enabled = true;
    client c{settings};
    const auto read = [&] { return c.execute(get("k").cached(std::chrono::minutes{1})); };
    std::optional<std::string> kept;
    poll_until("the reply to be kept", [&] {
        kept = read();
        return c.cache_statistics().hits != 0;
    });
    peer.broadcast(long_invalidation());
    poll_until("a new value", [&] { return read() != kept; });
    EXPECT_EQ(c.statistics().connects, 1U);
}

// What a server says until a client has subscribed to "news".
std::optional<answer> answer_subscriber(const fake_server::request& r) {
    if (is_command(r, "SUBSCRIBE")) return resp::push({resp::bulk("subscribe"), resp::bulk("news"), resp::integer(1)});
    return answer_greeting(r);
}

subscriber subscribed(client& c) {
    subscriber feed = c.subscriber();
    feed.subscribe("news");
    feed.ready(stretched(std::chrono::seconds{5})).value();
    return feed;
}

// A message ends the connection, since its subscriber must learn that one is missing.
TEST(push_above_the_limits, with_a_message_costs_no_command_its_reply) {
    const std::string message =
        resp::push({resp::bulk("message"), resp::bulk("news"), resp::bulk(std::string(200'000, 'm'))});
    fake_server peer{fake_server::handler{[](const fake_server::request& r) -> answer {
        if (auto said = answer_subscriber(r)) return *std::move(said);
        return resp::bulk("v");
    }}};
    client c{with_low_limits(peer)};
    subscriber feed = subscribed(c);
    peer.broadcast(message);
    poll_until("the gap", [&] {
        const auto event = feed.next(std::chrono::milliseconds{10});
        return event && event->what == message_kind::gap;
    });
    EXPECT_EQ(c.execute(get("k")), "v");
}

INSTANTIATE_TEST_SUITE_P(, reply_limit, ::testing::Values(2, 3),
                         [](const auto& tested) { return "resp" + std::to_string(tested.param); });

}  // namespace
}  // namespace valkeyxx::testing::reply_limit_test
