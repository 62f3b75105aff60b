// valkeyxx top: a live view of all nodes, and of what happens to them.
#pragma once

#include <cstdint>
#include <string>

#include <CLI/App.hpp>

#include "cli/options/connection_options.hpp"

namespace valkeyxx::cli::top {

class subcommand {
  public:
    /// Adds the subcommand to the program.
    explicit subcommand(CLI::App& program);
    subcommand(const subcommand&) = delete;  // CLI11 keeps pointers to the members
    subcommand& operator=(const subcommand&) = delete;

    [[nodiscard]] bool chosen() const { return app_.parsed(); }
    /// Returns the exit code. Call this while the program has only one thread. Throws like exec::run.
    [[nodiscard]] int run() const;

  private:
    CLI::App& app_;
    connection_options connection_;
    std::string interval_;
    std::int64_t count_ = 0;
};

}  // namespace valkeyxx::cli::top
