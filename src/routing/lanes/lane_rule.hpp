// Which lane of an asynchronous client runs a command: see config::lanes.
//
//   lane_rule lanes{4, true};
//   lanes.of(get("user:1").encoded().facts());              // the lane of its slot: 0 to 3
//   lanes.of(del("a", "b").encoded().facts());              // nullopt: each key may have another lane
//
// Each lane has a range of slots. So all commands for a slot have the same lane, which keeps their order. And since the
// slots of a primary are usually neighbours, most lanes need connections to few primaries.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>

#include <valkeyxx/command.hpp>
#include <valkeyxx/slot.hpp>
#include <valkeyxx/target.hpp>

namespace valkeyxx::routing {

class lane_rule {
  public:
    /// The lane of commands that have no slot.
    static constexpr std::size_t first = 0;

    /// @param splits  commands with keys of several slots can be split, since the servers are a cluster
    lane_rule(std::size_t lanes, bool splits) noexcept : lanes_{lanes}, splits_{splits} {}

    [[nodiscard]] std::size_t lanes() const noexcept { return lanes_; }
    [[nodiscard]] bool splits() const noexcept { return splits_; }

    [[nodiscard]] std::size_t of(std::uint16_t slot) const noexcept { return slot * lanes_ / slot_count; }
    /// nullopt: the command is split by slot (split_by_slot()), and each part has a lane of its own.
    [[nodiscard]] std::optional<std::size_t> of(const command_facts& facts) const noexcept;
    /// The same for a command with a target. @param to  nullptr: it has none
    [[nodiscard]] std::optional<std::size_t> of(const command_facts& facts, const target* to) const noexcept;

  private:
    std::size_t lanes_;
    bool splits_;
};

}  // namespace valkeyxx::routing
