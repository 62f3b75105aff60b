// All nodes of a deployment by their addresses, and what concerns more than one shard.
#pragma once

#include <chrono>
#include <cstddef>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "testing/deployment/full_memory.hpp"
#include "testing/deployment/local_shard.hpp"
#include "testing/deployment/slot_placement.hpp"

namespace valkeyxx::testing {

/// The functions do what those of `deployment` say. Not thread-safe.
class node_set {
  public:
    explicit node_set(std::unique_ptr<server_group> group);
    node_set(const node_set&) = delete;
    node_set& operator=(const node_set&) = delete;

    server_group& group() { return *group_; }
    slot_placement& slots() { return slots_; }
    full_memory& memory() { return memory_; }
    [[nodiscard]] std::size_t shards() const { return shards_.size(); }
    [[nodiscard]] const server_group::members& all() const { return all_; }
    /// Throws std::invalid_argument if there is none.
    [[nodiscard]] proxied_node at(const endpoint& address) const;
    /// Null for a sentinel.
    local_shard* shard_with(const proxied_node& node);

    void kill(const proxied_node& node);
    void hang(const proxied_node& node);
    void revive(const proxied_node& node);
    void delay(const proxied_node& node, std::chrono::milliseconds time);
    /// Waits until the nodes agree, as far as they can while some are down.
    void settle();

    void heal();
    void reset();
    std::vector<std::string> keys(std::size_t limit);

  private:
    void remove_data();

    std::unique_ptr<server_group> group_;
    std::vector<local_shard> shards_;
    server_group::members all_;
    std::set<endpoint> backlogged_;  // since the last reset, requests may have piled up for these nodes
    full_memory memory_;
    slot_placement slots_;
};

}  // namespace valkeyxx::testing
