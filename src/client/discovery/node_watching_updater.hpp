// The common part of cluster_updater and sentinel_updater: detects promotions, and checks which replicas may answer
// reads.
#pragma once

#include "client/discovery/promotion_watch.hpp"
#include "client/discovery/replica_watch.hpp"
#include "client/engine/topology/topology_updater.hpp"

namespace valkeyxx::clients {

class node_watching_updater : public topology_updater {
  public:
    void map_changed(io::time_point now) final { replicas_.map_changed(now); }
    [[nodiscard]] io::time_point reads_from(routing::node_id primary, io::time_point now) final {
        return replicas_.reads_from(primary, now);
    }
    void primary_down(routing::node_id primary, io::time_point now) final { promotions_.primary_down(primary, now); }
    void stop() noexcept override {
        promotions_.stop();
        replicas_.stop();
    }

  protected:
    explicit node_watching_updater(engine& e) : promotions_{e}, replicas_{e} {}

  private:
    promotion_watch promotions_;
    replica_watch replicas_;
};

}  // namespace valkeyxx::clients
