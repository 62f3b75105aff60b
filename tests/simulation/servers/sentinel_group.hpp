// The sentinels of a service together: their agreement that the primary is down, failovers, and epochs.
#pragma once

#include <memory>
#include <vector>

#include "servers/sentinel.hpp"

namespace valkeyxx::simulation {

inline constexpr std::uint16_t sentinel_port = 26379;

/// Empty unless the plan has sentinels. Servers follow a new primary as in a cluster, when its news reaches them.
class sentinel_group {
  public:
    explicit sentinel_group(world& w);

    [[nodiscard]] const std::vector<std::unique_ptr<sentinel>>& all() const noexcept { return sentinels_; }
    /// Begins the regular work, which goes on until the run ends.
    void start();
    /// All know the last failover, and none misses the primary.
    [[nodiscard]] bool agreed() const noexcept;

    /// A sentinel that runs promotes the best replica. False: there is no such sentinel or replica.
    bool fail_over();
    /// All end. New ones start at other addresses, with other IDs and epoch 0, and are told of the primary.
    void begin_anew();
    /// The name and the load balancer lead to the sentinels.
    void publish_names();

  private:
    void build();
    void tick();

    world& world_;
    std::vector<std::unique_ptr<sentinel>> sentinels_;
    std::vector<std::unique_ptr<sentinel>> ended_;  // the network still knows them
    configuration newest_;
    time_point next_try_{};
};

}  // namespace valkeyxx::simulation
