// valkeyxx sentinel: queries the sentinels of a service, and starts failovers.
#pragma once

#include <CLI/App.hpp>

#include <valkeyxx/config.hpp>

#include "cli/options/connection_options.hpp"

namespace valkeyxx::cli::sentinel {

class subcommand {
  public:
    /// Adds the subcommand to the program.
    explicit subcommand(CLI::App& program);
    subcommand(const subcommand&) = delete;  // CLI11 keeps pointers to the members
    subcommand& operator=(const subcommand&) = delete;

    /// Whether the user has chosen this subcommand.
    [[nodiscard]] bool chosen() const { return app_.parsed(); }
    /// Runs the chosen command, writes its result to stdout, and returns the exit code. Throws CLI::ParseError for
    /// wrong options, valkeyxx::exception and std::system_error for other failures.
    [[nodiscard]] int run() const;

  private:
    [[nodiscard]] config settings() const;
    [[nodiscard]] int primary() const;
    [[nodiscard]] int replicas() const;
    [[nodiscard]] int watch() const;
    [[nodiscard]] int failover() const;

    CLI::App& app_;
    connection_options connection_;
    CLI::App* primary_ = nullptr;
    CLI::App* replicas_ = nullptr;
    CLI::App* watch_ = nullptr;
    CLI::App* failover_ = nullptr;
    bool json_ = false;
    bool coordinated_ = false;
    bool force_ = false;
};

}  // namespace valkeyxx::cli::sentinel
