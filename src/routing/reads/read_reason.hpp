// Who answers a read, and why. The members of valkeyxx::read_stats explain the reasons.
#pragma once

#include <cstdint>

namespace valkeyxx::routing {

enum class read_reason : std::uint8_t {
    none,     ///< it is no read that replicas may answer
    replica,  ///< also before the node is chosen
    preference,
    no_replica,
    staleness,
    own_write,
    unknown,
    retry,
};

}  // namespace valkeyxx::routing
