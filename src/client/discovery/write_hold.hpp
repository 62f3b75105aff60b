// Keeps writes from the primary of a Sentinel service while it is being replaced. topology::failover_wait decides for
// how long, and node_gate holds the requests. Requires the engine's lock.
#pragma once

#include <cstdint>

#include "client/connection/timer_queue.hpp"
#include "client/discovery/sentinel_queries.hpp"
#include "routing/node_id.hpp"
#include "topology/failover_wait.hpp"
#include "topology/sentinel_event.hpp"

namespace valkeyxx::clients {

class engine;

class write_hold final : private timed {
  public:
    explicit write_hold(engine& e) noexcept : engine_{e} {}

    void announced(const topology::sentinel_event& event, io::time_point now);
    /// A round of questions begins.
    void asked(io::time_point now) noexcept;
    /// Requires that the answer has a report.
    void told(const sentinel_answer& answer, io::time_point now);
    /// The router has this primary now. Writes that wait stay until release_if_over().
    void found(const endpoint& primary, std::uint64_t epoch, io::time_point now);
    /// After a failover, the connections to the old primary must have been closed.
    void release_if_over() noexcept;
    void stop() noexcept { timer_queue::remove(*this); }

  private:
    void hold_if_due(io::time_point now);
    void mark(routing::node_id leaving) noexcept;
    void on_due(io::time_point now) override;

    engine& engine_;
    topology::failover_wait wait_;
    routing::node_id leaving_ = routing::no_node;
    io::time_point next_question_{};
    std::int64_t ticks_ = 0;  // in this wait. Unlike the time, they do not count the pauses of a synchronous client
};

}  // namespace valkeyxx::clients
