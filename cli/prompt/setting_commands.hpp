// Commands that change a connection, as changes of the settings for all connections. No I/O.
#pragma once

#include <valkeyxx/config.hpp>

#include "cli/prompt/words.hpp"

namespace valkeyxx::cli::prompt {

/// SELECT, AUTH, HELLO with arguments, READONLY, READWRITE, CLIENT SETNAME, NO-EVICT and NO-TOUCH.
bool changes_settings(word_span words);

/// The settings after such a command. Throws std::invalid_argument if its arguments are wrong.
config changed_settings(config settings, word_span words);

}  // namespace valkeyxx::cli::prompt
