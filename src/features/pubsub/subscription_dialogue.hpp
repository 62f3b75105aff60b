// Assigns the replies and pushes of one connection to the (un)subscribe commands sent on it.
//
// A server confirms a subscription with a push and refuses it with an error. Neither names the command, and a
// "sunsubscribe" push may answer a command or report that a slot has moved. So a PING follows each command in the same
// write: the command is complete when its PING is answered.
//
//   subscription_dialogue d;
//   d.said(true, ids, now);                  // SSUBSCRIBE a b, PING
//   d.subscribed(a); d.subscribed(b);        // pushes
//   d.replied(std::nullopt)                  // +PONG: verdict::over
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>
#include <string_view>
#include <vector>

namespace valkeyxx::features {

class subscription_dialogue {
  public:
    using item_id = std::uint32_t;
    using time_point = std::chrono::steady_clock::time_point;

    struct entry {
        time_point at{};  ///< when it was sent
        bool subscribe = false;
        std::vector<item_id> items = {};  ///< the items of the command, in order; empty: only a PING
        std::size_t answered = 0;         ///< how many of them the server has confirmed
        bool refused = false;
    };

    /// A command was sent, with a PING behind it.
    void said(bool subscribe, std::vector<item_id> items, time_point now) {
        entries_.push_back({.at = now, .subscribe = subscribe, .items = std::move(items)});
    }
    /// Only a PING was sent.
    void pinged(time_point now) { entries_.push_back({.at = now}); }

    /// A push confirms a subscription. False: it was not requested, so client and server disagree about the state.
    [[nodiscard]] bool subscribed(item_id item);

    /// A push reports the end of a subscription. It may confirm the oldest command, or the server has ended the
    /// subscription by itself.
    void unsubscribed(item_id item) noexcept;

    enum class verdict : std::uint8_t {
        over,     ///< the oldest command has ended: call finish()
        refused,  ///< the oldest command was refused; the reply to its PING follows
        broken,   ///< the reply does not fit any command
    };
    /// A reply that is no push.
    /// @param error  its text, if it is an error
    [[nodiscard]] verdict replied(std::optional<std::string_view> error);

    /// The oldest command. Requires !empty().
    [[nodiscard]] const entry& oldest() const noexcept { return entries_.front(); }
    /// Removes the oldest command, after `over`.
    entry finish();
    [[nodiscard]] bool empty() const noexcept { return entries_.empty(); }
    /// The connection was lost: forgets all commands.
    void clear() noexcept { entries_.clear(); }

  private:
    std::deque<entry> entries_;
};

}  // namespace valkeyxx::features
