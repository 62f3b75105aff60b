// A replica that has been turned from another primary to this one.
#pragma once

#include <string>

#include "testing/servers/server.hpp"

#include <valkeyxx/testing/poll.hpp>

namespace valkeyxx::testing {

/// Leaves it without keys, and with an offset far above that of the primary, which must refuse to synchronize it.
inline void give_foreign_data(const valkey_server& replica, const valkey_server& primary) {
    valkey_server other;
    other.wait();
    poll_until("a link to the other primary", [&] {
        replica.admin()({"REPLICAOF", "127.0.0.1", std::to_string(other.port())});  // a sentinel may turn it back
        return replica.replication().is_linked;
    });
    other.admin()({"SET", "other", std::string(100'000, 'x')});
    other.admin()({"DEL", "other"});
    poll_until("the other writes", [&] { return replica.replication().offset >= other.replication().offset; });
    replica.admin()({"REPLICAOF", "127.0.0.1", std::to_string(primary.port())});
}

}  // namespace valkeyxx::testing
