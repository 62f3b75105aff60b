// What the callers of a store have asked for, and what they were told. It has nothing of the client's insides.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace valkeyxx::histories {

/// A command, with its name in capitals.
using words = std::vector<std::string>;

enum class ending : std::uint8_t { may_have_run, succeeded, not_run };

/// A command or a transaction. Each command of a pipeline is an operation of its own.
struct operation {
    std::vector<words> commands;
    /// Once it has succeeded, one for each command: `7`, `"text"`, `nil` or `["a" "b"]`. Sets and hashes are sorted.
    std::vector<std::string> replies = {};
    ending how = ending::may_have_run;
    int client = 0;
    /// Operations of one client that have this take effect in the order of their starts.
    bool keeps_order = false;
    // By one counter for all clients, which gives no number twice.
    std::uint64_t started = 0;
    std::uint64_t ended = 0;
    std::string note = {};  ///< for the reader: the kind of call, its error
};

/// In the order of the starts.
using history = std::vector<operation>;

}  // namespace valkeyxx::histories
