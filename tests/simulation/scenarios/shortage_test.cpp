// Idle connections yield when the process has no descriptor left, or the server no place for a client.
#include "scenarios/support/scenario.hpp"

namespace valkeyxx::scenarios::shortage_test {
namespace {

struct shortage {
    static constexpr int idle = 8;

    /// Leaves so many idle connections to the first shard.
    static void pop_in_burst(either_client& c) {
        std::vector<pending<result<value>>> all;
        for (int i = 0; i < idle; ++i) all.push_back(start(c, raw("BLPOP", "b", "0.1")));
        for (const auto& each : all) ASSERT_EQ(ending_of(each.get()), "ok");
    }
    void use_up_descriptors() const { servers.world().net.most_descriptors = servers.world().net.descriptors(); }
    static void fill(const server& full) { full.node().most_clients = full.node().open_clients(); }

    deployment servers{three_shards};
    // No call survives an attempt that counts as failed.
    config settings = servers.settings("max_retries=0&when_down=fail");
};

SCENARIO_FOR(shortage, of_descriptors_closes_one_idle_connection_for_each_new_one, client_kind kind, synchronous,
             asynchronous) {
    either_client c{kind, settings};
    pop_in_burst(c);
    use_up_descriptors();
    const auto open = servers.world().net.descriptors();
    EXPECT_EQ(ending_of(call(c, get("a"))), "ok");
    EXPECT_EQ(ending_of(call(c, get("c").apart())), "ok");
    EXPECT_EQ(ending_of(call(c, raw("PING"), on(servers.replica(2).address()))), "ok");
    EXPECT_EQ(servers.world().net.descriptors(), open);
    EXPECT_EQ(statistics_of(c).retries, 0U);
}

// An asynchronous client would replace its shared connection before the server is full.
SCENARIO(shortage, at_a_server_closes_only_an_idle_connection_to_that_one) {
    either_client c{synchronous, settings};
    EXPECT_EQ(ending_of(call(c, get("c").apart())), "ok");
    EXPECT_EQ(ending_of(call(c, get("b"))), "ok");
    pop_in_burst(c);
    servers.primary(0).connections.close_oldest();
    pass(1s);
    fill(servers.primary(0));
    const int others = servers.primary(1).connections.open();
    EXPECT_EQ(ending_of(call(c, get("b"))), "ok");
    EXPECT_EQ(servers.primary(0).connections.open(), idle);  // The shared one has replaced an idle one.
    EXPECT_EQ(servers.primary(1).connections.open(), others);
}

SCENARIO(shortage, at_a_server_that_takes_no_new_connection_leaves_most_idle_ones_open) {
    either_client c{synchronous, servers.settings("command_timeout=300ms")};  // with retries
    EXPECT_EQ(ending_of(call(c, get("b"))), "ok");
    pop_in_burst(c);
    servers.primary(0).connections.close_oldest();
    pass(1s);
    servers.primary(0).node().most_clients = 1;
    for (int i = 0; i < 2; ++i) EXPECT_NE(ending_of(call(c, get("b"))), "ok");
    EXPECT_EQ(servers.primary(0).connections.open(), idle - 3);

    fill(servers.primary(0));
    pass(1s);
    EXPECT_EQ(ending_of(call(c, get("b"))), "ok");
}

SCENARIO(shortage, leaves_the_connections_of_sessions_and_of_pops_alone) {
    async_client c{settings};
    async_session own = c.new_session();
    EXPECT_EQ(ending_of(call(own, get("b"))), "ok");
    const auto pop = start(c, raw("BLPOP", "b", "1"));
    pass(10ms);
    use_up_descriptors();
    const auto refused = call(c, get("a").apart());
    ASSERT_EQ(ending_of(refused), "cannot_connect, not run");
    EXPECT_TRUE(refused.error().message().contains("ulimit -n")) << refused.error().message();
    EXPECT_EQ(ending_of(call(own, get("b"))), "ok");
    EXPECT_EQ(ending_of(pop.get()), "ok");
}

SCENARIO(shortage, that_lasts_ends_the_call_when_no_connection_is_idle_any_more) {
    either_client c{asynchronous, settings};
    pop_in_burst(c);
    servers.world().net.most_descriptors = 0;
    EXPECT_EQ(ending_of(call(c, get("a").apart())), "cannot_connect, not run");
}

}  // namespace
}  // namespace valkeyxx::scenarios::shortage_test
