// Commands that wait at the server: for an element of a list, for replicas, or for the end of a pause. Such a command
// stays the first unanswered one of its connection, and runs again when its wait is over.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "servers/server_commands.hpp"

namespace valkeyxx::simulation::blocking {

/// RPUSH of one element. A list is kept as text, with a semicolon after each element.
void push(call& c);
/// BLPOP or LMPOP of one list.
void pop(call& c);
/// BLMOVE or LMOVE from the left to the right.
void move(call& c);
/// Of the replicas that are online.
std::vector<std::int64_t> acknowledged_offsets(world& w, const node& primary);
/// WAIT and WAITAOF. Each server has every write on its disk at once, as with `appendfsync always`.
void wait(call& c);
/// CLIENT PAUSE of writes, and CLIENT UNPAUSE.
void pause(call& c);

/// Blocks a command with these traits if the node is paused.
bool postpone(call& c, unsigned traits);
/// Whether the command that the session waits with can run again.
/// @param acknowledged  keeps acknowledged_offsets() for the next session, since thousands may wait
bool is_over(world& w, node& n, const server_session& s, std::optional<std::vector<std::int64_t>>& acknowledged);
/// For a command that runs again: answers it if its wait has ended without an element. Otherwise the server checks and
/// runs it like a new one.
bool ends_now(call& c);

}  // namespace valkeyxx::simulation::blocking
