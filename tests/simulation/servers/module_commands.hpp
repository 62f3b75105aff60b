// What a node tells of the commands of its module, which the client's table does not have: SIM.APPEND, and SIM.MOVABLE,
// whose key only COMMAND GETKEYS names. Both do what APPEND does.
#pragma once

#include "servers/server_commands.hpp"

namespace valkeyxx::simulation::module_commands {

/// COMMAND INFO and COMMAND GETKEYS, which know no other commands than these.
void describe(call& c);

}  // namespace valkeyxx::simulation::module_commands
