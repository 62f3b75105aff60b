#include "routing/fanout/replica_verdict.hpp"

#include "topology/age.hpp"

namespace valkeyxx::routing {

// Calls wait for a replica that hangs for at most a fifth of the time, and at once for one that has come back.
bool replica_verdict::serves(const verdict_need& need, node_id primary_now, bool answers) const noexcept {
    if (primary != primary_now) return false;
    if (asked_at >= need.called) return true;
    if (!need.takes_earlier) return false;
    const auto age = need.called - asked_at;
    return has_answer ? age < topology::age::most_for_all_nodes : !answers && age < 5 * took;
}

std::optional<error> objection_to_replica(const topology::role_facts& role, std::string_view history) {
    if (role.primary) return error{errc::unknown_node, "it is a primary itself"};
    const bool has_other_history = !history.empty() && !role.history.empty() && role.history != history;
    // It keeps the ID of its former primary until it has the data of the next one.
    if (role.linked && !has_other_history) return std::nullopt;
    return error{errc::unknown_node, "it follows another primary, " + role.follows.text()};
}

}  // namespace valkeyxx::routing
