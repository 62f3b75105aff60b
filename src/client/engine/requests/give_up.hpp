// How requests time out or are cancelled. Requires the engine's lock.
#pragma once

#include <optional>

#include "client/connection/request.hpp"

namespace valkeyxx::clients {

/// Ends a request in progress with `timed_out` or `cancelled`. If its reply still arrives, it is discarded. Only
/// a cancelled pop that was sent goes on for a moment, and may still get its element: see pop_ending.
void give_up_request(engine& e, request& r, giving_up why) noexcept;

/// For a request that is sent for several calls, and goes on for the others: the error of one that is given up.
[[nodiscard]] error give_up_share(engine& e, const request& r, giving_up why) noexcept;

/// Removes the request from the place where it is. True: the server may still run it.
[[nodiscard]] bool detach(request& r) noexcept;

/// Whether the request has changed no data so far, and will change none if it is given up now.
[[nodiscard]] bool is_unnoticed(const request& r) noexcept;

// --- for holders ---

/// Ends a request that was given up before it reached a connection, and that its holder has removed.
/// @param awaited  the node that the request has waited for, whose last error may explain the timeout
void end_unsent(engine& e, request& r, giving_up why, routing::node_id awaited = routing::no_node,
                routing::last_stage stage = routing::last_stage::in_client);

/// The same for a request that has waited for a more recent topology.
void end_unrefreshed(engine& e, request& r, giving_up why);

/// Tells the connection and the topology updater that this request no longer waits for a reply on the connection.
void leave_connection(engine& e, connection& on, const request& r, giving_up why);

/// nullopt: the request blocks or is a query of the client, so its times say nothing.
[[nodiscard]] std::optional<routing::time_account> time_account_of(const engine& e, const request& r,
                                                                   routing::last_stage stage) noexcept;

}  // namespace valkeyxx::clients
