// Decides which requests go to several nodes, or to nodes that their keys do not choose. They get a `scatter` as their
// substitute. Requires the engine's lock.
#pragma once

#include "client/connection/request.hpp"

#include <valkeyxx/target.hpp>

namespace valkeyxx::clients {

/// Takes the place of engine::submit() for a request whose caller has chosen the nodes.
/// @param each  the owner wants the reply of each node
void submit_to(engine& e, request& r, const target& to, bool each) noexcept;

/// For a command that names a slot, and for scripts and users outside a cluster.
void choose_nodes(engine& e, request& r);

/// For a request that has no single slot in a cluster.
void split_by_keys(engine& e, request& r);

}  // namespace valkeyxx::clients
