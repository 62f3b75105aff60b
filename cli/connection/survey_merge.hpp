// Joins what the servers of a survey have said into one list of nodes. No I/O.
#pragma once

#include <map>
#include <span>
#include <vector>

#include "cli/connection/survey.hpp"

namespace valkeyxx::cli {

using node_visits = std::map<endpoint, node_visit>;

/// @param sources  the visits whose views count. The first that lists a node tells its address
std::vector<surveyed_node> merge_cluster(const node_visits& visits, std::span<const node_visit* const> sources);

/// For a service or a single server.
/// @param listed  of several entries for one server, also under different addresses, the first counts
std::vector<surveyed_node> merge_servers(const node_visits& visits, std::span<const listed_node> listed);

}  // namespace valkeyxx::cli
