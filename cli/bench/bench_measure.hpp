// One measurement, from the first connection to the results.
#pragma once

#include <valkeyxx/config.hpp>

#include "cli/bench/bench_report.hpp"

namespace valkeyxx::cli {

/// Connects, sets the values that GET will read, and measures. Reports problems on stderr. Returns early after SIGINT,
/// SIGTERM or SIGHUP. Call this while the program has only one thread. Throws valkeyxx::exception if no node returns
/// the topology.
bench_report measure(const bench_plan& plan, config settings);

}  // namespace valkeyxx::cli
