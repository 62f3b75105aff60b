// Why a server that runs and is well connected refuses commands, in the words and by the rules of a real one.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "plan.hpp"
#include "servers/server_commands.hpp"

namespace valkeyxx::simulation {

/// Whether its user has to show a password before it runs this, and has not.
bool needs_login(const call& c, const known_command& k);
/// What its user may not do.
std::optional<std::string> forbidden(const call& c, const known_command& k);
/// Why it does not run what it may run and has the keys for.
std::optional<std::string> refusal(const call& c, unsigned traits);

/// Whether a client tries again after an error reply with these words.
bool passes(std::string_view words);

}  // namespace valkeyxx::simulation
