// What the refusal of one command says about other commands for the same node.
#pragma once

#include <cstdint>
#include <string_view>

#include "routing/retry/redirect.hpp"

namespace valkeyxx::routing {

/// Which other commands would get the same refusal.
enum class refusal_scope : std::uint8_t {
    none,         ///< it is no condition of the node, but concerns the command or the topology
    slot,         ///< those for its slot, which is not served
    some_writes,  ///< writes that need memory; the client does not know which these are
    writes,
    keys,  ///< all commands with keys
};

/// @param text  of the error reply, without the leading '-'
[[nodiscard]] refusal_scope scope_of(rejection kind, std::string_view text) noexcept;

/// What the rules for nodes need to know about a command.
struct command_traits {
    bool has_keys = false;
    bool writes = false;       ///< it is known to write. Scripts and transactions are not
    bool only_reads = false;   ///< it is known not to write
    bool was_refused = false;  ///< its last attempt has had a refusal with a scope
    bool shared = true;        ///< it is sent on the shared connection
    retry_on retries = retry_on::usual;
};

/// Whether the command waits for the end of such a refusal. If that is not known, it is sent once to find out.
[[nodiscard]] bool is_in_scope(const command_traits& command, refusal_scope scope) noexcept;

}  // namespace valkeyxx::routing
