// Replicas die, hang, load, lose their primary or become it under a stream of reads: no read fails, and each replica is
// read from again when it is well.
#include <gtest/gtest.h>

#include <chrono>
#include <filesystem>
#include <sstream>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

#include <boost/asio/use_future.hpp>

#include "integration/fixtures/replicas/reads_world.hpp"
#include "support/features.hpp"
#include "support/progress.hpp"
#include "support/world.hpp"
#include "testing/servers/cluster.hpp"

#include <valkeyxx/asio.hpp>

namespace valkeyxx::testing::cluster_reads_fault_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;
namespace asio = boost::asio;

struct servers {
    // The last: a node that loads its data answers meanwhile, after each so many bytes.
    valkey_cluster nodes{{.shards = 3,
                          .replicas = 2,
                          .node_timeout = 1s,
                          .extra = setting_if_known("loading-process-events-interval-bytes", "1024")}};
    void wait() { nodes.wait(); }
};

const auto registered = use_world<servers>();

valkey_cluster& nodes() {
    return world<servers>().nodes;
}

const std::vector<std::string> none;

/// Replicas of this primary can link to it, or not, nor stay linked. With SYNC, the old way to link, which they try
/// when they may not say PSYNC, they never can: they would not tell the primary how far they are.
void allow_replicas(valkey_server& primary, bool on) {
    auto admin = primary.admin();
    admin({"ACL", "SETUSER", "default", on ? "+psync" : "-psync", "-sync"});
    if (!on) admin({"CLIENT", "KILL", "TYPE", "replica"});
}

bool is_linked(valkey_server& replica) {
    return replica.admin()({"INFO", "replication"}).find("master_link_status:up") != std::string::npos;
}

bool is_loading(valkey_server& node) {
    return node.admin()({"INFO", "persistence"}).find("\nloading:1") != std::string::npos;
}

class cluster_reads_fault : public ::testing::Test {
  protected:
    cluster_reads_fault() {
        restore();
        nodes().flush_all();
        for (const int shard : {0, 1}) {
            for (const char* name : {"one:", "two:"}) {
                keys.push_back(key_served_by(nodes(), nodes().primary(shard), name));
            }
        }
        plant(nodes(), keys, 2);
        // A replica that restarts from an older snapshot would repeat the FLUSHALL, and lack the keys for a moment.
        for (int i = 0; i < nodes().size(); ++i) std::filesystem::remove(nodes().node(i).folder() + "/dump.rdb");
        settings.command_timeout = stretched(10s);  // an election may take its time
        settings.reads = read_from::prefer_replica;
        settings.refresh_every = 500ms;  // nobody announces that a replica is back; by itself the client looks each 5 s
    }
    void TearDown() override { restore(); }

    static void restore() {
        nodes().heal();
        set_everywhere("key-load-delay", "0");
        set_everywhere("cluster-allow-reads-when-down", "no");
        set_everywhere("cluster-replica-no-failover", "yes");  // or a primary that is a second late would be replaced
    }
    static void allow_failover() { set_everywhere("cluster-replica-no-failover", "no"); }
    static void set_everywhere(const char* name, const char* value) {
        for (int i = 0; i < nodes().size(); ++i) nodes().node(i).admin()({"CONFIG", "SET", name, value});
    }

    static void go_on(all_reads& reads, int by) {
        poll_until_count("reads to go on", by, [&, before = reads.reads()] {
            return reads.problems().empty() ? reads.reads() - before : by;
        });
    }
    /// Until it has answered reads of both clients that began after this call.
    static void wait_to_be_read_from(const char* who, valkey_server& node, all_reads& reads) {
        node.admin()({"CONFIG", "RESETSTAT"});
        try {
            poll_until(std::string{who} + " to be read from", [&] {
                const auto [waiting, started] = all_reads::answered_by(node);
                return waiting > 0 && started > 0;
            });
        } catch (const std::runtime_error& e) {
            std::ostringstream why;
            why << e.what() << "; it is " << node.port() << " and the clients' topologies are\n"
                << *reads.waiting.client().topology() << "\nand\n"
                << *reads.started.client().topology();
            throw std::runtime_error{why.str()};
        }
    }
    static void wait_to_be_left_out(all_reads& reads, valkey_server& node) {
        poll_until("the replica to be left out", [&] {
            node.admin()({"CONFIG", "RESETSTAT"});
            go_on(reads, 200);
            return all_reads::answered_by(node) == std::pair{0, 0};
        });
    }

    std::vector<std::string> keys;
    config settings = with_usual_timers(config_for(nodes()));
};

TEST_F(cluster_reads_fault, killed_replica_fails_no_read_and_comes_back) {
    all_reads reads{settings, keys};
    valkey_server& victim = nodes().replica(0);
    wait_to_be_read_from("the replica", victim, reads);
    victim.kill9();
    go_on(reads, 2000);
    victim.restart();  // empty at first: it must not be read from before it has what its primary has
    wait_to_be_read_from("the replica after its restart", victim, reads);
    go_on(reads, 1000);
    EXPECT_EQ(reads.finish(), none);
}

TEST_F(cluster_reads_fault, hanging_replica_fails_no_read_and_comes_back) {
    all_reads reads{settings, keys};
    valkey_server& victim = nodes().replica(0);
    wait_to_be_read_from("the replica", victim, reads);
    victim.pause();
    go_on(reads, 3000);
    victim.resume();
    wait_to_be_read_from("the replica", victim, reads);
    EXPECT_EQ(reads.finish(), none);
}

TEST_F(cluster_reads_fault, replica_that_pauses_its_clients_fails_no_read_and_comes_back) {
    all_reads reads{settings, keys};
    valkey_server& victim = nodes().replica(0);
    wait_to_be_read_from("the replica", victim, reads);
    victim.admin()({"CLIENT", "PAUSE", "1500", "ALL"});  // nobody can end it sooner
    go_on(reads, 2000);
    wait_to_be_read_from("the replica", victim, reads);
    EXPECT_EQ(reads.finish(), none);
}

TEST_F(cluster_reads_fault, replica_that_is_cut_off_from_its_primary_is_left_out_until_it_is_linked_again) {
    all_reads reads{settings, keys};
    valkey_server& primary = nodes().primary(0);
    valkey_server& first = nodes().replica(0, 0);
    valkey_server& second = nodes().replica(0, 1);
    wait_to_be_read_from("the replica", first, reads);
    allow_replicas(primary, false);
    poll_until("the links to break", [&] { return !is_linked(first) && !is_linked(second); });
    wait_to_be_left_out(reads, first);
    wait_to_be_left_out(reads, second);
    wait_to_be_read_from("the primary", primary, reads);  // there is no better one
    allow_replicas(primary, true);
    wait_to_be_read_from("the replica", first, reads);
    wait_to_be_left_out(reads, primary);
    EXPECT_EQ(reads.finish(), none);
}

TEST_F(cluster_reads_fault, loading_replica_fails_no_read_and_comes_back) {
    SKIP_WITHOUT("loading-process-events-interval-bytes");
    valkey_server& primary = nodes().primary(0);
    valkey_server& victim = nodes().replica(0);
    primary.admin()({"EVAL", "for i = 1, 20000 do redis.call('SET', KEYS[1] .. i, string.rep('x', 100)) end", "1",
                     "{" + keys[0] + "}"});
    all_reads reads{settings, keys};
    wait_to_be_read_from("the replica", victim, reads);
    victim.admin()({"CONFIG", "SET", "key-load-delay", "3000"});  // microseconds for each key
    primary.admin()({"DEBUG", "CHANGE-REPL-ID"});
    primary.admin()({"CLIENT", "KILL", "TYPE", "replica"});
    poll_until("the replica to load", [&] { return is_loading(victim); });
    go_on(reads, 1000);
    EXPECT_TRUE(is_loading(victim));  // else it was too quick to prove anything
    victim.admin()({"CONFIG", "SET", "key-load-delay", "0"});
    poll_until("the replica to have loaded", [&] { return !is_loading(victim); });
    wait_to_be_read_from("the replica", victim, reads);
    EXPECT_EQ(reads.finish(), none);
}

TEST_F(cluster_reads_fault, without_replicas_the_primary_is_read_from) {
    forget_counts(nodes());  // the primary may have been a replica in an earlier test
    all_reads reads{settings, keys};
    valkey_server& primary = nodes().primary(0);
    valkey_server& first = nodes().replica(0, 0);
    valkey_server& second = nodes().replica(0, 1);
    wait_to_be_read_from("the replica", second, reads);
    EXPECT_EQ(count_of(primary, "readonly").run, 0);
    first.kill9();
    second.kill9();
    wait_to_be_read_from("the primary", primary, reads);
    go_on(reads, 1000);
    nodes().heal();
    wait_to_be_read_from("the first replica", first, reads);
    wait_to_be_read_from("the second replica", second, reads);
    wait_to_be_left_out(reads, primary);
    EXPECT_EQ(reads.finish(), none);
}

TEST_F(cluster_reads_fault, replica_that_is_promoted_fails_no_read) {
    for (const auto how : {read_from::prefer_replica, read_from::round_robin}) {
        settings.reads = how;
        all_reads reads{settings, keys};
        valkey_server& before = nodes().primary(how == read_from::round_robin ? 1 : 0);
        go_on(reads, 200);
        nodes().failover(how == read_from::round_robin ? 1 : 0);
        wait_to_be_read_from("the old primary, now a replica,", before, reads);
        go_on(reads, 500);
        EXPECT_EQ(reads.finish(), none);
    }
}

TEST_F(cluster_reads_fault, killed_primary_fails_no_read) {
    all_reads reads{settings, keys};
    valkey_server& victim = nodes().primary(0);
    go_on(reads, 200);
    allow_failover();
    victim.kill9();
    poll_until("a replica to take over", [&] { return &nodes().primary(0) != &victim; });
    go_on(reads, 500);
    victim.restart();
    wait_to_be_read_from("the old primary, now a replica,", victim, reads);
    EXPECT_EQ(reads.finish(), none);
}

TEST_F(cluster_reads_fault, hanging_primary_fails_no_read) {
    settings.reads = read_from::round_robin;
    all_reads reads{settings, keys};
    valkey_server& victim = nodes().primary(0);
    go_on(reads, 200);
    allow_failover();
    victim.pause();
    poll_until("a replica to take over", [&] { return &nodes().primary(0) != &victim; });
    go_on(reads, 500);
    victim.resume();
    poll_until("the old primary to follow", [&] { return victim.role() == "replica" && is_linked(victim); });
    wait_to_be_read_from("the old primary, now a replica,", victim, reads);
    EXPECT_EQ(reads.finish(), none);
}

TEST_F(cluster_reads_fault, replicas_of_a_dead_primary_are_read_from_if_nobody_takes_over) {
    set_everywhere("cluster-allow-reads-when-down", "yes");
    valkey_server& victim = nodes().primary(0);
    valkey_server& first = nodes().replica(0, 0);
    valkey_server& second = nodes().replica(0, 1);
    all_reads reads{settings, keys};
    go_on(reads, 200);
    victim.kill9();
    for (int i = 0; i < 3; ++i) {  // at first, and also when they are known to be cut off
        wait_to_be_read_from("the first replica", first, reads);
        wait_to_be_read_from("the second replica", second, reads);
        forget_counts(nodes());
        poll_until("the client to look at them",
                   [&] { return count_of(first, "role").run > 0 && count_of(second, "role").run > 0; });
    }
    EXPECT_EQ(reads.finish(), none);
    victim.restart();
}

TEST_F(cluster_reads_fault, slot_that_moves_fails_no_read) {
    SKIP_WITHOUT("migrations that replicas know of");
    for (const auto how : {read_from::prefer_replica, read_from::round_robin}) {
        settings.reads = how;
        all_reads reads{settings, keys};
        go_on(reads, 200);
        const auto slot = key_slot(keys[0]);
        for (int round = 0; round < 6; ++round) {
            const int shard = &nodes().node_serving(slot) == &nodes().primary(2) ? 0 : 2;
            valkey_server& target = nodes().primary(shard);
            nodes().begin_migration(slot, target);
            nodes().migrate_keys(slot, target);
            // Otherwise a slow replica could hear that the slot is its shard's before it has the keys.
            poll_until("its replicas to have the keys", [&] {
                const auto size = target.admin()({"DBSIZE"});
                return nodes().replica(shard, 0).admin()({"DBSIZE"}) == size &&
                       nodes().replica(shard, 1).admin()({"DBSIZE"}) == size;
            });
            nodes().finish_migration(slot, target);
            go_on(reads, 200);
        }
        EXPECT_EQ(reads.finish(), none);
        EXPECT_GE(reads.waiting.client().statistics().moved, 1U);
        EXPECT_GE(reads.started.client().statistics().moved, 1U);
    }
}

}  // namespace
}  // namespace valkeyxx::testing::cluster_reads_fault_test
