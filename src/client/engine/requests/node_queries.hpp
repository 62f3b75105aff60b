// Owns the client's own queries that are sent once. Later calls of ask() destroy those that have ended. Requires the
// engine's lock.
#pragma once

#include <cstddef>
#include <memory>
#include <utility>
#include <vector>

#include "client/engine/requests/internal_query.hpp"

namespace valkeyxx::clients {

class node_queries {
  public:
    explicit node_queries(engine& e) noexcept : engine_{e} {}

    /// The handler may be called before this returns. If this throws std::bad_alloc, the handler is never called.
    /// @param whom  `no_node`: any node
    void ask(routing::node_id whom, routing::query what, io::time_point deadline, internal_query::handler tell = {}) {
        add(whom, std::move(what), std::move(tell)).ask(deadline);
    }
    /// See internal_query::ask_beside(). Nobody learns the answer.
    void ask_beside(const internal_query& answered, routing::query what, io::time_point deadline) {
        add(answered.node(), std::move(what), {}).ask_beside(answered, deadline);
    }

  private:
    internal_query& add(routing::node_id whom, routing::query what, internal_query::handler tell) {
        if (all_.size() >= next_sweep_) {
            std::erase_if(all_, [](const auto& q) { return q->idle(); });
            next_sweep_ = 2 * all_.size();
        }
        return *all_.emplace_back(std::make_unique<internal_query>(engine_, whom, std::move(what), std::move(tell)));
    }

    engine& engine_;
    std::vector<std::unique_ptr<internal_query>> all_;
    std::size_t next_sweep_ = 0;  // the size of `all_` at which it is searched for queries that have ended
};

}  // namespace valkeyxx::clients
