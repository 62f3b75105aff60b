// Decides from a seed's answers to CLUSTER SLOTS whether it is a node of a cluster: see config::may_be_cluster.
//
// The decision is final, so an outage must not make it: a node that is down, loads its data or refuses the password
// has not answered yet.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include <valkeyxx/endpoint.hpp>
#include <valkeyxx/result.hpp>
#include <valkeyxx/value.hpp>

namespace valkeyxx::routing {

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

/// The error of a call whose deadline passes before the verdict. @param problem  the last error; may be empty
[[nodiscard]] error no_answer_of_seed(const endpoint& seed, const std::string& problem);

/// Whether a question was sent, and has got no valid reply.
[[nodiscard]] bool is_unanswered(const error& why) noexcept;

}  // namespace valkeyxx::routing
