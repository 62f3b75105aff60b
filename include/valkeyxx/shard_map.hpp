// The topology of a cluster: its nodes, and the slots that they serve, at one moment.
//
//   for (const auto& shard : cluster.topology()->shards()) std::cout << shard.primary.address.text() << '\n';
#pragma once

#include <array>
#include <cstdint>
#include <iosfwd>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include <valkeyxx/endpoint.hpp>
#include <valkeyxx/slot.hpp>

// Qt has a macro with this name.
#pragma push_macro("slots")
#undef slots

namespace valkeyxx {

/// A node of the cluster.
struct node_info {
    std::string id = {};                 ///< the node ID, 40 hexadecimal digits; empty if the server did not report it
    endpoint address = {};               ///< where clients reach the node
    std::string availability_zone = {};  ///< as the server reports it; empty if it does not, or was not asked

    bool operator==(const node_info&) const = default;
};

/// The slots from first to last, inclusive.
struct slot_range {
    std::uint16_t first = 0;
    std::uint16_t last = 0;

    bool operator==(const slot_range&) const = default;
};

/// A primary, its replicas, and the slots that they serve.
struct shard_info {
    node_info primary = {};
    std::vector<node_info> replicas = {};
    std::vector<slot_range> slots = {};  ///< in ascending order, not overlapping

    bool operator==(const shard_info&) const = default;

    /// `slots`, for files in which Qt has made that a macro.
    [[nodiscard]] const std::vector<slot_range>& ranges() const noexcept { return slots; }
};

/// An immutable map from slots to shards. Thread-safe to read.
class shard_map {
  public:
    /// A map without shards: the topology is unknown.
    shard_map();
    /// Requires that no slot belongs to several shards. Throws `exception` with `invalid_argument` for a range that
    /// ends before its beginning or after the last slot.
    explicit shard_map(std::vector<shard_info> shards);

    [[nodiscard]] std::span<const shard_info> shards() const noexcept { return shards_; }
    /// The shard that serves the slot; nullptr if there is none.
    [[nodiscard]] const shard_info* shard_of(std::uint16_t slot) const noexcept;
    /// How many of the 16384 slots are served.
    [[nodiscard]] std::size_t covered_slots() const noexcept { return covered_; }
    /// The node with this address or ID; nullptr if there is none.
    [[nodiscard]] const node_info* find(const endpoint& address) const noexcept;
    [[nodiscard]] const node_info* find_by_id(std::string_view id) const noexcept;
    /// All primaries and replicas, each once.
    [[nodiscard]] std::vector<node_info> nodes() const;
    [[nodiscard]] std::vector<node_info> primaries() const;
    [[nodiscard]] std::vector<node_info> replicas() const;

    bool operator==(const shard_map& other) const { return shards_ == other.shards_; }

  private:
    static constexpr std::uint16_t no_shard = 0xFFFF;

    std::vector<shard_info> shards_;
    // For each slot, or empty. An array would take a quarter of the stack that musl gives a thread.
    std::vector<std::uint16_t> owner_;
    std::size_t covered_ = 0;
};

/// Writes one line for each shard: its slots, primary and replicas.
std::ostream& operator<<(std::ostream& out, const shard_map& t);

}  // namespace valkeyxx

#pragma pop_macro("slots")
