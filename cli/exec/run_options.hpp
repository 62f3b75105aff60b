// The options that exec and prompt share: where commands run, and how their replies are printed.
#pragma once

#include <optional>
#include <string>

#include <CLI/App.hpp>

#include "cli/exec/command_runner.hpp"
#include "cli/options/connection_options.hpp"

namespace valkeyxx::cli {

class run_options {
  public:
    /// Adds the options to the subcommand.
    run_options(CLI::App& app, const std::string& deadline_help);
    run_options(const run_options&) = delete;  // CLI11 keeps pointers to the members
    run_options& operator=(const run_options&) = delete;

    /// As connection_options::settings().
    [[nodiscard]] config settings() const;
    [[nodiscard]] run_choices choices(const config& settings) const;
    [[nodiscard]] bool names_server() const { return connection_.names_server(); }
    [[nodiscard]] bool stops_at_error() const { return stops_at_error_; }

  private:
    void add_format_options(CLI::App& app);
    void add_target_options(CLI::App& app);
    [[nodiscard]] format chosen_format() const;
    [[nodiscard]] std::optional<target> chosen_target() const;

    connection_options connection_;
    std::string delimiter_ = "\n";
    std::string node_;
    bool json_ = false;
    bool csv_ = false;
    bool raw_ = false;
    bool no_raw_ = false;
    bool resp2_ = false;
    bool resp3_ = false;
    bool all_primaries_ = false;
    bool all_replicas_ = false;
    bool all_nodes_ = false;
    bool across_slots_ = false;
    bool stops_at_error_ = false;
};

}  // namespace valkeyxx::cli
