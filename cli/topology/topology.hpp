// valkeyxx topology: shows the cluster's nodes, shards and slots, and how far replicas are behind.
#pragma once

#include <CLI/App.hpp>

#include <valkeyxx/config.hpp>

#include "cli/options/connection_options.hpp"
#include "cli/topology/cluster_report.hpp"

namespace valkeyxx::cli {

class topology {
  public:
    /// Adds the subcommand to the program.
    explicit topology(CLI::App& program);
    topology(const topology&) = delete;  // CLI11 keeps pointers to the members
    topology& operator=(const topology&) = delete;

    /// Whether the user has chosen this subcommand.
    [[nodiscard]] bool chosen() const { return app_.parsed(); }
    /// Writes the topology to stdout; with --watch, again after each change until SIGINT, SIGTERM or SIGHUP. Returns
    /// the exit code: 0 if no information is missing. Call this while the program has only one thread. Throws like
    /// exec::run.
    [[nodiscard]] int run() const;

  private:
    [[nodiscard]] int watch(const config& settings) const;
    [[nodiscard]] std::string shown(const cluster_report& report) const;

    CLI::App& app_;
    connection_options connection_;
    bool json_ = false;
    bool watch_ = false;
};

}  // namespace valkeyxx::cli
