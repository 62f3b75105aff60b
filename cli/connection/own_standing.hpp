// Finds out whether a node of a cluster has slots, if it is not listed under its address and refuses CLUSTER MYID.
#pragma once

#include "cli/connection/command_scope.hpp"
#include "cli/connection/node_link.hpp"
#include "cli/connection/time_limit.hpp"

namespace valkeyxx::cli {

/// For a node that is no replica. Needs no right besides CLUSTER SLOTS. Throws `exception` if the node does not answer.
standing ask_own_standing(node_link& node, const config& settings, const time_limit& limit);

}  // namespace valkeyxx::cli
