// Which commands go to several nodes, and how a command is split by the slots of its keys.
//
//   spread_of(dbsize().encoded().facts())                         // spread::primaries
//   auto parts = split_by_slot(whole.bytes(), whole.facts());     // MGET a b {a}c -> MGET a {a}c, MGET b
#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <string_view>
#include <vector>

#include "command_core/table.hpp"

#include <valkeyxx/command.hpp>

namespace valkeyxx::routing {

/// Where a command goes if the caller does not choose the nodes.
enum class spread : std::uint8_t {
    one,        ///< one node: by its keys, or the default node
    primaries,  ///< every primary
    nodes,      ///< every primary and every replica
    slots,      ///< split by the slots of its keys: see split_by_slot
    owners,     ///< taken apart by the primaries that serve its slots: see owner_split.hpp
    channels,   ///< the nodes of the shards whose channels it names
    running,    ///< every primary and every replica, but the failure of a replica does not count
};

/// The same for a command whose keys are not all in one slot.
spread spread_without_slot(const command_facts& facts) noexcept;

/// In a cluster, according to the reach of the command.
inline spread spread_of(const command_facts& facts) noexcept {
    return facts.route == key_route::slot ? spread::one : spread_without_slot(facts);
}

/// The slots of the shard channels in a request with spread::channels.
std::vector<std::uint16_t> slots_of_channels(std::string_view request, const command_facts& facts);

/// Whether later commands may depend on the effect of this command for all nodes, and so must not overtake it.
bool concerns_later_commands(const command_facts& facts) noexcept;

/// Whether this command for all shards counts, lists or removes keys. Then it also goes to primaries without slots.
bool concerns_all_keys(const command_facts& facts) noexcept;

/// Whether it is FLUSHALL or FLUSHDB.
bool removes_all_keys(const command_facts& facts) noexcept;

/// One part of a command that was split by slot.
struct fragment {
    std::string_view bytes;                 ///< the part's own request in RESP
    command_facts facts;                    ///< with its slot
    std::span<const std::uint32_t> places;  ///< indexes of its keys among those of the whole command, ascending, from 0
};

/// The parts of a command, and the memory that they refer to.
struct split_command {
    std::vector<fragment> fragments;
    std::unique_ptr<char[]> bytes;      ///< of one fragment after the other, and detail::padded_size more
    std::vector<std::uint32_t> places;  ///< of one fragment after the other: one for each key
};

/// Splits a command with many keys (MGET, MSET, DEL, UNLINK, EXISTS, TOUCH) into one fragment for each slot, in the
/// order in which the slots first appear. Within a fragment, keys and their values keep their order, and repeated keys
/// stay repeated. Requires that spread_of(facts) is `slots`. O(bytes).
split_command split_by_slot(std::string_view request, const command_facts& facts);

}  // namespace valkeyxx::routing
