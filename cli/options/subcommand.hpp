// What all subcommands have in common, and the functions that give each of them its options.
#pragma once

#include <memory>

#include <CLI/CLI.hpp>

namespace valkeyxx::cli {

class subcommand_base {
  public:
    subcommand_base(const subcommand_base&) = delete;  // CLI11 keeps pointers to the members
    subcommand_base& operator=(const subcommand_base&) = delete;
    virtual ~subcommand_base() = default;

    [[nodiscard]] bool chosen() const { return app_.parsed(); }
    /// Returns the exit code. Call this while the program has only one thread. Throws CLI::ParseError for wrong
    /// options, and another std::exception for other failures.
    [[nodiscard]] virtual int run() const = 0;

  protected:
    explicit subcommand_base(CLI::App& app) : app_{app} {}

    CLI::App& app_;
};

using subcommand_ptr = std::unique_ptr<const subcommand_base>;

subcommand_ptr define_bench(CLI::App& app);
subcommand_ptr define_doctor(CLI::App& app);
subcommand_ptr define_exec(CLI::App& app);
subcommand_ptr define_monitor(CLI::App& app);
subcommand_ptr define_pipe(CLI::App& app);
subcommand_ptr define_playground(CLI::App& app);
subcommand_ptr define_prompt(CLI::App& app);
subcommand_ptr define_pubsub(CLI::App& app);
subcommand_ptr define_sample(CLI::App& app);
subcommand_ptr define_scan(CLI::App& app);
subcommand_ptr define_sentinel(CLI::App& app);
subcommand_ptr define_top(CLI::App& app);
subcommand_ptr define_topology(CLI::App& app);

}  // namespace valkeyxx::cli
