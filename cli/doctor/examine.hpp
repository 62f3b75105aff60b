// Collects what the rules need, with commands that only read.
#pragma once

#include <chrono>

#include <valkeyxx/config.hpp>

#include "cli/doctor/rules/examination.hpp"

namespace valkeyxx::cli::doctor {

/// Looks at all nodes twice, a second apart. Nodes that fail are part of the result.
/// @param limit  for each round of questions
examination examine(const config& settings, std::chrono::milliseconds limit);

// The parts of examine().

/// Fills `refused_to_sentinels`, and the ID of a sentinel. Notes in `unanswered` if their rights stay unknown.
void probe_failover(examined_node& node, const config& settings, std::chrono::milliseconds limit);
/// Sets examined_node::stranded_keys. That takes a command for each slot, so it asks one primary at a time, until
/// `limit` has passed.
void count_stranded_keys(examination& exam, const config& settings, std::chrono::milliseconds limit);

}  // namespace valkeyxx::cli::doctor
