// How an exclusive connection sends a command that blocks, and notices that its reply is overdue: see
// routing::blocking_call.
#include <algorithm>
#include <chrono>

#include "base/brief_error.hpp"
#include "client/connection/connection.hpp"

namespace valkeyxx::clients {

void connection::write_blocking(request& r, bool asking) {
    const auto now = io::clock::now();
    const config& settings = context_.settings();
    std::optional<std::chrono::milliseconds> blocks_for;
    if (r.wire.blocking) {
        const auto next = r.wire.blocking->send(now);
        for (const std::string& question : next.questions) {
            out_.append(question);
            add_own(question.size(), sessions::entry_kind::last_id);
            if (asking) write_asking();
        }
        out_.append(next.command);
        r.wire.position = mux_.add(&r, next.command.size(), sessions::entry_kind::blocking);
        if (r.wire.blocking->must_not_be_sent_again()) r.route.attempt.reads_from_now();
        blocks_for = next.blocks_for;
    } else {
        out_.append(r.bytes());
        r.wire.position = mux_.add(&r, r.bytes().size(), sessions::entry_kind::blocking);
    }
    if (settings.blocking_check_interval.count() == 0) return;
    reply_due_ = blocks_for ? now + *blocks_for + settings.suspect_after : io::time_point::max();
    overdue_since_.reset();
    context_.timers().add(*this, blocks_for ? reply_due_ : now + settings.blocking_check_interval);
}

request* connection::blocking_request() const noexcept {
    for (std::size_t i = 0; i != mux_.size(); ++i) {
        if (mux_.at_front(i).kind() == sessions::entry_kind::blocking) return mux_.at_front(i).owner;
    }
    return nullptr;
}

void connection::last_id_reply(reply_view reply) {
    request* const r = blocking_request();
    if (r == nullptr) return;
    r->wire.blocking->answered(reply);
    if (!r->wire.blocking->reads_from_ids()) return;
    r->facts().repeatable = true;
    r->route.attempt.allow_repeat();
}

void connection::blocking_reply(request* whose, reply_view reply) {
    if (whose == nullptr || !reply.is_null()) {
        answer(whose, reply);
        return;
    }
    limit_.leave(whose->bytes().size());
    context_.request_listener().blocked_in_vain(*whose, reply);
}

// The time to give up counts from the first check that finds the reply overdue, since the event loop may not have run
// before.
void connection::check_blocking(io::time_point now) {
    constexpr std::chrono::milliseconds between_checks{1000};
    if (blocking_request() == nullptr) return;
    const config& settings = context_.settings();
    const auto self = shared_from_this();
    if (now < reply_due_) {  // there is no limit, but the node may have been replaced
        context_.timers().add(*this, now + settings.blocking_check_interval);
        context_.node_listener().may_be_replaced(*this);
        return;
    }
    const auto generation = generation_;
    const auto awaited = next();
    look();
    if (generation != generation_ || awaited != next() || blocking_request() == nullptr) return;
    const bool silent = life_.look(mux_.front(), true) == sessions::liveness::finding::silent;
    if (!overdue_since_ || !silent) overdue_since_ = now;
    const auto limit = *overdue_since_ + settings.command_timeout;
    if (now >= limit) {
        fail(base::brief_error(errc::connection_lost,
                               "the node did not answer when the time to block was over: it hangs, or the connection "
                               "is broken"));
        return;
    }
    context_.timers().add(*this, std::min(now + between_checks, limit));
    context_.node_listener().may_be_replaced(*this);
}

}  // namespace valkeyxx::clients
