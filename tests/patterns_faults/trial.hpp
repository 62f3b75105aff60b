// One run: servers under random faults, worker processes that are killed and stopped, and the checks.
#pragma once

#include <chrono>
#include <string>

#include "patterns_faults/workload.hpp"

namespace valkeyxx::patterns_faults {

/// Returns a summary, or throws what went wrong.
std::string run_trial(const workload& load, bool in_cluster, std::chrono::seconds length);

}  // namespace valkeyxx::patterns_faults
