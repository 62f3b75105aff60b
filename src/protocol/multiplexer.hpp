// The requests in flight on one connection: assigns replies to them, and knows which ones the peer may have received.
//
// A template over the request type, so that it does not depend on it.
//
//   multiplexer<request> m;
//   m.add(&r, bytes);                 // `bytes` more were queued for writing, for r
//   m.wrote(n);                       // the network took n bytes
//   auto entry = m.match();           // the next reply belongs to entry.owner
//
// Requests that were not sent yet can be removed. This leaves a gap in the output buffer, which is skipped when it is
// reached. If there are many gaps, they are closed earlier:
//
//     matched | head ... tail: replies due                          |
//             |        written                               queued |
//             | sent   | to be sent | gap | to be sent | gap | ...  |
#pragma once

#include <algorithm>
#include <cassert>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <memory>
#include <span>
#include <utility>

namespace valkeyxx::protocol {

enum class entry_kind : std::uint8_t {
    request,     ///< the reply belongs to `owner`; nullptr: the owner has given up, discard the reply
    asking,      ///< the reply to the ASKING before a request; ignored
    handshake,   ///< the reply belongs to the handshake
    part,        ///< one of several replies to the owner's request; the last one is its `request`
    auth,        ///< the reply to a later AUTH of the connection, if there is one: see second_auth.hpp
    hello,       ///< the reply to the HELLO after it
    listener,    ///< the reply belongs to the listener for pushes, which decides whether more will follow
    caching,     ///< the reply to the CLIENT CACHING before a request
    cached,      ///< as `request`; the client's cache gets the reply, too
    expiry,      ///< the reply to a PTTL after such a request, or to a probe; only for the cache
    question,    ///< as `request`, but sent by the client itself: does not count against the limits
    withdrawn,   ///< removed before it was sent: there is no reply
    multi,       ///< the reply to MULTI, if nothing else of the owner's transaction has been sent yet
    exec,        ///< as `request`, for the EXEC of such a transaction, or the DISCARD instead of it
    sign,        ///< the reply to a PING that commands wait for
    wake,        ///< the reply to a PING behind a `blocking` request; ignored
    replicas,    ///< the reply to WAIT or INFO belongs to whoever asks whether replicas have the writes
    history,     ///< the reply to the INFO before a confirmed write: see write_history
    last_id,     ///< the reply to a question for the next `blocking` request: see features::blocking_call
    role,        ///< the reply to a question for the role of the server: see role_guard
    blocking,    ///< as `request`, but after a null reply the request may be sent again
    withheld,    ///< as `role`, but sent in place of the owner's request
    large,       ///< as `request`, but its bytes may still be sent from the owner's memory
    plain_part,  ///< as `request`, but for a part of a pipeline or split command that has no state yet
    plain,       ///< the same for a single command
};

static_assert(static_cast<unsigned>(entry_kind::plain) < 32, "multiplexer::entry has five bits for the kind");

/// Whether the entry is a request of a user, even if the user has given up.
constexpr bool takes_room(entry_kind kind) noexcept {
    return kind == entry_kind::request || kind == entry_kind::cached || kind == entry_kind::exec ||
           kind >= entry_kind::blocking;
}

/// Whether the owner of the entry has no state yet.
constexpr bool is_plain(entry_kind kind) noexcept {
    return kind >= entry_kind::plain_part;
}

template <class Request>
class multiplexer {
  public:
    struct entry {  // 16 bytes, since there may be very many
        Request* owner = nullptr;
        std::uint64_t end_and_kind = 0;  // five bits for the kind

        entry() = default;
        entry(Request* whose, std::uint64_t end, entry_kind kind) noexcept
            : owner{whose}, end_and_kind{end << 5U | static_cast<std::uint64_t>(kind)} {}

        [[nodiscard]] entry_kind kind() const noexcept { return static_cast<entry_kind>(end_and_kind & 31U); }
        /// The position in the connection's stream of bytes just after this request.
        [[nodiscard]] std::uint64_t end() const noexcept { return end_and_kind >> 5U; }
    };

    multiplexer() : ring_{std::make_unique<entry[]>(initial)} {}

    /// Adds a request of `size` bytes that gets one reply. Returns its position, for `abandon`.
    std::uint64_t add(Request* owner, std::size_t size, entry_kind kind = entry_kind::request) {
        if (is_full()) [[unlikely]]
            grow();
        if (!takes_room(kind)) ++others_;
        queued_ += size;
        ring_[tail_ & mask_] = {owner, queued_, kind};
        return tail_++;
    }

    /// The same for a request of a user, if !is_full().
    void add_in_room(Request* owner, std::size_t size, entry_kind kind) noexcept {
        assert(!is_full() && takes_room(kind));
        queued_ += size;
        ring_[tail_++ & mask_] = {owner, queued_, kind};
    }

    /// Adds many requests of users faster than add(), as far as there is room without wrapping around.
    class filler {
      public:
        filler() = default;

        [[nodiscard]] bool is_full() const noexcept { return next_ == end_; }
        /// Requires !is_full().
        void add(Request* owner, std::size_t size) noexcept {
            end_and_kind_ += std::uint64_t{size} << 5U;
            next_->owner = owner;
            next_->end_and_kind = end_and_kind_;
            ++next_;
        }

      private:
        friend class multiplexer;
        entry* next_ = nullptr;
        entry* end_ = nullptr;
        std::uint64_t end_and_kind_ = 0;  // of the last entry
    };
    struct amount {
        std::size_t requests = 0;
        std::size_t bytes = 0;
    };
    /// Nothing else may change the multiplexer until end_fill().
    [[nodiscard]] filler begin_fill(entry_kind kind) noexcept {
        assert(takes_room(kind));
        filler f;
        f.next_ = &ring_[tail_ & mask_];
        f.end_ = f.next_ + (mask_ + 1 - std::max<std::uint64_t>(tail_ & mask_, size()));
        f.end_and_kind_ = entry{nullptr, queued_, kind}.end_and_kind;
        return f;
    }
    /// Returns what was added.
    amount end_fill(const filler& f) noexcept {
        const amount added{.requests = static_cast<std::size_t>(f.next_ - &ring_[tail_ & mask_]),
                           .bytes = static_cast<std::size_t>((f.end_and_kind_ >> 5U) - queued_)};
        tail_ += added.requests;
        queued_ += added.bytes;
        return added;
    }

    /// Reserves memory for this many more entries: the next calls of add() do not allocate.
    void reserve(std::size_t more) {
        while (tail_ + more - head_ > mask_ + 1) grow();
    }
    /// Whether the next add() has to allocate.
    [[nodiscard]] bool is_full() const noexcept { return tail_ - head_ > mask_; }
    /// How many bytes the network has not taken yet, including those in gaps.
    [[nodiscard]] std::size_t unwritten() const noexcept { return static_cast<std::size_t>(queued_ - written_); }
    /// How many bytes it has taken that follow the oldest entry, whose beginning is not known. 0 unless that entry has
    /// been sent, so that a reply is due.
    [[nodiscard]] std::size_t unanswered() const noexcept {
        return empty() || !sent(at(head_)) ? 0 : static_cast<std::size_t>(written_ - at(head_).end());
    }

    /// The network took `size` more bytes.
    void wrote(std::size_t size) noexcept { written_ += size; }

    [[nodiscard]] bool empty() const noexcept { return head_ == tail_; }
    [[nodiscard]] std::size_t size() const noexcept { return static_cast<std::size_t>(tail_ - head_); }
    /// How many of them are requests of users.
    [[nodiscard]] std::size_t requests() const noexcept { return static_cast<std::size_t>(tail_ - head_ - others_); }

    /// The position of the oldest entry. Each entry has a position of its own.
    [[nodiscard]] std::uint64_t front() const noexcept { return head_; }

    /// The position that the next entry will get.
    [[nodiscard]] std::uint64_t next() const noexcept { return tail_; }

    /// The kind of the entry that the next reply belongs to; requires !empty().
    [[nodiscard]] entry_kind front_kind() const noexcept { return ring_[head_ & mask_].kind(); }
    /// Takes the entry that the next reply belongs to; requires !empty().
    entry match() noexcept {
        assert(!empty());
        const entry next = ring_[head_++ & mask_];
        if (others_ != 0) [[unlikely]]
            matched(next.kind());
        return next;
    }

    /// Takes the next `count` entries, all of which are requests of users.
    void match(std::size_t count) noexcept {
        head_ += count;
        if (others_ != 0) [[unlikely]]
            drop_passed();
    }
    /// The entry that gets the next reply, if `later` is 0, and those after it. Requires later < size().
    [[nodiscard]] const entry& at_front(std::size_t later) const noexcept { return at(head_ + later); }
    /// The first of these entries, as far as they follow each other in memory.
    [[nodiscard]] std::span<const entry> first_entries() const noexcept {
        return {&at(head_), std::min(size(), static_cast<std::size_t>(mask_ + 1 - (head_ & mask_)))};
    }

    // --- plain entries ---

    /// Turns all of them into requests. Looks only at the entries that were added since the last call.
    /// @param track  track(owner, position) gives the owner its state
    template <class Track>
    void track_plain(Track track) {
        for (auto position = std::max(head_, plain_from_); position != tail_; ++position) {
            if (is_plain(kind_at(position))) track(make_request(position), position);
        }
        note_none_plain();
    }
    /// Returns the earliest `deadline()` of the single commands that stay plain, which is after `now`; max(): none
    /// does.
    ///
    /// Deadlines have no order, so each must be read. To read it only once, this tracks the commands that the last call
    /// has seen, besides those whose deadline has passed.
    template <class Time, class Track>
    Time track_overdue(Time now, Track track) {
        Time earliest = Time::max();
        for (auto position = std::max(head_, seen_from_); position != tail_; ++position) {
            if (kind_at(position) != entry_kind::plain) continue;
            const Time deadline = position < seen_until_ ? now : owner_at(position)->deadline();
            if (deadline <= now) {
                track(make_request(position), position);
            } else {
                earliest = std::min(earliest, deadline);
            }
        }
        seen_from_ = std::exchange(seen_until_, tail_);
        return earliest;
    }
    /// Tracks this single command. If it is not among the first entries, tracks all, so that many searches stay cheap.
    template <class Track>
    void track_one(const Request& wanted, Track track) {
        constexpr std::uint64_t longest_search = 1024;
        const auto first = std::max(head_, plain_from_);
        for (auto position = first; position != std::min(tail_, first + longest_search); ++position) {
            if (owner_at(position) == &wanted && kind_at(position) == entry_kind::plain)
                return track(make_request(position), position);
        }
        track_plain(track);
    }

    // --- entries by position ---

    /// The owner at `position` no longer wants its reply, which will be discarded.
    void abandon(std::uint64_t position) noexcept {
        assert(position >= head_ && position < tail_);
        ring_[position & mask_].owner = nullptr;
    }

    /// Whether the peer can have received the whole entry. A partly sent command cannot have run.
    [[nodiscard]] bool sent(const entry& e) const noexcept { return e.end() <= written_; }
    /// Whether any part of an entry of `size` bytes has been sent.
    [[nodiscard]] bool begun(const entry& e, std::size_t size) const noexcept { return e.end() < written_ + size; }
    /// How many bytes of the entry at `position` have not been sent, without those of earlier entries.
    [[nodiscard]] std::size_t unsent(std::uint64_t position) const noexcept {
        const auto end = at(position).end();
        return end <= written_ ? 0 : static_cast<std::size_t>(end - std::max(written_, begin(position)));
    }
    /// How many bytes must still be sent until the entry is complete, with those of earlier entries.
    [[nodiscard]] std::size_t until_end_of(const entry& e) const noexcept {
        return sent(e) ? 0 : static_cast<std::size_t>(e.end() - written_);
    }
    [[nodiscard]] const entry& at(std::uint64_t position) const noexcept { return ring_[position & mask_]; }
    [[nodiscard]] entry_kind kind_at(std::uint64_t position) const noexcept { return at(position).kind(); }
    [[nodiscard]] Request* owner_at(std::uint64_t position) const noexcept { return at(position).owner; }

    // --- gaps ---

    /// Removes the entries from `first` to `last`, if none of their bytes have been sent.
    /// @param promised  this many of the next bytes count as sent, see stream::promised()
    /// @returns whether they were removed. Never removes the oldest entry, since its beginning is not known.
    bool withdraw(std::uint64_t first, std::uint64_t last, std::size_t promised = 0) noexcept {
        if (first <= head_ || begin(first) < written_ + promised) return false;
        const auto from = begin(first);
        for (auto each = first; each <= last; ++each) {
            entry& e = ring_[each & mask_];
            if (takes_room(e.kind())) ++others_;
            e = {nullptr, e.end(), entry_kind::withdrawn};
        }
        withdrawn_ += last - first + 1;
        gap_bytes_ += at(last).end() - from;
        if (first < gap_) {
            gap_ = first;
            gap_begin_ = from;
        }
        return true;
    }
    /// Bytes in gaps that have not been skipped yet.
    [[nodiscard]] std::size_t gap_bytes() const noexcept { return static_cast<std::size_t>(gap_bytes_); }
    /// Removed entries that are still stored.
    [[nodiscard]] std::size_t withdrawn() const noexcept { return static_cast<std::size_t>(withdrawn_); }
    /// How many of the `unsent` bytes come before the next gap.
    [[nodiscard]] std::size_t before_gap(std::size_t unsent) const noexcept {
        return gap_ == no_gap ? unsent : static_cast<std::size_t>(gap_begin_ - written_);
    }
    /// If a gap comes next, skips it as if it had been sent. Returns its size.
    std::size_t pass_gap() noexcept {
        if (gap_ == no_gap || gap_begin_ != written_) return 0;
        while (gap_ != tail_ && at(gap_).kind() == entry_kind::withdrawn) ++gap_;
        const auto end = at(gap_ - 1).end();
        const auto size = end - written_;
        written_ = end;
        gap_bytes_ -= size;
        while (gap_ != tail_ && at(gap_).kind() != entry_kind::withdrawn) ++gap_;
        if (gap_ == tail_) {
            gap_ = no_gap;
        } else {
            gap_begin_ = at(gap_ - 1).end();
        }
        drop_passed();
        return static_cast<std::size_t>(size);
    }
    /// Removes all gaps. Returns how many bytes are left to send.
    /// @param keep   keep(from, to, size) moves bytes towards the front; both offsets count from the first unsent byte
    /// @param moved  moved(owner, position) reports the new position of an entry; entries of one owner come in order.
    ///               There must be no plain entries, whose owners have no position
    template <class Keep, class Moved>
    std::size_t close_gaps(Keep keep, Moved moved) {
        std::uint64_t closed = 0;
        auto to = head_;
        auto from_byte = gap_begin_;  // correct if the first entry is a gap, and otherwise not used
        for (auto from = head_; from != tail_; ++from) {
            const entry e = at(from);
            if (e.kind() != entry_kind::withdrawn) {
                if (closed != 0) keep(from_byte - written_, from_byte - closed - written_, e.end() - from_byte);
                if (to != from) {
                    ring_[to & mask_] = {e.owner, e.end() - closed, e.kind()};
                    if (e.owner != nullptr) moved(*e.owner, to);
                }
                ++to;
            } else if (from >= gap_) {
                closed += e.end() - from_byte;
            } else {  // already skipped: its bytes are added to the entry before it
                entry& before = ring_[(to - 1) & mask_];
                before = {before.owner, e.end(), before.kind()};
            }
            from_byte = e.end();
        }
        others_ -= tail_ - to;
        withdrawn_ -= tail_ - to;
        tail_ = to;
        note_none_plain();
        queued_ -= closed;
        gap_bytes_ = 0;
        gap_ = no_gap;
        return static_cast<std::size_t>(queued_ - written_);
    }

    /// Resets the state for a new connection. Requires empty().
    void reset() noexcept {
        assert(empty());
        queued_ = written_ = others_ = withdrawn_ = gap_bytes_ = 0;
        gap_ = no_gap;
    }

  private:
    static constexpr std::uint64_t no_gap = std::numeric_limits<std::uint64_t>::max();

    static constexpr std::size_t initial = 64;  // a power of two, as each size after it

    void grow() {
        const std::uint64_t larger_mask = mask_ * 2 + 1;
        auto larger = std::make_unique<entry[]>(larger_mask + 1);
        for (auto i = head_; i != tail_; ++i) larger[i & larger_mask] = ring_[i & mask_];
        ring_ = std::move(larger);
        mask_ = larger_mask;
    }

    Request& make_request(std::uint64_t position) noexcept {
        entry& e = ring_[position & mask_];
        e = {e.owner, e.end(), entry_kind::request};
        return *e.owner;
    }
    void note_none_plain() noexcept { plain_from_ = seen_from_ = seen_until_ = tail_; }
    // Where an entry begins. For the oldest entry this is not known, and the result is 0.
    [[nodiscard]] std::uint64_t begin(std::uint64_t position) const noexcept {
        return position > head_ ? at(position - 1).end() : 0;
    }
    // Not inlined: not needed while only requests of users are in flight.
    [[gnu::noinline]] void matched(entry_kind kind) noexcept {
        if (!takes_room(kind)) --others_;
        if (kind == entry_kind::withdrawn) --withdrawn_;
        drop_passed();
    }
    // Removes skipped entries at the front, since no reply will do it.
    void drop_passed() noexcept {
        while (head_ != tail_ && at(head_).kind() == entry_kind::withdrawn && at(head_).end() <= written_) {
            ++head_;
            --others_;
            --withdrawn_;
        }
    }

    std::unique_ptr<entry[]> ring_;
    std::uint64_t mask_ = initial - 1;
    std::uint64_t head_ = 0;
    std::uint64_t tail_ = 0;
    std::uint64_t queued_ = 0;
    std::uint64_t written_ = 0;
    std::uint64_t others_ = 0;      // entries that are not requests of users
    std::uint64_t withdrawn_ = 0;   // those of them that were removed
    std::uint64_t gap_bytes_ = 0;   // that have not been skipped yet
    std::uint64_t gap_ = no_gap;    // the position of the next gap
    std::uint64_t gap_begin_ = 0;   // where the bytes of that gap begin
    std::uint64_t plain_from_ = 0;  // no entry before this position is plain
    std::uint64_t seen_from_ = 0;   // the entries whose deadlines the last track_overdue() has read
    std::uint64_t seen_until_ = 0;
};

}  // namespace valkeyxx::protocol
