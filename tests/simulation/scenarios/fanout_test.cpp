// A command for several nodes, of which some hang.
#include "scenarios/support/scenario.hpp"

namespace valkeyxx::scenarios::fanout_test {
namespace {

using replies = std::vector<node_result<value>>;

replies ask_each(client& c, const command<value>& what) {
    return c.execute_each(what, on_all_nodes());
}
replies ask_each(async_client& c, const command<value>& what) {
    const pending<result<replies>> all;
    c.execute_each(what, on_all_nodes(), all.callback());
    return all.get().value();
}

struct fanout {
    either_client connected_client(client_kind kind) {
        either_client c{kind, settings};
        call(c, question, on_all_nodes()).value();
        return c;
    }
    void expect_only_stuck_node_in(const error& why) const {
        const std::string name = stuck.address().text();
        EXPECT_EQ(why, errc::partly_failed);
        EXPECT_NE(why.message().find(name), std::string::npos) << why;
        ASSERT_EQ(why.causes().size(), 1U);
        EXPECT_EQ(why.causes()[0].node(), name);
        EXPECT_EQ(ending_of(why.causes()[0]), "timed_out, may have run");
    }

    deployment servers{three_shards};
    server& stuck = servers.replica(0);
    const config settings = servers.settings();
    const command<value> question = raw("ECHO", "x");
};

SCENARIO_FOR(fanout, waits_for_a_hanging_node_until_the_deadline, client_kind kind, synchronous, asynchronous) {
    auto c = connected_client(kind);
    stuck.stop();
    const auto asked = start(c, question, on_all_nodes());
    ASSERT_FALSE(asked.get());
    expect_only_stuck_node_in(asked.get().error());
    EXPECT_EQ(asked.took(), settings.command_timeout);
}

SCENARIO_FOR(fanout, in_a_pipeline_waits_as_long, client_kind kind, synchronous, asynchronous) {
    auto c = connected_client(kind);
    stuck.stop();
    pipeline batch;
    const auto place = batch.add(question, on_all_nodes());
    const auto asked = start(c, batch);
    const auto outcome = asked.get()[place];
    ASSERT_FALSE(outcome);
    expect_only_stuck_node_in(outcome.error());
    EXPECT_EQ(asked.took(), settings.command_timeout);
}

SCENARIO_FOR(fanout, has_the_replies_of_all_but_a_hanging_node, client_kind kind, synchronous, asynchronous) {
    auto c = connected_client(kind);
    stuck.stop();
    const replies all = c.visit([this](auto& any) { return ask_each(any, question); });
    ASSERT_EQ(all.size(), 6U);
    for (const auto& each : all) {
        EXPECT_EQ(ending_of(each.reply), each.node == stuck.address() ? "timed_out, may have run" : "ok");
    }
}

SCENARIO_FOR(fanout, times_out_as_a_whole_if_all_nodes_hang, client_kind kind, synchronous, asynchronous) {
    auto c = connected_client(kind);
    for (server& each : servers.all()) each.stop();
    EXPECT_EQ(ending_of(call(c, question, on_all_nodes())), "timed_out, may have run");
}

}  // namespace
}  // namespace valkeyxx::scenarios::fanout_test
