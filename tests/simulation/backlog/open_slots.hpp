// A scan of a cluster in which many slots have begun to move, and stay so.
#pragma once

#include <cstdint>

#include "backlog/stepped_run.hpp"

namespace valkeyxx::simulation::backlog {

stepped_plan plan_open_slots(std::uint64_t seed);

}  // namespace valkeyxx::simulation::backlog
