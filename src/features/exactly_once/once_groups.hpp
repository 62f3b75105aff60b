// Which commands of a pipeline take effect once together. If a reply is lost, commands that ran one after the other can
// only be repeated together, or a read would see what came after it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "features/exactly_once/once_member.hpp"

#include <valkeyxx/value.hpp>

namespace valkeyxx::features {

struct once_group {
    std::vector<std::uint32_t> commands;  ///< their indexes, ascending
    /// The one that says most about the group: the first that must not run twice, else the first that writes, else the
    /// first.
    std::uint32_t harmful = 0;
    bool spans_slots = false;  ///< only without cluster mode
    /// What join_slots() has made it of; empty for other groups.
    std::vector<once_group> parts = {};
    /// For its owner: the replies that have come with the error of the group.
    std::optional<value> replies = {};
};

/// A command of a pipeline, with its own options.
once_member member_of_pipeline(std::string_view bytes, const command_facts& facts, detail::call_options options,
                               bool has_target) noexcept;

/// The slots whose commands are grouped.
enum class once_scope : std::uint8_t {
    marked,  ///< those with a write that the caller has marked
    writes,  ///< all with a command that is routing::harmful_twice()
};

/// Which keys of a slot are known to be on the same server.
enum class key_places : std::uint8_t {
    by_slot,   ///< all of them
    unknown,   ///< probably those with the same hash tag: the client has not been connected yet
    by_proxy,  ///< none: the server may be a proxy that divides them by a rule of its own
};

[[nodiscard]] bool have_same_retries(const command_facts& a, const command_facts& b) noexcept;
/// Whether two commands of one slot may be for different servers.
[[nodiscard]] bool may_be_apart(const once_member& a, const once_member& b, key_places places);

/// Groups the commands for each slot. Commands that cannot be in a group, and those for other slots, are left out.
/// @param one_server  the server has no cluster mode. If a command has keys of several slots, all count as one slot
std::vector<once_group> group_once(std::span<const once_member> all, once_scope which, bool one_server,
                                   key_places places = key_places::by_slot);

/// For a server that may take any keys in one script: joins the confirmed writes of different slots, so that they do
/// not leave a record for each slot. No command passes an earlier one of its slot.
/// @param groups  from group_once(), with once_scope::writes
std::vector<once_group> join_slots(std::span<const once_member> all, std::vector<once_group> groups);

/// What to send in place of a group that the server has refused, in order: its `parts`, or the group itself, divided
/// where keys may be on different servers.
/// @param members  one for each command of the group
std::vector<once_group> divide(const once_group& refused, std::span<const once_member> members, key_places places);

}  // namespace valkeyxx::features
