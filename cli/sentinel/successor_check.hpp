// Asks a sentinel and the replicas whether a failover would lose the data.
#pragma once

#include <chrono>

#include <valkeyxx/sentinel.hpp>

namespace valkeyxx::cli::sentinel {

/// Throws std::runtime_error if the sentinel may promote a replica that has never synchronized. What cannot be found
/// out within `limit` is no reason to throw.
/// @param sentinels  the client that will start the failover, since each sentinel chooses by its own news
void require_synced_successor(valkeyxx::sentinel& sentinels, const endpoint& primary, const config& settings,
                              std::chrono::milliseconds limit);

}  // namespace valkeyxx::cli::sentinel
