// How many replies to the plain requests of one pipeline are due on each connection. The work depends on the
// connections that the pipeline uses, and not on the size of the cluster.
#pragma once

#include <bit>
#include <cassert>
#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "client/engine/nodes/node_connections.hpp"

namespace valkeyxx::clients {

class plain_shares {
  public:
    struct share {
        connection* on;     ///< may be gone, unless replies are due
        std::size_t place;  ///< see node_connections::place_of()
        std::size_t due;
    };

    void clear() noexcept {
        all_.clear();
        index_.clear();
        first_due_ = 0;
    }

    /// Makes room for so many connections in all.
    void reserve(std::size_t connections) {
        all_.reserve(connections);
        if (connections <= few || 2 * connections <= index_.size()) return;
        index_.assign(std::bit_ceil(2 * connections), 0);
        for (std::size_t i = 0; i < all_.size(); ++i) entry_for(all_[i].place) = static_cast<std::uint32_t>(i + 1);
    }

    /// Requires room, if the connection is new.
    void add(connection& on, std::size_t requests) noexcept {
        first_due_ = 0;
        if (share* const known = find(on)) {
            known->on = &on;
            known->due += requests;
            return;
        }
        assert(all_.size() < all_.capacity());
        all_.push_back({.on = &on, .place = place_of(on), .due = requests});
        if (!index_.empty()) entry_for(place_of(on)) = static_cast<std::uint32_t>(all_.size());
    }
    /// So many of its requests have replies, or are tracked.
    void remove(const connection& on, std::size_t requests) noexcept { find(on)->due -= requests; }

    /// nullptr: no reply is due.
    [[nodiscard]] connection* first_awaited() noexcept {
        while (first_due_ < all_.size() && all_[first_due_].due == 0) ++first_due_;
        return first_due_ < all_.size() ? all_[first_due_].on : nullptr;
    }
    [[nodiscard]] std::span<const share> all() const noexcept { return all_; }

  private:
    static constexpr std::size_t few = 32;  // need no index

    static std::size_t place_of(const connection& on) noexcept {
        return node_connections::place_of(on.node(), on.reading());
    }

    // Its entry, or the free one where it belongs.
    std::uint32_t& entry_for(std::size_t place) noexcept {
        const std::size_t mask = index_.size() - 1;
        std::size_t at = (place * 0x9E37'79B1U >> 8U) & mask;
        while (index_[at] != 0 && all_[index_[at] - 1].place != place) at = (at + 1) & mask;
        return index_[at];
    }

    share* find(const connection& on) noexcept {
        const std::size_t place = place_of(on);
        if (!index_.empty()) [[unlikely]] {
            const std::uint32_t entry = entry_for(place);
            return entry != 0 ? &all_[entry - 1] : nullptr;
        }
        for (share& each : all_) {
            if (each.place == place) return &each;
        }
        return nullptr;
    }

    std::vector<share> all_;
    std::vector<std::uint32_t> index_;  // a hash table of positions in `all_`, from 1; empty for few connections
    std::size_t first_due_ = 0;         // none is due before it
};

}  // namespace valkeyxx::clients
