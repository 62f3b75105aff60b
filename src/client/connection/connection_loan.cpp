// Sends a large request directly from the memory of its owner, without a copy. Meanwhile the connection borrows these
// bytes and sends them before all others. It returns them before the request ends, for whatever reason it ends.
//
// What is borrowed is the encoded command, which has a copy of the value that the caller has passed. It needs one: it
// may be sent again after a redirect or a lost connection, and executed again when the caller's string is gone.
//
// There is one loan at a time, and requests that are written during it are copied. Up to connection::kept_buffer, a
// copy into the output buffer takes a few percent of the time that the system needs to send it: less than a system call
// of its own, or writev(), would cost. Above that, the buffer would need new memory each time.
#include <new>
#include <utility>

#include "client/connection/connection.hpp"
#include "io/stream.hpp"

namespace valkeyxx::clients {

// Called if the request is larger than the free space in `out_`.
void connection::write_large(request& r) {
    const bool is_lent = r.bytes_.size() > kept_buffer && !writing_;
    if (is_lent && !out_.empty() && mux_.withdrawn() == 0 && abandoned_bytes_ == 0) {  // what comes before it
        const io::transfer done = stream_->write(out_.view());
        if (!done && !unwritable_) unwritable_ = done.failure;  // flush() handles it
        mux_.wrote(done.bytes);
        out_.consume(done.bytes);
    }
    if (!is_lent || !out_.empty()) {
        out_.append(r.bytes_);
        r.position_ = mux_.add(&r, r.bytes_.size());
        return;
    }
    r.position_ = mux_.add(&r, r.bytes_.size(), sessions::slot_kind::large);
    lent_ = r.bytes_;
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
