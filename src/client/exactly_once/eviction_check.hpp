// Warns if a node may evict the records of commands that take effect once. Requires the engine's lock.
#pragma once

#include <memory>
#include <vector>

#include "client/connection/connection_context.hpp"

namespace valkeyxx::clients {

class engine;
class internal_query;

class eviction_check {
  public:
    explicit eviction_check(engine& e) noexcept;
    ~eviction_check();

    /// Asks the node for its settings, the first time. Does nothing without an observer, which gets the warning.
    void check(routing::node_id node);

  private:
    engine& engine_;
    std::vector<std::unique_ptr<internal_query>> asked_;  // by node; nullptr: not asked
};

}  // namespace valkeyxx::clients
