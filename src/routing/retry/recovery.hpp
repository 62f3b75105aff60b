// Decides what follows when a server refuses a command, or its reply is lost. docs/internals/architecture.md shows the
// rules as a table. The engine describes what has happened, and performs the `sequel`.
#pragma once

#include <cstdint>
#include <functional>
#include <string_view>

#include "routing/order/standing.hpp"
#include "routing/retry/attempt.hpp"

#include <valkeyxx/command.hpp>
#include <valkeyxx/config.hpp>

namespace valkeyxx::routing {

struct sequel {
    step next;
    /// Unless `next` ends the call, call_order::returned() needs this. It may still end the call.
    comeback why = comeback::lost;
    redirect said{};  ///< the meaning of an error reply
};

/// An error reply, and what matters of its call.
struct error_reply {
    const command_facts& command;
    std::string_view text;
    std::string_view request{};
    node_id by = no_node;
    bool is_from_user = true;
    bool is_withheld = false;  ///< the client has refused it in the name of a replica: see primary_rule.hpp
    /// Set for a single server. Tells that it has become a replica, and returns whether a search for its successor
    /// runs.
    std::function<successor(const redirect&)> demoted{};
};
[[nodiscard]] sequel after_refusal(attempt& tried, const error_reply& reply, router& routes,
                                   const retry_policy& policy);

/// The connection of a call has ended, or could not be made.
struct lost_call {
    const command_facts& command;
    loss how;
    repeat_policy repeat = repeat_policy::at_most_once;
    bool by_server = false;      ///< the other side has ended it
    bool is_shut_out = false;    ///< the node has refused the credentials
    bool is_on_purpose = false;  ///< the user or the client has closed the connection
    bool is_its_own = false;     ///< it was for this call alone, and the node answers on another one
};
[[nodiscard]] sequel after_loss(attempt& tried, const lost_call& call, router& routes, retry_policy policy);

}  // namespace valkeyxx::routing
