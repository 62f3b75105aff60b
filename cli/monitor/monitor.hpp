// valkeyxx monitor: the commands that servers run, as they run them.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include <CLI/App.hpp>

#include <valkeyxx/command_monitor.hpp>
#include <valkeyxx/target.hpp>

#include "cli/options/connection_options.hpp"

namespace valkeyxx::cli {

class monitoring {
  public:
    /// Adds the subcommand to the program.
    explicit monitoring(CLI::App& program);
    monitoring(const monitoring&) = delete;  // CLI11 keeps pointers to the members
    monitoring& operator=(const monitoring&) = delete;

    /// Whether the user asked for it.
    [[nodiscard]] bool chosen() const { return app_.parsed(); }
    /// Prints commands until Ctrl-C, or until as many as asked for have come. Returns the exit code: 1 if a node
    /// refused or is not there. Throws as exec::run does.
    [[nodiscard]] int run() const;

  private:
    [[nodiscard]] target chosen_target() const;
    void report_dropped(std::uint64_t count, std::string& lines) const;

    CLI::App& app_;
    connection_options connection_;
    std::vector<std::string> nodes_;
    bool all_primaries_ = false;
    bool all_replicas_ = false;
    bool json_ = false;
    std::size_t count_ = 0;
};

}  // namespace valkeyxx::cli
