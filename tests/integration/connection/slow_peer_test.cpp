// Peers that give a little, again and again, and never what is waited for: they do not pass for being alive.
#include <gtest/gtest.h>

#include <atomic>
#include <chrono>
#include <functional>
#include <string>
#include <utility>
#include <vector>

#include <boost/asio/use_future.hpp>

#include "testing/protocol/resp_text.hpp"
#include "testing/scripted/fake_server.hpp"

#include <valkeyxx/asio.hpp>
#include <valkeyxx/async_client.hpp>
#include <valkeyxx/client.hpp>
#include <valkeyxx/commands/strings.hpp>
#include <valkeyxx/subscriber.hpp>
#include <valkeyxx/testing/poll.hpp>

namespace valkeyxx::testing::slow_peer_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;
namespace asio = boost::asio;

struct slow_peer : ::testing::Test {
    /// Answers GET as told on the first connection that sends one, and at once on all others. On a busy machine a
    /// client may have given up others before.
    explicit slow_peer(std::function<answer(const std::string& key)> first)
        : server{fake_server::connection_handler{
              [first = std::move(first), slow = -1](int connection, const auto& r) mutable -> answer {
                  if (!is_command(r, "GET")) return answer_greeting(r).value_or(resp::status("OK"));
                  if (slow < 0) slow = connection;
                  return connection == slow ? first(r[1]) : resp::bulk("well");
              }}} {
        settings.seeds = {{server.host(), server.port()}};
        settings.suspect_after = 50ms;
        settings.connect_timeout = stretched(500ms);
        settings.command_timeout = stretched(200ms);
    }

    /// Until a command gets through, on a connection that is not the slow one.
    template <class Call>
    void expect_replaced(Call call) {
        const auto first = call("slow");
        ASSERT_FALSE(first);
        EXPECT_EQ(first.error(), errc::timed_out) << first.error().message();
        poll_until("another connection to be made", [&] {
            const auto next = call("next");
            return next && *next == "well";
        });
        EXPECT_GE(server.accepted(), 2);
    }

    fake_server server;
    config settings;
};

std::vector<std::string> single_bytes(const std::string& text) {
    std::vector<std::string> all;
    for (const char c : text) all.emplace_back(1, c);
    return all;
}

struct peer_of_single_bytes : slow_peer {
    peer_of_single_bytes()
        : slow_peer{[](const std::string&) {
              return answer::in_pieces(single_bytes(resp::bulk(std::string(100'000, 'x'))), 10ms);
          }} {}
};

TEST_F(peer_of_single_bytes, is_replaced_by_an_asynchronous_client) {
    async_client client{settings};
    expect_replaced([&](const char* key) { return client.try_execute(get(key), asio::use_future).get(); });
}

TEST_F(peer_of_single_bytes, is_replaced_by_a_synchronous_client) {
    client client{settings};
    expect_replaced([&](const char* key) { return client.try_execute(get(key)); });
}

// What comes is then taken for the rest of the long reply.
struct peer_that_has_cut_a_reply_short : slow_peer {
    peer_that_has_cut_a_reply_short()
        : slow_peer{[is_cut = false](const std::string&) mutable -> answer {
              if (std::exchange(is_cut, true)) return resp::bulk("swallowed");
              return "$1000000\r\n" + std::string(500'000, 'x');
          }} {}
};

TEST_F(peer_that_has_cut_a_reply_short, is_replaced_by_an_asynchronous_client) {
    async_client client{settings};
    expect_replaced([&](const char* key) { return client.try_execute(get(key), asio::use_future).get(); });
}

TEST_F(peer_that_has_cut_a_reply_short, is_replaced_by_a_synchronous_client) {
    client client{settings};
    expect_replaced([&](const char* key) { return client.try_execute(get(key)); });
}

struct peer_of_a_long_reply : slow_peer {
    peer_of_a_long_reply()
        : slow_peer{[](const std::string& key) {
              if (key != "slow") return answer{resp::bulk("first")};
              const std::string reply = resp::bulk(std::string(4'000'000, 'x'));
              std::vector<std::string> pieces;
              for (std::size_t at = 0; at < reply.size(); at += 40'000) pieces.push_back(reply.substr(at, 40'000));
              return answer::in_pieces(std::move(pieces), 40ms);
          }} {
        settings.connect_timeout = 2s;  // less than the reply takes, more than a busy machine keeps a piece back
    }
};

TEST_F(peer_of_a_long_reply, is_waited_for_although_its_command_has_timed_out) {
    async_client client{settings};
    const auto slow = client.try_execute(get("slow"), asio::use_future).get();
    ASSERT_FALSE(slow);
    EXPECT_EQ(slow.error(), errc::timed_out);
    poll_until("the long reply to be over, on its connection", [&] {
        const auto next = client.try_execute(get("next"), asio::use_future).get();
        return next && *next == "first";
    });
}

// After a server has closed a connection with commands in flight, the next one begins with a PING, for which they wait.
TEST(peer_that_answers_no_ping, is_replaced_although_no_command_was_sent_to_it) {
    fake_server server{fake_server::connection_handler{[](int connection, const auto& r) -> answer {
        if (connection == 0 && is_command(r, "GET")) return answer::close();
        if (connection == 1 && is_command(r, "PING")) return answer::silence();
        if (is_command(r, "GET")) return resp::bulk("well");
        return answer_greeting(r).value_or(resp::status("PONG"));
    }}};
    config settings{.seeds = {{server.host(), server.port()}}};
    settings.suspect_after = 50ms;
    settings.connect_timeout = stretched(300ms);
    settings.command_timeout = stretched(200ms);
    async_client client{settings};
    poll_until("another connection to be made", [&] {
        const auto next = client.try_execute(get("k"), asio::use_future).get();
        return next && *next == "well";
    });
}

TEST(peer_of_a_subscription, that_gives_single_bytes_is_replaced) {
    std::atomic<int> subscribed = 0;
    fake_server server{[&](int, const auto& r) -> answer {
        if (!is_command(r, "SUBSCRIBE")) return answer_greeting(r).value_or(resp::status("OK"));
        const auto push = [](const char* kind, const std::string& what) {
            return resp::push({resp::bulk(kind), resp::bulk("c"), what});
        };
        const std::string confirmed = push("subscribe", resp::integer(1));
        const std::string message = push("message", resp::bulk("hi"));
        if (subscribed++ != 0) return confirmed + message;
        std::vector<std::string> pieces = single_bytes(push("message", resp::bulk(std::string(100'000, 'x'))));
        pieces.front().insert(0, confirmed);
        return answer::in_pieces(std::move(pieces), 10ms);
    }};
    config settings;
    settings.seeds = {{server.host(), server.port()}};
    settings.subscription_timeout = stretched(300ms);
    client client{settings};
    auto feed = client.subscriber();
    feed.subscribe("c");
    poll_until("a message", [&] {
        const auto m = feed.next(stretched(1s));
        return m && m->is_message() && m->payload == "hi";
    });
}

}  // namespace
}  // namespace valkeyxx::testing::slow_peer_test
