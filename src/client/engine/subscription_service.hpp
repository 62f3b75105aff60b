// The interface between the engine and the code for subscriptions, so that programs without subscribers do not link
// that code.
#pragma once

#include <vector>

#include "routing/node_id.hpp"

#include <valkeyxx/error.hpp>

namespace valkeyxx::clients {

class connection;

/// Requires the engine's lock.
class subscription_service {
  public:
    virtual ~subscription_service() = default;

    virtual void map_changed() = 0;
    /// There is no topology, so the client cannot subscribe.
    virtual void no_map(const error& why) = 0;
    /// The node has a new state, other than `unreachable`.
    virtual void node_answers(routing::node_id node) noexcept = 0;
    /// Adds the connections that only carry messages.
    virtual void collect_own_connections(std::vector<connection*>& into) const = 0;
    [[nodiscard]] virtual bool receives_from(routing::node_id node) const noexcept = 0;
    /// Whether a subscription can match keyspace notifications.
    [[nodiscard]] virtual bool has_notifications() const noexcept = 0;
    virtual void close(const error& why) = 0;
};

}  // namespace valkeyxx::clients
