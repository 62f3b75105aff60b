// The events that wait for a subscriber. Their number stays bounded if the program does not read them, yet no gap is
// lost.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <iterator>
#include <map>
#include <optional>
#include <string>
#include <tuple>
#include <utility>

#include <valkeyxx/message.hpp>

namespace valkeyxx::features {

/// @tparam Receiver  who gets the events of a subscription
template <class Receiver>
class event_backlog {
  public:
    struct entry {
        message what = {};
        std::uint32_t item = 0;  ///< of a gap or gap_began: the subscription, or the node of a monitor
        Receiver receiver = {};
    };

    /// So many events are always kept as they are, and `for_each_subscription` more for each subscription.
    static constexpr std::size_t always_kept = 65'536;
    static constexpr std::size_t for_each_subscription = 4;

    void swap(event_backlog& other) noexcept {
        all_.swap(other.all_);
        std::swap(shortened_to_, other.shortened_to_);
    }

    [[nodiscard]] bool empty() const noexcept { return all_.empty(); }
    [[nodiscard]] std::size_t size() const noexcept { return all_.size(); }
    /// The place of the first event. Requires !empty().
    [[nodiscard]] std::uint64_t first_number() const noexcept { return all_.begin()->first; }

    /// @param number  its place; it follows the events that have the same
    void add(std::uint64_t number, entry event) { all_.emplace_hint(all_.end(), number, std::move(event)); }
    /// Requires !empty().
    [[nodiscard]] entry take() noexcept {
        if (all_.size() == 1) shortened_to_ = 0;
        return std::move(all_.extract(all_.begin()).mapped());
    }

    /// If there are very many events, joins the gaps of each subscription into one, and drops the oldest confirmations
    /// and refusals. Returns how many it has dropped.
    /// @param subscriptions  the most that the subscriber has had at a time
    std::size_t shorten(std::size_t subscriptions) {
        const std::size_t kept = always_kept + for_each_subscription * subscriptions;
        if (all_.size() < 2 * std::max(kept, shortened_to_)) return 0;
        join_gaps();
        const std::size_t before = all_.size();
        const auto others = std::ranges::count_if(all_, [](const auto& e) { return !is_about_gap(e.second.what); });
        auto left = static_cast<std::size_t>(others);
        for (auto next = all_.begin(); left > kept;) {
            const auto one = next++;
            if (is_about_gap(one->second.what)) continue;
            all_.erase(one);
            --left;
        }
        shortened_to_ = all_.size();
        return before - all_.size();
    }

  private:
    using entries = std::multimap<std::uint64_t, entry>;

    static bool is_about_gap(const message& m) noexcept {
        return m.what == message_kind::gap || m.what == message_kind::gap_began;
    }

    // Of "began, gap, began, gap", the first and the last remain.
    void join_gaps() {
        struct earlier {
            std::optional<typename entries::iterator> gap;
            std::optional<typename entries::iterator> began;  // after that gap
        };
        std::map<std::tuple<std::uint32_t, channel_kind, bool, Receiver, std::string>, earlier> by_subscription;
        for (auto one = all_.begin(); one != all_.end(); ++one) {
            auto& [event, item, receiver] = one->second;
            if (!is_about_gap(event)) continue;
            earlier& seen = by_subscription[{item, event.kind, event.queue_was_full, receiver, event.channel}];
            if (event.what == message_kind::gap_began) {
                if (seen.gap) seen.began = one;
                continue;
            }
            if (seen.gap) {
                event.from = std::min(event.from, (*seen.gap)->second.what.from);
                all_.erase(*seen.gap);
            }
            if (seen.began) all_.erase(*seen.began);
            seen = {.gap = one, .began = std::nullopt};
        }
    }

    entries all_;
    std::size_t shortened_to_ = 0;  // shorten() waits for twice as many, so that its work for each event is constant
};

}  // namespace valkeyxx::features
