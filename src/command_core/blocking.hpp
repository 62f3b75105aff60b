// Properties of a command that depend on its arguments: whether it changes the state of its connection, and how long it
// may block at the server.
//
//   blocking_time(info_of(command_id::blpop), words)       // BLPOP k 2.5: 2500 ms; BLPOP k 0: max(), for ever
#pragma once

#include <chrono>
#include <cstddef>
#include <optional>
#include <span>
#include <string_view>

#include "command_core/table.hpp"

namespace valkeyxx {

/// What a negative time to block counts as. Servers round some such times to 0, which means for ever.
inline constexpr std::chrono::milliseconds shortest_block{1};

/// How long the command may block. nullopt: it does not block (XREAD without BLOCK, or a command that never blocks), or
/// the server will refuse its arguments. `max()`: without limit, or unknown (a module's command). `words[0]` is the
/// command's name.
std::optional<std::chrono::milliseconds> blocking_time(const listed_command& command,
                                                       std::span<const std::string_view> words) noexcept;

/// The position of that time among the words; 0: there is none, or it is unknown. Requires the right number of words.
std::size_t blocking_time_at(const listed_command& command, std::span<const std::string_view> words) noexcept;

/// How to send the request: as the table says for the command, or `ordinary` if its arguments need nothing special
/// (XREAD without BLOCK, HELLO without arguments).
handling handling_of(const listed_command& command, std::span<const std::string_view> words) noexcept;

}  // namespace valkeyxx
