// Counts the keys that primaries have in slots of other nodes, as after a migration that was broken off.
#pragma once

#include <chrono>

#include "cli/doctor/rules/examination.hpp"

namespace valkeyxx::cli::doctor {

/// Sets examined_node::stranded_keys. That takes a command for each slot, so it asks one primary at a time, until
/// `limit` has passed.
void count_stranded_keys(examination& exam, const config& settings, std::chrono::milliseconds limit);

}  // namespace valkeyxx::cli::doctor
