// The options of valkey-cli for setting up a connection: TLS, the time limit, the client's name.
#pragma once

#include <string>
#include <vector>

#include <CLI/App.hpp>

#include <valkeyxx/config.hpp>

namespace valkeyxx::cli {

/// The options that give these settings, for this program and for valkey-cli.
std::vector<std::string> tls_words(const tls_options& tls);

class transport_options {
  public:
    transport_options() = default;
    transport_options(const transport_options&) = delete;  // CLI11 keeps pointers to the members
    transport_options& operator=(const transport_options&) = delete;

    void add_options(CLI::App& app);
    /// Overrides what the URL has said. Each option for TLS turns it on.
    void apply(config& settings) const;
    [[nodiscard]] bool has_tls() const;
    [[nodiscard]] bool has_timeout() const { return !connect_timeout_.empty(); }

  private:
    const CLI::App* app_ = nullptr;
    tls_options tls_;
    bool is_insecure_ = false;
    std::string connect_timeout_;
    std::string client_name_;
};

}  // namespace valkeyxx::cli
