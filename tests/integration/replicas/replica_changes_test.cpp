// A bound on staleness and own writes hold when the servers change: failovers, restarts and slots that move.
#include <gtest/gtest.h>

#include <chrono>
#include <filesystem>
#include <functional>
#include <optional>
#include <string>

#include <vector>

#include "integration/fixtures/replicas/freshness_world.hpp"
#include "support/features.hpp"
#include "support/stalled_replica.hpp"

namespace valkeyxx::testing::replica_changes_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;

// Clients of both kinds with either promise, each with a key of its own, for which the replica has answered.
struct witnesses {
    struct witness {
        std::string name;
        any_client client;
        std::string key;
        bool own_writes;
    };

    witnesses(const replicated_pair& pair, std::chrono::milliseconds bound) {
        for (const calls kind : {calls::waiting, calls::async}) {
            for (const bool own_writes : {false, true}) {
                config settings = pair.settings;
                settings.read_own_writes = own_writes;
                settings.max_staleness = own_writes ? 0ms : bound;
                settings.command_timeout = stretched(15s);
                all.push_back({name_of(kind) + (own_writes ? ", own writes" : ", bound"),
                               {pair.deployed, kind, settings},
                               pair.old_key(),
                               own_writes});
            }
        }
        write("old");
        read_until_replica_answers("old");
    }

    void write(const std::string& value) const {
        for (const auto& each : all) each.client.execute(set(each.key, value));
    }
    void expect(const std::string& value) const {
        for (int i = 0; i < 10; ++i) {
            for (const auto& each : all) ASSERT_EQ(each.client.execute(get(each.key)), value) << each.name;
        }
    }
    void read_until_replica_answers(const std::string& value) const {
        expect(value);
        for (const auto& each : all) {
            SCOPED_TRACE(each.name);
            each.client.read_until_replica_answers(get(each.key), value);
        }
    }
    /// For a write that the replica lacks: own writes are read at once, and by the others after their bound.
    void expect_after(std::chrono::milliseconds bound, const std::string& value) const {
        for (const stopwatch since; since.elapsed() <= bound;) {
            for (const auto& each : all) {
                const auto found = each.client.execute(get(each.key));
                if (each.own_writes) ASSERT_EQ(found, value) << each.name;
            }
        }
        expect(value);
    }

    std::vector<witness> all;
};

struct replica_changes : deployment_test {};
INSTANTIATE_TEST_SUITE_P(in, replica_changes, deployment_test::all(), deployment_test::name);

TEST_P(replica_changes, a_replica_that_has_restarted_empty_answers_when_it_has_the_data) {
    const witnesses clients{*this, 1min};
    auto source = primary->admin();
    source({"CONFIG", "SET", "repl-diskless-sync", "yes"});
    source({"CONFIG", "SET", "repl-diskless-sync-delay", "600"});
    replica->kill9();
    std::filesystem::remove(replica->folder() + "/dump.rdb");
    replica->restart();
    // After a failover it starts as the primary that it first was, and a sentinel may take 20 s to correct that.
    if (deployed == deployment_kind::sentinel) {
        replica->admin()({"REPLICAOF", primary->host(), std::to_string(primary->port())});
    }
    poll_until("the clients to connect again", [&] {
        clients.expect("old");
        if (deployed == deployment_kind::cluster) return true;  // its topology may leave such a replica out
        return std::stoul(info_of(*replica, "connected_clients")) > clients.all.size();
    });
    clients.expect("old");
    source({"CONFIG", "SET", "repl-diskless-sync", "no"});
    source({"CONFIG", "SET", "repl-diskless-sync-delay", "0"});
    poll_until("the replica to have the data", [&] {
        clients.expect("old");
        return info_of(*replica, "master_link_status") == "up";
    });
    clients.read_until_replica_answers("old");
}

void check_failover(deployment_kind deployed, const std::function<void()>& fail_over) {
    const auto bound = stretched(300ms);
    const replicated_pair before{deployed};
    const witnesses clients{before, bound};
    fail_over();
    wait_caught_up(*before.primary, *before.replica);
    stalled_replica stalled{*before.primary};
    clients.write("new");
    clients.expect_after(bound, "new");
    stalled.resume();
    clients.read_until_replica_answers("new");
}

TEST(replica_failover, the_old_primary_of_a_shard_answers_only_while_it_keeps_up) {
    check_failover(deployment_kind::cluster, [] { world<steady_cluster>().nodes.failover(0); });
}

TEST(replica_failover, the_old_primary_of_a_service_answers_only_while_it_keeps_up) {
    check_failover(deployment_kind::sentinel, [] {
        world<steady_service>().set.failover();
        world<steady_service>().set.heal();
    });
}

struct moving_slots : ::testing::Test, replicated_pair {
    moving_slots() : replicated_pair{deployment_kind::cluster} {}

    // CLUSTER SETSLOT would wait for the replicas. The others, also a stalled one, hear of this on the cluster bus.
    void take_slots_without_replica(const witnesses& clients) {
        auto taker = target.admin();
        taker({"MULTI"});
        for (const auto& each : clients.all) {
            taker({"CLUSTER", "DELSLOTS", std::to_string(key_slot(each.key))});
            taker({"CLUSTER", "ADDSLOTS", std::to_string(key_slot(each.key))});
        }
        taker({"CLUSTER", "BUMPEPOCH"});
        taker({"EXEC"});
        nodes.wait_ok();
    }

    valkey_cluster& nodes = world<steady_cluster>().nodes;
    valkey_server& target = nodes.primary(1);
    valkey_server& target_replica = nodes.replica(1);
};

TEST_F(moving_slots, a_stalled_replica_of_the_new_shard_does_not_answer_for_keys_that_it_lacks) {
    const witnesses clients{*this, 1min};
    for (const auto& each : clients.all) nodes.begin_migration(key_slot(each.key), target);
    // What the clients now learn about that replica is later than their writes, and within their bound.
    for (const auto& each : clients.all) each.client.read_until_replica_answers(get(unused_key(1)), std::nullopt);
    stalled_replica stalled{target_replica};
    for (const auto& each : clients.all) nodes.migrate_keys(key_slot(each.key), target);
    take_slots_without_replica(clients);
    clients.expect("old");
    for (const auto& each : clients.all) {
        poll_until("the client to know the topology", [&] {
            if (each.client.waiting) each.client.waiting->refresh_topology();
            if (each.client.async) each.client.async->refresh_topology();
            clients.expect("old");
            return each.client.about(target.port()).reads > 10;
        });
    }
    clients.expect("old");
    stalled.resume();
    clients.read_until_replica_answers("old");
}

TEST_F(moving_slots, keys_that_have_left_a_slot_are_read_at_their_new_primary) {
    SKIP_WITHOUT("migrations that replicas know of");
    const auto bound = stretched(300ms);
    const witnesses clients{*this, bound};
    for (const auto& each : clients.all) nodes.begin_migration(key_slot(each.key), target);
    stalled_replica at_source{*replica};
    stalled_replica at_target{target_replica};
    for (const auto& each : clients.all) nodes.migrate_keys(key_slot(each.key), target);
    clients.write("new");
    clients.expect_after(bound, "new");

    // The replica now has all that its primary has, and so no longer has the keys.
    at_source.resume();
    wait_caught_up(*replica, *primary);
    const auto stays = old_key();
    for (const auto& each : clients.all) each.client.read_until_replica_answers(get(stays), "old");
    clients.expect("new");

    at_target.resume();
    for (const auto& each : clients.all) nodes.finish_migration(key_slot(each.key), target);
    clients.read_until_replica_answers("new");
}

}  // namespace
}  // namespace valkeyxx::testing::replica_changes_test
