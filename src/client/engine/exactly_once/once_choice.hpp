// Which requests take effect once. They get a once_call as their substitute. Requires the engine's lock.
#pragma once

#include <span>

#include "client/connection/request.hpp"
#include "routing/exactly_once/once_request.hpp"

namespace valkeyxx::clients {

/// For request_preparer. False: the request must take effect once, but cannot, and has failed.
[[nodiscard]] bool take_effect_once(engine& e, request& r);

/// Starts commands of one slot that take effect once, together. `r` gets the array of their replies.
void submit_together(engine& e, request& r, std::span<const routing::once_member> commands) noexcept;

}  // namespace valkeyxx::clients
