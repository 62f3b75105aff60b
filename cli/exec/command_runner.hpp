// Runs one command after the other on the right nodes, and prints the replies.
#pragma once

#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "cli/connection/connect.hpp"
#include "cli/connection/kept_connection.hpp"
#include "cli/output/show.hpp"

namespace valkeyxx::cli {

struct run_choices {
    format how = format::raw;
    std::string delimiter = "\n";
    std::optional<target> to{};  ///< one node, or all primaries, replicas or nodes
    bool across_slots = false;
    bool tells_node = true;           ///< on stderr, after a report about one node
    std::optional<endpoint> named{};  ///< see named_address()
    bool is_sequence = false;         ///< see situation::is_sequence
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
    /// nodes failed or was left out. Throws `exception` if the command fails, and std::invalid_argument if it is not
    /// sent, which is a `refused_command` if the user has to choose its nodes. Requires at least one word.
    int run(std::span<const std::string_view> command);
    /// For a command of a transaction: the named node, if the transaction must run there.
    /// Throws `refused_command`. Requires that servers().named() was called.
    std::optional<endpoint> required_node(std::span<const std::string_view> command);
    /// The node that has answered the last command, also with an error; nullopt if there were several or none.
    [[nodiscard]] std::optional<endpoint> answered_by() const;
    /// For transactions, subscriptions and monitors.
    [[nodiscard]] any_client& servers();
    /// nullptr unless run_choices::kept can carry all writes. Requires that servers().named() was called.
    [[nodiscard]] kept_connection* kept();

  private:
    class state;
    std::unique_ptr<state> state_;
};

}  // namespace valkeyxx::cli
