// A node that is too busy to say to which cluster it belongs gets no commands until it has said it.
#include <algorithm>
#include <cstddef>

#include "scenarios/support/scenario.hpp"

namespace valkeyxx::scenarios::busy_node_test {
namespace {

struct busy_node {
    // The client's next connection to the node finds it busy.
    void begin_script() {
        pass(3s);
        busy.connections.close();
        set_busy(true);
        busy.forget_commands();
    }
    void set_busy(bool is) {
        busy.node().trouble[static_cast<std::size_t>(simulation::fault::script_runs)] = is ? 100 : 0;
    }
    void expect_check_before(const std::string& command, virtual_time since) const {
        ASSERT_EQ(busy.count_of(command), 1);
        const auto checks = busy.times_of("CLUSTER SLOTS");
        const auto is_between = [&](virtual_time at) { return at >= since && at < busy.times_of(command).front(); };
        EXPECT_TRUE(std::ranges::any_of(checks, is_between));
    }

    deployment servers{three_shards};
    server& busy = servers.primary(2);
};

SCENARIO_FOR(busy_node, refuses_commands_without_getting_them, client_kind kind, synchronous, asynchronous) {
    either_client c{kind, servers.settings("cluster=yes")};
    call(c, get("a")).value();
    begin_script();
    pass(10ms);
    for (int i = 0; i < 3; ++i) {
        for (const error& why : {call(c, incr("a")).error(), call(c, blpop({"a"}, 1s)).error()}) {
            EXPECT_EQ(ending_of(why), "cannot_connect, not run");
            EXPECT_EQ(why.server_code(), "BUSY");
        }
    }
    EXPECT_EQ(busy.count_of("INCR") + busy.count_of("BLPOP"), 0);
    set_busy(false);
    const auto since = now();
    EXPECT_EQ(call(c, incr("a")).value(), 1);
    expect_check_before("INCR", since);
}

SCENARIO(busy_node, gets_the_commands_that_have_waited_in_their_order) {
    async_cluster c{servers.settings("retry_on=everything")};
    call(c, get("a")).value();
    begin_script();
    std::vector<pending_number> counted;
    for (int i = 0; i < 10; ++i) {
        pass(50ms);
        counted.push_back(start(c, incr("a")));
    }
    EXPECT_EQ(busy.count_of("INCR"), 0);
    set_busy(false);
    for (int i = 0; const pending_number& each : counted) EXPECT_EQ(each.get().value(), ++i);
}

SCENARIO(busy_node, gets_script_kill) {
    async_cluster c{servers.settings()};
    call(c, get("a")).value();
    begin_script();
    pass(10ms);
    static_cast<void>(call(c, script_kill(), on(busy.address())));
    EXPECT_EQ(busy.count_of("SCRIPT KILL"), 1);
}

SCENARIO(busy_node, gets_subscriptions_after_its_check) {
    async_cluster c{servers.settings()};
    async_subscriber feed = c.subscriber();
    feed.ssubscribe("a");
    begin_script();
    pass(10s);
    EXPECT_EQ(busy.count_of("SSUBSCRIBE"), 0);
    EXPECT_LE(busy.count_of("CLUSTER SLOTS"), 20);
    set_busy(false);
    const auto since = now();
    pass(1100ms);
    expect_check_before("SSUBSCRIBE", since);
}

}  // namespace
}  // namespace valkeyxx::scenarios::busy_node_test
