// An exclusive connection that all requests of one call for a node use, until exclusive_pool::give_back().
#pragma once

#include <cstddef>
#include <memory>

namespace valkeyxx::clients {

class connection;

struct connection_lease {
    std::shared_ptr<connection> on;  ///< nullptr: the next request gets one
    std::size_t queued = 0;          ///< at most so many requests wait for it in the pool
    bool declined = false;           ///< the call uses the shared connection to this node instead
};

}  // namespace valkeyxx::clients
