// A shard that is importing its first slot, and one that gives its last one away.
#include <gtest/gtest.h>

#include <chrono>
#include <future>
#include <string>

#include "integration/fixtures/clients/client_world.hpp"
#include "integration/fixtures/clients/mixed_clients.hpp"
#include "support/features.hpp"
#include "testing/servers/cluster.hpp"

#include <valkeyxx/testing/poll.hpp>

namespace valkeyxx::testing::topology_scaling_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;

// The second primary has got 6 of the 10 keys of its first slot.
struct importing_node : ::testing::Test {
    importing_node() {
        nodes.wait();
        settings = with_usual_timers(config_for(nodes));
        settings.cluster = true;
        for (int i = 0; i < 10; ++i) nodes.node(0).admin()({"SET", "{t}" + std::to_string(i), "v"});
    }
    valkey_server& begin_import() {
        valkey_server& added = nodes.add_shard();
        nodes.begin_migration(key_slot("t"), added);
        nodes.migrate_keys(key_slot("t"), added, 6);
        return added;
    }

    optional_tls tls;
    valkey_cluster nodes{{.shards = 1, .replicas = 0, .node_timeout = 10s, .proxies = true, .filters = tls.filters()}};
    config settings;
};

TEST_F(importing_node, gets_commands_for_all_keys_from_running_and_new_clients) {
    mixed_clients running{settings, tls};
    running.each([](any_client& c) { EXPECT_EQ(c.call(dbsize()), 10); });
    const valkey_server& added = begin_import();

    running.each([](any_client& c) { call_until(c, dbsize(), 10); });
    mixed_clients fresh{settings, tls};
    fresh.each([](any_client& c) { EXPECT_EQ(c.call(dbsize()), 10); });

    async_client with_loop{settings};
    EXPECT_EQ(execute(with_loop, keys("*")).size(), 10U);
    execute(with_loop, flushall());
    EXPECT_EQ(added.admin()({"DBSIZE"}), "0");
}

// With two empty primaries, most nodes of the cluster are in no reply to CLUSTER SLOTS.
TEST_F(importing_node, that_does_not_answer_fails_commands_only_if_it_may_have_keys) {
    valkey_server& spare = nodes.add_shard();
    valkey_server& added = begin_import();
    settings.refresh_every = 400ms;
    async_client running{settings};
    EXPECT_EQ(execute(running, dbsize()), 10);

    spare.pause();
    EXPECT_EQ(client{settings}.execute(dbsize()), 10);
    spare.kill9();
    poll_until("the dead node to be left out", [&] { return execute(running, dbsize()) == 10; });

    added.kill9();
    EXPECT_FALSE(client{settings}.try_execute(flushall()));
}

TEST_F(importing_node, is_left_out_for_a_user_who_may_not_list_the_nodes) {
    SKIP_WITHOUT("ACL rules that deny a subcommand");
    begin_import();
    for (int i = 0; i < nodes.size(); ++i) {
        nodes.node(i).admin()({"ACL", "SETUSER", "app", "on", ">secret", "~*", "+@all", "-cluster|nodes"});
    }
    settings.username = "app";
    settings.password = "secret";
    client c{settings};
    EXPECT_EQ(c.execute(dbsize()), 4);
}

TEST_F(importing_node, keeps_a_blocking_command_through_a_refresh) {
    const valkey_server& added = begin_import();
    cluster c{settings};
    auto job = std::async(std::launch::async, [&] { return c.try_execute(blpop("{t}jobs", 60s)); });
    poll_until("BLPOP", [&] {
        return added.admin()({"INFO", "clients"}).find("blocked_clients:1") != std::string::npos;
    });
    c.execute(topology_refresh());
    c.execute(rpush("{t}jobs", "job"));
    EXPECT_TRUE(job.get().value().has_value());
}

TEST_F(importing_node, that_gives_its_only_slot_back_still_delivers_its_replies) {
    valkey_server& leaving = nodes.add_shard();
    nodes.move_slot(key_slot("t"), leaving);
    settings.suspect_after = settings.command_timeout = 60s;
    async_client c{settings};
    auto job = c.execute(blpop("{t}jobs", 60s), boost::asio::use_future);
    poll_until("BLPOP", [&] {
        return leaving.admin()({"INFO", "clients"}).find("blocked_clients:1") != std::string::npos;
    });
    EXPECT_EQ(execute(c, incr("{t}count").apart()), 1);

    nodes.proxy_of(leaving).forget_open(false, true);
    leaving.admin()({"RPUSH", "{t}jobs", "job"});
    auto count = c.execute(incr("{t}count").apart(), boost::asio::use_future);
    poll_until("INCR", [&] { return leaving.admin()({"GET", "{t}count"}) == "2"; });
    nodes.move_slot(key_slot("t"), nodes.node(0));
    execute(c, topology_refresh());
    nodes.proxy_of(leaving).clear();

    EXPECT_EQ(job.get().value().element, "job");
    EXPECT_EQ(count.get(), 2);
}

TEST(leaving_shard, does_not_fail_a_command_for_all_shards_or_get_it_twice) {
    SKIP_WITHOUT("FUNCTION");
    valkey_cluster nodes{{.shards = 1, .replicas = 0, .node_timeout = 10s}};
    nodes.wait();
    valkey_server& leaving = nodes.add_shard();
    nodes.move_slot(0, leaving);
    leaving.admin()({"CONFIG", "SET", "cluster-allow-replica-migration", "yes"});
    config settings = with_usual_timers(config_for(nodes));
    settings.auto_refresh = false;  // so that the call begins with the old topology, however long the move takes
    cluster c{settings};
    c.connect();

    nodes.begin_migration(0, nodes.node(0));
    nodes.node(0).insist({"CLUSTER", "SETSLOT", "0", "NODE", nodes.id_of(nodes.node(0))});
    poll_until("the primary to become a replica", [&] { return leaving.role() == "replica"; });
    auto loaded = std::async(std::launch::async, [&] {
        const std::string code = "#!lua name=app\nredis.register_function('one', function() return 1 end)";
        return c.try_execute(function_load(code).within(60s));
    });
    poll_until("a refusal", [&] {
        return leaving.admin()({"INFO", "errorstats"}).find("errorstat_READONLY") != std::string::npos;
    });
    c.execute(topology_refresh());
    EXPECT_EQ(loaded.get().value(), "app");
}

}  // namespace
}  // namespace valkeyxx::testing::topology_scaling_test
