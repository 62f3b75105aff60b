// MULTI, EXEC and DISCARD at a simulated node.
#pragma once

#include <string>

#include "servers/server_commands.hpp"

namespace valkeyxx::simulation::transactions {

void begin(call& c);
/// Runs all that is queued, or nothing.
void run(call& c);
void discard(call& c);

/// Whether the command is put aside for EXEC instead of being run.
bool queues(const call& c, const known_command& k);
void queue(call& c);
/// EXEC stands for what is queued: adds its keys to the call's. The traits of all of it together.
unsigned gather(call& c, unsigned traits);
/// A command of a transaction has been refused, or EXEC itself. What the server says.
std::string refused(call& c, const known_command& k, std::string why);

}  // namespace valkeyxx::simulation::transactions
