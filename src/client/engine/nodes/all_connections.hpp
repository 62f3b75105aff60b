// What concerns all connections of a client: shared ones, exclusive ones, and those for messages. Requires the engine's
// lock.
#pragma once

#include <functional>
#include <memory>
#include <vector>

#include "routing/node_id.hpp"

#include <valkeyxx/error.hpp>
#include <valkeyxx/stats.hpp>

namespace valkeyxx::clients {

class connection;
class engine;

/// Both include those that are not open.
[[nodiscard]] std::vector<std::shared_ptr<connection>> all_connections(engine& e);
[[nodiscard]] std::vector<std::shared_ptr<connection>> connections_to(engine& e, routing::node_id node);
/// The first of those for which `fits` holds, without a look at the rest; nullptr: there is none.
[[nodiscard]] const connection* first_connection_to(engine& e, routing::node_id node,
                                                    const std::function<bool(const connection&)>& fits);
/// One entry for each address that is or was in use.
[[nodiscard]] std::vector<node_stats> statistics_by_node(engine& e);
/// Processes the replies that lie in the sockets. Called before deadlines are handled that may have passed unnoticed.
void read_arrived_replies(engine& e) noexcept;
/// The same for one request. False: its result may arrive on any connection, and nothing was read.
[[nodiscard]] bool read_arrived_reply(engine& e, const request& r) noexcept;

/// Calls connection::leave_server() for those connections to the node that are ready, and that `which` selects.
void leave_server(engine& e, routing::node_id node, const error& why,
                  const std::function<bool(const connection&)>& which);
/// Closes all connections, as if the servers had closed them. The client reconnects when it needs one.
void disconnect_all(engine& e);

}  // namespace valkeyxx::clients
