// valkeyxx sample: finds the biggest and the most used keys of all primaries.
#pragma once

#include <CLI/App.hpp>

#include "cli/options/connection_options.hpp"
#include "cli/sample/sample_options.hpp"

namespace valkeyxx::cli::sample {

class subcommand {
  public:
    /// Adds the subcommand to the program.
    explicit subcommand(CLI::App& program);

    [[nodiscard]] bool chosen() const { return app_.parsed(); }
    /// Returns 0 if no primary has failed. Call this while the program has only one thread.
    [[nodiscard]] int run() const;

  private:
    CLI::App& app_;
    connection_options connection_;
    sample_plan keys_{};
    bool json_ = false;
};

}  // namespace valkeyxx::cli::sample
