// Many subscribers of one client join, wait, get messages, meet a fault and leave.
#pragma once

#include <cstdint>

#include "backlog/stepped_run.hpp"

namespace valkeyxx::simulation::backlog {

stepped_plan plan_subscribers(std::uint64_t seed);

}  // namespace valkeyxx::simulation::backlog
