// The metrics and logs that --metrics-port and --log request, while the program runs.
#pragma once

#include <memory>
#include <string>

#include <CLI/App.hpp>

#include <valkeyxx/observer.hpp>

namespace valkeyxx::cli {

class observation {
  public:
    observation();
    observation(const observation&) = delete;  // CLI11 keeps pointers to the members
    observation& operator=(const observation&) = delete;
    ~observation();

    void add_options(CLI::App& app);
    /// The observer for a client; nullptr if the options request none. The first call opens the log, starts the metrics
    /// server, and prints its address on stderr. Throws std::system_error.
    [[nodiscard]] std::shared_ptr<observer> watcher() const;

  private:
    struct running;
    [[nodiscard]] std::shared_ptr<observer> start() const;

    int port_ = -1;
    std::string address_ = "127.0.0.1";
    std::string log_;
    std::string format_ = "logfmt";
    mutable std::unique_ptr<running> running_;
};

/// Combines two observers; each may be nullptr.
std::shared_ptr<observer> both(std::shared_ptr<observer> one, std::shared_ptr<observer> other);

}  // namespace valkeyxx::cli
