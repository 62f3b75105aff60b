// Which commands may run again after their reply was lost: reads, and writes whose caller or policy allows it.
// docs/errors.md has the rules.
#pragma once

#include "command_core/table.hpp"

#include <valkeyxx/command.hpp>
#include <valkeyxx/config.hpp>

namespace valkeyxx::routing {

/// Whether a second run of the command or transaction changes nothing, and misses nothing.
inline bool only_reads(const command_facts& command) noexcept {
    if (command.how == handling::once_script) return false;
    if (command.info->id == command_id::watch) return true;  // its effect ends with its connection
    return command.repeatable && (command.info->changes_nothing || command.how == handling::transaction);
}

/// Whether it needs a record, or its caller's consent, to run a second time.
inline bool harmful_twice(const command_facts& command) noexcept {
    return !command.repeatable && !command.info->has(command_flags::readonly);
}

/// Whether any node can answer the command, and it does no harm if a silent node runs it later, too.
inline bool may_leave_silent_node(const command_facts& command) noexcept {
    return command.route == key_route::any && command.how == handling::ordinary && only_reads(command);
}

/// Whether the policy lets the command run a second time, whatever harm that does.
inline bool is_repeated_by(repeat_policy policy, const command_facts& command) noexcept {
    return policy == repeat_policy::at_least_once && !command.info->has(command_flags::of_pattern);
}

}  // namespace valkeyxx::routing
