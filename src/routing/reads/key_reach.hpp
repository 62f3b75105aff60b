// Which keys a command may change or see, as far as the client can tell. For config::read_own_writes.
#pragma once

#include <cstdint>

#include <valkeyxx/command.hpp>

namespace valkeyxx::routing {

enum class key_reach : std::uint8_t {
    nothing,
    slot,        ///< only keys of its slot
    shard,       ///< probably keys of its slot, but perhaps any on the primary that runs it
    everything,  ///< any key
};

/// @param one_shard  there is no cluster, so that one command may have keys of several slots
/// @param for_group  it is sent for several commands of its slot, of which nothing else is known
[[nodiscard]] key_reach reach_of_write(const command_facts& command, bool one_shard, bool for_group) noexcept;
/// `slot` or `everything`.
[[nodiscard]] key_reach reach_of_read(const command_facts& command) noexcept;

}  // namespace valkeyxx::routing
