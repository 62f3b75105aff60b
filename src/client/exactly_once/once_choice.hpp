// Which requests take effect once. They get a once_call as their substitute. Requires the engine's lock.
#pragma once

#include "client/connection/request.hpp"

namespace valkeyxx::clients {

/// Called for each request that is prepared. False: the request has failed with `invalid_argument`.
[[nodiscard]] bool take_effect_once(engine& e, request& r);

}  // namespace valkeyxx::clients
