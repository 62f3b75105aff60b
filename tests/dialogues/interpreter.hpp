// Runs a dialogue on servers, and compares their replies with those that it expects.
#pragma once

#include <optional>
#include <string>

#include "dialogues/script.hpp"
#include "dialogues/servers.hpp"

namespace valkeyxx::dialogues {

/// The first mismatch or other failure, with its file and line; nullopt if there is none.
[[nodiscard]] std::optional<std::string> first_failure(const dialogue& script, servers& on);

}  // namespace valkeyxx::dialogues
