// The commands of config::on_connect, which each new connection to a server runs after its handshake.
#pragma once

#include <string>
#include <vector>

namespace valkeyxx::protocol {

struct connect_command {
    std::string name;
    std::string bytes;  ///< the request
};

/// Encodes them. Throws `exception` with `invalid_argument` for what a connection cannot begin with: a command without
/// exactly one reply, one that blocks, and what the client sets up itself.
std::vector<connect_command> encode_connect_commands(const std::vector<std::vector<std::string>>& commands);

}  // namespace valkeyxx::protocol
