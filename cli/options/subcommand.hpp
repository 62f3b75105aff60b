// What all subcommands have in common, and the functions that add each of them to the program.
#pragma once

#include <memory>
#include <string>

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
    subcommand_base(CLI::App& program, const std::string& name, const std::string& help)
        : app_{*program.add_subcommand(name, help)} {}

    CLI::App& app_;
};

using subcommand_ptr = std::unique_ptr<const subcommand_base>;

subcommand_ptr add_bench(CLI::App& program);
subcommand_ptr add_doctor(CLI::App& program);
subcommand_ptr add_exec(CLI::App& program);
subcommand_ptr add_monitor(CLI::App& program);
subcommand_ptr add_pipe(CLI::App& program);
subcommand_ptr add_playground(CLI::App& program);
subcommand_ptr add_prompt(CLI::App& program);
subcommand_ptr add_pubsub(CLI::App& program);
subcommand_ptr add_sample(CLI::App& program);
subcommand_ptr add_scan(CLI::App& program);
subcommand_ptr add_sentinel(CLI::App& program);
subcommand_ptr add_top(CLI::App& program);
subcommand_ptr add_topology(CLI::App& program);

}  // namespace valkeyxx::cli
