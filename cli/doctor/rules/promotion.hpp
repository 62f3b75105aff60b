// What keeps a replica from replacing its primary, and which one should.
#pragma once

#include <string>

#include "cli/doctor/rules/layout.hpp"

namespace valkeyxx::cli::doctor {

/// Empty if nothing is known that keeps the replica from being promoted.
std::string bar_to_promotion(const member& replica, const member& primary, const layout& plan);
/// Sentinels pass over a replica that had lost its link long before its primary failed.
bool is_too_old_for_sentinels(const member& replica, const layout& plan);
/// Of the replicas that answer; nullptr if none tells its data.
const member* newest_replica(const shard& one);
/// "CONFIG is renamed ...", "the user ... may not run ..."
std::string refusal_phrase(const refused_command& refused);

}  // namespace valkeyxx::cli::doctor
