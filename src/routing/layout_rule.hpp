// Decides from a seed's answers to CLUSTER SLOTS whether it is a node of a cluster: see config::may_be_cluster.
//
// The decision is final, so an outage must not make it: a node that is down, loads its data or refuses the password
// has not answered yet.
#pragma once

#include <cstdint>

#include <valkeyxx/result.hpp>
#include <valkeyxx/value.hpp>

namespace valkeyxx::routing {

class layout_rule {
  public:
    enum class verdict : std::uint8_t { cluster, one_server, ask_again };

    /// @param is_standalone  the handshake of the connection has shown that the server has no cluster mode
    [[nodiscard]] verdict after(const result<reply_view>& answer, bool is_standalone);

  private:
    // Some proxies close the connection at a command that they do not know. A node that dies does that only once, since
    // the next attempt ends before the question is sent.
    static constexpr int closes_of_a_proxy = 3;

    int closes_in_a_row_ = 0;
};

}  // namespace valkeyxx::routing
