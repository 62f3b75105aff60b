// The situations that are measured with the imitated cluster. docs/internals/benchmarks.md describes each.
#pragma once

#include "large/trial.hpp"

namespace valkeyxx::bench::large {

figures slow_topology(trial& t);
figures beside_pipeline(trial& t);
figures replica_checks(trial& t);
figures whole_scan(trial& t);
figures idle_subscriber(trial& t);

// These run under Callgrind, which counts from measurement::start() to stop(). Their figure is "operations".
figures confirmed_set(trial& t);
figures pipeline_get(trial& t);
figures promotions(trial& t);

}  // namespace valkeyxx::bench::large
