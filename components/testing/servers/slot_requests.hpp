// Requests that give a node a range of slots or take it away, in words that the server knows.
#pragma once

#include <string>

#include "testing/servers/admin.hpp"
#include "testing/servers/server_binary.hpp"
#include "testing/servers/server_release.hpp"

namespace valkeyxx::testing {

/// @param change  "ADDSLOTS" or "DELSLOTS"
inline admin::request slots_request(const std::string& change, int first, int last,
                                    const std::string& program = server_binary()) {
    if (is_7_or_newer(program)) {
        return {"CLUSTER", change + "RANGE", std::to_string(first), std::to_string(last)};
    }
    admin::request command{"CLUSTER", change};
    for (int slot = first; slot <= last; ++slot) command.push_back(std::to_string(slot));
    return command;
}

}  // namespace valkeyxx::testing
