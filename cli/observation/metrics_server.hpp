// An HTTP server for GET /metrics.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>

#include <valkeyxx/endpoint.hpp>

namespace valkeyxx::cli {

/// An HTTP server on a thread of its own, until it is destroyed. It answers `GET /metrics` with the result of `text`,
/// and everything else with an error. It closes connections that are slow, send too much, or are too many.
class metrics_server {
  public:
    /// Listens on the address; port 0 selects a free port. Throws std::system_error.
    /// @param text  called on the server's thread
    metrics_server(const endpoint& at, std::function<std::string()> text);
    metrics_server(const metrics_server&) = delete;
    metrics_server& operator=(const metrics_server&) = delete;
    ~metrics_server();

    /// The address on which it listens.
    [[nodiscard]] endpoint at() const;

  private:
    class loop;
    std::unique_ptr<loop> loop_;
};

}  // namespace valkeyxx::cli
