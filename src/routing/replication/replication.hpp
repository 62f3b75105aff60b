// Which commands replicas get.
#pragma once

#include "command_core/table.hpp"
#include "routing/retry/program_error.hpp"

#include <valkeyxx/command.hpp>

namespace valkeyxx::routing {

/// Whether the command may change data, so that the server passes something on to its replicas.
inline bool is_replicated(const command_facts& command) noexcept {
    const listed_command& info = *command.info;
    if (command.how == handling::once_script || info.id == command_id::exec) return true;
    if (command.how == handling::refreshes || command.how == handling::without_keys) return false;
    return info.has(command_flags::write) || (runs_program(command) && !info.has(command_flags::readonly));
}

/// The same, or the client does not know the command.
inline bool may_be_replicated(const command_facts& command) noexcept {
    return is_replicated(command) || command.info == &info_of(command_id::raw);
}

/// Whether it may publish a message, and yet succeed at a node that is a replica or has left the cluster.
inline bool publishes_anywhere(const command_facts& command) noexcept {
    return command.info->id == command_id::publish || command.info->id == command_id::spublish ||
           (command.route == key_route::any && is_replicated(command) && !command.info->has(command_flags::write));
}

}  // namespace valkeyxx::routing
