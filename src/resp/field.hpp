// Reads single fields of replies.
#pragma once

#include <string_view>

#include <valkeyxx/value.hpp>

namespace valkeyxx::resp {

/// The value of a field in a RESP3 map, or in a RESP2 array of alternating names and values. Null if the field is
/// missing.
inline reply_view field(reply_view map, std::string_view name) {
    if (map.size() % 2 != 0) return {};
    for (auto it = map.begin(); it != map.end(); ++it) {
        const bool found = (*it).text() == name;
        ++it;
        if (found) return *it;
    }
    return {};
}

/// Whether a role in the reply to HELLO, ROLE or INFO is that of a replica.
inline bool is_replica_role(std::string_view role) noexcept {
    return role == "slave" || role == "replica";
}

}  // namespace valkeyxx::resp
