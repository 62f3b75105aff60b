// Runs one command after the other on the right nodes, and prints the replies.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "cli/connection/connect.hpp"
#include "cli/connection/kept_connection.hpp"
#include "cli/connection/named_server.hpp"
#include "cli/output/show.hpp"

namespace valkeyxx::cli {

struct run_choices {
    format how = format::raw;
    std::string delimiter = "\n";
    std::optional<target> to{};  ///< one node, or all primaries, replicas or nodes
    bool across_slots = false;
    bool tells_node = true;  ///< on stderr, after a report about one node
    std::optional<server_name> named{};
    /// Called with the question for the user before a destructive command reaches more than the named node; the command
    /// runs if it returns true. Without this function, commands run without confirmation.
    std::function<bool(const std::string&)> confirm{};
    kept_connection* kept = nullptr;  ///< of a prompt, whose WAIT has to count for earlier commands
};

/// Keeps its connections between commands.
class command_runner {
  public:
    /// Does not connect.
    command_runner(config settings, run_choices choices);
    command_runner(const command_runner&) = delete;
    command_runner& operator=(const command_runner&) = delete;
    ~command_runner();

    /// Writes the reply to stdout, and to stderr which nodes it has reached. Returns the exit code: 1 if one of several
    /// nodes failed. Throws `exception` if the command fails, and std::invalid_argument if it needs a node and none is
    /// named. Requires at least one word.
    int run(std::span<const std::string_view> command);
    /// Applies run_choices::confirm to a command of a transaction. Throws std::invalid_argument if the user declines.
    void confirm_queued(std::span<const std::string_view> command);
    /// The node that has answered the last command, also with an error; nullopt if there were several or none.
    [[nodiscard]] std::optional<endpoint> answered_by() const;
    /// For transactions, subscriptions and monitors.
    [[nodiscard]] any_client& servers();
    /// nullptr if none is named, or an option chooses the nodes. Requires that servers().named() was called.
    [[nodiscard]] named_server* home();
    /// nullptr unless run_choices::kept can carry all writes. Requires the same as home().
    [[nodiscard]] kept_connection* kept();
    /// Says on stderr if this is not the server that -h, -p or -s has named.
    void tell_if_elsewhere(std::string_view command, const std::optional<endpoint>& node);

  private:
    class state;
    std::unique_ptr<state> state_;
};

}  // namespace valkeyxx::cli
