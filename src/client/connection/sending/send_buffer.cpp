#include "client/connection/sending/send_buffer.hpp"

#include <cassert>
#include <new>
#include <string_view>
#include <utility>

#include "client/connection/connection.hpp"
#include "io/stream.hpp"

namespace valkeyxx::clients {

send_buffer::send_buffer(connection& owner, connection_context& context, protocol::multiplexer<request>& mux,
                         connection_socket& socket, shard_limit& limit) noexcept
    : owner_{owner},
      context_{context},
      mux_{mux},
      socket_{socket},
      limit_{limit},
      may_delay_{!context.has_waiters() && context.settings().delay_writes} {}

void send_buffer::reserve(std::size_t entries, std::size_t bytes) {
    mux_.reserve(entries);
    bytes_.prepare(bytes);
}

std::uint64_t send_buffer::add(request& r, std::string_view bytes, protocol::entry_kind kind) {
    bytes_.append(bytes);
    return mux_.add(&r, bytes.size(), kind);
}

std::uint64_t send_buffer::add_part(request& r, std::string_view bytes, protocol::entry_kind kind) {
    const auto position = add(r, bytes, kind);
    ++not_requests_;
    return position;
}

void send_buffer::add_own(std::string_view bytes, protocol::entry_kind kind) {
    bytes_.append(bytes);
    mux_.add(nullptr, bytes.size(), kind);
    ++not_requests_;
}

std::uint64_t send_buffer::add_large(request& r) {
    const std::string_view bytes = r.bytes();
    const bool is_lent = bytes.size() > kept_capacity;
    const bool is_borrowed = !is_lent && bytes.size() > longest_copied && socket_.stream().gathers();
    const auto has_room = [&] { return bytes_.size() + bytes.size() <= kept_capacity && !borrowed_.is_full(); };
    mux_.reserve(1);
    if ((is_lent || is_borrowed) && !bytes_.empty() && !has_room() && may_write_at_once()) write_at_once();
    if (is_borrowed && has_room() && may_write_at_once()) {
        // In one step, since each would copy the places of the earlier ones.
        if (bytes_.room() < bytes.size()) bytes_.prepare(kept_capacity - bytes_.size());
        borrowed_.append(bytes_, bytes);
        return mux_.add(&r, bytes.size(), protocol::entry_kind::large);
    }
    if (!is_lent || writing_ || !bytes_.empty()) return add(r, bytes);
    assert(!lends_);
    const auto position = mux_.add(&r, bytes.size(), protocol::entry_kind::large);
    lent_ = bytes;
    lends_ = writing_ = true;
    socket_.suspend_blocking();  // a thread has to run the event loop, which writes the rest
    return position;
}

void send_buffer::flush() noexcept {
    if (!socket_.is_open() || writing_) {
        if (lends_ && !waits_for_lent_) write_lent();
        return;
    }
    delayed_ = false;
    if (may_delay_ && !delay_.measures()) time_write();
    if (!borrowed_.empty()) [[unlikely]]
        write_at_once();
    if (unwritable_) [[unlikely]] {
        write_failed(std::exchange(unwritable_, {}));
        return;
    }
    // A failure that has to wait for a direct read may have left bytes without an entry.
    assert(mux_.unwritten() == bytes_.size() || socket_.has_deferred_failure());
    assert(!lends_ && borrowed_.empty());
    while (!bytes_.empty()) {
        if (mux_.withdrawn() != 0) [[unlikely]] {
            bytes_.consume(mux_.pass_gap());
            if (abandoned_ > bytes_.size()) set_abandoned(bytes_.size());
            if (bytes_.empty()) break;
        }
        const io::transfer done = socket_.stream().write(bytes_.view().substr(0, mux_.before_gap(bytes_.size())));
        if (!done) {
            write_failed(done.failure);
            return;
        }
        if (done.bytes == 0) {
            await_writable();
            return;
        }
        mux_.wrote(done.bytes);
        bytes_.consume(done.bytes);
        if (abandoned_ > bytes_.size()) [[unlikely]]
            set_abandoned(bytes_.size());
    }
    bytes_.trim(kept_capacity);
}

// Without measurements, nothing is delayed.
void send_buffer::time_write() noexcept {
    // If only gaps are left, nothing is written, and an earlier reply would pass for a very fast one.
    if (!mux_.empty() && mux_.unwritten() > mux_.gap_bytes()) delay_.wrote(mux_.next() - 1, io::clock::now());
}

void send_buffer::write_failed(std::error_code why) noexcept {
    if (why == std::errc::broken_pipe || why == std::errc::connection_reset) {
        // nothing more can be written: reading finds the end, after the replies that arrived before it
        writing_ = true;
    } else {
        owner_.fail(connection::lost_by(why));
    }
}

void send_buffer::await_writable() noexcept {
    writing_ = true;
    socket_.watch_writable(true);
    owner_.or_fail([this] {
        socket_.stream().wait_writable(socket_.handler([this](boost::system::error_code) {
            writing_ = false;
            flush();
        }));
    });
}

bool send_buffer::may_write_at_once() const noexcept {
    return !writing_ && !unwritable_ && mux_.withdrawn() == 0 && abandoned_ == 0;
}

// Requires may_write_at_once(), or that there are borrowed parts. flush() handles what is left, and errors.
void send_buffer::write_at_once() noexcept {
    assert(!bytes_.empty() && !lends_);
    protocol::borrowed_parts::pieces pieces;
    io::stream& stream = socket_.stream();
    const io::transfer done =
        borrowed_.empty() ? stream.write(bytes_.view()) : stream.write_gathered(borrowed_.gather(bytes_, pieces));
    if (!done && !unwritable_) unwritable_ = done.failure;
    borrowed_.give_back(bytes_, done.bytes);
    mux_.wrote(done.bytes);
    bytes_.consume(done.bytes);
}

void send_buffer::write_lent() {
    assert(writing_ && borrowed_.empty());
    while (!lent_.empty()) {
        const io::transfer done = socket_.stream().write(lent_);
        if (!done) {
            waits_for_lent_ = true;
            write_failed(done.failure);
            return;
        }
        if (done.bytes == 0) {
            waits_for_lent_ = true;
            socket_.watch_writable(true);
            owner_.or_fail([this] {
                socket_.stream().wait_writable(socket_.handler([this](boost::system::error_code) {
                    waits_for_lent_ = false;
                    if (!lends_) writing_ = false;
                    flush();
                }));
            });
            return;
        }
        mux_.wrote(done.bytes);
        lent_.remove_prefix(done.bytes);
    }
    end_loan();
    writing_ = false;
    flush();
}

void send_buffer::end_loan() noexcept {
    lent_ = {};
    lends_ = false;
    socket_.restore_blocking();
}

void send_buffer::give_back() noexcept {
    give_back_borrowed();
    if (lends_) give_back_lent();
}

// The rest of the request must still be sent, but its memory may be freed soon. So it is copied.
void send_buffer::give_back_lent() noexcept {
    try {
        base::bytes all;
        all.append(lent_);
        all.append(bytes_.view());
        bytes_ = std::move(all);
        if (!waits_for_lent_) writing_ = false;
        owner_.mark();
    } catch (const std::bad_alloc&) {
        // reading finds the end; `writing_` stays set, so that nothing follows an incomplete request
        socket_.stream().interrupt();
        unwritable_ = std::make_error_code(std::errc::not_enough_memory);
        waits_for_lent_ = true;
    }
    end_loan();
}

bool send_buffer::withdraw(std::uint64_t first, std::uint64_t last) noexcept {
    assert(borrowed_.empty() && !lends_);  // give_back() comes first
    if (!mux_.withdraw(first, last, socket_.stream().promised())) return false;
    ++not_requests_;
    return true;
}

// Gaps may take at most a quarter of the memory, so closing them costs no more than making them.
bool send_buffer::has_many_gaps() const noexcept {
    constexpr std::size_t entry_size = sizeof(protocol::multiplexer<request>::entry);
    const auto useless = mux_.gap_bytes() + entry_size * mux_.withdrawn();
    return 4 * useless >= bytes_.size() + entry_size * mux_.size();
}

void send_buffer::close_gaps() noexcept {
    const auto before = mux_.size();
    bytes_.cut_to(
        mux_.close_gaps([this](std::size_t from, std::size_t to, std::size_t size) { bytes_.pull(from, to, size); },
                        [](request& r, std::uint64_t position) { r.wire.position = position; }));
    not_requests_ -= before - mux_.size();
    delay_.moved();
}

void send_buffer::set_abandoned(std::size_t bytes) noexcept {
    limit_.leave(abandoned_);
    limit_.enter(bytes);
    context_.abandoned_bytes_changed(abandoned_, bytes);
    abandoned_ = bytes;
}

void send_buffer::reset() noexcept {
    assert(mux_.unwritten() == 0);
    lent_ = {};
    borrowed_.forget();
    unwritable_.clear();
    bytes_.clear();
    bytes_.trim(kept_capacity);
    set_abandoned(0);
    delay_ = {};
    delayed_ = writing_ = lends_ = waits_for_lent_ = false;
}

}  // namespace valkeyxx::clients
