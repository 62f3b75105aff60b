// valkeyxx doctor: finds what is wrong with the servers, and says what to do.
#pragma once

#include <optional>
#include <string>

#include <CLI/App.hpp>

#include "cli/doctor/rules/promise.hpp"
#include "cli/options/connection_options.hpp"
#include "cli/sample/sample_options.hpp"

namespace valkeyxx::cli::doctor {

class subcommand {
  public:
    /// Adds the subcommand to the program.
    explicit subcommand(CLI::App& program);

    [[nodiscard]] bool chosen() const { return app_.parsed(); }
    /// Returns 0 without findings, 2 for warnings and 3 for critical ones, and 4 if --require is not met. Throws if it
    /// may not examine any node.
    [[nodiscard]] int run() const;

  private:
    [[nodiscard]] std::optional<promise> promise_to_check(const config& settings) const;

    CLI::App& app_;
    connection_options connection_;
    sample::sample_plan keys_{};
    bool json_ = false;
    std::string required_;
    std::string writer_;
    bool restarts_late_ = false;
};

}  // namespace valkeyxx::cli::doctor
