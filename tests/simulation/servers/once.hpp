// The client's script that runs commands once (features/exactly_once/once_script.hpp), at a simulated node. Its record
// is a key like any other: it is replicated, moves with its slot, expires, and is lost with what a failover loses.
#pragma once

#include <string_view>

#include "servers/server_commands.hpp"

namespace valkeyxx::simulation::once {

/// If the call is one of that script, takes the commands out of it.
void read_commands(call& c);

/// Whether the client has chosen this key for a record.
bool is_record(std::string_view key);

/// Whether this is the text of that script, or of one that runs a script of the callers once.
bool is_script(std::string_view text);
/// Runs it, step by step as it is written.
void run(call& c);

/// Runs the script of find_outcome().
void find_outcome(call& c);

}  // namespace valkeyxx::simulation::once
