// The server that the user has named, for the commands that must run there or nowhere.
#pragma once

#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include "cli/connection/command_scope.hpp"
#include "cli/connection/kept_connection.hpp"
#include "cli/connection/node_link.hpp"
#include "cli/connection/time_limit.hpp"

namespace valkeyxx::cli {

/// For a command that only the server knows. False also if it does not tell.
bool has_keys(std::span<const std::string_view> words, client& server, const time_limit& limit);

class named_server {
  public:
    /// Does not connect.
    /// @param settings  see any_client::settings()
    /// @param usual     returns the client of the other commands
    named_server(config settings, server_name name, std::function<client&()> usual)
        : settings_{std::move(settings)}, name_{std::move(name)}, usual_{std::move(usual)} {}

    /// Whether the command must not go to another node. May ask the server for its role.
    bool keeps(std::span<const std::string_view> words);
    /// Whether the command must run here as well as on the nodes that clients know: scripts without keys stay at a node
    /// without slots, so their code must be loaded there.
    bool also_needs(std::span<const std::string_view> words);
    /// What to tell the user after a command was kept that would otherwise reach more nodes; else empty.
    [[nodiscard]] std::string note_on_kept(std::span<const std::string_view> words) const;
    /// As of the last command that concerned the node or was destructive.
    standing role();
    standing ask_role();
    /// The client of the other commands has followed a redirect to the primary.
    bool was_left() { return !settings_.cluster && has_left(usual_(), name_.address); }
    node_link& link();
    /// Runs a command that keeps() or also_needs() has chosen there, or nowhere.
    /// @param kept  takes the place of the usual connection; may be nullptr
    result<value> run(std::span<const std::string_view> words, const command<value>& c,
                      kept_connection* kept = nullptr);
    [[nodiscard]] const server_name& name() const { return name_; }

  private:
    bool keeps_harmful();
    bool keeps_settings();
    bool is_unlisted(std::string_view name);
    [[nodiscard]] bool is_alone() const { return !settings_.cluster && settings_.replicas.empty(); }

    config settings_;
    server_name name_;
    std::function<client&()> usual_;
    std::string last_listed_;  // saves a look-up for most commands of a file
    std::optional<node_link> link_;
    std::optional<standing> role_;
};

}  // namespace valkeyxx::cli
