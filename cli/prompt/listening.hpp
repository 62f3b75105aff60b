// Commands whose replies go on until the calls of the thread are cancelled. The functions throw `exception`.
#pragma once

#include "cli/exec/command_runner.hpp"
#include "cli/prompt/words.hpp"

namespace valkeyxx::cli::prompt {

/// SUBSCRIBE, PSUBSCRIBE or SSUBSCRIBE, printed as by valkey-cli. Gaps are reported on stderr.
void print_messages(client& nodes, word_span words, const run_choices& choices);

/// MONITOR, printed as by the subcommand.
void print_monitored(client& nodes, const run_choices& choices);

}  // namespace valkeyxx::cli::prompt
