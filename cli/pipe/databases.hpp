// The numbered databases that the commands of a file select.
#pragma once

#include <map>
#include <optional>
#include <string>

#include <valkeyxx/cluster.hpp>
#include <valkeyxx/config.hpp>

#include "cli/connection/command_scope.hpp"
#include "cli/connection/node_link.hpp"

namespace valkeyxx::cli {

/// Each database has a client of its own, since SELECT applies to a connection.
class databases {
  public:
    /// Connects to the database of the settings. Throws `exception`.
    /// @param group  the nodes for commands without keys, if the user has chosen them
    databases(const config& settings, std::optional<target> group);

    /// Nothing may be in flight. After an error, the same database stays selected.
    result<void> select(int number);
    [[nodiscard]] client& selected() noexcept { return *selected_; }
    [[nodiscard]] int number() const noexcept { return settings_.database; }
    [[nodiscard]] const situation& scope() const noexcept { return scope_; }
    /// The named node, with the selected database. Requires that one is named.
    [[nodiscard]] node_link& home();
    /// See any_client::settings().
    [[nodiscard]] const config& settings() const noexcept { return settings_; }

  private:
    [[nodiscard]] client open(const config& settings) const;
    void prefer_named_node(cluster& nodes) const;

    config settings_;
    situation scope_;
    std::optional<node_link> home_;
    std::string named_id_;  // of the node in the URL
    std::map<int, client> open_{};
    client* selected_;
};

}  // namespace valkeyxx::cli
