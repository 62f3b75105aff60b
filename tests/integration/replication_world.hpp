// Two shards whose replicas can fall behind without being replaced, for tests of what replicas confirm.
#pragma once

#include <gtest/gtest.h>

#include <chrono>
#include <string>

#include "integration/client_world.hpp"
#include "support/cluster.hpp"
#include "support/world.hpp"

namespace valkeyxx::testing {

struct replication_world {
    valkey_cluster nodes{{.shards = 2, .replicas = 1, .node_timeout = std::chrono::seconds{60}}};
    void wait() { nodes.wait(); }
};
inline const auto* const replication_world_registered = use_world<replication_world>();

/// `key` is at `home` when a test begins, and `elsewhere` at `other`.
struct replication_test : ::testing::Test {
    replication_test() { nodes().flush_all(); }
    ~replication_test() override {
        nodes().heal();
        if (&nodes().node_serving(key_slot(key)) != &home) nodes().move_slot(key_slot(key), home);
    }

    static valkey_cluster& nodes() { return world<replication_world>().nodes; }
    /// Ends the connections of clients, and waits until that has happened.
    static void cut_clients(const valkey_server& node) { node.admin()({"CLIENT", "KILL", "TYPE", "normal"}); }

    valkey_server& home = nodes().primary(0);
    valkey_server& home_replica = nodes().replica(0);
    valkey_server& other = nodes().primary(1);
    valkey_server& other_replica = nodes().replica(1);
    const std::string key = key_served_by(nodes(), home, "key:");
    const std::string elsewhere = key_served_by(nodes(), other, "other:");
    config settings = config_for(nodes());
};

}  // namespace valkeyxx::testing
