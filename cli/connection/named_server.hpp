// The server that the user has named, for the commands that must run there or nowhere.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "cli/connection/command_scope.hpp"
#include "cli/connection/node_link.hpp"

namespace valkeyxx::cli {

/// For a deployment of which no node is named.
inline constexpr const char* own_setting_refusal =
    "CONFIG SET of a node's own address, file or priority needs a node: use exec with --node HOST:PORT or --all-nodes";

class named_server {
  public:
    /// Does not connect.
    /// @param settings  see any_client::settings()
    named_server(const config& settings, const server_name& name) : settings_{settings}, name_{name} {}

    /// Whether the command must not go to another node. May ask the server for its role.
    bool keeps(std::span<const std::string_view> words);
    /// What to tell the user after a command was kept that would otherwise reach more nodes; else empty.
    [[nodiscard]] std::string note_on_kept(std::span<const std::string_view> words) const;
    /// As of the last command that concerned the node or was destructive.
    standing role();
    node_link& link();
    /// Runs a command there or nowhere.
    /// @param usual  the client of other commands; nullptr in a cluster
    result<value> run(std::span<const std::string_view> words, const command<value>& c, client* usual);
    [[nodiscard]] const server_name& name() const { return name_; }

  private:
    standing ask_role();
    [[nodiscard]] bool is_alone() const { return !settings_.cluster && settings_.replicas.empty(); }

    config settings_;
    server_name name_;
    std::optional<node_link> link_;
    std::optional<standing> role_;
};

}  // namespace valkeyxx::cli
