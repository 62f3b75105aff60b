// Addresses that lead to a node of another cluster, to a node that has just joined, or to one that has left.
#include <gtest/gtest.h>

#include <chrono>
#include <functional>
#include <string>
#include <vector>

#include "integration/fixtures/clients/client_world.hpp"
#include "integration/fixtures/clients/mixed_clients.hpp"
#include "support/features.hpp"
#include "support/server_report.hpp"
#include "testing/servers/cluster.hpp"
#include "topology/cluster_identity.hpp"

#include <valkeyxx/testing/poll.hpp>

namespace valkeyxx::testing::topology_identity_test {
namespace {

using namespace std::chrono_literals;
using commands::incr;
using commands::publish;

struct node_identity : ::testing::Test {
    // No node is taken for dead.
    [[nodiscard]] cluster_options cluster_of(int shards, int replicas = 0) const {
        return {.shards = shards, .replicas = replicas, .node_timeout = 10s, .proxies = true, .filters = tls.filters()};
    }
    // Waits for the nodes.
    static config settings_for(valkey_cluster& nodes) {
        nodes.wait();
        config c = with_usual_timers(config_for(nodes));
        c.cluster = true;
        return c;
    }
    static void lead(fault_proxy& address, const valkey_server& to) {
        address.lead_to(to.port());
        address.reset_all();
    }
    void lose_an_address_to_another_cluster(const std::string& rights);
    void lose_a_node_to_another_cluster(bool reconnects);

    optional_tls tls;
};

// The other cluster has a greater epoch, and one primary, which would accept any key. Of the two URLs, one names the
// lost address.
void node_identity::lose_an_address_to_another_cluster(const std::string& rights) {
    valkey_cluster ours{cluster_of(3)};
    valkey_cluster foreign{cluster_of(1, 3)};
    config settings = settings_for(ours);
    foreign.wait();
    valkey_server& stranger = foreign.node(0);
    for (const valkey_server* const node : {&ours.node(0), &ours.node(1), &ours.node(2), &stranger}) {
        node->admin()({"ACL", "SETUSER", "app", "on", ">secret", "~*", "+@all", rights});
    }
    settings.username = "app";
    settings.password = "secret";
    settings.on_connect = {{"ECHO", "hello"}};
    mixed_clients with_it{settings, tls};
    settings.seeds.erase(settings.seeds.begin());
    mixed_clients without_it{settings, tls};
    const auto each = [&](const std::function<void(any_client&)>& use) {
        const auto running = with_it.start(use);
        without_it.each(use);
    };
    const std::string lost = key_served_by(ours, ours.node(0), "lost");
    const std::string kept = key_served_by(ours, ours.node(1), "kept");
    each([&](any_client& c) { c.call(incr(lost)); });

    lead(ours.proxy_of(ours.node(0)), stranger);
    each([&](any_client& c) {
        const auto before = c.statistics().refreshes;
        poll_until("some refreshes after the loss", [&] {
            EXPECT_FALSE(c.try_call(incr(lost).within(500ms)));
            return c.log.has("belongs to another cluster") && c.statistics().refreshes >= before + 3;
        });
        c.call(incr(kept));
    });
    EXPECT_EQ(ours.node(1).admin()({"GET", kept}), std::to_string(2 * mixed_clients::count));

    lead(ours.proxy_of(ours.node(0)), ours.node(0));
    each([&](any_client& c) {
        call_until_accepted(c, incr(lost));
        EXPECT_FALSE(c.log.has("deployment_replaced")) << c.log.text();
    });
    for (const char* const name : {"incr", "echo"}) {
        const command_count arrived = count_of(stranger, name);
        EXPECT_EQ(arrived.run + arrived.refused, 0) << name;
    }
}

TEST_F(node_identity, keeps_all_commands_from_another_cluster_that_has_got_an_address) {
    lose_an_address_to_another_cluster("+cluster");
}

TEST_F(node_identity, protects_a_user_who_may_not_ask_for_the_id_too) {
    SKIP_WITHOUT("ACL rules that deny a subcommand");
    lose_an_address_to_another_cluster("-cluster|myid");
}

// The clients are idle while their primary is replaced, removed, and made the primary of a new cluster. It keeps its
// ID.
void node_identity::lose_a_node_to_another_cluster(bool reconnects) {
    valkey_cluster nodes{cluster_of(1, 2)};
    config settings = settings_for(nodes);
    if (!reconnects) settings.refresh_every = settings.ping_interval = 500ms;
    valkey_server& removed = nodes.node(0);
    mixed_clients clients{settings, tls};
    clients.each([](any_client& c) {
        poll_until("the first topology to be confirmed", [&] {
            c.call(incr("before"));
            return c.statistics().refreshes > 1;
        });
    });

    nodes.failover(0, failover_mode::takeover);
    poll_until("the former primary to follow", [&] { return removed.role() == "replica"; });
    for (const int other : {1, 2}) nodes.node(other).insist({"CLUSTER", "FORGET", nodes.id_of(removed)});
    removed.insist({"CLUSTER", "RESET", "SOFT"});
    arguments all_slots{"CLUSTER", "ADDSLOTS"};
    for (int slot = 0; slot < slot_count; ++slot) all_slots.push_back(std::to_string(slot));
    removed.insist(all_slots);
    // An open connection is only checked if it has missed its PINGs.
    const auto trusted_for = reconnects ? 0ms : settings.ping_interval + 3 * settings.suspect_after;
    const stopwatch idle;
    poll_until("the new cluster, and the end of the clients' trust in IDs and connections", [&] {
        return removed.admin()({"CLUSTER", "INFO"}).find("cluster_state:ok") != std::string::npos &&
               idle.elapsed() > topology::id_expiry::lifetime && idle.elapsed() > trusted_for;
    });
    if (reconnects) nodes.proxy_of(removed).reset_all();

    clients.each([](any_client& c) { call_until_accepted(c, incr("after")); });
    EXPECT_EQ(removed.admin()({"EXISTS", "after"}), "0");
}

TEST_F(node_identity, notices_in_the_handshake_that_a_known_node_has_changed_clusters) {
    lose_a_node_to_another_cluster(true);
}

TEST_F(node_identity, notices_on_an_open_connection_that_its_node_has_changed_clusters) {
    lose_a_node_to_another_cluster(false);
}

TEST_F(node_identity, follows_a_cluster_that_was_rebuilt_behind_the_url_and_warns) {
    valkey_cluster former{cluster_of(2)};
    valkey_cluster rebuilt{cluster_of(2)};
    mixed_clients clients{settings_for(former), tls};
    rebuilt.wait();
    const std::vector<std::string> keys{key_served_by(rebuilt, rebuilt.node(0), "first"),
                                        key_served_by(rebuilt, rebuilt.node(1), "second")};
    clients.each([&](any_client& c) { c.call(incr(keys[0])); });

    for (int i = 0; i < former.size(); ++i) {
        former.node(i).kill9();
        lead(former.proxy_of(former.node(i)), rebuilt.node(i));
    }
    clients.each([&](any_client& c) {
        for (const std::string& key : keys) call_until_accepted(c, incr(key));
        EXPECT_TRUE(c.log.has("level=warning event=deployment_replaced")) << c.log.text();
    });
    for (int i = 0; i < rebuilt.size(); ++i) EXPECT_GE(calls_of(rebuilt.node(i), "incr"), mixed_clients::count);
}

TEST_F(node_identity, follows_ask_to_a_new_node_without_slots) {
    valkey_cluster nodes{cluster_of(1)};
    mixed_clients clients{settings_for(nodes), tls};
    clients.each([](any_client& c) { c.call(incr("before")); });

    valkey_server& newcomer = nodes.add_shard();
    nodes.begin_migration(key_slot("moving"), newcomer);
    clients.each([](any_client& c) {
        c.call(incr("moving"));
        EXPECT_FALSE(c.log.has("another cluster")) << c.log.text();
    });
    EXPECT_EQ(calls_of(newcomer, "incr"), mixed_clients::count);
}

// With one shard, all clients begin at its primary.
TEST_F(node_identity, moves_publishers_and_subscribers_from_a_node_that_was_removed) {
    valkey_cluster nodes{cluster_of(1, 1)};
    const config settings = settings_for(nodes);
    valkey_server& removed = nodes.node(0);
    valkey_server& successor = nodes.node(1);
    mixed_clients publishers{settings, tls};
    mixed_clients subscribers{settings, tls};
    admin listener = successor.admin();  // PUBLISH counts the subscribers of its node
    listener({"SUBSCRIBE", "out"});
    subscribers.each([](any_client& c) { c.subscribe("in"); });
    {
        // A new client has its first topology confirmed. That must not be how it learns of the removal.
        const stopwatch time;
        const auto listening = subscribers.start([&](any_client& c) {
            poll_until("a time of listening", [&] { return !c.has_heard("gap") && time.elapsed() > 1500ms; });
        });
        publishers.each([&](any_client& c) {
            poll_until("a time of publishing",
                       [&] { return c.call(publish("out", "early")) == 0 && time.elapsed() > 1500ms; });
        });
    }
    ASSERT_EQ(removed.admin()({"PUBSUB", "NUMSUB", "in"}), "in " + std::to_string(mixed_clients::count));

    // As valkey-cli --cluster del-node does it: the process goes on.
    nodes.failover(0, failover_mode::takeover);
    poll_until("the former primary to follow", [&] { return removed.role() == "replica"; });
    successor.insist({"CLUSTER", "FORGET", nodes.id_of(removed)});
    removed.insist({"CLUSTER", "RESET", "SOFT"});

    const auto publishing = publishers.start([](any_client& c) { call_until(c, publish("out", "late"), 1); });
    subscribers.each([&](any_client& c) {
        poll_until(
            "a gap", [&] { return c.has_heard("gap \n"); }, time_to_notice);
        successor.admin()({"PUBLISH", "in", c.name});
        poll_until("a message", [&] { return c.has_heard("message " + c.name); });
    });
}

}  // namespace
}  // namespace valkeyxx::testing::topology_identity_test
