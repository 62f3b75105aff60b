// Hundreds of calls that each need a connection of their own: blocking pops, sessions and calls apart.
#pragma once

#include <cstdint>

#include "backlog/stepped_run.hpp"

namespace valkeyxx::simulation::backlog {

/// The calls start, wait, meet a fault and end. Then their idle connections yield to others, and are closed.
stepped_plan plan_connections(std::uint64_t seed);

}  // namespace valkeyxx::simulation::backlog
