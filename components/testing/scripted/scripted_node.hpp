// The answers of a scripted server, without its sockets: those of the test, inside what the protocol puts around them.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "testing/protocol/request_unwrapper.hpp"
#include "testing/scripted/answer.hpp"
#include "testing/scripted/expectations.hpp"

namespace valkeyxx::testing {

class scripted_node {
  public:
    explicit scripted_node(expectations& of_test) : expectations_{of_test} {}

    /// The port that it names as that of the cluster's only node.
    void announce(std::uint16_t port) { port_ = port; }
    answer respond(int connection, const command_words& request);

  private:
    struct client_state {
        std::int64_t id = 0;
        bool resp3 = false;
        bool is_silent = false;
        bool is_closed = false;
        std::optional<std::vector<command_words>> transaction;
    };

    reply respond_once(const unwrapped_request& request);
    reply respond_plain(client_state& from, const command_words& words);
    reply respond_to_frame(client_state& from, const command_words& words);
    reply respond_to_upkeep(client_state& from, const command_words& words);

    expectations& expectations_;
    request_unwrapper unwrapper_;
    std::map<std::int64_t, client_state> clients_;
    std::map<std::string, reply> answered_once_;  // by the identity of the request
    std::uint16_t port_ = 0;
};

}  // namespace valkeyxx::testing
