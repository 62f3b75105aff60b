// The replica of the service is emptied, or given to another service. New clients that read from replicas must not
// return what it has then.
#pragma once

#include <vector>

#include "chaos/faults.hpp"

namespace valkeyxx::chaos {

std::vector<fault> reused_replica_faults(service_under_test& service);

}  // namespace valkeyxx::chaos
