// The seeds of simulated clients come from that of the run.
#pragma once

#include <cstdint>

#include "machine/machine.hpp"

namespace valkeyxx::io {

inline std::uint64_t fresh_seed(const void* /*salt*/) {
    return simulation::machine::current().random().number();
}

}  // namespace valkeyxx::io
