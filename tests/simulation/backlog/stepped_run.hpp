// A run in steps, whose work is compared step by step between two sizes.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "backlog/backlog_run.hpp"
#include "world.hpp"

namespace valkeyxx::simulation::backlog {

/// The work of each step that has ended, in basic blocks.
class step_log {
  public:
    struct step {
        std::string name;
        std::uint64_t work = 0;
        std::uint64_t most_percent = 0;
    };

    /// All work since the last call was for this step. Four times the size may cost `most_percent` of it.
    void end(std::string_view name, std::uint64_t most_percent = 600);
    [[nodiscard]] const std::vector<step>& steps() const noexcept { return steps_; }

  private:
    std::vector<step> steps_;
    std::uint64_t counted_ = 0;
};

struct stepped_plan {
    plan servers;          ///< with the client's configuration
    std::size_t size = 0;  ///< of the larger run; a multiple of 4
    std::size_t keys = 0;  ///< that the servers have room for
    std::string things;    ///< what the size counts, and how they are used
    /// Runs in a simulated thread. Its steps must not depend on the size.
    std::function<void(world&, std::size_t size, step_log&)> use_client;
    /// Two sizes can meet a fault differently, which moves work to another step. So a run whose work grows too fast
    /// is judged by one with four times its size.
    bool has_fault = true;
};

/// A single server or a cluster with short round trips, and a client with default options.
plan quick_servers(std::uint64_t seed, bool is_single);

/// Runs it with a quarter of its size, and with all of it.
outcome run_steps(const stepped_plan& p, trace::mode m);

}  // namespace valkeyxx::simulation::backlog
