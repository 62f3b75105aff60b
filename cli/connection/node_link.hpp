// A connection to exactly one address, whatever the server there announces or redirects to.
#pragma once

#include <chrono>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include <valkeyxx/client.hpp>

#include "cli/connection/time_limit.hpp"

namespace valkeyxx::cli {

/// The words of a command that only reads.
using question = std::vector<std::string>;

struct node_answers {
    std::vector<result<value>> replies{};  ///< one for each question, also after a failure
    /// Why the server has replied to no question, not even with an error: no connection, wrong password, timeout.
    std::optional<error> failure{};
    std::chrono::microseconds round_trip{};               ///< of all questions; includes connecting, if that was needed
    std::chrono::system_clock::time_point answered_at{};  ///< when the round trip ended
};

/// Whether the error is a server's reply to a command, and not a failure to reach it or to log in.
bool is_error_reply(const error& why);
/// Removes what the client of a single server adds for programmers to MOVED, REDIRECT and their like.
error in_words_of_server(const error& why);

/// For a command that only the server knows. False also if it does not tell.
bool has_keys(std::span<const std::string_view> words, client& server, const time_limit& limit);

/// The settings of a client, synchronous or not, for this address alone. It does not retry. Give its commands the
/// target on(address).
config settings_for_node(config settings, const endpoint& address);
/// Replaces the user, password and TLS options for servers by those for sentinels.
config with_sentinel_access(config settings);

/// Returns the first error, such as LOADING, MOVED or a refused connection. The next call connects again. Thread-safe.
class node_link {
  public:
    /// Does not connect.
    node_link(config settings, endpoint address);

    [[nodiscard]] const endpoint& address() const noexcept { return address_; }
    result<value> run(const command<value>& c);
    /// Sends all questions at once.
    node_answers ask(std::span<const question> questions, std::chrono::milliseconds limit);
    /// For transactions, sessions, subscribers and monitors.
    [[nodiscard]] client& server() noexcept { return server_; }

  private:
    endpoint address_;
    client server_;
};

}  // namespace valkeyxx::cli
