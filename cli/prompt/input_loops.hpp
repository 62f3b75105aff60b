// The two sources of a prompt's commands.
#pragma once

#include "cli/prompt/conversation.hpp"

namespace valkeyxx::cli::prompt {

/// Runs what the user types, until QUIT or the end of the input.
void run_terminal(conversation& talk);

struct stdin_rules {
    bool is_forced = false;  ///< the input need not begin with a command
    bool stops_at_error = false;
};

/// Runs the commands of stdin, and returns whether all have succeeded. Throws std::runtime_error if it cannot go on.
bool run_stdin(conversation& talk, stdin_rules rules);

}  // namespace valkeyxx::cli::prompt
