// Checks whether the node still answers. sessions::liveness decides; this code performs the decisions.
#include <new>
#include <string_view>

#include "client/connection/connection.hpp"
#include "io/stream.hpp"

#include <valkeyxx/observer.hpp>

namespace valkeyxx::clients {
namespace {

using namespace std::chrono_literals;

constexpr std::string_view ping_bytes = "*1\r\n$4\r\nPING\r\n";

}  // namespace

void connection::doubt(doubt_by whom, io::time_point from) noexcept {
    if (state_ == state::ready) life_.doubt(whom, from);
}

void connection::ask_first() {
    asks_first_ = state_ != state::ready;
    if (asks_first_) return;
    mux_.reserve(1);
    out_.append(ping_bytes);
    parked_ |= by_question;
    add_own(ping_bytes.size(), sessions::entry_kind::sign);
    mark();
    life_.asked(io::clock::now());
}

void connection::look_for_end() {
    if (!in_.empty() || text_) return;  // a reply is being handled, which must stay where it is
    if (state_ != state::ready || !mux_.empty() || read_directly_ || paused_ || !stream_->has_ended()) return;
    const auto self = shared_from_this();
    const auto generation = generation_;
    look();  // there may be messages before the end
    if (generation == generation_ && listener_ == nullptr) ended(std::make_error_code(std::errc::connection_reset));
}

void connection::begin_watch() {
    if (exclusive_) return;  // a command that blocks is silent for long: see check_blocking()
    life_.begin_watch();
    context_.timers().add(*this, io::clock::now() + context_.settings().suspect_after);
}

void connection::look_for_life(io::time_point now) {
    const auto found = life_.look(mux_.front(), !paused_);
    if (found == sessions::liveness::finding::recovered) {
        context_.report().tell(&observer::recovered, at_);
        context_.node_listener().recovered(*this);
    }
    if (mux_.empty()) {
        life_.end_watch();  // the next command begins a new one
        if ((parked_ & to_be_replaced) != 0) {
            replace();  // the last commands were withdrawn, so no reply has led to this
        } else {
            rest(now);
        }
        return;
    }
    context_.timers().add(*this, now + context_.settings().suspect_after);
    const bool is_silent = found == sessions::liveness::finding::silent;
    if (!is_silent && listener_ == nullptr && may_get_more()) parked_ |= by_greeting;
    if (!is_silent && (paused_ || !life_.trickles())) return;
    const bool replaceable = others_can_answer();
    if (is_silent) silent(now, replaceable);
    // The client asks replicas for their role on this connection, too. Such a question waits behind a long read.
    if (reading_only_ && !replaceable) life_.reassure();
    if (!life_.gone(now, context_.connect_timeout_of(node_), replaceable, mux_.size() == 1)) return;
    fail(error{errc::connection_lost, life_.blames_connection()
                                          ? "no data arrives on this connection any more, although the node works"
                                          : "the node has stopped answering"});
}

void connection::rest(io::time_point now) {
    if (unused() && (incomplete_ || !context_.node_listener().needed(*this))) {
        close();  // a new connection may get more; or the node has left, and the last reply has arrived
    } else if (!context_.has_waiters() && listener_ == nullptr) {  // a listener sends its own PINGs
        const auto interval = context_.settings().ping_interval;
        if (interval > 0ms) context_.timers().add(*this, now + interval);
    }
}

void connection::ask_for_life(io::time_point now) {
    if (listener_ != nullptr) return;
    tell(ping_bytes);
    life_.asked(now);
}

// Whether all commands in flight are reads that other nodes can answer, too.
bool connection::others_can_answer() const noexcept {
    if (!reading_only_) return false;
    for (std::size_t i = 0; i != mux_.size(); ++i) {
        const auto& entry = mux_.at_front(i);  // its owner is tracked: plain requests go to primaries
        const bool is_of_user = entry.owner != nullptr && entry.kind() != sessions::entry_kind::question;
        if (is_of_user && !context_.request_listener().may_go_elsewhere(*entry.owner)) return false;
    }
    return true;
}

// Silence alone does not close the connection, unless other nodes can answer everything on it. A command may take long,
// and the client waits for it until its deadline.
void connection::silent(io::time_point now, bool replaceable) {
    if (life_.suspect(now)) {
        context_.node_listener().suspected(*this);
    } else if (!replaceable && !listener_only_ && (listener_ == nullptr || backlog() != 0)) {  // a listener sends PINGs
        context_.node_listener().still_silent(*this, now);
    }
}

void connection::on_due(io::time_point now) noexcept try {
    if (state_ == state::ready && exclusive_) {
        check_blocking(now);
    } else if (state_ == state::ready && life_.watched()) {
        look_for_life(now);
    } else if (state_ == state::ready) {
        ask_for_life(now);
    } else if (state_ == state::turned_away) {
        if (const auto& known = context_.tally(node_).refusal_of(sends_readonly())) {
            fail(error{known->why});
        } else {  // another connection has succeeded meanwhile
            state_ = state::idle;
            dial(true);
        }
    } else {
        dial_due(now);
    }
} catch (const std::bad_alloc&) {
    no_memory();
}

}  // namespace valkeyxx::clients
