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

/// What one node has done with one such question.
class question_record {
  public:
    using time_point = std::chrono::steady_clock::time_point;

    [[nodiscard]] bool has_reply() const noexcept { return has_reply_; }
    /// Whether the question may have ended a connection.
    [[nodiscard]] bool is_suspect() const noexcept { return !has_reply_ && hang_ups_ != 0; }
    [[nodiscard]] bool is_withheld(time_point now) const noexcept {
        return !has_reply_ && hang_ups_ == 2 && now - last_hang_up_ < withheld_for;
    }

    // As in question_memory.
    void replied() noexcept { has_reply_ = true; }
    void hung_up(time_point since, time_point now) noexcept;

  private:
    static constexpr std::chrono::seconds withheld_for{60};

    bool has_reply_ = false;
    std::uint8_t hang_ups_ = 0;  // up to 2
    time_point last_hang_up_{};
};

class question_memory {
  public:
    using time_point = std::chrono::steady_clock::time_point;

    /// @param is_untried  no other node of the same deployment has replied to it, and users' commands may be beside it
    [[nodiscard]] bool goes_alone(command_id what, bool is_untried) const noexcept;
    [[nodiscard]] bool has_reply(command_id what) const noexcept;
    /// Whether the question is not to be sent.
    [[nodiscard]] bool withholds(command_id what, time_point now) const noexcept;

    /// The node has replied, if only with an error.
    void replied(command_id what) noexcept;
    /// The node has closed a connection that had the question in flight.
    /// @param since  when that connection became ready
    void hung_up(command_id what, time_point since, time_point now) noexcept;

  private:
    struct entry {
        command_id what{};
        question_record record{};
    };

    [[nodiscard]] const entry* find(command_id what) const noexcept;
    // nullptr: the question is not optional, or there is no memory.
    [[nodiscard]] entry* find_or_add(command_id what) noexcept;

    std::vector<entry> entries_;
};

}  // namespace valkeyxx::routing
