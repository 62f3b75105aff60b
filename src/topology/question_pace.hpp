// When a refresh asks one more node although earlier ones have not answered.
//
// A node that is silent may be dead, so the next one is asked soon. But if a reply is arriving, the network is what
// takes the time, and each further reply would make all of them slower. So then the client asks rarely, in case only
// the way to this node is slow.
#pragma once

#include <chrono>
#include <cstddef>

namespace valkeyxx::topology {

class question_pace {
  public:
    using time_point = std::chrono::steady_clock::time_point;

    static constexpr std::chrono::milliseconds between_looks{100};
    static constexpr std::size_t most_open = 8;

    /// A refresh begins, and asks its first node.
    void begin(time_point now) noexcept { began_ = asked_at_ = now; }

    /// Called at each look. True: the caller asks another node.
    /// @param open     the questions of this refresh that have no answer
    /// @param arrived  the bytes of all incomplete replies to the client's questions
    [[nodiscard]] bool asks_another(time_point now, std::size_t open, std::size_t arrived) noexcept {
        if (arrived != 0 && arrived != arrived_) heard_at_ = now;
        arrived_ = arrived;
        const bool is_arriving = arrived != 0 && now - heard_at_ < longest_gap;
        const bool is_overdue = now - asked_at_ >= first_wait + 2 * (asked_at_ - began_);
        if (open >= most_open || (is_arriving && !is_overdue)) return false;
        asked_at_ = now;
        return true;
    }

  private:
    static constexpr std::chrono::milliseconds longest_gap{300};  // as after a lost packet
    static constexpr std::chrono::seconds first_wait{2};

    time_point began_{};
    time_point asked_at_{};
    time_point heard_at_{};
    std::size_t arrived_ = 0;
};

}  // namespace valkeyxx::topology
