// How requests time out or are cancelled. Requires the engine's lock.
#pragma once

#include "client/connection/request.hpp"

namespace valkeyxx::clients {

/// Ends a request in progress with `timed_out` or `cancelled`. If its reply still arrives, it is discarded.
void give_up_request(engine& e, request& r, giving_up why) noexcept;

/// Removes the request from the place where it is. True: the server may still run it.
[[nodiscard]] bool detach(engine& e, request& r) noexcept;

/// Whether the request has changed no data so far, and will change none if it is given up now.
[[nodiscard]] bool is_unnoticed(const request& r) noexcept;

}  // namespace valkeyxx::clients
