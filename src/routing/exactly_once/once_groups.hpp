// Which commands of a pipeline take effect once together. If a reply is lost, commands that ran one after the other can
// only be repeated together, or a read would see what came after it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "routing/exactly_once/once_request.hpp"

namespace valkeyxx::routing {

struct once_group {
    std::vector<std::uint32_t> commands;  ///< their indexes, ascending
    /// The one that says most about the group: the first that must not run twice, else the first that writes, else the
    /// first.
    std::uint32_t harmful = 0;
};

/// The slots whose commands are grouped.
enum class once_scope : std::uint8_t {
    marked,      ///< those with a command that the caller has marked (handling::once)
    harmful,     ///< those with a command that must not run twice
    everything,  ///< all: other commands of the caller may be in progress, so that reads alone need a group, too
};

/// Groups the commands for each slot. Commands that cannot be in a group, and those for other slots, are left out.
std::vector<once_group> group_once(std::span<const once_member> all, once_scope which);

}  // namespace valkeyxx::routing
