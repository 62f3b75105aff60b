// The errors of requests whose time is over. They say where the time went. Requires the engine's lock.
#pragma once

#include <cstdint>
#include <string>

#include "client/connection/request.hpp"

namespace valkeyxx::clients {

/// What a request was doing when its deadline passed.
enum class last_stage : std::uint8_t { in_client, sending, at_server };

/// Such as " (waited 120 ms in the client for a connection, 80 ms for the server)". Empty for commands that block.
[[nodiscard]] std::string time_spent(const engine& e, const request& r, last_stage stage, io::time_point now);

/// For a request that is not sent, since a slow node could not answer it before its deadline.
[[nodiscard]] error too_late_to_send(const engine& e, const request& r, io::time_point now);

[[nodiscard]] error slot_not_served(std::uint16_t slot);

}  // namespace valkeyxx::clients
