// Which options of a call do not fit its command or its client.
#pragma once

#include <optional>
#include <string>

#include "routing/replication/replication.hpp"

#include <valkeyxx/command.hpp>
#include <valkeyxx/config.hpp>
#include <valkeyxx/error.hpp>

namespace valkeyxx::routing {

/// Why the call is refused before it is sent; nullopt: it is not.
[[nodiscard]] inline std::optional<error> objection_to(const detail::call_options& own, const command_facts& command,
                                                       const config& client) {
    if (own.has_no_time()) return error{errc::invalid_argument, "the time for within() is not positive"};
    if (own.reads_or(client.reads) == read_from::same_zone && client.availability_zone.empty()) {
        return error{errc::invalid_argument, "read_from::same_zone needs config::availability_zone"};
    }
    if (own.replicas() > detail::call_options::most_replicas) {
        return error{errc::invalid_argument, "the number of replicas for confirmed_by() is not between 0 and " +
                                                 std::to_string(detail::call_options::most_replicas)};
    }
    const bool has_effect = command.how != handling::without_keys && !command.info->has(command_flags::readonly);
    if (own.replicas() != 0 && has_effect && !may_be_replicated(command)) {
        return error{errc::invalid_argument, "replicas do not get this command, so it cannot have confirmed_by()"};
    }
    if (own.apart() && asks_for_replicas(command)) {
        return error{errc::invalid_argument,
                     "it counts the writes of the shared connection, so it cannot run apart: use confirmed_by()"};
    }
    return std::nullopt;
}

}  // namespace valkeyxx::routing
