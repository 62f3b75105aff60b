// Finds the new primary after a script was refused, for the client of a single server that has become a replica.
//
// Such a client follows the server's REDIRECT. But servers send none for scripts without flags (#!): they run them, and
// the first write fails with READONLY. So the client asks for a key of the script, and follows the REDIRECT for that.
#pragma once

#include <string>
#include <string_view>

#include <valkeyxx/command.hpp>

namespace valkeyxx::routing {

/// Whether the error means that a replica has refused the writes of a script.
[[nodiscard]] bool is_script_at_replica(const command_facts& command, std::string_view error);
/// EXISTS for the first key of the script's request, or for the empty key.
[[nodiscard]] std::string primary_question(std::string_view script);

}  // namespace valkeyxx::routing
