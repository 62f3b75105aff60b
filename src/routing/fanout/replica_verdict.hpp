// Whether a replica outside a cluster may get a command that changes its scripts or users, and for how long a check of
// that holds.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <string_view>

#include "routing/node_id.hpp"
#include "topology/node_facts.hpp"

#include <valkeyxx/endpoint.hpp>
#include <valkeyxx/error.hpp>

namespace valkeyxx::routing {

/// How recent a check must be for a call.
struct verdict_need {
    std::chrono::steady_clock::time_point called{};
    /// A check from shortly before the call will do. Programs send SCRIPT LOAD often, and it harms no server.
    bool takes_earlier = false;
};

struct replica_verdict {
    node_id primary = no_node;  ///< with which the replica was compared
    std::chrono::steady_clock::time_point asked_at{};
    std::chrono::steady_clock::duration took{};
    bool has_answer = false;
    std::optional<error> objection = {};  ///< nullopt: the replica follows that primary

    /// Whether this verdict is recent enough for the call, so that the replica need not be asked again.
    /// @param answers  the replica has a working connection now
    [[nodiscard]] bool serves(const verdict_need& need, node_id primary_now, bool answers) const noexcept;
};

/// For a server that is a primary, or that names another address for its primary than the client does.
/// @param history  the replication ID of the client's primary; empty: it is not known
[[nodiscard]] std::optional<error> objection_to_replica(const topology::role_facts& role, std::string_view history);

}  // namespace valkeyxx::routing
