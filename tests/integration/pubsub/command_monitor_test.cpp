// MONITOR of a single server, a cluster and a service: what comes, in which form, and what becomes of lost connections.
#include <gtest/gtest.h>

#include <algorithm>
#include <future>
#include <set>
#include <string>
#include <vector>

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/asio/use_future.hpp>

#include "integration/fixtures/clients/client_world.hpp"
#include "integration/fixtures/sentinel/sentinel_world.hpp"
#include "support/server_report.hpp"
#include "support/thrown.hpp"
#include "support/world.hpp"
#include "testing/servers/server.hpp"

#include <valkeyxx/asio.hpp>

namespace valkeyxx::testing::command_monitor_test {
namespace {

using namespace std::chrono_literals;
using namespace valkeyxx::commands;
namespace asio = boost::asio;
using texts = std::vector<std::string>;

struct servers {
    valkey_cluster nodes{{.shards = 3, .replicas = 1, .node_timeout = 1s}};
    sentinel_set watched{{.sentinels = 1, .replicas = 1, .down_after = 10s}};
    valkey_server one;
    void wait() {
        one.wait();
        watched.wait();
        nodes.wait();
    }
};
const auto registered = use_world<servers>();

valkey_cluster& nodes() {
    return world<servers>().nodes;
}
valkey_server& one() {
    return world<servers>().one;
}
config to_one(int protocol = 3) {
    config c = config_to(one().port());
    c.protocol = protocol;
    return c;
}

constexpr std::chrono::milliseconds patience = 10s;

monitored_command take(command_monitor& from) {
    auto c = from.next(stretched(patience));
    if (!c) throw std::runtime_error{"nothing has come"};
    return *std::move(c);
}
monitored_command take(async_command_monitor& from) {
    auto c = from.next(asio::use_future);
    if (c.wait_for(stretched(patience)) != std::future_status::ready) throw std::runtime_error{"nothing has come"};
    return c.get();
}
void wait_ready(command_monitor& feed) {
    feed.ready(stretched(patience)).value();
}
void wait_ready(async_command_monitor& feed) {
    feed.ready(asio::use_future).get();
}

// The next command with this first argument; others, such as those of the fixtures, are passed over.
template <class Feed>
monitored_command next_about(Feed& feed, const std::string& key) {
    for (;;) {
        auto c = take(feed);
        if (c.is_command() && c.words.size() > 1 && c.words[1] == key) return c;
    }
}
template <class Feed>
monitored_command next_event(Feed& feed, monitor_event what) {
    for (;;) {
        auto c = take(feed);
        if (c.what == what) return c;
    }
}

template <class Client>
class monitor_of : public ::testing::Test {};
using clients = ::testing::Types<client, async_client>;
TYPED_TEST_SUITE(monitor_of, clients);

TYPED_TEST(monitor_of, one_server_reports_commands_with_all_that_belongs_to_them) {
    for (const int protocol : {2, 3}) {
        TypeParam c{to_one(protocol)};
        auto feed = c.command_monitor();
        wait_ready(feed);
        EXPECT_EQ(take(feed).what, monitor_event::started);
        auto other = one().admin();
        const std::string binary{"\0\"\\\n\x92 z", 7};
        const auto before = std::chrono::system_clock::now() - 1s;
        other({"SELECT", "2"});
        other({"SET", "k", binary});
        const auto set = next_about(feed, "k");
        EXPECT_EQ(set.words, (texts{"SET", "k", binary}));
        EXPECT_EQ(set.database, 2);
        EXPECT_TRUE(set.client.starts_with("127.0.0.1:")) << set.client;
        EXPECT_EQ(set.node, (endpoint{"127.0.0.1", one().port()}));
        EXPECT_GT(set.time, before);
        EXPECT_LT(set.time, std::chrono::system_clock::now() + 1s);
        other({"EVAL", "return redis.call('GET', KEYS[1])", "1", "of script"});
        EXPECT_EQ(next_about(feed, "of script").client, "lua");
        EXPECT_GE(feed.statistics().messages, 4U);
        EXPECT_EQ(feed.statistics().live, 1U);
    }
}

TYPED_TEST(monitor_of, quotation_marks_and_backslashes_arrive_as_they_were_sent) {
    for (const int protocol : {2, 3}) {
        TypeParam c{to_one(protocol)};
        auto feed = c.command_monitor();
        wait_ready(feed);
        texts values{R"({"name": "a \"b\"", "path": "c:\\d", "none": ""})", R"(c:\dir\)", "\""};
        // Without its escapes, the line for this one is still valid. Only the version in HELLO tells how to read it.
        if (protocol == 3) values.emplace_back(R"(\\host\")");
        for (const std::string& text : values) {
            one().admin()({"SET", "quoted", text, "KEEPTTL"});
            EXPECT_EQ(next_about(feed, "quoted").words, (texts{"SET", "quoted", text, "KEEPTTL"}));
        }
    }
}

TYPED_TEST(monitor_of, lost_connection_is_reported_with_the_time_that_is_missing) {
    TypeParam c{with_usual_timers(to_one())};
    const auto before = std::chrono::steady_clock::now();
    auto feed = c.command_monitor();
    wait_ready(feed);
    one().admin()({"SET", "before", "1"});
    next_about(feed, "before");
    const auto listed = clients_with(one(), " cmd=monitor ");
    ASSERT_EQ(listed.size(), 1U);
    one().admin()({"CLIENT", "KILL", "ID", field_of(listed[0], "id")});
    EXPECT_EQ(next_event(feed, monitor_event::gap_began).node.port, one().port());
    const auto gap = next_event(feed, monitor_event::gap);
    EXPECT_GE(gap.from, before);
    EXPECT_GT(gap.to, gap.from);
    one().admin()({"SET", "after", "1"});
    EXPECT_EQ(next_about(feed, "after").words, (texts{"SET", "after", "1"}));
    EXPECT_EQ(feed.statistics().gaps, 1U);
}

TYPED_TEST(monitor_of, own_questions_whether_the_node_is_there_are_left_out) {
    auto settings = to_one();
    settings.subscription_timeout = stretched(200ms);
    TypeParam c{settings};
    auto feed = c.command_monitor();
    wait_ready(feed);
    auto other = one().admin();
    const int before = calls_of(one(), "ping");
    poll_until("some PINGs", [&] {
        static_cast<void>(feed.try_next());
        return calls_of(one(), "ping") > before + 3;
    });
    other({"SET", "end", "1"});
    for (;;) {
        const auto next = take(feed);
        if (!next.is_command()) continue;
        EXPECT_NE(next.words[0], "PING") << next.words[1];
        if (next.words[0] == "SET") break;
    }
}

TYPED_TEST(monitor_of, commands_larger_than_other_lines_come_whole) {
    TypeParam c{to_one()};
    auto feed = c.command_monitor();
    wait_ready(feed);
    const std::string large(300'000, 'x');
    one().admin()({"SET", "large", large});
    EXPECT_EQ(next_about(feed, "large").words[2], large);
}

TYPED_TEST(monitor_of, full_queue_drops_as_its_policy_says) {
    TypeParam c{to_one()};
    auto feed = c.command_monitor(on_all_nodes(), {.max_messages = 10, .when_full = overflow::fail});
    wait_ready(feed);
    auto other = one().admin();
    const auto why = thrown_by([&] {
        for (;;) {
            for (int i = 0; i < 200; ++i) other({"ECHO", "x"});
            for (int i = 0; i < 5; ++i) take(feed);
        }
    });
    EXPECT_EQ(why, errc::queue_full);
}

TYPED_TEST(monitor_of, a_user_without_the_right_is_told_and_served_once_he_has_it) {
    auto admin = one().admin();
    admin({"ACL", "SETUSER", "eve", "on", ">pw", "~*", "&*", "+@all", "-monitor"});
    auto settings = to_one();
    settings.username = "eve";
    settings.password = "pw";
    TypeParam c{settings};
    auto feed = c.command_monitor();
    EXPECT_EQ(thrown_by([&] { wait_ready(feed); }), errc::access_denied);
    const auto refusal = next_event(feed, monitor_event::refused);
    EXPECT_NE(refusal.reason.find("NOPERM"), std::string::npos) << refusal.reason;
    admin({"ACL", "SETUSER", "eve", "+monitor"});
    next_event(feed, monitor_event::started);
    wait_ready(feed);
    admin({"ACL", "DELUSER", "eve"});
}

TYPED_TEST(monitor_of, end_of_the_client_is_told) {
    auto c = std::make_unique<TypeParam>(to_one());
    auto feed = c->command_monitor();
    wait_ready(feed);
    c->close();
    EXPECT_EQ(thrown_by([&] {
                  for (;;) take(feed);
              }),
              errc::client_closed);
    c.reset();
    EXPECT_EQ(thrown_by([&] { static_cast<void>(feed.try_next()); }), errc::client_closed);
}

TEST(command_monitor, of_a_cluster_reports_every_node) {
    cluster c{config_for(nodes())};
    auto feed = c.command_monitor();
    wait_ready(feed);
    EXPECT_EQ(feed.statistics().live, 6U);
    std::set<std::uint16_t> ports;
    for (int shard = 0; shard < 3; ++shard) {
        const std::string key = key_served_by(nodes(), nodes().primary(shard), "monitor" + std::to_string(shard) + ":");
        c.execute(set(key, "v"));
        for (int i = 0; i < 2; ++i) ports.insert(next_about(feed, key).node.port);  // and of its replica
    }
    EXPECT_EQ(ports.size(), 6U);
}

TEST(command_monitor, of_named_nodes_leaves_the_others_alone) {
    async_cluster c{config_for(nodes())};
    c.execute(ping(), asio::use_future).get();
    const auto& some = nodes().primary(1);
    auto feed = c.command_monitor(on({"127.0.0.1", some.port()}));
    wait_ready(feed);
    EXPECT_EQ(feed.statistics().live, 1U);
    const std::string elsewhere = key_served_by(nodes(), nodes().primary(0), "elsewhere:");
    const std::string here = key_served_by(nodes(), some, "here:");
    c.execute(set(elsewhere, "v"), asio::use_future).get();
    c.execute(set(here, "v"), asio::use_future).get();
    for (auto next = take(feed);; next = take(feed)) {
        if (!next.is_command() || next.words.size() < 2) continue;
        EXPECT_NE(next.words[1], elsewhere);
        if (next.words[1] == here) break;
    }
}

TEST(command_monitor, of_a_node_that_is_not_there_says_so) {
    cluster c{config_for(nodes())};
    auto feed = c.command_monitor(on({"127.0.0.1", 1}));
    const auto ready = feed.ready(stretched(patience));
    ASSERT_FALSE(ready);
    EXPECT_EQ(ready.error(), errc::unknown_node) << ready.error();
    EXPECT_EQ(thrown_by([&] { static_cast<void>(c.command_monitor(on_random_node())); }), errc::invalid_argument);
}

TEST(command_monitor, follows_a_failover_of_what_it_selects) {
    cluster c{with_usual_timers(config_for(nodes()))};
    auto feed = c.command_monitor(on_all_primaries());
    wait_ready(feed);
    const auto& old = nodes().primary(2);
    nodes().failover(2);
    const std::string key = key_served_by(nodes(), nodes().primary(2), "after failover:");
    c.execute(set(key, "v"));  // follows the redirect, and so learns of the new primary
    EXPECT_EQ(next_event(feed, monitor_event::stopped).node.port, old.port());
    wait_ready(feed);
    c.execute(set(key, "w"));
    for (auto found = next_about(feed, key);; found = next_about(feed, key)) {
        if (found.words[2] != "w") continue;
        EXPECT_EQ(found.node.port, nodes().primary(2).port());
        break;
    }
}

TEST(command_monitor, of_a_service_reports_primary_and_replica) {
    auto& set_of = world<servers>().watched;
    client c{config_for(set_of)};
    auto feed = c.command_monitor();
    wait_ready(feed);
    c.execute(set("k", "v"));
    std::set<std::uint16_t> ports;
    for (int i = 0; i < 2; ++i) ports.insert(next_about(feed, "k").node.port);
    EXPECT_EQ(ports, (std::set<std::uint16_t>{set_of.primary().port(), set_of.replica().port()}));
}

TEST(command_monitor, takes_callbacks_handlers_and_coroutines) {
    async_client c{to_one()};
    auto by_callback = c.command_monitor();
    wait_ready(by_callback);
    std::promise<monitored_command> first;
    by_callback.next([&](result<monitored_command> r) { first.set_value(r.value()); });
    EXPECT_EQ(first.get_future().get().what, monitor_event::started);

    auto by_handler = c.command_monitor(on_all_nodes(), {.events = false});
    std::promise<std::string> heard;
    by_handler.listen([&, told = false](monitored_command& m) mutable {
        if (m.is_command() && m.words.size() > 1 && m.words[1] == "to handler" && !std::exchange(told, true)) {
            heard.set_value(m.words[2]);
        }
    });
    wait_ready(by_handler);
    one().admin()({"SET", "to handler", "42"});
    EXPECT_EQ(heard.get_future().get(), "42");

    asio::io_context loop;
    async_client there{loop, to_one()};
    std::string found;
    asio::co_spawn(
        loop,
        [&]() -> asio::awaitable<void> {
            auto feed = there.command_monitor(on_all_nodes(), {.events = false});
            co_await feed.ready(asio::use_awaitable);
            auto say = echo("hello");
            co_await there.execute(say, asio::use_awaitable);
            while (found != "hello") {
                const monitored_command next = co_await feed.next(asio::use_awaitable);
                if (next.words.size() > 1) found = next.words[1];
            }
            there.close();
        },
        [](const std::exception_ptr& why) {
            if (why) std::rethrow_exception(why);
        });
    loop.run();
    EXPECT_EQ(found, "hello");
}

}  // namespace
}  // namespace valkeyxx::testing::command_monitor_test
