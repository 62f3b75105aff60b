// Which of the client's optional questions a node answers. Some proxies close the connection at a command that they do
// not know, and the user's commands on that connection would be lost with it.
//
// So a question that may end the connection is sent alone: after the replies to all earlier commands, and before any
// later command. If it ends two connections, one soon after the other, the client does without the answer for a minute.
// A question that the node has once replied to is never blamed.
#pragma once

#include <chrono>
#include <cstdint>
#include <vector>

#include <valkeyxx/command_id.hpp>

namespace valkeyxx::routing {

/// Whether the client can do without the answer to this command of its own.
[[nodiscard]] bool is_optional_question(command_id what) noexcept;

class question_memory {
  public:
    using time_point = std::chrono::steady_clock::time_point;

    /// @param is_single  the client has one server. Only such a server may be a proxy that the client does not know of
    [[nodiscard]] bool goes_alone(command_id what, bool is_single) const noexcept;
    /// Whether the question is not to be sent.
    [[nodiscard]] bool withholds(command_id what, time_point now) const noexcept;

    /// The node has replied, if only with an error.
    void replied(command_id what) noexcept;
    /// The node has closed a connection that had the question in flight.
    /// @param since  when that connection became ready
    void hung_up(command_id what, time_point since, time_point now) noexcept;

  private:
    static constexpr std::chrono::seconds withheld_for{60};

    struct entry {
        command_id what{};
        bool has_reply = false;
        std::uint8_t hang_ups = 0;  // up to 2
        time_point last_hang_up{};
    };
    [[nodiscard]] const entry* find(command_id what) const noexcept;
    // nullptr: the question is not optional, or there is no memory.
    [[nodiscard]] entry* find_or_add(command_id what) noexcept;

    std::vector<entry> entries_;
};

}  // namespace valkeyxx::routing
