// Commands that no server redirects use a recent topology, and users can wait for one.
#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <future>
#include <memory>
#include <string>
#include <thread>
#include <vector>

#include <boost/asio/use_future.hpp>

#include "integration/fixtures/clients/client_world.hpp"
#include "integration/fixtures/fakes/fake_node.hpp"
#include "integration/fixtures/servers/one_server.hpp"
#include "support/server_report.hpp"
#include "support/world.hpp"
#include "testing/servers/cluster.hpp"
#include "testing/servers/slot_requests.hpp"

#include <valkeyxx/asio.hpp>
#include <valkeyxx/testing/poll.hpp>
#include <valkeyxx/topology_refresh.hpp>

namespace valkeyxx::testing::outdated_topology_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;
namespace asio = boost::asio;

// The length of a pause of the caller, after which its topology is too old.
void let_topology_age() {
    std::this_thread::sleep_for(1100ms);
}

// Nodes that serve no slot are not part of the topology. So the last shard is added and removed by moving its slots.
struct servers {
    valkey_cluster nodes{
        {.shards = 3, .replicas = 0, .node_timeout = 20s, .extra = {"--cluster-allow-replica-migration", "no"}}};
    void wait() { nodes.wait(); }
};
[[maybe_unused]] const auto registered = use_world<servers>();

struct outdated_topology : ::testing::Test {
    outdated_topology() {
        remove_shard();
        nodes().flush_all();
        settings.seeds = {{first().host(), first().port()}};
    }

    static valkey_cluster& nodes() { return world<servers>().nodes; }
    static valkey_server& first() { return nodes().node(0); }
    static valkey_server& spare() { return nodes().node(2); }
    static bool is_listed(const valkey_server& by) {
        return by.admin()({"CLUSTER", "SLOTS"}).find(nodes().id_of(spare())) != std::string::npos;
    }
    static void remove_shard() {
        if (!is_listed(first())) return;
        if (&nodes().node_serving(slot) == &spare()) return nodes().move_slot(slot, first());
        // All its slots at once, the first time.
        auto from = spare().admin();
        std::vector<std::string> range;
        for (const admin_reply& each : from.call({"CLUSTER", "SLOTS"}).items) {
            if (each.items[2].items[2].text == nodes().id_of(spare())) range = {each.items[0].text, each.items[1].text};
        }
        first().admin()(slots_request("DELSLOTS", std::stoi(range.at(0)), std::stoi(range.at(1))));
        first().admin()(slots_request("ADDSLOTS", std::stoi(range.at(0)), std::stoi(range.at(1))));
        first().admin()({"CLUSTER", "BUMPEPOCH"});
        poll_until("the last shard to have no slots",
                   [] { return !is_listed(first()) && !is_listed(nodes().node(1)) && !is_listed(spare()); });
    }
    static void add_shard() { nodes().move_slot(slot, spare()); }
    // Until the client has stopped to refresh by itself.
    template <class Client>
    static void settle(Client& c) {
        for (int i = 0; i < 3; ++i) execute_refresh(c);
    }
    static void execute_refresh(cluster& c) { c.execute(topology_refresh()); }
    static void execute_refresh(async_cluster& c) { c.execute(topology_refresh(), asio::use_future).get(); }

    static constexpr std::uint16_t slot = 3300;  // of the key "b"
    config settings = with_usual_timers(config_for(nodes()));
};

TEST_F(outdated_topology, commands_for_all_shards_reach_one_that_was_added_and_leave_out_one_that_was_removed) {
    settings.refresh_interval = 1h;
    cluster c{settings};
    c.execute(set("b", "1"));
    c.execute(set("c", "1"));
    add_shard();
    let_topology_age();
    EXPECT_EQ(c.execute(dbsize()), 2);

    remove_shard();
    let_topology_age();
    EXPECT_EQ(c.execute(keys("*")).size(), 2U);
    EXPECT_EQ(c.execute_each(ping(), on_all_primaries()).size(), 2U);
}

TEST_F(outdated_topology, targets_reach_a_shard_that_was_added) {
    cluster by_kind{settings};
    cluster by_name{settings};
    cluster by_slot{settings};
    cluster by_argument{settings};
    async_cluster with_loop{settings};
    by_kind.execute(set("b", "1"));
    for (cluster* const c : {&by_kind, &by_name, &by_slot, &by_argument}) settle(*c);
    settle(with_loop);
    add_shard();
    let_topology_age();
    EXPECT_EQ(by_kind.execute_each(ping(), on_all_nodes()).size(), 3U);
    EXPECT_EQ(by_name.execute(dbsize(), on(endpoint{spare().host(), spare().port()})), 1);
    EXPECT_EQ(by_slot.execute(dbsize(), on_slot(slot)), 1);
    EXPECT_EQ(by_argument.execute(cluster_countkeysinslot(slot)), 1);
    EXPECT_EQ(with_loop.execute(dbsize(), on_slot(slot), asio::use_future).get(), 1);
}

TEST_F(outdated_topology, later_commands_do_not_overtake_one_that_waits_for_the_topology) {
    cluster c{settings};
    async_cluster a{settings};
    settle(c);
    settle(a);
    let_topology_age();
    pipeline batch;
    batch.add(set("b", "before"));
    batch.add(flushall());
    batch.add(set("c", "after"));
    c.execute(batch).throw_first_error();
    EXPECT_EQ(c.execute(keys("*")), std::vector<std::string>{"c"});

    auto flushed = a.execute(flushall(), asio::use_future);
    a.execute(set("b", "after"), asio::use_future).get();
    flushed.get();
    EXPECT_EQ(c.execute(keys("*")), std::vector<std::string>{"b"});
}

TEST_F(outdated_topology, commands_with_keys_start_no_refresh_and_others_share_one) {
    cluster c{settings};
    settle(c);
    let_topology_age();
    const auto before = c.statistics().refreshes;
    c.execute(del({"a", "b", "c"}));
    c.execute(get("b"));
    EXPECT_EQ(c.statistics().refreshes, before);
    const stopwatch clock;
    for (int i = 0; i < 100; ++i) c.execute(dbsize());
    EXPECT_GT(c.statistics().refreshes, before);
    EXPECT_LE(c.statistics().refreshes - before, static_cast<std::uint64_t>(1 + clock.elapsed() / 1s));
}

TEST_F(outdated_topology, without_auto_refresh_only_the_user_refreshes) {
    settings.auto_refresh = false;
    cluster c{settings};
    c.execute(set("b", "1"));
    add_shard();
    let_topology_age();
    EXPECT_EQ(c.execute_each(ping(), on_all_primaries()).size(), 2U);
    c.execute(topology_refresh());
    EXPECT_EQ(c.topology()->shards().size(), 3U);
    EXPECT_EQ(c.execute(dbsize()), 1);
}

TEST_F(outdated_topology, refresh_ends_with_a_topology_from_after_its_call) {
    async_cluster c{settings};
    execute_refresh(c);
    EXPECT_EQ(c.topology()->shards().size(), 2U);
    add_shard();
    execute_refresh(c);
    EXPECT_EQ(c.topology()->shards().size(), 3U);
}

TEST(topology_refresh_command, has_nothing_to_ask_a_single_server_and_refuses_misuse) {
    client c{with_usual_timers(config_to(server().port()))};
    EXPECT_TRUE(c.try_execute(topology_refresh()));
    EXPECT_EQ(c.try_execute(topology_refresh(), on_all_nodes()).error(), errc::invalid_argument);
    EXPECT_EQ(c.new_session().try_execute(topology_refresh()).error(), errc::invalid_argument);
    transaction t;
    EXPECT_THROW(t.add(topology_refresh()), exception);
}

// A real node cannot answer commands while it has no topology to report.
TEST(failing_refresh, fails_commands_for_all_shards_and_delays_no_others) {
    fake_node node{[](const auto&) { return resp::integer(1); }};
    config patient = parse_url(node.url()).value();
    patient.command_timeout = stretched(5s);
    async_cluster c{patient};
    EXPECT_EQ(c.execute(dbsize(), asio::use_future).get(), 1);
    node.tell(resp::array({}));
    let_topology_age();
    auto refreshed = c.try_execute(topology_refresh().within(1h), asio::use_future);
    EXPECT_EQ(c.execute(incr("k"), asio::use_future).get(), 1);

    pipeline batch;
    const auto counted = batch.add(dbsize().within(stretched(1500ms)));
    const auto behind = batch.add(incr("k"));
    const auto done = c.execute(batch, asio::use_future).get();
    ASSERT_FALSE(done[counted]);
    EXPECT_EQ(done[counted].error(), errc::timed_out) << done[counted].error();
    EXPECT_NE(done[counted].error().text().find("knows no node"), std::string::npos) << done[counted].error();
    EXPECT_EQ(done[counted].error().executed(), executed::no);
    EXPECT_EQ(node.count("DBSIZE"), 1);
    EXPECT_TRUE(done[behind]);
    EXPECT_TRUE(c.execute_each(dbsize(), on_all_nodes(), asio::use_future).get()->at(0).reply)
        << "it shows who answers";

    c.close();
    EXPECT_EQ(refreshed.get().error(), errc::client_closed);
}

TEST(removed_replica, does_not_fail_commands_for_all_nodes) {
    valkey_cluster nodes{{.shards = 1, .replicas = 1, .node_timeout = 20s}};
    nodes.wait();
    cluster c{with_usual_timers(config_for(nodes))};
    poll_until("the replica to be listed", [&] { return c.execute_each(ping(), on_all_nodes()).size() == 2; });
    const std::string id = nodes.id_of(nodes.node(1));
    nodes.node(1).kill9();
    nodes.node(0).admin()({"CLUSTER", "FORGET", id});
    let_topology_age();
    const auto loaded = c.try_execute(script_load("return 1"));
    EXPECT_TRUE(loaded) << loaded.error();
}

}  // namespace
}  // namespace valkeyxx::testing::outdated_topology_test
