// Interprets error replies to scripts, functions and commands of modules, which can return any text. They may also
// return the error of one of their own commands, after they have changed data. So only an error that a server sends
// before it starts a program, and that no command inside one can cause, proves that the program did not run.
//
//   read_program_error("TRYAGAIN quota used up", 866, false).kind              // none: from the program
//   read_program_error("CLUSTERDOWN Hash slot not served", 866, false).kind    // cluster_down: it has not run
#pragma once

#include <cstdint>
#include <string_view>

#include "routing/retry/redirect.hpp"

#include <valkeyxx/command.hpp>

namespace valkeyxx::routing {

/// Whether the command runs a program, which may have worded an error reply.
bool runs_program(const command_facts& command) noexcept;

/// Reads an error reply to such a command. `none`: the program has run or may have run, and the caller gets the error.
/// @param slot      of the keys; slot_count: unknown, so redirects for all slots are accepted
/// @param harmless  if a command inside was refused, the program may run again: such refusals count as temporary, too
redirect read_program_error(std::string_view error, std::uint16_t slot, bool harmless);

/// What an error reply to any command means to the router.
/// @param retries  the failures after which the command is retried
[[nodiscard]] redirect read_error_of(const command_facts& facts, std::string_view error, retry_on retries);

}  // namespace valkeyxx::routing
