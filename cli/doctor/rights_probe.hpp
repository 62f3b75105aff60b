// Asks the servers whether the user who writes has the rights that a promise needs.
#pragma once

#include <chrono>

#include "cli/doctor/rules/examination.hpp"
#include "cli/doctor/rules/promise.hpp"

namespace valkeyxx::cli::doctor {

/// Sets `rights` of each server that answers.
void probe_rights(examination& exam, const promise& made, config settings, std::chrono::milliseconds limit);

}  // namespace valkeyxx::cli::doctor
