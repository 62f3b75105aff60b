#include "routing/retry/order_key.hpp"

#include "command_core/table.hpp"
#include "routing/retry/program_error.hpp"

namespace valkeyxx::routing {

bool spans_slots(const command_facts& command) noexcept {
    // A command of a module may use other keys than it declares.
    if (command.route == key_route::cross_slot || command.info->id == command_id::raw) return true;
    if (command.info->has(command_flags::module)) return true;
    if (command.route != key_route::any) return false;
    return command.info->has(command_flags::write) || command.info->has(command_flags::readonly) ||
           command.how == handling::transaction || runs_program(command);
}

}  // namespace valkeyxx::routing
