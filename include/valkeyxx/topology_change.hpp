// Compares two topologies.
//
//   void topology_replaced(const vk::shard_map& before, const vk::shard_map& now) override {
//       for (const auto& p : vk::compare(before, now).promoted) page(p.now.text() + " has taken over");
//   }
#pragma once

#include <cstddef>
#include <optional>
#include <vector>

#include <valkeyxx/endpoint.hpp>
#include <valkeyxx/shard_map.hpp>

// Qt has a macro with this name.
#pragma push_macro("slots")
#undef slots

namespace valkeyxx {

/// The differences between two topologies. Nodes are identified by their addresses. All lists are in ascending order.
struct topology_change {
    /// A replica has become a primary.
    struct promotion {
        endpoint now = {};                    ///< the new primary
        std::optional<endpoint> before = {};  ///< its previous primary
        bool operator==(const promotion&) const = default;
    };
    /// Another node serves slots, or none does, for another reason than a failover.
    struct move {
        slot_range slots = {};
        std::optional<endpoint> from = {};  ///< nullopt: the slots were not served
        std::optional<endpoint> to = {};    ///< nullopt: the slots are not served
        bool operator==(const move&) const = default;

        /// `slots`, for files in which Qt has made that a macro.
        [[nodiscard]] const slot_range& range() const noexcept { return slots; }
    };

    std::vector<endpoint> came = {};       ///< nodes that were added
    std::vector<endpoint> left = {};       ///< nodes that were removed
    std::vector<promotion> promoted = {};  ///< replicas that have become primaries
    std::vector<endpoint> demoted = {};    ///< primaries that have become replicas
    std::vector<move> moved = {};          ///< adjacent slots are merged into one range

    /// True if there is no difference in these lists. Replicas may have moved to other shards, and properties of nodes
    /// may have changed.
    [[nodiscard]] bool empty() const noexcept {
        return came.empty() && left.empty() && promoted.empty() && demoted.empty() && moved.empty();
    }
    /// The number of slots in `moved`.
    [[nodiscard]] std::size_t moved_slots() const noexcept;

    bool operator==(const topology_change&) const = default;
};

/// Takes time proportional to the number of slots and nodes.
topology_change compare(const shard_map& before, const shard_map& now);

}  // namespace valkeyxx

#pragma pop_macro("slots")
