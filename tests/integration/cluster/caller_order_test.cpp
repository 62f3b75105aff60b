// The order of one caller's commands for a slot, where some of them wait in different places or are given up.
#include <gtest/gtest.h>

#include <atomic>
#include <chrono>
#include <cstdint>
#include <future>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include <boost/asio/use_future.hpp>

#include "integration/fixtures/fakes/fake_node.hpp"
#include "integration/fixtures/servers/proxied_cluster.hpp"
#include "support/server_report.hpp"

#include <valkeyxx/asio.hpp>
#include <valkeyxx/command_stream.hpp>

namespace valkeyxx::testing::caller_order_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;
namespace asio = boost::asio;

constexpr auto loading = "-LOADING Valkey is loading the dataset in memory\r\n";

// Refuses the first command, answers the others, and notes the values that SET has brought.
class loading_node {
  public:
    std::string url() const { return node_.url(); }
    std::vector<std::string> written() {
        const std::lock_guard lock{mutex_};
        return written_;
    }

  private:
    std::mutex mutex_;
    std::vector<std::string> written_;
    fake_node node_{[this](const fake_node::request& r) -> answer {
        if (!is_command(r, "SET")) return resp::integer(1);
        const std::lock_guard lock{mutex_};
        written_.push_back(r.at(2));
        return written_.size() == 1 ? answer{loading} : resp::status("OK");
    }};
};

// The large SET waits for room, and the small one after it for the retry of an earlier command.
TEST(caller_order, holds_between_those_that_wait_for_room_and_for_a_retry) {
    loading_node node;
    config settings = parse_url(node.url()).value();
    settings.max_bytes_in_flight_per_shard = 1000;
    settings.pause_before = [](int) { return 300ms; };
    async_cluster client{settings};
    auto refused = client.execute(set("{t}k", "first"), asio::use_future);
    poll_until("the refusal", [&] { return client.statistics().retries != 0; });
    const std::string large(2000, 'x');
    pipeline p;
    p.add(set("{t}k", large));
    p.add(set("{t}k", "last"));
    client.execute(p, asio::use_future).get().throw_first_error();
    EXPECT_TRUE(refused.get());
    EXPECT_EQ(node.written(), (std::vector<std::string>{"first", "first", large, "last"}));
}

// The node refuses SET, before or after the deadline of RENAME, which has run although its reply is late.
TEST(caller_order, refused_command_is_not_retried_after_one_that_timed_out) {
    for (const auto refused_after : {0ms, 300ms}) {
        fake_node node{[refused_after](const fake_node::request& r) -> answer {
            if (is_command(r, "ECHO")) return resp::bulk(r.at(1));  // from connect()
            if (is_command(r, "SET")) return answer{loading}.after(stretched(refused_after));
            return answer{resp::status("OK")}.after(stretched(600ms));
        }};
        cluster client{node.url()};
        client.connect();  // which may take longer than RENAME has
        pipeline p;
        const auto refused = p.add(set("{t}a", "1"));
        const auto late = p.add(commands::rename("{t}a", "{t}b").within(50ms));
        const auto done = client.execute(p);
        ASSERT_FALSE(done[refused].has_value());
        EXPECT_EQ(done[refused].error().server_code(), "LOADING") << done[refused].error().message();
        EXPECT_EQ(done[refused].error().executed(), executed::no);
        ASSERT_FALSE(done[late]);
        EXPECT_EQ(done[late].error(), errc::timed_out);
        EXPECT_EQ(node.count("SET"), 1);
    }
}

// They have run, although the client discards their replies.
TEST(caller_order, refused_command_is_not_retried_after_one_whose_reply_is_too_large) {
    for (const auto& later : {getdel("{t}a"), get("{t}a")}) {
        fake_node node{[](const fake_node::request& r) -> answer {
            return is_command(r, "SET") ? answer{loading} : answer{resp::bulk(std::string(100'000, 'x'))};
        }};
        config settings = parse_url(node.url()).value();
        settings.max_reply_bytes = 65'536;
        cluster client{settings};
        pipeline p;
        const auto refused = p.add(set("{t}a", "1"));
        const auto large = p.add(later);
        const auto done = client.execute(p);
        ASSERT_FALSE(done[refused].has_value());
        EXPECT_EQ(done[refused].error().server_code(), "LOADING") << done[refused].error().message();
        EXPECT_EQ(done[refused].error().executed(), executed::no);
        ASSERT_FALSE(done[large].has_value());
        EXPECT_EQ(done[large].error(), errc::protocol_error);
        EXPECT_EQ(node.count("SET"), 1);
    }
}

// The node lacks the script, and says so after the deadline of RENAME, which has run although its reply is late.
TEST(caller_order, lost_script_is_not_sent_again_after_a_command_that_timed_out) {
    fake_node node{[](const fake_node::request& r) -> answer {
        if (is_command(r, "EVAL")) return resp::integer(1);
        if (is_command(r, "EVALSHA")) {
            return answer{resp::error("NOSCRIPT No matching script. Please use EVAL.")}.after(stretched(300ms));
        }
        return answer{resp::status("OK")}.after(stretched(600ms));
    }};
    cluster client{node.url()};
    const script count{"return redis.call('INCR', KEYS[1])"};
    client.execute(count.call({"{t}a"}));
    pipeline p;
    const auto refused = p.add(count.call({"{t}a"}));
    const auto late = p.add(commands::rename("{t}a", "{t}b").within(50ms));
    const auto done = client.execute(p);
    ASSERT_FALSE(done[refused]);
    EXPECT_EQ(done[refused].error().server_code(), "NOSCRIPT") << done[refused].error().message();
    EXPECT_EQ(done[refused].error().executed(), executed::no);
    ASSERT_FALSE(done[late]);
    EXPECT_EQ(done[late].error(), errc::timed_out);
    EXPECT_EQ(node.count("EVAL"), 1);
}

// GET and INCR have run when the connection ends, but the client does not wait for INCR any more.
TEST(caller_order, read_is_not_repeated_if_a_write_after_it_has_timed_out) {
    std::atomic<int> reads{0};
    fake_node node{[&reads](const fake_node::request& r) -> answer {
        if (is_command(r, "PING")) return resp::status("PONG");
        if (is_command(r, "ECHO")) return resp::bulk(r.at(1));  // from connect()
        if (is_command(r, "GET")) return ++reads <= 2 ? answer::silence() : answer{resp::bulk("1")};
        return answer::close().after(stretched(600ms));
    }};
    cluster client{node.url()};
    client.connect();  // which may take longer than INCR has
    pipeline p;
    const auto read = p.add(get("{t}n"));
    const auto elsewhere = p.add(get("{u}n"));
    const auto late = p.add(incr("{t}n").within(50ms));
    const auto done = client.execute(p);
    ASSERT_FALSE(done[late]);
    EXPECT_EQ(done[late].error(), errc::timed_out);
    ASSERT_FALSE(done[read]);
    EXPECT_EQ(done[read].error(), errc::connection_lost) << done[read].error().message();
    EXPECT_EQ(done[elsewhere].value(), "1") << "the order is that of a slot";
}

struct caller_order_in_cluster : proxied_cluster_test {
    valkey_server& home() { return nodes().node_serving(slot); }

    const std::uint16_t slot = key_slot("{t}");
};

TEST_F(caller_order_in_cluster, command_stream_waits_for_the_room_that_it_takes_itself) {
    settings.max_in_flight = 10;
    cluster client{settings};
    const std::vector<command<std::int64_t>> all(100, incr("{t}n"));
    std::int64_t last = 0;
    execute_stream(client, all, [&](std::size_t, const result<std::int64_t>& r) { EXPECT_EQ(r.value(), ++last); },
                   {.chunk = 10});
    EXPECT_EQ(last, 100);
}

// Of the first ten commands, five are on their way to the old node, and five wait for room there. The next ten begin
// when the client already knows the new node. Then the connection to the old one ends.
TEST_F(caller_order_in_cluster, holds_if_the_connection_to_the_old_node_ends) {
    settings.max_in_flight_per_shard = 5;
    settings.when_full = full_policy::wait;
    cluster client{settings};
    client.execute(del("{t}list"));
    valkey_server& to = other_primary(nodes(), slot);
    const std::string elsewhere = key_served_by(nodes(), to, "other:");
    client.execute(get(elsewhere));
    const auto old = client.node_for("{t}list");
    fault_proxy& way = nodes().proxy_of(home());
    way.set([](toxics& now) { now.blackhole_up = true; });
    int made = 0;
    std::atomic<std::uint64_t> before_second_half{0};
    const auto next = [&]() -> std::optional<command<std::int64_t>> {
        if (made == 10) {
            nodes().move_slot(slot, to);
            poll_until("the client to know the slot's new node", [&] {
                client.refresh_topology();
                client.execute(get(elsewhere));
                return client.node_for("{t}list") != old;
            });
            before_second_half = client.statistics().commands;
        }
        if (made == 20) return std::nullopt;
        return rpush("{t}list", std::to_string(++made));
    };
    std::atomic<int> failed{0};
    auto running = std::async(std::launch::async, [&] {
        execute_stream(client, next, [&](std::size_t, const auto& r) { failed += r ? 0 : 1; }, {.chunk = 10});
    });
    poll_until("the second half",
               [&] { return before_second_half != 0 && client.statistics().commands >= before_second_half + 10; });
    way.reset_all();
    way.clear();
    running.get();
    EXPECT_EQ(failed, 5);
    std::vector<std::string> in_order;
    for (int i = 6; i <= 20; ++i) in_order.push_back(std::to_string(i));
    EXPECT_EQ(client.execute(lrange("{t}list", 0, -1)), in_order);
}

// The reply MOVED arrives while the client cannot send all that it has for the old node, and gives up a part of it.
TEST_F(caller_order_in_cluster, redirected_command_does_not_wait_for_those_that_were_never_sent) {
    settings.refresh_interval = 1h;  // only the redirect tells of the move
    // The connection and GET must last until the proxy passes the redirect on, however long it takes to copy 40 MiB.
    settings.suspect_after = settings.command_timeout = stretched(60s);
    settings.max_bytes_in_flight_per_shard = 100U << 20U;
    settings.max_bytes_in_flight = 200U << 20U;
    async_cluster client{settings};
    client.execute(set("{t}k", "v"), asio::use_future).get();
    valkey_server& old = home();
    const std::string staying = key_served_by(nodes(), old, "staying:");
    client.execute(set(staying, "v"), asio::use_future).get();
    fault_proxy& way = nodes().proxy_of(old);
    nodes().move_slot(slot, other_primary(nodes(), slot));
    way.set([](toxics& now) { now.blackhole_down = true; });
    const int refused = count_of(old, "get").refused;
    pipeline moved;
    const auto read = moved.add(get("{t}k"));
    auto redirected = client.execute(moved, asio::use_future);
    poll_until("the old node to refuse GET", [&] { return count_of(old, "get").refused > refused; });
    way.set([](toxics& now) { now.blackhole_up = true; });
    pipeline large;
    const std::string value(1U << 20U, 'x');
    for (int i = 0; i < 40; ++i) large.add(set(staying, value).within(stretched(300ms)));
    auto given_up = client.execute(large, asio::use_future);
    way.set([](toxics& now) { now.blackhole_down = false; });
    poll_until("the redirect", [&] { return client.statistics().moved != 0; });
    static_cast<void>(given_up.get());
    way.clear();
    EXPECT_EQ(redirected.get()[read].value(), "v");
}

}  // namespace
}  // namespace valkeyxx::testing::caller_order_test
