// Which shard serves a key, and the moves of slots that change it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string_view>
#include <vector>

#include "testing/deployment/full_memory.hpp"
#include "testing/deployment/local_shard.hpp"

namespace valkeyxx::testing {

class slot_placement {
  public:
    /// `nodes` is null without a cluster.
    slot_placement(valkey_cluster* nodes, std::vector<local_shard>& shards, const full_memory& memory)
        : nodes_{nodes}, shards_{shards}, memory_{memory} {}

    /// For a slot that is half moved, the shard that it leaves.
    [[nodiscard]] local_shard& shard_of(std::string_view key) const;

    void move(std::string_view key);
    void half_move(std::string_view key);
    /// Tells the nodes of the half-moved slots again, where a failover makes them forget. All primaries must be up.
    void renew_moves();
    void complete_moves();
    /// Requires that no slot is half moved.
    void move_back();

  private:
    [[nodiscard]] std::size_t first_owner(std::uint16_t slot) const;
    [[nodiscard]] std::size_t owner(std::uint16_t slot) const;
    [[nodiscard]] std::size_t next_owner(std::uint16_t slot) const { return (owner(slot) + 1) % shards_.size(); }
    valkey_server& begin_move(std::uint16_t slot, std::size_t to);
    void move(std::uint16_t slot, std::size_t to);

    valkey_cluster* nodes_;
    std::vector<local_shard>& shards_;
    const full_memory& memory_;
    std::map<std::uint16_t, std::size_t> moved_;       // to which shard
    std::map<std::uint16_t, std::size_t> half_moved_;  // the same
};

}  // namespace valkeyxx::testing
