// The callers of a fleet: GET and SET at a given rate, whether earlier commands have their result or not.
#pragma once

#include <cstddef>
#include <deque>
#include <vector>

#include "fleet/counts.hpp"
#include "fleet/member.hpp"
#include "fleet/recovery.hpp"
#include "fleet/scenarios.hpp"

namespace valkeyxx::simulation::fleet {

/// Each client starts one command a second for each shard on average, and more for a shard that is to be overloaded.
/// That is too few to tell when it works again. So once a shard is back, the client also starts four commands a second
/// for it, until one has succeeded.
class load {
  public:
    load(world& w, const fleet_size& size, const course& faults, std::vector<member>& clients, counter& counts,
         std::deque<recovery>& recoveries);
    load(const load&) = delete;
    load& operator=(const load&) = delete;

    /// The clients begin within the first second, and stop at the end of the course.
    void start();
    [[nodiscard]] std::size_t under_way() const noexcept { return under_way_; }

  private:
    using step = void (load::*)(std::size_t client);

    void to_any_shard(std::size_t client);
    void to_overloaded_shard(std::size_t client);
    void to_unproven_shards(std::size_t client);
    void next(duration delay, step what, std::size_t client);
    [[nodiscard]] duration pause_for(std::size_t commands_a_second);
    void send(std::size_t client, std::size_t shard);

    world& world_;
    const fleet_size& size_;
    const course& course_;
    std::vector<member>& clients_;
    counter& counts_;
    std::deque<recovery>& recoveries_;
    std::vector<std::vector<const key*>> keys_;  // by shard
    command_number numbered_ = 0;
    std::size_t under_way_ = 0;
};

}  // namespace valkeyxx::simulation::fleet
