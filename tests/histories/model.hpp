// One key at a server that never fails.
#pragma once

#include <string>
#include <vector>

#include "histories/history.hpp"

namespace valkeyxx::histories {

/// A string has one item, a list its elements, a set its sorted members, and a hash its sorted "field=value". A key
/// that does not exist has none. All commands for a key must be for the same type.
using key_state = std::vector<std::string>;

/// Runs a command whose only key is its first argument, and returns the reply. Throws std::invalid_argument if the
/// model does not know the command.
std::string apply(key_state& key, const words& command);

// The forms of operation::replies.
std::string string_reply(const std::string& text);
std::string array_reply(const std::vector<std::string>& texts);

}  // namespace valkeyxx::histories
