// Starts the commands that callbacks have staged: see staged_commands.hpp. Like those of a pipeline, they are written
// to sinks, so that limits and states are checked once for each connection instead of once for each command.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "client/connection/bare_requests.hpp"
#include "client/connection/lone_command.hpp"

namespace valkeyxx::clients {

class engine;

class staged_writer {
  public:
    explicit staged_writer(engine& of) noexcept : engine_{of} {}

    /// Requires the engine's lock.
    void start_all(std::span<async_command* const> commands) noexcept;

  private:
    struct share {
        bare_sink sink;
        connection* on = nullptr;  // while it has a sink
        share* opened_before = nullptr;
    };

    // For a command for which there is no sink with room, and which gets `number`. Returns the number of the next one.
    std::uint64_t start_slowly(async_command& c, std::uint64_t number) noexcept;
    // nullptr: the command needs the checks of engine::write_lone().
    [[nodiscard]] bare_sink* open_sink(const async_command& c) noexcept;
    void close_sinks() noexcept;

    engine& engine_;
    std::vector<share> shares_;  // by node
    share* opened_ = nullptr;    // the last one that got a sink
    std::size_t commands_ = 0;   // that are being started
    std::size_t bytes_ = 0;      // of these
};

}  // namespace valkeyxx::clients
