// Decides when a subscriber gets a gap for messages that its full queue has dropped.
//
// A program may read its whole state again after each gap, and more messages are dropped meanwhile. With a gap for each
// of these losses, it would never catch up. So the first gap stands where the messages are missing, and the next one
// comes only after the subscriber has taken as many messages as were queued then, or all. A subscription that is
// interrupted or ends gets its gap at once.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <iterator>
#include <map>
#include <optional>
#include <string>
#include <tuple>

#include <valkeyxx/message.hpp>

namespace valkeyxx::features {

/// Where a message comes from.
struct message_origin {
    std::uint32_t item = 0;              ///< the subscription, or the node of a monitor
    message::clock::time_point since{};  ///< its node has sent it after this time
};

/// Functions that report call `tell(loss, number)`. The gap takes the place of the message with this number. Without a
/// number, it stands before the next message.
/// @tparam Receiver  who gets the events of a subscription
template <class Receiver>
class queue_gaps {
  public:
    struct loss {
        message gap = {};
        std::uint32_t item = 0;
        Receiver receiver = {};
        std::uint64_t number = 0;  ///< of the last dropped message, in the queue
        std::uint64_t place = 0;   ///< how many messages the subscriber has taken when it gets there
    };

    /// @param ahead  how many queued messages are older than the dropped one
    void dropped(const message& m, std::uint64_t number, const message_origin& origin, const Receiver& receiver,
                 std::size_t ahead, message::clock::time_point now) {
        if (open_.empty()) due_ = std::max(due_, taken_ + ahead);
        const std::string& name = m.kind == channel_kind::pattern ? m.pattern : m.channel;
        const key of{origin.item, m.kind, receiver != Receiver{}, name};
        auto found = open_.find(of);
        if (found == open_.end()) {
            const message gap{.what = message_kind::gap,
                              .kind = m.kind,
                              .channel = name,
                              .pattern = m.pattern,
                              .from = origin.since,
                              .queue_was_full = true};
            found = open_.emplace(of, loss{.gap = gap, .item = origin.item}).first;
        }
        loss& lost = found->second;
        lost.receiver = receiver;
        lost.number = number;
        lost.place = taken_ + ahead;
        lost.gap.from = std::min(lost.gap.from, origin.since);
        lost.gap.to = now;
        lost.gap.node = m.node;
    }
    void taken(std::size_t messages) noexcept { taken_ += messages; }
    /// The next report does not wait until the subscriber has caught up.
    void hurry() noexcept { due_ = taken_; }

    [[nodiscard]] bool any() const noexcept { return !open_.empty(); }

    /// Reports the gaps that belong before the next message.
    template <class Tell>
    void report_due(std::size_t queued, Tell tell) {
        if (queued != 0 && taken_ < due_) return;
        for (auto next = open_.begin(); next != open_.end();) {
            const loss& lost = next->second;
            // If older messages follow, the program has to learn once more that they are not the latest.
            const bool is_last = queued == 0 || lost.place <= taken_;
            tell(lost, is_last ? std::optional{lost.number} : std::nullopt);
            next = is_last ? open_.erase(next) : std::next(next);
        }
        due_ = taken_ + queued;
    }
    /// Reports the gaps of a subscription, also those that are not due; nullopt: of all.
    template <class Tell>
    void report_now(std::optional<std::uint32_t> item, Tell tell) {
        auto next = open_.lower_bound(key{item.value_or(0), channel_kind{}, false, {}});
        for (; next != open_.end() && (!item || next->second.item == *item); next = open_.erase(next)) {
            tell(next->second, std::optional{next->second.number});
        }
    }

  private:
    // Messages stay in the queue when their subscription ends or gets a handler, and its item may be used again.
    using key = std::tuple<std::uint32_t, channel_kind, bool, std::string>;

    std::map<key, loss> open_;
    std::uint64_t taken_ = 0;
    std::uint64_t due_ = 0;  // the value of taken_ for the next report
};

}  // namespace valkeyxx::features
