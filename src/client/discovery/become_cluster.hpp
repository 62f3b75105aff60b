// Turns the client of a single server into that of a cluster, when the server has turned out to be one of its nodes.
// Calls that are open go on as if they had been made to a cluster client that has no topology yet.
#pragma once

namespace valkeyxx::clients {

class connection;
class engine;

/// Requires the engine's lock. @param on  has shown it, by the reply to HELLO or by a redirect
void become_cluster(engine& e, connection& on);

}  // namespace valkeyxx::clients
