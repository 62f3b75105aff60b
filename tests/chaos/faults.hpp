// What goes wrong with real servers, and with the network before them. Each fault ends what it began.
#pragma once

#include <chrono>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "base/random.hpp"
#include "chaos/risks.hpp"
#include "chaos/stillness.hpp"
#include "testing/proxy/fault_proxy.hpp"
#include "testing/servers/cluster.hpp"
#include "testing/servers/sentinel_set.hpp"

#include <valkeyxx/config.hpp>

namespace valkeyxx::chaos {

struct fault {
    std::string name;
    std::function<void()> happen;
    std::chrono::seconds needs{0};  ///< it does not begin if less of the run is left
};

/// Stops this whole program, and so each client in it, for so long.
void stop_ourselves(std::chrono::milliseconds time);

/// A cluster that clients reach through proxies. A primary that is killed knows all that it has acknowledged when it
/// comes back (its log is written before it replies), and no replica takes its place unless a fault wants that.
class cluster_under_test {
  public:
    cluster_under_test(risks& losses, std::uint64_t seed);

    [[nodiscard]] config settings();
    std::vector<fault> faults();
    void heal();
    [[nodiscard]] const stillness& slots() const { return slots_; }

    // What further faults are made of. Only for the thread that injects them.
    testing::valkey_cluster& nodes() { return nodes_; }
    base::random& random() { return random_; }
    int any_shard();
    testing::fault_proxy& any_proxy();
    std::chrono::milliseconds between(int low, int high);
    /// Those whose slots the shard serves.
    std::vector<std::size_t> tags_of(int shard);
    void replace_primary(const std::function<void(testing::valkey_server&)>& end_it);
    /// Returns when the keys that `move` has moved are at the replicas of their new shards, too.
    void while_slots_move(const std::function<void()>& move);

  private:
    testing::valkey_server& any_primary();
    void for_each_node(const std::function<void(testing::valkey_server&)>& act);
    void risk(int shard);
    void await_links();

    std::vector<fault> of_network();
    std::vector<fault> of_servers();
    std::vector<fault> of_topology();
    void move_slots();
    void change_all_ports();

    risks& losses_;
    base::random random_;
    stillness slots_;
    testing::valkey_cluster nodes_;
    std::unique_ptr<testing::fault_proxy> entrance_;                     // what never changes: one of the seeds
    std::deque<std::unique_ptr<testing::fault_proxy>> other_entrances_;  // of each node, at another port
};

/// A service that sentinels watch.
class service_under_test {
  public:
    service_under_test(risks& losses, std::uint64_t seed);

    [[nodiscard]] config settings();
    std::vector<fault> faults();
    void heal();

    // What further faults are made of. Only for the thread that injects them.
    testing::sentinel_set& servers() { return servers_; }
    base::random& random() { return random_; }
    /// Acknowledged writes may be lost while `how` runs. Heals afterwards.
    void replace(const std::function<void()>& how);

  private:
    risks& losses_;
    base::random random_;
    testing::sentinel_set servers_;
};

}  // namespace valkeyxx::chaos
