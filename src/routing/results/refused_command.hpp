// The errors of a transaction of which a command was refused before EXEC.
#pragma once

#include <cstddef>
#include <string_view>

#include <valkeyxx/error.hpp>
#include <valkeyxx/value.hpp>

namespace valkeyxx::routing {

/// If the whole transaction was discarded, as by a server.
/// @param index  of the command that got `refusal`; 0 is MULTI
[[nodiscard]] error discarded_for(std::string_view transaction, std::size_t index, std::string_view refusal);

/// Whether EXEC has run only some of the commands, as behind Envoy, whose refusals the server does not learn of.
/// @param queued  the number of commands, including MULTI
[[nodiscard]] inline bool lacks_commands(reply_view exec, std::size_t queued) noexcept {
    return exec.is_aggregate() && exec.size() + 1 < queued;
}
/// The error for such a transaction.
[[nodiscard]] error ran_without(std::string_view transaction, std::size_t index, std::string_view refusal) noexcept;

}  // namespace valkeyxx::routing
