// Messages and events that wait for a subscriber, in the order of their arrival.
//
// Messages are in a ring buffer that reuses the memory of their strings: reading a message without taking it allocates
// nothing. Events are rare and stored separately, so that they are not dropped with messages; sequence numbers keep the
// common order.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <string>
#include <utility>
#include <vector>

#include "client/pubsub/channel_handler.hpp"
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

    /// Unlike std::swap(), this needs no memory: a deque that was moved from allocates.
    void swap(message_queue& other) noexcept {
        ring_.swap(other.ring_);
        events_.swap(other.events_);
        std::swap(first_, other.first_);
        std::swap(count_, other.count_);
        std::swap(bytes_, other.bytes_);
        std::swap(next_, other.next_);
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
    /// The size of their channels, patterns and payloads.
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
    /// Adds an event. If there are very many, drops the oldest one and returns true.
    bool add_event(message m, const channel_handler_ptr& own = {}) {
        events_.push_back({next_++, own, std::move(m)});
        if (events_.size() <= most_events) return false;
        events_.pop_front();
        return true;
    }
    /// Adds an event just before the oldest message; without messages, at the end.
    void add_before_messages(message m, const channel_handler_ptr& own) {
        const std::uint64_t number = count_ == 0 ? next_++ : ring_[first_].number;
        events_.insert(std::ranges::upper_bound(events_, number, {}, &slot::number), slot{number, own, std::move(m)});
    }

    /// Takes out the oldest message or event, and returns its handler. Requires !empty().
    channel_handler_ptr take(message& into) {
        if (!events_.empty() && (count_ == 0 || events_.front().number <= ring_[first_].number)) {
            into = std::move(events_.front().what);
            channel_handler_ptr own = std::move(events_.front().own);
            events_.pop_front();
            return own;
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
    static constexpr std::size_t most_events = 65'536;
    static constexpr std::size_t kept_capacity = 4096;  // of a string that is used again

    static std::size_t weight(const message& m) noexcept {
        return m.channel.size() + m.pattern.size() + m.payload.size();
    }
    void step() noexcept {
        message& m = ring_[first_].what;
        for (std::string* const s : {&m.channel, &m.pattern, &m.payload}) {
            if (s->capacity() > kept_capacity) std::string{}.swap(*s);  // assigning an empty string keeps the memory
        }
        first_ = (first_ + 1) & (ring_.size() - 1);
        --count_;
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
    std::deque<slot> events_;
};

}  // namespace valkeyxx::clients
