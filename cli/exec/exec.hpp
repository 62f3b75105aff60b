// valkeyxx exec: runs one command, and prints its reply or the reply of each node.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include <CLI/App.hpp>

#include "cli/exec/run_options.hpp"

namespace valkeyxx::cli {

class exec {
  public:
    /// Adds the subcommand to the program.
    explicit exec(CLI::App& program);
    exec(const exec&) = delete;  // CLI11 keeps pointers to the members
    exec& operator=(const exec&) = delete;

    /// Whether the user has chosen this subcommand.
    [[nodiscard]] bool chosen() const { return app_.parsed(); }
    /// Runs the command, writes the reply to stdout, and returns the exit code: 1 if one of several nodes or runs
    /// failed. Throws CLI::ParseError for wrong options, valkeyxx::exception and std::system_error for other failures.
    [[nodiscard]] int run() const;

  private:
    [[nodiscard]] std::vector<std::string> command_words() const;

    CLI::App& app_;
    run_options options_;
    bool last_from_stdin_ = false;
    std::string tag_from_stdin_;
    std::string script_file_;
    std::int64_t runs_ = 1;
    std::string pause_ = "0";
};

}  // namespace valkeyxx::cli
