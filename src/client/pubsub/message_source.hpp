// Fills the queues of subscribers: a subscription_hub or a monitor_hub. Requires the engine's lock.
#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include "routing/node_id.hpp"

#include <valkeyxx/error.hpp>

namespace valkeyxx::clients {

class connection;
class subscriber_queue;

class message_source {
  public:
    message_source() = default;
    message_source(const message_source&) = delete;
    message_source& operator=(const message_source&) = delete;
    virtual ~message_source() = default;

    // --- for subscribers ---

    virtual void add(subscriber_queue& f) = 0;
    /// Removes a subscriber and its subscriptions.
    virtual void remove(subscriber_queue& f) noexcept = 0;
    /// Ends the subscriber with an error.
    virtual void fail(subscriber_queue& f, const error& why) = 0;
    /// Stops reading messages, since the queue of this subscriber is full.
    virtual void pause(subscriber_queue& f) = 0;
    /// Continues reading, unless another subscriber needs a pause.
    virtual void resume() noexcept = 0;
    /// The connection that carries all messages; nullptr if there are several, or if one is being opened.
    [[nodiscard]] virtual connection* only_connection() const noexcept = 0;
    /// Why the last connection was lost, or why there is no topology.
    [[nodiscard]] virtual const std::optional<error>& last_problem() const noexcept = 0;
    /// The reason why a subscriber is not ready, for error texts.
    [[nodiscard]] virtual std::string_view unready() const noexcept = 0;

    // --- for the engine ---

    virtual void map_changed() noexcept = 0;
    virtual void no_map(const error& why) noexcept = 0;
    virtual void node_answers(routing::node_id /*node*/) noexcept {}
    virtual void collect_own_connections(std::vector<connection*>& into) const = 0;
    [[nodiscard]] virtual bool receives_from(routing::node_id node) const noexcept = 0;
    [[nodiscard]] virtual bool has_notifications() const noexcept { return false; }
    virtual void close(const error& why) = 0;
};

}  // namespace valkeyxx::clients
