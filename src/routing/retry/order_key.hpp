// Which commands must keep their order among each other.
//
// In a cluster, all keys of a command are in one slot. A server without cluster mode also takes keys of several slots,
// and FLUSHALL or a script without keys can reach any key. Such a command keeps its order with all others.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "command_core/table.hpp"

#include <valkeyxx/command.hpp>
#include <valkeyxx/slot.hpp>

namespace valkeyxx::routing {

/// A slot, or one of the following.
using order_key = std::uint16_t;
inline constexpr order_key no_slot = slot_count;
inline constexpr order_key every_slot = slot_count + 1;
/// Of PUBLISH, which any node runs. Messages keep their order only among each other.
inline constexpr order_key messages = slot_count + 2;

/// Whether commands with these may have a key in common.
[[nodiscard]] constexpr bool may_share_keys(order_key a, order_key b) noexcept {
    return a != no_slot && b != no_slot && (a == b || a == every_slot || b == every_slot);
}

/// The entry in the facts of a transaction whose `slot` is only that of its first key.
[[nodiscard]] const listed_command& entry_across_slots() noexcept;
[[nodiscard]] bool is_transaction_across_slots(const command_facts& command) noexcept;
/// It may run again as a single read does. It still runs at the primary.
[[nodiscard]] inline bool is_reading_transaction(const command_facts& command) noexcept {
    return command.how == handling::transaction && command.repeatable;
}

/// For a server without cluster mode: whether the command may read or write data in more than one slot.
[[nodiscard]] bool spans_slots(const command_facts& command) noexcept;

/// Whether its order is that of `messages`. In a cluster, this includes a transaction that has no keys and is no read.
[[nodiscard]] inline bool is_message(const command_facts& command, bool one_server) noexcept {
    if (command.route != key_route::any) return false;
    return command.how == handling::transaction ? !one_server && !command.repeatable
                                                : command.info->id == command_id::publish;
}

/// For decisions about repeats. A command that does not span slots counts for the slot in its facts, also without keys.
/// @param one_server  the server has no cluster mode
[[nodiscard]] inline order_key order_key_of(const command_facts& command, bool one_server) noexcept {
    return one_server && spans_slots(command) ? every_slot : command.slot;
}

/// Stands for a key: a hash of its name, with its slot in the lowest 16 bits. It never equals an order_key.
using key_id = std::uint64_t;

[[nodiscard]] key_id id_of_key(std::string_view name, std::uint16_t slot) noexcept;
[[nodiscard]] constexpr std::uint16_t slot_of(key_id key) noexcept {
    return static_cast<std::uint16_t>(key);
}

/// The keys of a command or transaction, each once. Empty if one of its commands names none, or is not known.
[[nodiscard]] std::vector<key_id> keys_named_by(const command_facts& command, std::string_view request);

/// The same, but the first argument of a command that is not known counts as its key, or all its arguments do.
[[nodiscard]] std::vector<key_id> likely_keys_of(const command_facts& command, std::string_view request,
                                                 bool all_arguments = false);

}  // namespace valkeyxx::routing
