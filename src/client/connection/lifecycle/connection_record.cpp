#include "client/connection/lifecycle/connection_record.hpp"

#include <cassert>
#include <chrono>

#include "base/brief_error.hpp"
#include "client/connection/connection.hpp"

#include <valkeyxx/observer.hpp>

namespace valkeyxx::clients {
namespace {

constexpr std::chrono::seconds surely_of_use{1};  // a connection that has lasted this long was a success

}  // namespace

void connection_record::begin() noexcept {
    ready_at_ = io::clock::now();
    first_request_ = mux_.front();
    without_effect_ = out_.requests();
}

void connection_record::tell_ready() {
    const endpoint& at = owner_.at();
    auto& tally = context_.tally(owner_.node());
    const bool one_more = ++tally.open > tally.most;
    if (one_more) {
        tally.most = tally.open;
    } else {
        ++tally.reconnects;
    }
    const reporter& report = context_.report();
    const auto* const tls = context_.tls_of(owner_.node());
    if (tls != nullptr && !tls->verifies()) report.tell(&observer::unverified, at);
    report.tell(&observer::connected, at, owner_.protocol());
    if (!one_more) report.tell(&observer::reconnected, at);
}

void connection_record::tell_failure(const error& why, ended_by whom, connector& attempt, io::time_point now) {
    if (whom != ended_by::user) report_connect_result(why, attempt, now);
    if (why.which() == errc::authentication_failed && !attempt.was_left_to_others())
        context_.refused(owner_.node(), owner_.sends_readonly(), why, now);
    // The client closes exclusive connections in normal operation, such as when they are idle.
    if (why != errc::client_closed || !owner_.exclusive()) ++context_.counters().disconnects;
    if (context_.report().active()) {
        // After disconnect(), commands get errc::connection_lost, but the observer gets errc::client_closed.
        const bool on_request = whom == ended_by::user;
        context_.report().tell(&observer::disconnected, owner_.at(),
                               on_request ? base::brief_error(errc::client_closed, why.text().c_str()) : why);
    }
}

void connection_record::tell_end() noexcept {
    assert(out_.requests() >= told_requests_);
    auto& tally = context_.tally(owner_.node());
    tally.commands += untold_requests();
    told_requests_ = out_.requests();
    if (!owner_.ready()) return;
    --tally.open;
    const auto now = io::clock::now();
    if (!owner_.suspected() && (mux_.front() > first_request_ || now - ready_at_ >= surely_of_use))
        context_.dialling_of(owner_.node()).worked(now);
    if (owner_.is_common()) context_.node_listener().shared_ended(owner_);
    context_.report().tell(&observer::closed, owner_.at());
}

// Records what the end means for other connections to the node. A server that accepts a connection and closes it
// immediately counts like one that refuses connections.
void connection_record::report_connect_result(const error& why, connector& attempt, io::time_point now) {
    if (why == errc::client_closed) return;  // the client has closed it
    // Others may connect all the same: see node_tally::refused_readonly.
    if (owner_.sends_readonly() && why.which() == errc::authentication_failed) return;
    // If an exclusive connection ends alone, for example because its command timed out, this says nothing about the
    // others.
    if (owner_.exclusive() && owner_.ready() &&
        (why == errc::timed_out || context_.node_listener().answers(owner_.node())))
        return;
    auto& node = context_.dialling_of(owner_.node());
    auto& dice = context_.router().random();
    if (!owner_.ready()) attempt.avoid_address();
    if (!was_of_use(why, now)) {
        const bool has_others = !owner_.is_common() && context_.node_listener().answers(owner_.node());
        if (has_others && !node.failing()) node.worked(now);
        context_.connect_failures().note(now);
        node.failed({.began = attempt.began(),
                     .now = now,
                     .outage = context_.connect_failures().since(now),
                     .left_until = attempt.left_until()},
                    why, dice);
        return;
    }
    if (!owner_.exclusive() && !owner_.is_listener_only()) {  // one of those may have been closed alone
        if (owner_.backlog() == 0) {
            node.ended_idle();
        } else {
            node.broke(now, why, dice);
        }
    }
}

bool connection_record::was_of_use(const error& why, io::time_point now) const noexcept {
    return owner_.ready() && why != errc::protocol_error &&
           (mux_.front() > first_request_ || now - ready_at_ >= surely_of_use);
}

}  // namespace valkeyxx::clients
