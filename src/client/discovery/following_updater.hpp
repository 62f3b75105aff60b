// The topology_updater of a lane that gets its topology from the client's first lane: see topology_exchange. It asks no
// node for the topology, but looks after the nodes that it uses: replicas that take over, and those that answer reads.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>

#include "client/connection/timer_queue.hpp"
#include "client/discovery/cut_off_check.hpp"
#include "client/discovery/node_watching_updater.hpp"
#include "client/discovery/topology_exchange.hpp"

#include <valkeyxx/endpoint.hpp>
#include <valkeyxx/error.hpp>
#include <valkeyxx/shard_map.hpp>

namespace valkeyxx::clients {

class following_updater final : public node_watching_updater, private timed {
  public:
    explicit following_updater(engine& e);

    /// Called once, before the lane is used.
    void follow(std::shared_ptr<topology_exchange> all, std::size_t lane) noexcept;

    void want(io::time_point now, routing::node_id informed) override;
    void demand(io::time_point now) override;
    void patched(io::time_point now, routing::node_id informed) override;
    [[nodiscard]] bool refreshes(bool demanded) const noexcept override;
    void need(io::time_point since, io::time_point now) override;
    [[nodiscard]] bool busy() const noexcept override { return false; }
    void stop() noexcept override;
    void slot_moved(std::uint16_t slot) noexcept override;
    void met_other_cluster(routing::node_id /*node*/, const topology::cluster_identity& /*its*/) override {
        demand(io::clock::now());
    }
    void relies_on(routing::node_id node, topology::reliance how) override { cut_off_.relies_on(node, how); }
    [[nodiscard]] bool reports_topology() const noexcept override { return false; }
    [[nodiscard]] topology::left_out_nodes left_out() const override { return left_out_; }
    [[nodiscard]] std::string problem() const override { return problem_; }

    // News from the first lane.

    /// @param asked  the tick of this lane's router when the topology was requested
    /// @param began  when that was
    void adopt(const shard_map& map, const topology::left_out_nodes& left_out, std::uint32_t asked,
               const endpoint& told_by, io::time_point began) noexcept;
    void give_up(const error& why, bool may_pass, const std::string& problem) noexcept;

  private:
    void ask(std::uint8_t tasks, routing::node_id informed) noexcept;
    void on_due(io::time_point now) noexcept override;

    engine& engine_;
    cut_off_check cut_off_{engine_};
    std::shared_ptr<topology_exchange> all_;
    std::size_t lane_ = 0;
    std::uint32_t noted_ = 0;  // the last tick for topology_exchange::note_tick()
    topology::left_out_nodes left_out_;
    std::string problem_;  // why there is no topology yet, if the reason may be temporary
    bool stopped_ = false;
};

}  // namespace valkeyxx::clients
