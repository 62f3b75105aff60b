// Finds the keys of any request, which determine its slot.
//
//   std::vector<std::uint32_t> positions;
//   find_keys(info_of(command_id::zunionstore), words("ZUNIONSTORE dest 2 a b"), positions);   // found: 1, 3, 4
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include "command_core/table.hpp"

#include <valkeyxx/command.hpp>
#include <valkeyxx/slot.hpp>

namespace valkeyxx {

enum class key_search : std::uint8_t {
    found,      ///< `positions` holds at least one
    none,       ///< the request has no keys: any node may run it
    not_known,  ///< only the server can find the keys (COMMAND GETKEYS)
    malformed,  ///< the server would refuse this request: arguments are missing, or the number of keys is invalid
};

/// Finds the keys of one request. Shard channels (SPUBLISH, SSUBSCRIBE, SUNSUBSCRIBE) count as keys: they have a slot.
/// @param args       the whole request; `args[0]` is the command's name, `args[1]` its subcommand if it has one
/// @param positions  replaced by the indices of the keys in `args`, ascending; empty unless `found`. The same key may
///                   have two positions. Reuse the vector: it allocates only while it grows.
/// Keys that SORT derives from its BY and GET patterns depend on data and are not found; a cluster requires them to be
/// in the sorted key's slot anyway.
key_search find_keys(const listed_command& command, std::span<const std::string_view> args,
                     std::vector<std::uint32_t>& positions);

/// Positions in a request of XREAD or XREADGROUP. 0: the option before it is missing.
struct stream_words {
    std::size_t first_key = 0;      ///< after STREAMS; may be the end of the request
    std::size_t time_to_block = 0;  ///< after BLOCK; before `first_key` if there is one
};

/// Reads the options in order, as the server does, because groups, consumers and keys can have the name of an option.
/// @param args  the whole request
stream_words find_stream_words(std::span<const std::string_view> args) noexcept;

/// Updates the route and the slot of a command for one more key.
inline void note_key(command_facts& facts, std::string_view key) noexcept {
    const std::uint16_t slot = key_slot(key);
    if (facts.route == key_route::any) {
        facts.route = key_route::slot;
        facts.slot = slot;
    } else if (facts.slot != slot) {
        facts.route = key_route::cross_slot;
    }
}

}  // namespace valkeyxx
