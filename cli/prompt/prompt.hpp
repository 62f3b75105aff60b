// valkeyxx prompt: runs the commands that a user types, or the lines of stdin.
#pragma once

#include <CLI/App.hpp>

#include "cli/exec/run_options.hpp"

namespace valkeyxx::cli::prompt {

class subcommand {
  public:
    /// Adds the subcommand to the program.
    explicit subcommand(CLI::App& program);
    subcommand(const subcommand&) = delete;  // CLI11 keeps pointers to the members
    subcommand& operator=(const subcommand&) = delete;

    /// Whether the user has chosen this subcommand.
    [[nodiscard]] bool chosen() const { return app_.parsed(); }
    /// Returns the exit code: 1 if stdin is not a terminal and a command has failed. Throws as exec::run does.
    [[nodiscard]] int run() const;

  private:
    CLI::App& app_;
    run_options options_;
    bool force_ = false;
};

}  // namespace valkeyxx::cli::prompt
