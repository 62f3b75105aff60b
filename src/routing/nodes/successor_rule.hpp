// Which commands are kept from a primary that is about to be replaced.
#pragma once

#include "routing/apart/apart_rule.hpp"
#include "routing/replication/replication.hpp"

namespace valkeyxx::routing {

/// @param is_pinned  its target or session allows no other node. Then it waits only if it may change data or publish
[[nodiscard]] inline bool waits_for_successor(const command_facts& command, bool is_pinned) noexcept {
    if (may_be_replicated(command) || publishes_anywhere(command)) return true;
    const bool reads = command.info->has(command_flags::readonly) || command.info->changes_nothing;
    return !is_pinned && !reads && !stops_script(command);
}

}  // namespace valkeyxx::routing
