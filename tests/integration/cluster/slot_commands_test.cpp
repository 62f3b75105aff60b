// Commands that name slots find the node by themselves, through every face of the library.
#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <string>
#include <vector>

#include "integration/fixtures/clients/all_faces.hpp"
#include "integration/fixtures/clients/client_world.hpp"
#include "support/features.hpp"
#include "support/world.hpp"
#include "testing/servers/cluster.hpp"

#include <valkeyxx/commands/cluster_admin.hpp>
#include <valkeyxx/testing/poll.hpp>

namespace valkeyxx::testing::slot_commands_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;

struct servers {
    valkey_cluster nodes{{.shards = 3, .replicas = 0, .node_timeout = stretched(5s)}};
    void wait() { nodes.wait(); }
};

const auto registered = use_world<servers>();

valkey_cluster& nodes() {
    return world<servers>().nodes;
}

/// The node's own line of CLUSTER NODES, which ends with its slots.
std::string slots_of(valkey_server& node) {
    const std::string all = node.admin()({"CLUSTER", "NODES"});
    const auto myself = all.find("myself");
    return all.substr(myself, all.find('\n', myself) - myself);
}

struct slot_commands : ::testing::Test {
    slot_commands() { nodes().flush_all(); }

    // One for each shard.
    const std::array<std::uint16_t, 3> slots{10, 6000, 12000};
    const std::vector<std::string> key_of = key_for_each_slot("slot:");
    all_faces client{config_for(nodes())};
};

TEST_F(slot_commands, keys_of_a_slot_are_counted_and_listed_by_its_owner) {
    for (const std::uint16_t slot : slots) {
        client.waiting.execute(set(key_of[slot], "v"));
        client.each(cluster_countkeysinslot(slot), [](const auto& r) { EXPECT_EQ(r.value(), 1); });
        client.each(raw<int>("CLUSTER", "COUNTKEYSINSLOT", slot), [](const auto& r) { EXPECT_EQ(r.value(), 1); });
        client.each(cluster_getkeysinslot(slot, 10),
                    [&](const auto& r) { EXPECT_EQ(r.value(), std::vector{key_of[slot]}); });
    }
    client.each(raw<int>("CLUSTER", "COUNTKEYSINSLOT", slot_count), [](const auto& r) {
        ASSERT_FALSE(r);
        EXPECT_EQ(r.error().server_code(), "ERR") << "the server says what is wrong with it";
    });
}

TEST_F(slot_commands, migration_begins_and_ends_at_the_owner) {
    for (const std::uint16_t slot : slots) {
        valkey_server& owner = nodes().node_serving(slot);
        const std::string& other = nodes().id_of(other_primary(nodes(), slot));
        const std::string mark = "[" + std::to_string(slot) + "->-" + other + "]";
        client.each(cluster_setslot_migrating(slot, other), [&](const auto& r) {
            EXPECT_TRUE(r) << r.error().message();
            EXPECT_NE(slots_of(owner).find(mark), std::string::npos) << slots_of(owner);
            EXPECT_TRUE(client.waiting.try_execute(cluster_setslot_stable(slot)));
            EXPECT_EQ(slots_of(owner).find(mark), std::string::npos) << slots_of(owner);
        });
    }
}

TEST_F(slot_commands, slots_of_several_owners_are_removed_from_each) {
    SKIP_WITHOUT("CLUSTER ADDSLOTSRANGE");
    const auto gone = [](std::uint16_t slot) {
        valkey_server& owner = nodes().primary(slot < 5461 ? 0 : slot < 10923 ? 1 : 2);
        const std::string number = std::to_string(slot);
        // Only a slot without an owner can be added.
        return owner.admin().call({"CLUSTER", "ADDSLOTS", number}).text == "OK";
    };
    config settings = with_usual_timers(config_for(nodes()));
    settings.auto_refresh = false;  // it would learn who serves the slots while nobody does
    all_faces steady{settings};
    steady.connect();
    steady.each(cluster_delslots(slots), [&](const auto& r) {
        EXPECT_TRUE(r) << r.error().message();
        EXPECT_TRUE(std::all_of(slots.begin(), slots.end(), gone));
    });
    steady.each(raw<void>("CLUSTER", "DELSLOTSRANGE", 5460, 5461), [&](const auto& r) {
        EXPECT_TRUE(r) << r.error().message();
        EXPECT_TRUE(gone(5460));
        EXPECT_TRUE(gone(5461));
    });
    nodes().wait_ok();
}

TEST_F(slot_commands, what_changes_the_node_that_runs_it_is_not_sent_without_a_target) {
    const std::uint16_t slot = slots[0];
    valkey_server& to = other_primary(nodes(), slot);
    const std::string& from = nodes().id_of(nodes().node_serving(slot));
    const auto refused = [](const auto& r) {
        ASSERT_FALSE(r);
        EXPECT_EQ(r.error(), errc::invalid_argument);
        EXPECT_EQ(r.error().executed(), executed::no);
        EXPECT_EQ(r.error().attempts(), 0);
        EXPECT_NE(r.error().message().find("on(node)"), std::string::npos) << r.error().message();
    };
    client.each(cluster_setslot_importing(slot, from), refused);
    client.each(cluster_setslot_node(slot, from), refused);
    client.each(raw<void>("CLUSTER", "SETSLOT", slot, "NODE", from), refused);
    client.each(cluster_addslots(slots), refused);
    client.each(cluster_replicate(from), refused);
    client.each(cluster_reset(), refused);
    client.each(cluster_setslot_importing(slot, from), on_primary(), refused);
    EXPECT_THROW(static_cast<void>(client.waiting.execute_each(cluster_setslot_importing(slot, from), on_primary())),
                 exception);

    const endpoint named{"127.0.0.1", to.port()};
    const std::string mark = "[" + std::to_string(slot) + "-<-" + from + "]";
    client.each(cluster_setslot_importing(slot, from), on(named), [&](const auto& r) {
        EXPECT_TRUE(r) << r.error().message();
        EXPECT_NE(slots_of(to).find(mark), std::string::npos) << slots_of(to);
        client.waiting.execute(cluster_setslot_stable(slot), on(named));
    });
}

TEST_F(slot_commands, session_begins_at_the_owner_or_at_one_of_several_nodes) {
    session counting = client.waiting.new_session();
    client.waiting.execute(set(key_of[slots[1]], "v"));
    EXPECT_EQ(counting.execute(cluster_countkeysinslot(slots[1])), 1);
    EXPECT_EQ(counting.execute(get(key_of[slots[1]])), "v");

    session other = client.waiting.new_session();
    const std::string first = other.execute<std::string>("PING");  // without a session, to all primaries
    EXPECT_EQ(first, "PONG");
    EXPECT_EQ(other.execute<std::string>("PING"), "PONG");
}

}  // namespace
}  // namespace valkeyxx::testing::slot_commands_test
