// The sentinels of a service together: their agreement that the primary is down, failovers, and epochs.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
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

    enum class outcome : std::uint8_t { promotion, late_promotion, abort, silence };
    /// A sentinel that runs announces its election, and promotes the best replica two ticks of its timer later, or
    /// after some seconds. False: there is no such sentinel or replica, or one has_leader().
    bool fail_over(outcome planned = outcome::promotion);
    [[nodiscard]] bool has_leader() const noexcept { return has_leader_; }
    /// All end. New ones start at other addresses, with other IDs and epoch 0, and are told of the primary.
    void begin_anew();
    /// The name and the load balancer lead to the sentinels.
    void publish_names();

  private:
    void build();
    void tick();
    [[nodiscard]] node* best_replica() const;
    void end_failover(sentinel& leader, outcome planned);

    world& world_;
    std::vector<std::unique_ptr<sentinel>> sentinels_;
    std::vector<std::unique_ptr<sentinel>> ended_;  // the network still knows them
    configuration newest_;
    time_point next_try_{};
    bool has_leader_ = false;
};

}  // namespace valkeyxx::simulation
