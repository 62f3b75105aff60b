// valkeyxx playground: a temporary cluster, or servers with sentinels, on this machine.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include <CLI/App.hpp>

namespace valkeyxx::cli::playground {

class subcommand {
  public:
    /// Adds the subcommand to the program.
    explicit subcommand(CLI::App& program);
    subcommand(const subcommand&) = delete;  // CLI11 keeps pointers to the members
    subcommand& operator=(const subcommand&) = delete;

    /// Whether the user has chosen this subcommand.
    [[nodiscard]] bool chosen() const { return app_.parsed(); }
    /// Runs the servers as run_playground() does, or sends a fault to a playground that runs. Throws std::exception.
    void run() const;

  private:
    CLI::App& app_;
    int primaries_ = 3;
    int replicas_ = 1;
    bool sentinel_ = false;
    bool proxies_ = false;
    std::uint16_t port_ = 0;
    std::vector<std::string> fault_;
};

}  // namespace valkeyxx::cli::playground
