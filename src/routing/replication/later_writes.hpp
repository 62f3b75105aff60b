// Whether the second run of a write could undo a write that has started after it.
#pragma once

#include <cstdint>
#include <string_view>

#include "routing/replication/slot_turns.hpp"

#include <valkeyxx/command.hpp>

namespace valkeyxx::routing {

class later_writes {
  public:
    /// From now on, writes are noted. Before, there must be no question about them.
    void begin();
    [[nodiscard]] bool has_begun() const noexcept { return has_begun_; }

    /// @param request  its bytes; empty: it may change any key of its slot
    /// @param number   see request::number()
    void note(const command_facts& write, std::string_view request, std::uint64_t number) noexcept;
    /// Whether a write with a higher number may have one of its keys. Different keys can be taken for the same.
    [[nodiscard]] bool follow(const command_facts& write, std::string_view request,
                              std::uint64_t number) const noexcept;

  private:
    slot_turns all_;
    slot_turns by_key_;        // those with one key, by a hash that ignores tags
    slot_turns with_several_;  // the others
    bool has_begun_ = false;
};

}  // namespace valkeyxx::routing
