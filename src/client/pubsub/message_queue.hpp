// Messages and events that wait for a subscriber, in the order of their arrival.
//
// Messages are in a ring buffer that reuses the memory of their strings: reading a message without taking it allocates
// nothing. Events are rare and stored separately, so that they are not dropped with messages; sequence numbers keep the
// common order.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "client/pubsub/channel_handler.hpp"
#include "features/pubsub/event_backlog.hpp"
#include "features/pubsub/queue_gaps.hpp"

#include <valkeyxx/message.hpp>

namespace valkeyxx::clients {

class message_queue {
  public:
    struct slot {
        std::uint64_t number = 0;
        channel_handler_ptr own = {};
        message what = {};
        features::message_origin origin = {};
    };

    using event = features::event_backlog<channel_handler_ptr>::entry;

    /// What a message counts in addition to its strings, so that a limit on bytes also bounds empty messages.
    static constexpr std::size_t overhead = 256;
    static_assert(sizeof(slot) <= overhead);

    /// Afterwards, what is added to either counts as later than everything so far.
    void swap(message_queue& other) noexcept {
        ring_.swap(other.ring_);
        events_.swap(other.events_);
        std::swap(first_, other.first_);
        std::swap(count_, other.count_);
        std::swap(bytes_, other.bytes_);
        next_ = other.next_ = std::max(next_, other.next_);
    }

    /// What is added from now on counts as later than everything that `other` has got so far.
    void continue_after(const message_queue& other) noexcept { next_ = std::max(next_, other.next_); }
    /// Whether its oldest message came before that of `other`. Requires that both have messages.
    [[nodiscard]] bool is_behind(const message_queue& other) const noexcept {
        return ring_[first_].number < other.ring_[other.first_].number;
    }

    [[nodiscard]] bool empty() const noexcept { return count_ == 0 && events_.empty(); }
    /// The number of messages, without events.
    [[nodiscard]] std::size_t messages() const noexcept { return count_; }
    [[nodiscard]] std::size_t size_with_events() const noexcept { return count_ + events_.size(); }
    /// The size of their channels, patterns and payloads, and the `overhead` of each.
    [[nodiscard]] std::size_t bytes() const noexcept { return bytes_; }

    /// Returns the place for one more message. After filling it, the caller passes it to added().
    /// @param own  the handler that it is for
    [[nodiscard]] message& place(const channel_handler_ptr& own = {}, const features::message_origin& origin = {}) {
        if (count_ == ring_.size()) grow();
        slot& s = ring_[(first_ + count_) & (ring_.size() - 1)];
        s.number = next_++;
        s.own = own;
        s.origin = origin;
        return s.what;
    }
    void added(const message& m) noexcept {
        ++count_;
        bytes_ += weight(m);
    }
    /// Returns the number of a message that is dropped instead of being added.
    [[nodiscard]] std::uint64_t skip() noexcept { return next_++; }
    void add_event(event e) { events_.add(next_++, std::move(e)); }
    /// Adds an event where the message with this number was. Without a number: before the oldest message, which must
    /// exist.
    void insert_event(std::optional<std::uint64_t> number, event e) {
        events_.add(number ? *number : ring_[first_].number, std::move(e));
    }
    /// See event_backlog::shorten().
    std::size_t shorten_events(std::size_t subscriptions) { return events_.shorten(subscriptions); }

    /// Takes out the oldest message or event, and returns its handler. Requires !empty().
    channel_handler_ptr take(message& into) {
        if (!events_.empty() && (count_ == 0 || events_.first_number() <= ring_[first_].number)) {
            event first = events_.take();
            into = std::move(first.what);
            return std::move(first.receiver);
        }
        message& m = ring_[first_].what;
        bytes_ -= weight(m);
        std::swap(into, m);
        m.from = m.to = {};  // of an event that `into` had: messages set only the other members
        m.queue_was_full = false;
        channel_handler_ptr own = std::move(ring_[first_].own);
        step();
        return own;
    }
    /// The oldest message. Requires messages() != 0.
    [[nodiscard]] const slot& oldest() const noexcept { return ring_[first_]; }
    /// Drops the oldest message. Requires messages() != 0.
    void drop_oldest() noexcept {
        bytes_ -= weight(ring_[first_].what);
        ring_[first_].own.reset();
        step();
    }

  private:
    // Memory that is kept for later messages, and that bytes() does not count:
    static constexpr std::size_t kept_slots = 16'384;       // of an empty queue
    static constexpr std::size_t kept_for_string = 4096;    // by one string
    static constexpr std::size_t kept_for_all = 4U << 20U;  // by all payloads together; the same for the other strings

    static std::size_t weight(const message& m) noexcept {
        return overhead + m.channel.size() + m.pattern.size() + m.payload.size();
    }
    void step() noexcept {
        message& m = ring_[first_].what;
        for (std::string* const s : {&m.channel, &m.pattern, &m.payload}) {
            if (s->capacity() <= kept_for_string && s->capacity() * ring_.size() <= kept_for_all) continue;
            std::string{}.swap(*s);  // assigning an empty string keeps the memory
        }
        first_ = (first_ + 1) & (ring_.size() - 1);
        if (--count_ == 0 && ring_.size() > kept_slots) ring_ = std::vector<slot>{};
    }
    void grow() {
        std::vector<slot> larger(ring_.empty() ? 16 : ring_.size() * 2);
        for (std::size_t i = 0; i < count_; ++i) larger[i] = std::move(ring_[(first_ + i) & (ring_.size() - 1)]);
        ring_ = std::move(larger);
        first_ = 0;
    }

    std::vector<slot> ring_;  // its size is a power of two
    std::size_t first_ = 0;
    std::size_t count_ = 0;
    std::size_t bytes_ = 0;
    std::uint64_t next_ = 0;
    features::event_backlog<channel_handler_ptr> events_;
};

}  // namespace valkeyxx::clients
