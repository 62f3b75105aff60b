// Which commands of users a node gets while it is too busy to say to which cluster it belongs.
#pragma once

#include <string>

#include "routing/apart/apart_rule.hpp"

#include <valkeyxx/error.hpp>

namespace valkeyxx::routing {

/// Only those that end its script, since it could otherwise never answer.
/// @param names_node  the caller has chosen this node
[[nodiscard]] inline bool is_for_busy_node(const command_facts& command, bool names_node) noexcept {
    return stops_script(command) || (names_node && command.info->id == command_id::shutdown);
}

/// The error of another command, if it does not wait for the end of this refusal.
[[nodiscard]] inline error node_not_identified(const error& refusal) {
    return error{{.code = errc::cannot_connect,
                  .text = "not sent, since the node cannot say now to which cluster it belongs: " + refusal.text(),
                  .server_code = std::string{refusal.server_code()}}};
}

}  // namespace valkeyxx::routing
