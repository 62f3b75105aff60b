// EVAL and EVALSHA at a simulated node. There are three scripts: that of the client (once.hpp); that of the callers,
// which appends its argument to its key, and sometimes fails afterwards in words of its own; and one that only reads.
#pragma once

#include "servers/server_commands.hpp"

namespace valkeyxx::simulation::scripts {

inline constexpr const char* text = "return append_and_sometimes_fail()";
inline constexpr const char* reading_text = "return redis.call('GET', KEYS[1])";

void run(call& c);
/// SCRIPT LOAD and FLUSH.
void manage(call& c);
/// The callers' script.
/// @param has_written  the script that runs it has changed data: then the server refuses nothing any more
/// @return whether it has changed data
bool run_own(call& c, bool has_written);

}  // namespace valkeyxx::simulation::scripts
