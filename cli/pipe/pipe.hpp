// valkeyxx pipe: runs many commands from a file or a pipe, as fast as the servers accept them.
#pragma once

#include <cstddef>
#include <string>

#include <CLI/App.hpp>

#include "cli/options/connection_options.hpp"

namespace valkeyxx::cli {

class pipe {
  public:
    /// Adds the subcommand to the program.
    explicit pipe(CLI::App& program);
    pipe(const pipe&) = delete;  // CLI11 keeps pointers to the members
    pipe& operator=(const pipe&) = delete;

    /// Whether the user has chosen this subcommand.
    [[nodiscard]] bool chosen() const { return app_.parsed(); }
    /// Runs the commands until the input ends or is malformed, or until SIGINT, SIGTERM or SIGHUP. Writes a summary of
    /// their outcomes to stdout, and returns the exit code: 0 if all succeeded. Call this while the program has only
    /// one thread. Throws like exec::run.
    [[nodiscard]] int run() const;

  private:
    CLI::App& app_;
    connection_options connection_;
    std::string file_ = "-";
    std::size_t chunk_ = 1000;
    bool all_primaries_ = false;
    bool force_ = false;
    bool json_ = false;
    bool progress_ = false;
};

}  // namespace valkeyxx::cli
