#include "client/connection/lifecycle/liveness_check.hpp"

#include <cassert>
#include <chrono>
#include <string_view>

#include "client/connection/connection.hpp"

#include <valkeyxx/observer.hpp>

namespace valkeyxx::clients {
namespace {

using namespace std::chrono_literals;

constexpr std::string_view ping_bytes = "*1\r\n$4\r\nPING\r\n";

}  // namespace

void liveness_check::ask_first() {
    asks_first_ = !owner_.ready();
    if (asks_first_) return;
    out_.reserve(1);
    out_.add_own(ping_bytes, protocol::entry_kind::sign);
    queue_.park(parked_by::question);
    owner_.mark();
    life_.asked(io::clock::now());
}

void liveness_check::begin_watch() noexcept {
    assert(owner_.ready());          // until then, the connector has the timer
    if (owner_.exclusive()) return;  // a command that blocks is silent for long: see blocking_writer::check()
    life_.begin_watch();
    context_.timers().add(timer_, io::clock::now() + context_.settings().suspect_after);
}

void liveness_check::on_due(io::time_point now) {
    assert(owner_.ready() && !owner_.exclusive());
    owner_.measure_latency();
    if (life_.watched()) {
        look_for_life(now);
    } else {
        ask_for_life(now);
    }
}

bool liveness_check::finds_silence() noexcept {
    return life_.look(mux_.front(), true) == protocol::liveness::finding::silent;
}

void liveness_check::look_for_life(io::time_point now) {
    const auto found = life_.look(mux_.front(), !owner_.paused());
    if (found == protocol::liveness::finding::recovered) {
        context_.report().tell(&observer::recovered, owner_.at());
        context_.node_listener().recovered(owner_);
    }
    if (mux_.empty()) {
        life_.end_watch();  // the next command begins a new one
        if (queue_.awaits_replacement()) {
            owner_.replace();  // the last commands were withdrawn, so no reply has led to this
        } else {
            rest(now);
        }
        return;
    }
    context_.timers().add(timer_, now + context_.settings().suspect_after);
    look_at_queue(now);
    const bool is_silent = found == protocol::liveness::finding::silent;
    if (!is_silent && !owner_.has_listener() && handshake_.may_get_more()) queue_.park(parked_by::greeting);
    if (!is_silent && (owner_.paused() || !life_.trickles())) return;
    const bool replaceable = others_can_answer();
    if (is_silent) silent(now, replaceable);
    // The client asks replicas for their role on this connection, too. Such a question waits behind a long read.
    if (owner_.reading() && !replaceable) life_.reassure();
    if (!life_.gone(now, context_.connect_timeout_of(owner_.node()), replaceable, mux_.size() == 1)) return;
    owner_.fail(error{errc::connection_lost,
                      life_.blames_connection() ? "no data arrives on this connection any more, although the node works"
                                                : "the node has stopped answering"});
}

void liveness_check::look_at_queue(io::time_point now) {
    const auto& last = mux_.at_front(mux_.size() - 1);
    const bool has_options = last.owner != nullptr && !is_plain(last.kind());
    const auto allowed = has_options ? context_.time_allowed(*last.owner) : context_.settings().command_timeout;
    if (forecast_.is_too_long(mux_.front(), mux_.next(), allowed, now))
        context_.node_listener().falls_behind(owner_, allowed);
}

void liveness_check::rest(io::time_point now) {
    if (owner_.unused() && (handshake_.incomplete() || !context_.node_listener().needed(owner_))) {
        owner_.close();  // a new connection may get more; or the node has left, and the last reply has arrived
    } else if (!context_.has_waiters() && !owner_.has_listener()) {  // a listener sends its own PINGs
        const auto interval = context_.settings().ping_interval;
        if (interval > 0ms) context_.timers().add(timer_, now + interval);
    }
}

void liveness_check::ask_for_life(io::time_point now) {
    if (owner_.has_listener()) return;
    owner_.tell(ping_bytes);
    life_.asked(now);
}

// Whether all commands in flight are reads that other nodes can answer, too.
bool liveness_check::others_can_answer() const noexcept {
    if (!owner_.reading()) return false;
    for (std::size_t i = 0; i != mux_.size(); ++i) {
        const auto& entry = mux_.at_front(i);  // its owner is tracked: plain requests go to primaries
        const bool is_of_user = entry.owner != nullptr && entry.kind() != protocol::entry_kind::question;
        if (is_of_user && !context_.request_listener().may_go_elsewhere(*entry.owner)) return false;
    }
    return true;
}

// Silence alone does not close the connection, unless other nodes can answer everything on it. A command may take long,
// and the client waits for it until its deadline.
void liveness_check::silent(io::time_point now, bool replaceable) {
    if (life_.suspect(now)) {
        context_.node_listener().suspected(owner_);
        return;
    }
    // A listener sends PINGs.
    const bool has_commands = !owner_.is_listener_only() && (!owner_.has_listener() || owner_.backlog() != 0);
    if (!replaceable && has_commands) context_.node_listener().still_silent(owner_, now);
}

}  // namespace valkeyxx::clients
