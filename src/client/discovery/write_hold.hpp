// Keeps writes from the primary of a Sentinel service while it is being replaced. topology::failover_wait decides for
// how long, and node_gate holds the requests. Requires the engine's lock.
#pragma once

#include <cstdint>

#include "client/connection/timer_queue.hpp"
#include "routing/node_id.hpp"
#include "topology/failover_wait.hpp"
#include "topology/sentinel_event.hpp"

namespace valkeyxx::clients {

class engine;

class write_hold final : private timed {
  public:
    explicit write_hold(engine& e) noexcept : engine_{e} {}

    void announced(const topology::sentinel_event& event, io::time_point now);
    /// The router has this primary now. Writes that wait stay until release_if_over().
    void found(const endpoint& primary, std::uint64_t epoch, io::time_point now);
    /// After a failover, the connections to the old primary must have been closed.
    void release_if_over(io::time_point now) noexcept;
    void stop() noexcept { timer_queue::remove(*this); }

  private:
    void hold_if_due(io::time_point now);
    void mark(routing::node_id leaving) noexcept;
    void on_due(io::time_point now) noexcept override { release_if_over(now); }

    engine& engine_;
    topology::failover_wait wait_;
    routing::node_id leaving_ = routing::no_node;
};

}  // namespace valkeyxx::clients
