// With config::channels_by_slot, finds out which primaries can pass messages on: see router::node_for_channel(). Asks
// those that get PUBLISH whether they are cut off, and those that have failed whether they work again. Requires the
// engine's lock.
#pragma once

#include <map>
#include <memory>

#include "client/engine/requests/internal_query.hpp"
#include "topology/url_rule.hpp"

namespace valkeyxx::clients {

class channel_check {
  public:
    explicit channel_check(engine& e) noexcept : engine_{e} {}

    /// The client publishes at this node. `no_node`: it listens, or publishes to a shard channel.
    void relies_on(routing::node_id node);

  private:
    struct checked {
        topology::check_pace pace;
        std::unique_ptr<internal_query> question = nullptr;
    };

    checked& entry_of(routing::node_id node, io::time_point now);
    void ask(routing::node_id node, io::time_point now);

    engine& engine_;
    std::map<routing::node_id, checked> nodes_;
    io::time_point failed_due_{};
};

}  // namespace valkeyxx::clients
