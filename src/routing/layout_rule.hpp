// Decides whether the only seed of a client is a node of a cluster.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include <valkeyxx/command.hpp>
#include <valkeyxx/endpoint.hpp>
#include <valkeyxx/result.hpp>
#include <valkeyxx/value.hpp>

namespace valkeyxx::routing {

/// For config::may_be_cluster: decides from the seed's answers to CLUSTER SLOTS. The seed is not asked again, so an
/// outage must not decide: a node that is down, loads its data or refuses the password has not answered yet.
class layout_rule {
  public:
    enum class verdict : std::uint8_t { cluster, one_server, ask_again };

    /// @param in_cluster  what the seed has said in its reply to HELLO; nullopt: nothing
    [[nodiscard]] verdict after(const result<reply_view>& answer, std::optional<bool> in_cluster);

    /// Which of the calls fail that wait for the verdict.
    enum class failing : std::uint8_t { none, without_retries, all };

    /// @param why         the error of the last question
    /// @param is_recent   that error still describes the seed
    /// @param fails_fast  config::when_down is `fail`
    [[nodiscard]] static failing calls_after(const error& why, bool is_recent, bool fails_fast) noexcept;

  private:
    // Some proxies close the connection at a command that they do not know, or stay silent. A node that dies or stalls
    // does that only once, since the next attempt ends in the handshake.
    static constexpr int unanswered_by_proxy = 3;

    int unanswered_in_a_row_ = 0;
};

inline constexpr const char* server_is_in_cluster = "the server has turned out to be a node of a cluster";

/// Whether this error reply to a client of a single server shows that the server is a node of a cluster.
/// @param protocol  of the connection
[[nodiscard]] bool shows_cluster(const command_facts& command, std::string_view reply, int protocol);

/// The reply that a node of a cluster would give to a script call that a client has made for a single server; empty if
/// the node would take it. The client does not send such a call, and divides it as after that reply.
[[nodiscard]] std::string_view refusal_by_cluster(const command_facts& script_call) noexcept;

/// For a call that was not sent, of a client that has found its cluster by itself, and has never reached the node of
/// that call. If the error is about reaching a node, this adds how to use only the server in the URL.
[[nodiscard]] error with_way_to_seed(const error& why);

/// The error of a call whose deadline passes before the verdict. @param problem  the last error; may be empty
[[nodiscard]] error no_answer_of_seed(const endpoint& seed, const std::string& problem);

/// Whether a question was sent, and has got no valid reply.
[[nodiscard]] bool is_unanswered(const error& why) noexcept;

}  // namespace valkeyxx::routing
