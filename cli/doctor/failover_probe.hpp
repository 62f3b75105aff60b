// Asks a server or sentinel whether it would accept what sentinels send it in a failover.
#pragma once

#include <chrono>

#include "cli/doctor/rules/examination.hpp"

namespace valkeyxx::cli::doctor {

/// Fills `refused_to_sentinels`, and the ID of a sentinel. Notes in `unanswered` if their rights stay unknown.
void probe_failover(examined_node& node, const config& settings, std::chrono::milliseconds limit);

}  // namespace valkeyxx::cli::doctor
