// A connection that was not used for a while, and has been closed meanwhile, costs the next command nothing: also where
// its client was busy with other nodes all the time.
#include <gtest/gtest.h>

#include <chrono>
#include <functional>
#include <memory>
#include <string>
#include <thread>

#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/use_future.hpp>

#include "integration/fixtures/faults/idle_closes.hpp"
#include "integration/fixtures/servers/proxied_cluster.hpp"
#include "testing/scripted/fake_server.hpp"

#include <valkeyxx/asio.hpp>
#include <valkeyxx/metrics.hpp>

namespace valkeyxx::testing::rested_connection_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;

struct rested_connection : proxied_node_test {
    /// Ends all connections to the node behind the proxy, in one way and the other, and lets `busy` go on for a while.
    /// Then `use` shall work.
    void for_each_end(const std::function<void()>& busy, const std::function<void(int round)>& use) {
        for (int round = 0; round < 6; ++round) {
            SCOPED_TRACE(round);
            round % 2 == 0 ? proxy.reset_all() : proxy.close_all();
            const stopwatch since;
            while (since.elapsed() < 30ms) busy();
            use(round);
        }
    }
};

TEST_F(rested_connection, is_replaced_before_a_synchronous_client_writes_to_it) {
    cluster client{settings};
    client.execute(set(key, "0"));
    for_each_end([&] { client.execute(get(elsewhere)); },
                 [&](int round) { EXPECT_EQ(client.execute(incr(key)), round + 1); });
}

TEST_F(rested_connection, does_not_even_cost_a_retry) {
    cluster client{settings};
    client.execute(set(key, "v"));
    for_each_end([&] { client.execute(get(elsewhere)); },
                 [&](int) { EXPECT_EQ(client.execute(get(key).retry(retry_on::nothing)), "v"); });
}

TEST_F(rested_connection, is_replaced_before_a_pipeline_is_written_to_it) {
    cluster client{settings};
    client.execute(set(key, "0"));
    for_each_end([&] { client.execute(get(elsewhere)); },
                 [&](int round) {
                     pipeline batch;
                     const auto first = batch.add(incr(key));
                     const auto second = batch.add(incr(key));
                     const auto done = client.execute(batch);
                     EXPECT_EQ(done[first].value(), 2 * round + 1);
                     EXPECT_EQ(done[second].value(), 2 * round + 2);
                 });
}

TEST_F(rested_connection, of_commands_that_block_is_replaced_too) {
    cluster client{settings};
    const auto push_and_pop = [&](int round) {
        const std::string text = std::to_string(round);
        node.admin()({"RPUSH", key, text});
        const auto popped = client.execute(blpop({key}, 5s));
        ASSERT_TRUE(popped);
        EXPECT_EQ(popped->element, text);
    };
    push_and_pop(-1);
    for_each_end([&] { client.execute(get(elsewhere)); }, push_and_pop);
}

TEST_F(rested_connection, is_replaced_where_the_event_loop_had_no_time_to_look) {
    boost::asio::io_context loop;
    async_cluster client{loop, settings};
    std::int64_t last = 0;
    const auto count = [&] {
        bool told = false;
        client.execute(incr(key), [&](const result<std::int64_t>& r) {
            EXPECT_TRUE(r) << r.error().message();
            last = r ? *r : -1;
            told = true;
        });
        while (!told) loop.run_one();
    };
    count();
    bool back = false;
    boost::asio::post(loop, [&] {
        for_each_end([] {}, [](int) {});
        back = true;
    });
    while (!back) loop.run_one();
    count();
    EXPECT_EQ(last, 2);
    client.close();
}

// As a server does that has a `timeout`.
TEST_F(rested_connection, that_the_server_has_closed_for_resting_is_replaced) {
    auto admin = node.admin();
    admin({"CONFIG", "SET", "timeout", "1"});
    // Past the proxy, which passes on an end a moment later.
    settings.remap_seeds = true;
    settings.address_remap = [&](const endpoint& told) {
        return told.port == proxy.port() ? endpoint{told.host, node.port()} : told;
    };
    cluster client{settings};
    client.execute(set(key, "0"));
    for (int i = 1; i <= 2; ++i) {
        // Without a pause, after which the client looks at all of its connections.
        const stopwatch patience;
        while (admin({"INFO", "clients"}).find("connected_clients:1\r") == std::string::npos) {
            ASSERT_LT(patience.elapsed(), 60s);
            client.execute(get(elsewhere));
        }
        EXPECT_EQ(client.execute(incr(key)), i);
    }
    admin({"CONFIG", "SET", "timeout", "0"});
}

TEST(idle_connections, cost_no_write_if_the_server_has_closed_them) {
    valkey_server server;
    server.wait();
    expect_writes_after_idle_closes(server, config_to(server.port()));
}

TEST(idle_connections, for_confirmed_writes_cost_no_write_either) {
    valkey_server primary;
    valkey_server replica{{.extra = {"--replicaof", "127.0.0.1", std::to_string(primary.port())}}};
    primary.wait();
    replica.wait();
    poll_until("the replica's link", [&] { return replica.replication().is_linked; });
    boost::asio::io_context loop;
    config c = config_to(primary.port());
    c.command_timeout = stretched(20s);
    client waiting{c};
    async_client started{loop, c};
    for (int round = 0; round < 3; ++round) {
        const auto write = incr("n").confirmed_by(1);
        EXPECT_EQ(waiting.execute(write), 2 * round + 1);
        bool has_ended = false;
        started.execute(write, [&](const result<std::int64_t>& r) {
            EXPECT_TRUE(r) << r.error().message();
            has_ended = true;
        });
        while (!has_ended) loop.run_one();
        primary.admin()({"CLIENT", "KILL", "TYPE", "NORMAL"});
        std::this_thread::sleep_for(30ms);  // makes the connections count as idle
    }
    started.close();
}

// With exactly_once and an observer, the client asks the server for its settings when it handles the first reply.
TEST(last_reply, is_read_although_the_next_command_finds_the_connection_closed) {
    fake_server server{fake_server::handler{[](const fake_server::request& r) {
        if (auto greeting = answer_greeting(r)) return *std::move(greeting);
        return answer::close("*2\r\n$1\r\n0\r\n:1234567890123\r\n").after(100ms);
    }}};
    config c{.seeds = {{"127.0.0.1", server.port()}}};
    c.repeat = repeat_policy::exactly_once;
    c.watcher = std::make_shared<metrics>();
    for (int i = 0; i < 10; ++i) {
        async_client client{c};
        EXPECT_EQ(client.execute(incr("k"), boost::asio::use_future).get(), 1234567890123);
    }
}

}  // namespace
}  // namespace valkeyxx::testing::rested_connection_test
