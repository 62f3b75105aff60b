// The metrics and logs that --metrics-port and --log request, while the program runs.
#pragma once

#include <memory>
#include <string>

#include <CLI/App.hpp>

#include <valkeyxx/observer.hpp>

#include "cli/observation/metrics_server.hpp"

namespace valkeyxx::cli {

class observation {
  public:
    observation() = default;
    observation(const observation&) = delete;  // CLI11 keeps pointers to the members
    observation& operator=(const observation&) = delete;

    void add_options(CLI::App& app);
    /// The observer for a client; nullptr if the options request none. The first call opens the log, starts the metrics
    /// server, and prints its address on stderr. Throws std::system_error.
    [[nodiscard]] std::shared_ptr<observer> watcher() const;

  private:
    int port_ = -1;
    std::string address_ = "127.0.0.1";
    std::string log_;
    std::string format_ = "logfmt";
    mutable std::shared_ptr<observer> watcher_;
    mutable std::unique_ptr<metrics_server> server_;
};

/// Combines two observers; each may be nullptr.
std::shared_ptr<observer> both(std::shared_ptr<observer> one, std::shared_ptr<observer> other);

}  // namespace valkeyxx::cli
