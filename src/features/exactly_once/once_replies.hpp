// Gives a reply that has passed through a script the form that the command itself would have returned.
//
// Lua changes some replies of RESP3: it has no null inside an array, forgets the order of maps and sets, and rounds
// coordinates. So such commands run with RESP2, and their replies get the types of RESP3 again here.
#pragma once

#include <cstddef>
#include <optional>
#include <span>
#include <vector>

#include <valkeyxx/command_id.hpp>
#include <valkeyxx/error.hpp>
#include <valkeyxx/value.hpp>

namespace valkeyxx::features {

bool runs_with_resp2(command_id command) noexcept;

/// @param commands  one for each element of `replies`; or if not `several`, the one whose reply that is
/// @param protocol  of the connection: 2 or 3
/// @param room      for the result, if that differs from `replies`
reply_view as_from_commands(std::span<const command_id> commands, bool several, reply_view replies, int protocol,
                            std::vector<resp::node>& room);

/// config::max_reply_bytes and config::max_reply_values.
struct reply_limits {
    std::size_t bytes = 0;
    std::size_t values = 0;
};
/// The size in MessagePack above which a reply is certainly above the limits.
std::size_t most_packed(const reply_limits& limits) noexcept;

/// The error of a command in a group, if its reply is an error or above the limits.
std::optional<error> failure_in_group(std::string_view request, reply_view reply, const reply_limits& limits);

/// About the number of bytes that the server has sent for it.
std::size_t wire_size(reply_view reply) noexcept;

}  // namespace valkeyxx::features
