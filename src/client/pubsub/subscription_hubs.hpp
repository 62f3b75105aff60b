// The sources of a client's subscribers: one subscription_hub that they share, one for each subscriber that may stop
// reading, and one monitor_hub for each monitor.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "client/engine/subscription_service.hpp"

#include <valkeyxx/error.hpp>
#include <valkeyxx/message.hpp>

namespace valkeyxx::clients {

class leader_follower;
class connection;
class engine;
class message_source;
class subscriber_queue;
class subscription_hub;

/// Requires the engine's lock.
class subscription_hubs final : public subscription_service {
  public:
    explicit subscription_hubs(engine& e) noexcept;
    ~subscription_hubs() override;

    /// Returns those of the client. The first call creates them.
    static subscription_hubs& of(engine& e);

    /// Creates the queue of a new subscriber.
    /// @param waiting_threads  see subscriber_queue
    std::shared_ptr<subscriber_queue> subscriber(const subscriber_options& options, leader_follower* waiting_threads);
    /// The same with a source of its own.
    std::shared_ptr<subscriber_queue> subscriber(std::unique_ptr<message_source> own, const subscriber_options& options,
                                                 leader_follower* waiting_threads);
    /// From now on this node serves the subscriber's channels and patterns. Requires that it has no subscriptions.
    void use_node(subscriber_queue& subscriber, const endpoint& node);
    /// The subscriber has left its source. Destroys the source if it was the subscriber's own.
    void release(const subscriber_queue& subscriber) noexcept;

    void map_changed() override;
    void no_map(const error& why) override;
    void node_answers(routing::node_id node) noexcept override;
    void collect_own_connections(std::vector<connection*>& into) const override;
    [[nodiscard]] bool has_notifications() const noexcept override;
    [[nodiscard]] bool receives_from(routing::node_id node) const noexcept override;
    void close(const error& why) override;

  private:
    [[nodiscard]] std::shared_ptr<subscriber_queue> queue_at(message_source& hub, const subscriber_options& options,
                                                             leader_follower* waiting_threads);

    engine& engine_;
    std::optional<error> why_no_map_;                               // set while there is no topology
    std::uint64_t subscribers_ = 0;                                 // that were ever made
    std::map<std::uint64_t, std::unique_ptr<message_source>> own_;  // by the number of their subscriber
    std::unique_ptr<subscription_hub> common_;
};

}  // namespace valkeyxx::clients
