// One measurement, from the first connection to the results.
#pragma once

#include <valkeyxx/config.hpp>

#include "cli/bench/bench_report.hpp"

namespace valkeyxx::cli {

/// Connects, sets the values that GET will read, measures, and removes its keys unless the plan keeps them. Reports
/// problems on stderr. Stops measuring at SIGINT, SIGTERM or SIGHUP. Call this while the program has only one thread.
/// Throws valkeyxx::exception if no node returns the topology.
bench_report measure(const bench_plan& plan, config settings);

}  // namespace valkeyxx::cli
