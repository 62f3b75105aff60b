// SCRIPT KILL and FUNCTION KILL reach a server that refuses nearly everything else, since it runs a script.
#include <gtest/gtest.h>

#include <chrono>
#include <functional>
#include <future>
#include <string>

#include <boost/asio/use_future.hpp>

#include "integration/fixtures/clients/client_world.hpp"
#include "support/features.hpp"
#include "testing/servers/cluster.hpp"
#include "testing/servers/sentinel_set.hpp"
#include "testing/servers/server.hpp"

#include <valkeyxx/asio.hpp>

namespace valkeyxx::testing::busy_script_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;
using boost::asio::use_future;

const auto endless = [] { return raw("EVAL", "while true do end", 0).within(10min); };

/// Returns when the server refuses commands because of the command that `start` sends.
template <class Start>
auto keep_busy(valkey_server& node, Start start) {
    auto admin = node.admin();
    admin({"CONFIG", "SET", "lua-time-limit", "10"});
    auto running = start();
    poll_until("the server to be busy", [&] { return admin.call({"PING"}).text.starts_with("BUSY"); });
    return running;
}

void expect_to_stop_script(valkey_server& node, const std::function<void()>& kill) {
    async_client other{config{.seeds = {{"127.0.0.1", node.port()}}}};
    auto running = keep_busy(node, [&] { return other.try_execute(endless(), use_future); });
    kill();
    EXPECT_EQ(running.get().error(), errc::server_error);
}

struct busy_server : ::testing::Test {
    busy_server() { node.wait(); }
    valkey_server node;
    config settings = with_usual_timers(config_to(node.port()));
};

TEST_F(busy_server, is_reached_although_it_refuses_the_handshake) {
    settings.database = 2;
    settings.on_connect = {{"PING"}};
    async_client c{settings};
    std::future<void> waiting;
    expect_to_stop_script(node, [&] {
        waiting = c.execute(raw<void>("SET", "k", "v"), use_future);
        poll_until("the refusal", [&] { return c.statistics().retries != 0; });
        c.execute(script_kill(), use_future).get();
    });
    waiting.get();
    EXPECT_EQ(c.execute(get("k").apart(), use_future).get(), "v") << "no command gets a connection without SELECT";
}

TEST_F(busy_server, is_reached_by_the_client_whose_function_it_runs) {
    SKIP_WITHOUT("FUNCTION");
    async_client c{settings};
    c.execute(raw("FUNCTION", "LOAD", "#!lua name=l\nredis.register_function('f', function() while true do end end)"),
              use_future)
        .get();
    auto running = keep_busy(node, [&] { return c.try_execute(raw("FCALL", "f", 0).within(10min), use_future); });
    c.execute(function_kill(), use_future).get();
    EXPECT_EQ(running.get().error(), errc::server_error);
}

TEST(busy_cluster, is_reached_although_it_reports_no_topology) {
    valkey_cluster nodes{{.shards = 1, .replicas = 0}};
    nodes.wait();
    cluster known{with_usual_timers(config_for(nodes))};
    known.execute(get("k"));
    expect_to_stop_script(nodes.node(0), [&] { cluster{with_usual_timers(config_for(nodes))}.execute(script_kill()); });
    expect_to_stop_script(nodes.node(0), [&] {
        cluster{with_usual_timers(config_for(nodes))}.execute(script_kill(),
                                                              on(endpoint{"127.0.0.1", nodes.node(0).port()}));
    });
    const stopwatch age;
    expect_to_stop_script(nodes.node(0), [&] {
        poll_until("the topology to be too old for all nodes", [&] { return age.elapsed() > 1500ms; });
        known.execute(script_kill());
    });
}

TEST(busy_service, is_reached_although_it_refuses_role) {
    sentinel_set service{{.sentinels = 1, .replicas = 0}};
    service.wait();
    expect_to_stop_script(service.primary(), [&] { client{service.url()}.execute(script_kill()); });
}

}  // namespace
}  // namespace valkeyxx::testing::busy_script_test
