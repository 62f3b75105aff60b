// An exclusive connection that a session or a call keeps for its requests, until exclusive_pool::give_back().
#pragma once

#include <cstddef>
#include <memory>

namespace valkeyxx::clients {

class connection;

struct connection_lease {
    std::shared_ptr<connection> on;  ///< nullptr: the next request gets one
    std::size_t queued = 0;          ///< so many requests of a call wait for it in the pool
    bool declined = false;           ///< the call uses the shared connection to this node instead
    bool asking = false;             ///< its first request has followed ASK; in a session, all do so
    bool watching = false;           ///< after WATCH, before EXEC
    bool marked = false;             ///< its state was changed in another way: others must not use it
};

}  // namespace valkeyxx::clients
