// Whether a client still takes calls.
#pragma once

#include <mutex>

#include "client/engine/engine.hpp"

namespace valkeyxx::clients {

inline result<void> usability_of(engine& e) {
    const std::lock_guard lock{e.mutex()};
    if (e.inherited() || e.closed()) return e.end_reason();
    return {};
}

}  // namespace valkeyxx::clients
