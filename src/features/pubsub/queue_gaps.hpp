// Decides when a subscriber gets a gap for messages that its full queue has dropped.
//
// A program may read its whole state again after each gap, and more messages are dropped meanwhile. With a gap for each
// of these losses, it would never catch up. So the first gap stands where the messages are missing, and the next one
// comes only after the subscriber has taken as many messages as were queued then, or all.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <utility>

#include <valkeyxx/message.hpp>

namespace valkeyxx::features {

/// Where a message comes from.
struct message_origin {
    std::uint32_t item = 0;              ///< the subscription, or the node of a monitor
    message::clock::time_point since{};  ///< its node has sent it after this time
};

/// @tparam Receiver  who gets the events of a subscription
template <class Receiver>
class queue_gaps {
  public:
    /// @param ahead  how many queued messages are older than the dropped one
    void dropped(const message& m, const message_origin& origin, const Receiver& receiver, std::size_t ahead,
                 message::clock::time_point now) {
        if (open_.empty()) due_ = std::max(due_, taken_ + ahead);
        const auto [found, is_new] = open_.try_emplace(origin.item);
        loss& lost = found->second;
        lost.receiver = receiver;
        lost.place = taken_ + ahead;
        message& gap = lost.gap;
        gap.what = message_kind::gap;
        gap.queue_was_full = true;
        gap.from = is_new ? origin.since : std::min(gap.from, origin.since);
        gap.to = now;
        gap.kind = m.kind;
        gap.channel = m.kind == channel_kind::pattern ? m.pattern : m.channel;
        gap.pattern = m.pattern;
        gap.node = m.node;
    }
    void taken(std::size_t messages) noexcept { taken_ += messages; }

    [[nodiscard]] bool any() const noexcept { return !open_.empty(); }

    /// Calls `tell(gap, receiver)` for the gaps that belong before the next message. A gap also says that its
    /// subscription is active, so it waits for resume() unless `is_live(item)`.
    template <class IsLive, class Tell>
    void report(std::size_t queued, IsLive is_live, Tell tell) {
        if (queued != 0 && taken_ < due_) return;
        for (auto next = open_.begin(); next != open_.end();) {
            const auto one = next++;
            if (!is_live(one->first)) {
                transfer(open_.extract(one), interrupted_);
                continue;
            }
            tell(one->second.gap, one->second.receiver);
            // If older messages follow, the program has to learn once more that they are not the latest.
            if (queued == 0 || one->second.place <= taken_) open_.erase(one);
        }
        due_ = taken_ + queued;
    }

    void resume(std::uint32_t item) noexcept {
        if (!interrupted_.empty()) transfer(interrupted_.extract(item), open_);
    }
    /// The subscription has ended.
    void forget(std::uint32_t item) noexcept {
        open_.erase(item);
        interrupted_.erase(item);
    }

  private:
    struct loss {
        message gap = {};
        Receiver receiver = {};
        std::uint64_t place = 0;  // of the last dropped message, as a value of taken_
    };
    using losses = std::map<std::uint32_t, loss>;

    static void transfer(typename losses::node_type one, losses& to) noexcept {
        const auto done = to.insert(std::move(one));
        if (done.node.empty()) return;
        message& gap = done.position->second.gap;
        gap.from = std::min(gap.from, done.node.mapped().gap.from);
        gap.to = std::max(gap.to, done.node.mapped().gap.to);
    }

    losses open_;
    losses interrupted_;
    std::uint64_t taken_ = 0;
    std::uint64_t due_ = 0;  // the value of taken_ for the next report
};

}  // namespace valkeyxx::features
