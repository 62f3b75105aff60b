// Chooses the sentinel that answers the commands of a `sentinel` client. If it fails, the next one takes its place.
#pragma once

#include "client/discovery/pass_on.hpp"
#include "client/engine/topology/topology_updater.hpp"

namespace valkeyxx::clients {

/// The sentinels are treated as one shard, whose primary gets the commands.
class sentinel_selector final : public topology_updater {
  public:
    explicit sentinel_selector(engine& e) : engine_{e} {}

    /// Does nothing: suspected() and gone() tell which sentinel has failed. A retry that asks for a newer topology
    /// would otherwise pass on from the next sentinel before it was tried.
    void want(io::time_point /*now*/, routing::node_id /*informed*/) override {}
    [[nodiscard]] bool busy() const noexcept override { return false; }
    void stop() noexcept override {}
    [[nodiscard]] bool asks(routing::node_id /*node*/) const noexcept override { return true; }
    void suspected(routing::node_id node) override { pass_on(engine_, node); }
    void gone(routing::node_id node) override { pass_on(engine_, node); }

  private:
    engine& engine_;
};

}  // namespace valkeyxx::clients
