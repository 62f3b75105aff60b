// Chooses between the topologies that several nodes report. A node may be cut off, in a minority, or restarted from old
// files.
//
// There is one ballot for each refresh. Nodes are asked one after the other, and after each answer the ballot says
// whether that is enough. If a node knows the newest epoch and sees a working cluster, its topology is adopted at once,
// so one answer is nearly always enough. A doubtful one needs confirmation.
//
//   ballot b{known_epoch, current};
//   if (b.add(view) == ballot::outcome::enough) use(b.winner());   // nullptr: nothing better than what there is
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "topology/node_facts.hpp"

#include <valkeyxx/shard_map.hpp>

namespace valkeyxx::topology {

struct view {
    shard_map map;
    std::optional<cluster_facts> facts;  ///< nullopt: the node does not report them, and is trusted
    std::uint32_t told_by = 0;           ///< the caller's number of the node, not used by the ballot
    bool may_be_foreign = false;         ///< see cluster_identity::relation::unclear. Any other view is better
};

class ballot {
  public:
    enum class outcome : std::uint8_t { enough, ask_more };

    /// After this many answers no more nodes are asked, however different the answers are.
    static constexpr std::size_t most_votes = 3;

    ballot() = default;
    /// @param epoch    the greatest epoch of all adopted views; 0: none
    /// @param current  the map that was adopted last; nullptr if there is none yet. Must outlive the ballot.
    /// @param is_awaited  a command waits for a topology, so one node that reports an outage does not end the ballot
    ballot(std::uint64_t epoch, const shard_map* current, bool is_awaited = false) noexcept
        : epoch_{epoch}, current_{current}, is_awaited_{is_awaited} {}

    outcome add(view v);
    /// Call this when there is no other node to ask. Returns the view to adopt, or nullptr to keep the current map.
    [[nodiscard]] const view* winner() const noexcept;
    /// The number of answers.
    [[nodiscard]] std::size_t votes() const noexcept { return views_.size(); }

  private:
    [[nodiscard]] std::uint64_t epoch_of(const view& v) const noexcept { return v.facts ? v.facts->epoch : epoch_; }
    [[nodiscard]] bool sure(const view& v) const noexcept {
        return !v.may_be_foreign && (!v.facts || (v.facts->ok && v.facts->epoch >= epoch_));
    }
    [[nodiscard]] bool says_nothing_new(const view& v) const noexcept;
    [[nodiscard]] std::size_t support(const view& v) const noexcept;

    std::uint64_t epoch_ = 0;
    const shard_map* current_ = nullptr;
    bool is_awaited_ = false;
    std::vector<view> views_;
};

}  // namespace valkeyxx::topology
