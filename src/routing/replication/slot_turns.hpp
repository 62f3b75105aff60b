// For each slot, the last time that something was done with it, as a number that only grows. Takes 64 KiB from its
// first use.
#pragma once

#include <cstdint>
#include <vector>

#include "routing/retry/order_key.hpp"

namespace valkeyxx::routing {

class slot_turns {
  public:
    /// Called before the other functions.
    void reserve() { of_slot_.resize(slot_count); }

    void note(order_key keys, std::uint64_t turn) noexcept {
        if (turn > of_any_) of_any_ = turn;
        if (keys >= slot_count) {
            if (turn > of_every_) of_every_ = turn;
        } else if (!is_in(of_slot_[keys], turn)) {
            of_slot_[keys] = static_cast<std::uint32_t>(turn);
        }
    }
    /// Whether this turn or a later one may have had a key in common with these. A turn that is 2^32 turns old may be
    /// taken for a recent one.
    [[nodiscard]] bool has_since(order_key keys, std::uint64_t first) const noexcept {
        return first <= of_any_ && (keys >= slot_count || first <= of_every_ || is_in(of_slot_[keys], first));
    }

  private:
    // Whether it is between `first` and the last turn.
    [[nodiscard]] bool is_in(std::uint32_t turn, std::uint64_t first) const noexcept {
        return static_cast<std::uint32_t>(of_any_ - turn) <= of_any_ - first;
    }

    std::vector<std::uint32_t> of_slot_;
    std::uint64_t of_every_ = 0;
    std::uint64_t of_any_ = 0;
};

}  // namespace valkeyxx::routing
