#include "client/connection/sending/blocking_writer.hpp"

#include <algorithm>
#include <cassert>
#include <chrono>
#include <string>

#include "base/brief_error.hpp"
#include "client/connection/connection.hpp"

namespace valkeyxx::clients {

void blocking_writer::write(request& r, bool asking) {
    const auto now = io::clock::now();
    const config& settings = context_.settings();
    std::optional<std::chrono::milliseconds> blocks_for;
    if (r.wire.blocking) {
        const auto next = r.wire.blocking->send(now);
        for (const std::string& question : next.questions) {
            out_.add_own(question, protocol::entry_kind::last_id);
            if (asking) out_.add_own(request_writer::asking_bytes, protocol::entry_kind::asking);
        }
        r.wire.position = out_.add(r, next.command, protocol::entry_kind::blocking);
        if (r.wire.blocking->must_not_be_sent_again()) r.route.attempt.reads_from_now();
        blocks_for = next.blocks_for;
    } else {
        r.wire.position = out_.add(r, r.bytes(), protocol::entry_kind::blocking);
    }
    if (settings.blocking_check_interval.count() == 0) return;
    reply_due_ = blocks_for ? now + *blocks_for + settings.suspect_after : io::time_point::max();
    overdue_since_.reset();
    context_.timers().add(timer_, blocks_for ? reply_due_ : now + settings.blocking_check_interval);
}

request* blocking_writer::in_flight() const noexcept {
    for (std::size_t i = 0; i != mux_.size(); ++i) {
        if (mux_.at_front(i).kind() == protocol::entry_kind::blocking) return mux_.at_front(i).owner;
    }
    return nullptr;
}

void blocking_writer::last_id_reply(reply_view reply) {
    request* const r = in_flight();
    if (r == nullptr) return;
    r->wire.blocking->answered(reply);
    if (!r->wire.blocking->reads_from_ids()) return;
    r->facts().repeatable = true;
    r->route.attempt.allow_repeat();
}

// The time to give up counts from the first check that finds the reply overdue, since the event loop may not have run
// before.
void blocking_writer::check(io::time_point now, liveness_check& life) {
    assert(owner_.ready() && owner_.exclusive());
    constexpr std::chrono::milliseconds between_checks{1000};
    if (in_flight() == nullptr) return;
    const config& settings = context_.settings();
    const auto self = owner_.shared_from_this();
    if (now < reply_due_) {  // there is no limit, but the node may have been replaced
        context_.timers().add(timer_, now + settings.blocking_check_interval);
        context_.node_listener().may_be_replaced(owner_);
        return;
    }
    const auto generation = owner_.generation();
    const auto awaited = mux_.next();
    owner_.look();
    if (generation != owner_.generation() || awaited != mux_.next() || in_flight() == nullptr) return;
    const bool silent = life.finds_silence();
    if (!overdue_since_ || !silent) overdue_since_ = now;
    const auto limit = *overdue_since_ + settings.command_timeout;
    if (now >= limit) {
        owner_.fail(
            base::brief_error(errc::connection_lost,
                              "the node did not answer when the time to block was over: it hangs, or the connection "
                              "is broken"));
        return;
    }
    context_.timers().add(timer_, std::min(now + between_checks, limit));
    context_.node_listener().may_be_replaced(owner_);
}

}  // namespace valkeyxx::clients
