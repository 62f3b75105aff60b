// CLUSTER SLOTS lacks a primary that is importing its first slot, although it holds keys. This finds such nodes in
// replies to CLUSTER NODES, and adds them to each topology as shards without slots.
//
//   extra.take_list(reply_of_any_node, map);
//   extra.note_silent(extra.found()[0].id);      // it does not answer, so ask the primaries whether it has keys
//   extra.take_migrations(reply_of_a_primary);
//   router.adopt(extra.added_to(map), asked);
#pragma once

#include <set>
#include <string>
#include <vector>

#include "topology/ballot.hpp"
#include "topology/left_out_nodes.hpp"

#include <valkeyxx/shard_map.hpp>
#include <valkeyxx/value.hpp>

namespace valkeyxx::features {

/// Whether the cluster knows more nodes than its slots name. They have failed, or have no slots.
[[nodiscard]] bool has_unlisted_nodes(const topology::view& reported) noexcept;

/// These nodes, from a reply to CLUSTER NODES. If that is unreadable, their number.
[[nodiscard]] topology::left_out_nodes unlisted_nodes(const topology::view& reported, reply_view nodes);

class primaries_without_slots {
  public:
    /// Leaves out nodes that the cluster regards as failed. An unreadable reply counts as one without such nodes.
    void take_list(reply_view nodes, const shard_map& map);
    [[nodiscard]] const std::vector<node_info>& found() const noexcept { return found_; }

    /// A silent node would fail commands, so it only counts if take_migrations() shows that it may have keys.
    void note_silent(const std::string& id) { left_out_.insert(id); }
    [[nodiscard]] bool has_silent() const noexcept { return !left_out_.empty(); }
    /// A node lists only its own migrations.
    void take_migrations(reply_view nodes);

    [[nodiscard]] shard_map added_to(const shard_map& map) const;

  private:
    std::vector<node_info> found_;
    std::set<std::string> left_out_;  // IDs
};

}  // namespace valkeyxx::features
