// Who owns each slot, which slots are moving, and how that changes. No I/O.
#pragma once

#include <map>
#include <span>
#include <string>
#include <vector>

#include <valkeyxx/slot.hpp>

#include "cli/top/membership.hpp"

namespace valkeyxx::cli::top {

class slot_ledger {
  public:
    using moves = std::map<slot_move, std::vector<slot_range>>;
    struct changes {
        moves opened;
        moves closed;  ///< without a new owner
        moves moved;   ///< also by a failover
    };
    struct share {
        int first = slot_count;
        int count = 0;
        int open = 0;
    };

    changes update(std::span<const membership::entry> nodes);
    [[nodiscard]] share share_of(const std::string& id) const;
    [[nodiscard]] int open_slots() const { return static_cast<int>(open_.size()); }

  private:
    void update_open(std::span<const membership::entry> nodes, changes& found);

    // A slot that nobody claims keeps its owner here: in a move, the old one may answer before the new one.
    std::vector<std::string> owners_ = std::vector<std::string>(slot_count);
    std::map<std::uint16_t, slot_move> open_;
    std::map<std::string, share> shares_;
};

}  // namespace valkeyxx::cli::top
