// The nodes of the imitated cluster, their roles, and the replies that describe them. Not thread-safe.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "large/layout.hpp"

namespace valkeyxx::bench::large {

/// Each shard has two nodes. Node `n` begins as the primary of shard `n`, and node `shards + n` as its replica.
class members {
  public:
    /// @param ports  at which clients reach the nodes
    members(layout slots, std::vector<std::uint16_t> ports);

    [[nodiscard]] std::size_t shard_of(std::size_t node) const { return node % shards_.size(); }
    [[nodiscard]] std::size_t primary_of(std::size_t shard) const { return shards_[shard].primary; }
    [[nodiscard]] bool is_primary(std::size_t node) const { return primary_of(shard_of(node)) == node; }
    [[nodiscard]] bool has_replica(std::size_t shard) const { return primary_of(shard) == shard; }
    [[nodiscard]] std::string address_of(std::size_t node) const;
    [[nodiscard]] static std::string id_of(std::size_t node);

    /// The replica has the write at once.
    void note_write(std::size_t shard) { shards_[shard].offset += 64; }
    /// The first primary of the shard has failed, and its replica takes over.
    void promote(std::size_t shard);

    /// Replies in RESP3.
    [[nodiscard]] const std::string& cluster_slots();
    [[nodiscard]] const std::string& cluster_shards();
    [[nodiscard]] std::string cluster_nodes(std::size_t asked);
    [[nodiscard]] std::string cluster_links(std::size_t asked) const;
    [[nodiscard]] std::string cluster_info(std::size_t asked) const;
    [[nodiscard]] std::string role(std::size_t asked) const;
    [[nodiscard]] std::string info(std::size_t asked, bool only_replication) const;

  private:
    struct shard_state {
        std::size_t primary;
        std::size_t epoch;
        long long offset = 1000;
        std::vector<std::pair<std::size_t, std::size_t>> ranges{};  // of slots: the first and the last
    };

    [[nodiscard]] std::size_t partner_of(std::size_t node) const { return (node + shards_.size()) % ports_.size(); }
    [[nodiscard]] bool has_failed(std::size_t node) const { return node < shards_.size() && !has_replica(node); }
    [[nodiscard]] std::string start_of_line(std::size_t node) const;
    [[nodiscard]] std::string line_of(std::size_t node) const;

    std::vector<std::uint16_t> ports_;
    std::vector<shard_state> shards_;
    std::size_t epoch_;
    // Made once for all nodes. Empty after a change.
    std::string slots_reply_;
    std::string shards_reply_;
    std::string node_lines_;
};

}  // namespace valkeyxx::bench::large
