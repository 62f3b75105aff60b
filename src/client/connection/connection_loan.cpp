// Sends long requests directly from the memory of their owners, without a copy. The connection returns these bytes
// before a request ends, for whatever reason it ends.
//
// What is borrowed is the encoded command, which has a copy of the value that the caller has passed. It needs one: it
// may be sent again after a redirect or a lost connection, and executed again when the caller's string is gone.
//
// - Up to connection::kept_buffer, requests are borrowed until the next write, which several of them share. What the
//   socket does not accept then is copied: see borrowed_parts.hpp.
// - A longer one may be more than a socket ever accepts at once, and the buffer would need new memory for it. It is
//   lent until all of it has been sent, before all others. Requests that are written meanwhile are copied.
#include <new>
#include <string_view>
#include <utility>

#include "client/connection/connection.hpp"
#include "io/stream.hpp"

namespace valkeyxx::clients {

bool connection::may_write_at_once() const noexcept {
    return !writing_ && !unwritable_ && mux_.withdrawn() == 0 && abandoned_bytes_ == 0;
}

// Requires that the buffer is not empty, and may_write_at_once() or that there are borrowed parts. flush() handles what
// is left, and errors.
void connection::write_at_once() noexcept {
    sessions::borrowed_parts::pieces pieces;
    const io::transfer done =
        borrowed_.empty() ? stream_->write(out_.view()) : stream_->write_gathered(borrowed_.gather(out_, pieces));
    if (!done && !unwritable_) unwritable_ = done.failure;
    borrowed_.give_back(out_, done.bytes);
    mux_.wrote(done.bytes);
    out_.consume(done.bytes);
}

// Called if the request is long, or larger than the free space in `out_`.
void connection::write_large(request& r) {
    const std::string_view bytes = r.bytes();
    const bool is_lent = bytes.size() > kept_buffer;
    const bool is_borrowed = !is_lent && bytes.size() > longest_copied && stream_->gathers();
    const auto has_room = [&] { return out_.size() + bytes.size() <= kept_buffer && !borrowed_.is_full(); };
    mux_.reserve(1);
    if ((is_lent || is_borrowed) && !out_.empty() && !has_room() && may_write_at_once()) write_at_once();
    if (is_borrowed && has_room() && may_write_at_once()) {
        // In one step, since each would copy the places of the earlier ones.
        if (out_.room() < bytes.size()) out_.prepare(kept_buffer - out_.size());
        borrowed_.append(out_, bytes);
        r.wire.position = mux_.add(&r, bytes.size(), sessions::entry_kind::large);
        return;
    }
    if (!is_lent || writing_ || !out_.empty()) {
        out_.append(bytes);
        r.wire.position = mux_.add(&r, bytes.size());
        return;
    }
    r.wire.position = mux_.add(&r, r.bytes().size(), sessions::entry_kind::large);
    lent_ = r.bytes();
    lends_ = writing_ = true;
    // a thread has to run the event loop, which writes the rest
    blocked_by_lent_ = std::exchange(blocking_allowed_, false);
}

void connection::write_lent() {
    while (!lent_.empty()) {
        const io::transfer done = stream_->write(lent_);
        if (!done) {
            waits_for_lent_ = true;
            write_failed(done.failure);
            return;
        }
        if (done.bytes == 0) {
            waits_for_lent_ = true;
            watch_writable(true);
            or_fail([this] {
                stream_->wait_writable(
                    [self = shared_from_this(), generation = generation_](boost::system::error_code) {
                        const connection_context::turn turn{self->context_};
                        if (!self->goes_on(generation)) return;
                        self->waits_for_lent_ = false;
                        if (!self->lends_) self->writing_ = false;
                        self->flush();
                    });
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

void connection::end_loan() noexcept {
    lent_ = {};
    lends_ = false;
    blocking_allowed_ = blocked_by_lent_;
}

void connection::give_back_bytes() noexcept {
    borrowed_.give_back(out_);
    if (lends_) give_back_lent();
}

// The rest of the request must still be sent, but its memory may be freed soon. So it is copied.
void connection::give_back_lent() noexcept {
    try {
        base::bytes all;
        all.append(lent_);
        all.append(out_.view());
        out_ = std::move(all);
        if (!waits_for_lent_) writing_ = false;
        mark();
    } catch (const std::bad_alloc&) {
        // reading finds the end; `writing_` stays set, so that nothing follows an incomplete request
        stream_->interrupt();
        unwritable_ = std::make_error_code(std::errc::not_enough_memory);
        waits_for_lent_ = true;
    }
    end_loan();
}

}  // namespace valkeyxx::clients
