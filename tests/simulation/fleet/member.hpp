// One client of a fleet: an engine that is driven by its loop, for single commands.
#pragma once

#include <memory>

#include "io/context.hpp"
#include "task.hpp"
#include "world.hpp"

#include <valkeyxx/command.hpp>

namespace valkeyxx::clients {
class engine;
}

namespace valkeyxx::simulation::fleet {

/// Unlike `driven_client` it keeps no history, which millions of commands would make too large.
class member {
  public:
    member(world& w, io::context& loop);

    /// `done` is told whether the command has succeeded, where a callback would run.
    void start(encoded_command c, task<bool> done);

    /// Ends all calls, and drops the reference to the engine. Afterwards only is_gone() may be called.
    void close();
    [[nodiscard]] bool is_gone() const noexcept { return remains_.expired(); }

  private:
    class call;

    duration command_timeout_;
    std::shared_ptr<clients::engine> engine_;
    std::weak_ptr<clients::engine> remains_;
};

}  // namespace valkeyxx::simulation::fleet
