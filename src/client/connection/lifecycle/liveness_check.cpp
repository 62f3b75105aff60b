#include "client/connection/lifecycle/liveness_check.hpp"

#include <algorithm>
#include <cassert>
#include <chrono>
#include <string_view>
#include <utility>

#include "base/brief_error.hpp"
#include "client/connection/connection.hpp"

#include <valkeyxx/observer.hpp>

namespace valkeyxx::clients {
namespace {

using namespace std::chrono_literals;

constexpr std::string_view ping_bytes = "*1\r\n$4\r\nPING\r\n";
constexpr std::string_view slots_bytes = "*2\r\n$7\r\nCLUSTER\r\n$5\r\nSLOTS\r\n";

}  // namespace

// --- times ---

io::clock::duration liveness_check::between_pings() const noexcept {
    return io::clock::duration{context_.settings().subscription_timeout} / 2;
}

io::clock::duration liveness_check::interval() const noexcept {
    const io::clock::duration usual = context_.settings().suspect_after;
    return owner_.is_listener_only() ? std::min(usual, between_pings() / 2) : usual;
}

auto liveness_check::situation(io::clock::duration late) const noexcept -> protocol::liveness::situation {
    protocol::liveness::situation s{.at_stake = at_stake(),
                                    .interval = interval(),
                                    .late = late,
                                    .patience = context_.connect_timeout_of(owner_.node())};
    if (owner_.is_listener_only()) {
        s.patience = std::min(s.patience, between_pings());
        s.limit = between_pings() - s.interval;
    } else if (has_calls_behind_check()) {
        s.limit = s.patience;
    } else if (block_) {
        s.limit = context_.settings().command_timeout;
    } else if (s.at_stake == stake::given_up) {
        s.limit = context_.settings().command_timeout + s.patience;
    }
    return s;
}

// The looks notice the reply to an idle connection's PING up to two intervals late. Exclusive ones send none.
bool liveness_check::is_unchecked(io::time_point now) const noexcept {
    if (handshake_.is_unidentified()) return true;
    const config& c = context_.settings();
    const auto unheard = now - life_.checked_at();
    const int pings = owner_.exclusive() ? 1 : 3;
    return c.ping_interval > 0ms && unheard > pings * c.ping_interval &&
           unheard > (owner_.exclusive() ? time_span{} : c.ping_interval) + 3 * c.suspect_after;
}

void liveness_check::set_timer(io::time_point now) noexcept {
    if (owner_.has_listener()) ping_at_ = std::min(ping_at_, now + between_pings());
    if (const auto next = std::min(look_at_, ping_at_); next != never) {
        context_.timers().add(timer_, next);
    } else {
        timer_queue::remove(timer_);
    }
}

// --- what is in flight ---

void liveness_check::on_ready() {
    life_.checked(owner_.ready_at());
    round_trip_ = handshake_.round_trip();
    if (asks_first_) ask_first();
}

void liveness_check::reset() noexcept {
    life_.reset();
    block_.reset();
    look_at_ = ping_at_ = never;
}

void liveness_check::ask_first() {
    asks_first_ = !owner_.ready();
    if (asks_first_) return;
    handshake_.review_identity();
    out_.reserve(1);
    out_.add_own(handshake_.is_unidentified() ? slots_bytes : ping_bytes, protocol::entry_kind::sign);
    queue_.park(parked_by::question);
    owner_.mark();
    asked_at_ = io::clock::now();
}

void liveness_check::answered_first() noexcept {
    const auto now = io::clock::now();
    life_.checked(now);
    round_trip_ = now - asked_at_;
}

void liveness_check::begin_watch() noexcept {
    assert(owner_.ready());  // until then, the connector has the timer
    const auto now = io::clock::now();
    life_.begin_watch(now);
    look_at_ = now + interval();
    if (!owner_.has_listener()) ping_at_ = never;
    set_timer(now);
}

void liveness_check::begin_block(const block& command, io::time_point now) noexcept {
    block_ = command;
    life_.begin_watch(now, command.position);
    const auto slice = context_.settings().blocking_check_interval;
    // Whatever the user has chosen for one call, others need a connection that they share.
    const bool is_watched = slice != 0ms || (command.until && !owner_.has_one_user());
    look_at_ = !is_watched ? never : command.until ? *command.until + interval() : now + slice;
    ping_at_ = command.wake_at.value_or(never);
    set_timer(now);
}

// The timer stays, since the next command nearly always sets it again. Otherwise it finds nothing to do.
void liveness_check::end_block() noexcept {
    block_.reset();
    life_.end_watch();
    look_at_ = ping_at_ = never;
    if (mux_.empty()) return;
    const auto now = io::clock::now();
    look_at_ = now + interval();
    set_timer(now);
}

void liveness_check::timed_out(io::time_point counts_from) noexcept {
    life_.timed_out(counts_from);
    if (life_.holds_back()) queue_.park(parked_by::silence);
}

// --- the timer ---

void liveness_check::on_due(io::time_point now) {
    assert(owner_.ready());
    const auto self = owner_.shared_from_this();  // a listener may release the connection
    const auto generation = owner_.generation();
    if (now >= look_at_) look(now);
    if (generation == owner_.generation() && now >= ping_at_) ping(now);
    if (generation == owner_.generation()) set_timer(now);
}

// A listener sends PINGs also while data arrives: that data may have been sent long ago, and only the answer to a PING
// proves that the peer was there after it was sent.
void liveness_check::ping(io::time_point now) {
    const bool is_late = now - std::exchange(ping_at_, never) > between_pings() / 2;
    if (block_) {
        out_.reserve(1);
        out_.add_own(ping_bytes, protocol::entry_kind::wake);
        owner_.mark();
        return;
    }
    if (!owner_.has_listener()) {
        owner_.ask_if_unchecked(now);
        if (mux_.empty()) owner_.tell(ping_bytes);
        return;
    }
    // After a pause, messages are read first. A write would discard those that a peer has sent before it left.
    has_delayed_ping_ = is_late && !has_delayed_ping_;
    ping_at_ = now + (has_delayed_ping_ ? between_pings() / 2 : between_pings());
    if (has_delayed_ping_ || owner_.paused() || suspected()) return;
    if (!handshake_.is_unidentified()) {
        pushes_.listener().on_ping_due();
    } else if (mux_.empty()) {
        ask_first();
    }
}

void liveness_check::look(io::time_point now) {
    if (block_ && !block_->until) {  // its reply is never overdue
        look_at_ = now + context_.settings().blocking_check_interval;
        context_.node_listener().may_be_replaced(owner_);
        return;
    }
    const auto generation = owner_.generation();
    const auto planned = look_at_;
    if (!mux_.empty() && life_.seems_silent(mux_.front())) owner_.look();
    if (generation != owner_.generation() || planned != look_at_) return;  // what has arrived has ended the watch
    look_at_ = now + interval();
    owner_.measure_latency();
    const auto found = life_.look(now, mux_.front(), !owner_.paused() && !mux_.empty());
    if (found == protocol::liveness::finding::recovered) recovered();
    if (generation != owner_.generation()) return;
    owner_.report_plain_write();
    if (generation != owner_.generation()) return;
    if (mux_.empty()) return rest(now);
    if (found == protocol::liveness::finding::silent) return silent(now, now - planned);
    if (owner_.exclusive()) return;
    look_at_queue(now);
    if (!owner_.has_listener() && handshake_.may_get_more()) queue_.park(parked_by::greeting);
}

void liveness_check::look_at_queue(io::time_point now) {
    const auto& last = mux_.at_front(mux_.size() - 1);
    const bool has_own_time = last.owner != nullptr && last.kind() != protocol::entry_kind::plain_part &&
                              !owner_.has_unusually_little_time(*last.owner);
    const auto allowed =
        has_own_time ? context_.time_allowed(*last.owner) : io::clock::duration{context_.settings().command_timeout};
    if (forecast_.is_too_long(mux_.front(), mux_.next(), allowed, now))
        context_.node_listener().falls_behind(owner_, allowed);
}

// The exclusive_pool closes its idle connections itself.
void liveness_check::rest(io::time_point now) {
    life_.end_watch();  // the next command begins a new one
    look_at_ = never;
    if (owner_.exclusive()) return;
    const auto idle_time = context_.settings().ping_interval;
    if (queue_.awaits_replies()) {
        owner_.after_replies();  // the last commands were withdrawn, so no reply has led to this
    } else if (owner_.unused() && (handshake_.incomplete() || !context_.node_listener().needed(owner_))) {
        owner_.close();  // a new connection may get more; or the node has left, and the last reply has arrived
    } else if (!context_.is_synchronous() && !owner_.has_listener() && idle_time > 0ms) {
        ping_at_ = now + idle_time;
    }
}

// --- silence ---

// They have not been sent, but may not get another connection.
bool liveness_check::has_calls_behind_check() const noexcept {
    const bool is_parked = queue_.is_parked(parked_by::question) || queue_.is_parked(parked_by::lone_question);
    return is_parked && mux_.requests() == 0 && queue_.backlog() != 0 && !life_.holds_back();
}

// A read that has a connection to itself leaves only one node: it may be the read that takes so long.
bool liveness_check::may_leave(const request& read) const noexcept {
    return context_.request_listener().may_go_elsewhere(read) &&
           (!owner_.exclusive() || read.route.attempt.sends() == 1);
}

auto liveness_check::at_stake() const noexcept -> stake {
    if (owner_.has_listener() && pushes_.listener().has_users()) return stake::users;
    // A session cannot go on without its connection.
    if (owner_.held() && owner_.has_one_user() && (owner_.backlog() != 0 || !owner_.reading())) return stake::users;
    if (owner_.replicas_asked_by() != nullptr && owner_.replicas_asked_by()->has_writes()) return stake::users;
    for (std::size_t i = 0; i != mux_.size(); ++i) {
        const auto& entry = mux_.at_front(i);
        if (entry.owner == nullptr || entry.kind() == protocol::entry_kind::question) continue;
        // Plain requests are tracked when the connection is suspected.
        if (!owner_.reading() || !(is_plain(entry.kind()) || may_leave(*entry.owner))) return stake::users;
    }
    const auto needs_it = [this](const request& r) {
        return r.is_from_user() && !context_.request_listener().may_be_retried(r);
    };
    if (queue_.any_of(needs_it)) return stake::users;
    if (owner_.reading()) return stake::nothing;
    if (has_calls_behind_check()) return stake::users;
    if (mux_.requests() != 0) return stake::given_up;
    // A probe is repeated if its connection ends.
    return mux_.at_front(0).owner != nullptr && !owner_.exclusive() ? stake::query : stake::nothing;
}

// A slow command or WAIT on an exclusive connection says nothing about its node, unless the question is not answered
// either.
void liveness_check::silent(io::time_point now, io::clock::duration late) {
    using verdict = protocol::liveness::verdict;
    if (owner_.reading() && suspected()) owner_.track_plain();
    const auto found = situation(late);
    const verdict next = life_.judge(now, found);
    if (next == verdict::look_again) return;
    if (next == verdict::close) return close();
    node_events& node = context_.node_listener();
    const auto generation = owner_.generation();
    const auto is_still_silent = [&] { return generation == owner_.generation() && suspected(); };
    if (life_.holds_back()) queue_.park(parked_by::silence);
    if (next == verdict::suspect && !owner_.has_one_user()) node.suspected(owner_);
    if (!is_still_silent()) return;
    if (next == verdict::wait && found.at_stake == stake::users && last_answer() == answer::none)
        node.may_be_replaced(owner_);
    // Shared connections are often silent for a moment, and then those of all clients are.
    const bool may_ask = next == verdict::wait || owner_.has_one_user() || owner_.is_listener_only();
    if (is_still_silent() && may_ask && found.at_stake >= stake::given_up && life_.wants_answer(now))
        node.ask_about(owner_, now);
    if (is_still_silent() && owner_.has_listener() && life_.silent_for(now) >= found.limit)
        pushes_.listener().on_silence();
}

void liveness_check::close() {
    if (last_answer() != answer::owes_nothing) {
        owner_.fail(base::brief_error(errc::connection_lost, "the node has stopped answering"));
        return;
    }
    context_.node_listener().found_dead(owner_);
    owner_.fail(base::brief_error(errc::connection_lost,
                                  "no data arrives on this connection any more, although the node works"));
}

void liveness_check::look_for_recovery() {
    if (life_.recovers() && !context_.closed()) recovered();
}

// Attempts to connect that have failed during the silence say nothing any more.
void liveness_check::recovered() {
    if (!owner_.paused()) context_.dialling_of(owner_.node()).came_back(io::clock::now());
    if (!owner_.has_one_user()) context_.report().tell(&observer::recovered, owner_.at());
    context_.node_listener().recovered(owner_);
    if (queue_.is_parked(parked_by::silence)) owner_.unpark(parked_by::silence);
}

}  // namespace valkeyxx::clients
