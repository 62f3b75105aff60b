// For clients that treat several servers as one shard, although no server says which one is the best.
#pragma once

#include "routing/node_id.hpp"

namespace valkeyxx::clients {

class engine;

/// The server that may take the place of the one that gets the commands; `no_node`: there is none.
/// @param last  the one that was tried last
[[nodiscard]] routing::node_id next_after(engine& e, routing::node_id last);
/// If `from` is the server that gets the commands, another one takes its place.
void pass_on(engine& e, routing::node_id from);

}  // namespace valkeyxx::clients
