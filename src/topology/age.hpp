// How old the topology is, and whether an announcement of a change can have been missed since.
//
// A topology is as old as the question that led to it: its answer may have waited in a socket for any time.
//
//   age a;
//   a.refreshed(asked);
//   if (!a.refreshed_since(now - age::most_for_all_nodes)) refresh();
#pragma once

#include <algorithm>
#include <chrono>
#include <optional>

namespace valkeyxx::topology {

class age {
  public:
    using time_point = std::chrono::steady_clock::time_point;
    using duration = std::chrono::steady_clock::duration;

    /// Commands that no server redirects, such as those for all shards, need a topology that is at most this old.
    static constexpr std::chrono::milliseconds most_for_all_nodes{1000};
    /// How often sentinels are asked while their announcements arrive (one may get lost), and otherwise.
    static constexpr std::chrono::milliseconds listening_period{10'000};
    static constexpr std::chrono::milliseconds polling_period{1000};

    /// A refresh that began at `asked` has brought the topology in use, or confirmed it.
    /// @param listening  announcements of later changes are received
    void refreshed(time_point asked, bool listening = false) noexcept {
        refreshed_ = std::max(refreshed_, asked);
        listening_ = listening && asked >= deaf_;
    }
    /// A refresh that began at `asked` has had no result.
    void failed(time_point asked) noexcept {
        failed_ = std::max(failed_, asked);
        listening_ = false;
    }
    /// A connection on which announcements arrive has ended, at `now` or at any time before.
    void may_have_missed_announcement(time_point now) noexcept {
        deaf_ = now;
        listening_ = false;
    }
    /// Commands wait for a refresh from now on, for a limited time.
    void waited_for(time_point now) noexcept { waited_ = now; }

    [[nodiscard]] bool refreshed_since(time_point since) const noexcept { return refreshed_ >= since; }
    /// Whether the last refresh has failed, and began at that time or later.
    [[nodiscard]] bool failed_since(time_point since) const noexcept {
        return failed_ > refreshed_ && failed_ >= since;
    }
    /// Whether a client that asks its sentinels regularly would have asked again by now. If nobody answers, this holds
    /// once in each period, not for each command.
    [[nodiscard]] bool overdue(time_point now) const noexcept {
        constexpr std::chrono::milliseconds slack{250};
        const duration period = listening_ ? listening_period : polling_period;
        return std::max({refreshed_, failed_, waited_}) < now - period - period / 10 - slack;
    }

    /// When the sentinels were asked that have last confirmed the primary by a majority; nullopt: never.
    [[nodiscard]] std::optional<time_point> confirmed_at() const noexcept { return confirmed_; }
    void set_confirmed_at(std::optional<time_point> asked) noexcept { confirmed_ = asked; }

  private:
    time_point refreshed_ = time_point::min();
    time_point failed_ = time_point::min();
    time_point waited_ = time_point::min();
    time_point deaf_ = time_point::min();
    std::optional<time_point> confirmed_;
    bool listening_ = false;
};

}  // namespace valkeyxx::topology
