// What a server remembers of one connection.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "scheduler.hpp"

namespace valkeyxx::simulation {

class link;

/// Why the first unanswered command of a connection waits.
struct blockage {
    enum class reason : std::uint8_t { element, replicas, pause };

    reason waits_for = reason::element;
    time_point until = time_point::max();
    std::size_t key = 0;        ///< for an element
    std::int64_t replicas = 0;  ///< so many
    std::int64_t offset = 0;    ///< that they must have
};

struct server_session {
    link* connection = nullptr;  ///< null: another client, which needs no network
    bool authenticated = false;
    bool asking = false;          ///< ASKING was the last command
    bool asked_in_vain = false;   ///< it was refused
    bool read_only = false;       ///< READONLY
    bool takes_redirect = false;  ///< CLIENT CAPA redirect
    bool began_at_replica = false;
    bool was_refused_role = false;  ///< the server was busy or loading when it got ROLE
    bool given_up = false;          ///< the client has closed the connection: what still arrives is old
    bool closes = false;            ///< the server does so after its reply
    int protocol = 2;
    std::int64_t id = 0;  ///< among the clients of this process
    time_point since{};
    time_point resumed_at{};  ///< what arrives at that moment has waited for the end of a cut, and is old
    std::string unread;       ///< what the process has taken from its kernel and not answered yet
    std::size_t in_line = 0;  ///< bytes of `unread` whose commands wait for node::command_time

    bool in_transaction = false;                   ///< since MULTI
    std::vector<std::vector<std::string>> queued;  ///< for EXEC
    std::vector<std::uint32_t> members;            ///< the numbers of all commands since MULTI, also of those refused
    std::string spoiled;                           ///< the first refusal since MULTI: EXEC will run nothing
    std::set<std::size_t> watched;
    bool watched_changed = false;

    std::optional<blockage> blocked;
    std::optional<blockage> was_blocked;  ///< while that command runs again
    std::int64_t written_up_to = 0;       ///< the offset that WAIT asks of the replicas

    bool tracks = false;       ///< CLIENT TRACKING ON OPTIN
    bool tracks_next = false;  ///< CLIENT CACHING YES
    std::set<std::size_t> tracked;
    std::array<std::set<std::string, std::less<>>, 3> subscriptions;  ///< channels, patterns, shard channels
    bool monitors = false;

    [[nodiscard]] bool subscribed() const noexcept {
        return !subscriptions[0].empty() || !subscriptions[1].empty() || !subscriptions[2].empty();
    }
};

}  // namespace valkeyxx::simulation
