// The numbered databases that the commands of a file select.
#pragma once

#include <map>
#include <optional>
#include <string>

#include <valkeyxx/cluster.hpp>
#include <valkeyxx/config.hpp>

#include "cli/connection/named_server.hpp"

namespace valkeyxx::cli {

/// Each database has a client of its own, since SELECT applies to a connection.
class databases {
  public:
    /// Connects to the database of the settings. Throws `exception`.
    databases(config settings, std::optional<server_name> name);

    /// Nothing may be in flight. After an error, the same database stays selected.
    result<void> select(int number);
    [[nodiscard]] client& selected() noexcept { return *selected_; }
    [[nodiscard]] int number() const noexcept { return settings_.database; }
    /// With the selected database; nullptr if no server is named.
    [[nodiscard]] named_server* home();
    /// Clients that have followed the named server to its primary begin at that server again, if it was promoted or has
    /// another primary.
    void return_home(bool has_changed_primary);
    /// What to tell the user if commands have followed the server of -h, -p or -s to its primary; else empty.
    [[nodiscard]] std::string note_on_redirect() const;
    /// See any_client::settings().
    [[nodiscard]] const config& settings() const noexcept { return settings_; }

  private:
    [[nodiscard]] client open(const config& settings) const;
    void prefer_named_node(cluster& nodes) const;

    config settings_;
    std::optional<server_name> name_;
    std::optional<named_server> home_;
    std::string named_id_;          // of the node in the URL
    std::string note_on_redirect_;  // of clients that are closed
    std::map<int, client> open_{};
    client* selected_;
};

}  // namespace valkeyxx::cli
