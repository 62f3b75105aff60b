// Collects what the rules need, with commands that only read.
#pragma once

#include <chrono>

#include <valkeyxx/config.hpp>

#include "cli/doctor/rules/examination.hpp"

namespace valkeyxx::cli::doctor {

/// Looks at all nodes twice, a second apart. Nodes that fail are part of the result.
/// @param limit  for each round of questions
examination examine(const config& settings, std::chrono::milliseconds limit);

}  // namespace valkeyxx::cli::doctor
