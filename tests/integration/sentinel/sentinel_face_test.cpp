// The classes sentinel and async_sentinel: they name nodes, make clients of them, and run commands of sentinels.
#include <gtest/gtest.h>

#include <chrono>
#include <future>
#include <optional>
#include <set>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include <boost/asio/bind_executor.hpp>
#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/use_future.hpp>

#include "integration/fixtures/clients/client_world.hpp"
#include "integration/fixtures/sentinel/three_sentinels.hpp"
#include "integration/fixtures/servers/one_server.hpp"
#include "support/thrown.hpp"
#include "testing/scripted/fake_server.hpp"

#include <valkeyxx/asio.hpp>
#include <valkeyxx/testing/poll.hpp>

namespace valkeyxx::testing::sentinel_face_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;
namespace asio = boost::asio;

TEST(sentinel_face, finds_primary_and_replicas_and_makes_clients_of_them) {
    sentinel watch{three().url()};
    EXPECT_EQ(watch.find_primary().text(), three().primary().address());
    EXPECT_EQ(watch.find_replicas().size(), 2U);
    EXPECT_EQ(watch.try_find_primary("nobody").error().which(), errc::no_topology);
    EXPECT_EQ(watch.try_find_replicas("nobody").error().server_code(), "ERR");
    client primary = watch.primary();
    primary.execute(set("k", "v"));
    EXPECT_EQ(three().primary().admin()({"GET", "k"}), "v");
    client replica = watch.replica();
    wait_for_read_from_replica(replica, three(), "k", "v");
    client writes_too = watch.replica("mymaster");
    writes_too.execute(set("k", "w"));
    EXPECT_EQ(primary.execute(get("k")), "w");

    async_sentinel started{three().url()};
    async_client follower = started.primary();
    EXPECT_EQ(follower.execute(get("k"), asio::use_future).get(), "w");
    EXPECT_EQ(started.execute(sentinel_myid(), asio::use_future).get().size(), 40U);
    EXPECT_EQ(started.replica().execute(echo("x"), asio::use_future).get(), "x");

    client named = watch.primary("mymaster", [](config& c) { c.client_name = "by-the-caller"; });
    EXPECT_EQ(named.execute(raw<std::string>("CLIENT", "GETNAME")), "by-the-caller");
    async_client also = started.replica({}, [](config& c) { c.client_name = "as-well"; });
    EXPECT_EQ(also.execute(raw<std::string>("CLIENT", "GETNAME"), asio::use_future).get(), "as-well");
    std::set<std::string> keys;
    for (const std::string& key : scan(named, {.from_replicas = true})) keys.insert(key);
    EXPECT_TRUE(keys.contains("k"));
    EXPECT_EQ(named.execute(get("k"), on_replica()), "w");
}

TEST(sentinel_face, finds_nodes_for_asynchronous_callers) {
    asio::io_context loop;
    const auto busy = asio::make_work_guard(loop);
    std::jthread running{[&] { loop.run(); }};
    {
        async_sentinel own_thread{three().url()};
        async_sentinel own_loop{loop, three().url()};
        for (async_sentinel* const watch : {&own_thread, &own_loop}) {
            EXPECT_EQ(watch->find_primary({}, asio::use_future).get().text(), three().primary().address());
            EXPECT_EQ(watch->find_replicas("mymaster", asio::use_future).get().size(), 2U);
            EXPECT_TRUE(brings(watch->find_primary("nobody", asio::use_future), errc::no_topology));
            std::promise<result<endpoint>> told;
            watch->find_primary("mymaster", [&](result<endpoint> r) { told.set_value(std::move(r)); });
            EXPECT_EQ(told.get_future().get().value().text(), three().primary().address());
            std::promise<result<endpoint>> bound;
            watch->find_primary("mymaster",
                                asio::bind_executor(loop, [&](result<endpoint> r) { bound.set_value(std::move(r)); }));
            EXPECT_EQ(bound.get_future().get().value().text(), three().primary().address());
            std::promise<result<std::vector<endpoint>>> refused;
            watch->find_replicas("nobody", [&](result<std::vector<endpoint>> r) { refused.set_value(std::move(r)); });
            EXPECT_EQ(refused.get_future().get().error().server_code(), "ERR");
        }
    }
    loop.stop();
}

TEST(sentinel_face, waits_for_replicas_only_at_the_servers) {
    sentinel watch{three().url() + "?confirmed_by=2"};
    EXPECT_EQ(watch.find_replicas().size(), 2U);
    EXPECT_EQ(watch.primary().confirmed_by(), 2);
}

TEST(sentinel_face, has_time_limits_of_its_own) {
    fake_server silent{fake_server::script{{}}};
    config c{.seeds = {{"127.0.0.1", silent.port()}}, .service = "mymaster"};
    c.command_timeout = 1h;
    c.connect_timeout = 1h;
    c.sentinel_connect_timeout = stretched(50ms);
    c.sentinel_command_timeout = stretched(2s);
    sentinel watch{c};
    const auto why = watch.try_execute(sentinel_myid());
    ASSERT_FALSE(why);
    EXPECT_GT(silent.accepted(), 1) << "the first connection was given up";
}

TEST(sentinel_face, runs_the_commands_of_sentinels) {
    config c = with_usual_timers(config_for(three()));
    sentinel watch{c};
    const std::string name = three().name();
    for (const int protocol : {2, 3}) {
        c.protocol = protocol;
        sentinel also{c};
        ASSERT_EQ(also.execute(sentinel_masters()).size(), 1U);
        const auto state = also.execute(sentinel_master(name));
        EXPECT_EQ(state.name, name);
        EXPECT_EQ(state.address.text(), three().primary().address());
        EXPECT_TRUE(state.flags.primary && !state.flags.s_down && !state.flags.o_down);
        EXPECT_EQ(state.other_sentinels, 2);
        EXPECT_EQ(state.quorum, 2);
        EXPECT_EQ(state.down_after, 10s);
        std::vector<sentinel_replica> replicas;
        poll_until("the replicas to be told of the primary", [&] {
            replicas = also.execute(sentinel_replicas(name));
            return replicas.at(0).primary.text() == three().primary().address() && replicas.at(0).linked;
        });
        ASSERT_EQ(replicas.size(), 2U);
        EXPECT_TRUE(replicas[0].flags.replica && replicas[0].linked && replicas[0].announced);
        EXPECT_EQ(also.execute(sentinel_sentinels(name)).size(), 2U);
        EXPECT_EQ(also.execute(sentinel_get_master_addr_by_name(name))->text(), three().primary().address());
        EXPECT_EQ(also.execute(sentinel_get_master_addr_by_name("nobody")), std::nullopt);
        EXPECT_EQ(also.execute(sentinel_myid()).size(), 40U);
        EXPECT_TRUE(also.execute(sentinel_ckquorum(name)).starts_with("OK")) << "with its text, not only its truth";
        EXPECT_EQ(also.execute(sentinel_config_get("resolve-hostnames")).at("resolve-hostnames"), "no");
        EXPECT_GE(also.execute(sentinel_info_cache(name)).size(), 2U);
        also.execute(sentinel_pending_scripts());
    }
    watch.execute(sentinel_flushconfig());
    watch.execute(sentinel_config_set("announce-hostnames", "no"));
    watch.execute(commands::sentinel_set(name, "down-after-milliseconds", "10000"));
    const endpoint other{"127.0.0.1", server().port()};
    watch.execute(sentinel_monitor("other", other, 1));
    EXPECT_EQ(watch.execute(sentinel_masters()).size(), 2U);
    EXPECT_EQ(watch.find_primary("other"), other) << "one sentinel of three watches it";
    EXPECT_EQ(watch.execute(sentinel_reset("other")), 1);
    watch.execute(sentinel_remove("other"));
    EXPECT_EQ(watch.try_execute(sentinel_remove("other")).error().server_code(), "ERR");
    EXPECT_EQ(watch.try_execute(sentinel_failover("nobody")).error().server_code(), "ERR");
    EXPECT_EQ(watch.execute_each(sentinel_myid(), on_all_nodes()).size(), 3U);
}

TEST(sentinel_face, goes_on_with_the_next_sentinel_when_one_dies_or_hangs) {
    for (const bool hangs : {false, true}) {
        sentinel watch{with_usual_timers(config_for(three()))};
        const auto id = watch.execute(sentinel_myid());
        const auto first = watch.topology()->shards()[0].primary.address.port;
        for (int i = 0; i < three().sentinels(); ++i) {
            if (three().sentinel(i).port() != first) continue;
            if (hangs) {
                three().sentinel(i).pause();
            } else {
                three().sentinel(i).kill9();
            }
        }
        EXPECT_NE(watch.execute(sentinel_myid()), id);
        EXPECT_NE(watch.topology()->shards()[0].primary.address.port, first) << "another one is asked first now";
        const stopwatch time;
        for (int i = 0; i < 10; ++i) EXPECT_NE(watch.execute(sentinel_myid()), id);
        EXPECT_LT(time.elapsed(), stretched(10s));
        three().heal();
    }
}

}  // namespace
}  // namespace valkeyxx::testing::sentinel_face_test
