// Which commands need a record, and which can have one.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string_view>

#include "features/exactly_once/once_script.hpp"
#include "protocol/peer_evidence.hpp"
#include "routing/retry/repeat_rule.hpp"

#include <valkeyxx/command.hpp>

namespace valkeyxx::features {

/// A command for a request that takes effect once.
struct once_member {
    /// With which commands of its pipeline it can share a request.
    enum class sharing : std::uint8_t {
        any,
        alone,  ///< it has a deadline or a number of replicas of its own
        never,  ///< it has options that only its own request can follow
    };

    std::string_view bytes;  ///< the encoded command
    const command_facts* facts;
    sharing shares = sharing::any;
    bool marked = false;        ///< with exactly_once()
    std::size_t borrowed = 0;   ///< bytes that `bytes` lacks so far
    bool is_confirmed = false;  ///< replicas must confirm it
};

/// Whether the command is harmful_twice(), and changes data or reaches subscribers. Not so for commands that manage the
/// server.
bool has_effect_twice(const command_facts& command) noexcept;

/// Whether it is a call of a lock or another pattern. These need only the rights that their pages list, and must work
/// while their slot moves. So they run without a record if the server refuses it.
inline bool is_of_pattern(const command_facts& command) noexcept {
    return command.info->has(command_flags::of_pattern);
}

/// Whether the error shows that the server keeps slots apart, although it has seemed to be one server.
bool is_slot_refusal(std::string_view error) noexcept;
/// Whether the server refuses a request since its keys or its record are on two nodes.
bool is_moving_slot_error(std::string_view error) noexcept;

/// Why the command cannot be part of such a request; nullptr: it can.
/// @param one_server  the server has no cluster mode
const char* once_obstacle(const once_member& command, bool one_server);
/// The key of a command that has only one, however often it names it.
std::optional<std::string_view> only_key_of(const once_member& command);
/// Whether a script with this command or transaction could run at another server than without a script, unless it has
/// only one key. A declared proxy divides only commands such as DEL and MSET. It sends all others, transactions and
/// scripts to the server of the first key.
bool needs_one_key(protocol::peer_kind peer, once_form how, const listed_command& first) noexcept;
/// Whether a server that is out of memory refuses the command.
inline bool needs_memory(const listed_command& command) noexcept {
    return command.has(command_flags::denyoom) || command.has(command_flags::hash_script);
}

/// Whether every server refuses the command, since it has too few words.
bool is_malformed(const once_member& command) noexcept;

/// A name for a command that the user has chosen. It follows the command in its bytes, in the form of another request.
/// If the user has changed the name, several follow, and the last one counts.
struct once_name {
    std::string_view text;
    std::chrono::milliseconds kept_for{};
};
once_name read_once_name(std::string_view command);
/// The command without its names.
std::string_view without_once_name(std::string_view command);

/// Whether it is EVAL with a script that the_once_script() does not contain.
bool has_program(const command_facts& command) noexcept;

/// The number of words of a command, and its bytes after that number.
struct counted_words {
    std::size_t count = 0;
    std::string_view rest;
};
counted_words count_words(std::string_view command) noexcept;

}  // namespace valkeyxx::features
