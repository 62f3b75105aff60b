// valkeyxx bench: runs a load on the servers, and reports throughput, latency and errors.
#pragma once

#include <string>

#include <CLI/App.hpp>

#include "cli/bench/bench_plan.hpp"
#include "cli/options/connection_options.hpp"

namespace valkeyxx::cli {

class bench {
  public:
    /// Adds the subcommand to the program.
    explicit bench(CLI::App& program);
    bench(const bench&) = delete;  // CLI11 keeps pointers to the members
    bench& operator=(const bench&) = delete;

    /// Whether the user has chosen this subcommand.
    [[nodiscard]] bool chosen() const { return app_.parsed(); }
    /// Measures, writes the report to stdout, and returns the exit code: 0 if there was no error. Ends early on SIGINT,
    /// SIGTERM or SIGHUP. Call this while the program has only one thread. Throws like exec::run.
    [[nodiscard]] int run() const;

  private:
    void add_load_options();
    void add_amount_options();
    [[nodiscard]] bench_plan plan() const;

    CLI::App& app_;
    connection_options connection_;
    std::string mode_ = "sync";
    std::string command_ = "mix";
    std::string seconds_ = "10";
    std::string rate_;
    std::string plot_;
    bench_plan plan_;
    bool json_ = false;
    bool verbose_ = false;
};

}  // namespace valkeyxx::cli
