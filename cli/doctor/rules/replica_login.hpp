// Whether a primary would accept the login of a replica, decided without trying it.
#pragma once

#include <string>

#include "cli/doctor/rules/examination.hpp"

namespace valkeyxx::cli::doctor {

/// Why the primary would refuse a replica with these settings, without any password. Empty if it would not, or if that
/// is not known.
std::string login_problem(const fields& settings, const examined_node& primary);

}  // namespace valkeyxx::cli::doctor
