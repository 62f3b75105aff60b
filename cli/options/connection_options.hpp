// The connection options of all subcommands: which servers, which time limit, and which nodes serve reads.
#pragma once

#include <chrono>
#include <string>

#include <CLI/App.hpp>

#include <valkeyxx/config.hpp>

#include "cli/observation/observation.hpp"
#include "cli/options/server_choice.hpp"
#include "cli/options/transport_options.hpp"

namespace valkeyxx::cli {

class connection_options {
  public:
    connection_options() = default;
    connection_options(const connection_options&) = delete;  // CLI11 keeps pointers to the members
    connection_options& operator=(const connection_options&) = delete;

    /// @param deadline_help  describes the purpose of the deadline
    void add_cluster(CLI::App& app, const std::string& deadline_help);
    void add_reads(CLI::App& app);
    /// -h HOST, also after the words of nested subcommands.
    void add_host(CLI::App& app);

    /// The configuration from the URL and from the options, which take precedence, with the observer that the options
    /// request. Asks for the password if requested, and warns if other users can read it. Throws CLI::ParseError for
    /// wrong options, valkeyxx::exception for a wrong URL, and std::runtime_error if there is no password.
    /// @param last_url  used if neither the options nor the environment name a server
    [[nodiscard]] config settings(const std::string& last_url = {}) const;
    /// The same for looking at nodes that may hang: a short deadline by default, which also limits connecting.
    [[nodiscard]] config probing_settings() const;
    [[nodiscard]] password_sources passwords() const;
    [[nodiscard]] bool has_deadline() const { return !deadline_.empty(); }
    /// On the command line, and not only in the environment.
    [[nodiscard]] bool names_server() const { return said_.url || said_.has_address(); }

  private:
    void add_servers(CLI::App& app);

    server_words said_{};
    std::string user_;
    std::string password_file_;
    mutable std::string password_read_;  // from that file, which can be read only once if it is a pipe
    bool ask_ = false;
    bool no_warning_ = false;
    transport_options transport_;
    std::string deadline_;
    std::string read_from_;
    std::string zone_;
    observation observation_;
};

}  // namespace valkeyxx::cli
