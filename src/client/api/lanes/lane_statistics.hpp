// Adds up the statistics of a client's lanes.
#pragma once

#include <memory>
#include <span>
#include <vector>

#include <valkeyxx/cache.hpp>
#include <valkeyxx/shared_cache.hpp>
#include <valkeyxx/stats.hpp>

namespace valkeyxx::clients {

class engine;

using lanes_of_client = std::span<const std::shared_ptr<engine>>;

stats statistics_of(lanes_of_client lanes);
/// One entry for each node, whatever lanes use it.
std::vector<node_stats> node_statistics_of(lanes_of_client lanes);
/// @param own  the cache that only these lanes share; nullptr: each has its own, or others use the cache, too
cache_stats cache_statistics_of(lanes_of_client lanes, const shared_cache* own);

}  // namespace valkeyxx::clients
