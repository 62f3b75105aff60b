// How the steps of a report log in as doctor did, without showing a password. No I/O.
#pragma once

#include <valkeyxx/config.hpp>

#include "cli/doctor/rules/examination.hpp"
#include "cli/options/server_choice.hpp"

namespace valkeyxx::cli::doctor {

/// Sets `exec_login` and `valkey_cli_login`, for the shell in which doctor runs.
void set_logins(examined_node& node, const config& settings, const password_sources& sources);

}  // namespace valkeyxx::cli::doctor
