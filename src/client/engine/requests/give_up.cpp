#include "client/engine/requests/give_up.hpp"

#include <algorithm>
#include <new>
#include <string>
#include <utility>

#include "base/brief_error.hpp"
#include "client/engine/engine.hpp"
#include "client/engine/order/lost_scripts.hpp"
#include "client/engine/requests/timeout_error.hpp"

namespace valkeyxx::clients {
namespace {

// A command may have less time than a healthy node sometimes needs. That says nothing about the connection before other
// commands would time out, too.
io::time_point doubtful_from(const engine& e, const request& r) noexcept {
    const auto now = io::clock::now();
    const detail::call_options own = r.own();
    return own.has_limit() ? std::max(now, r.deadline() - own.within() + e.settings().command_timeout) : now;
}

// If the request was sent, its reply may still arrive. An exclusive connection is closed, so that the server does not
// take an element from a list (BLPOP) that is then lost. On a shared connection, the reply is discarded.
void forsake(engine& e, connection& on, const request& r, giving_up why) {
    // The other requests of its call go on there, and the connection is closed when the lease ends.
    if (r.leases() != nullptr && r.has_caller() && !r.terms().stands_alone && on.has_one_user()) {
        if (why == giving_up::expired) e.updater().want(io::clock::now());
        return;
    }
    if (why == giving_up::cancelled) {
        // The caller wanted this, so it says nothing about the node.
        if (on.has_one_user()) on.fail(base::brief_error(errc::client_closed, "its command was cancelled"));
        return;
    }
    const auto doubtful = doubtful_from(e, r);
    if (on.has_one_user()) {
        on.fail(base::brief_error(errc::timed_out, "a command had no reply within its deadline"));
    } else if (r.room.counted) {
        on.timed_out(doubtful);
    }
    // A silent node may have been replaced. (A command of the client's own is followed by another one anyway.)
    const auto now = io::clock::now();
    if (r.room.counted && doubtful <= now) e.updater().want(now);
}

// The request was started before the fork. The parent has its own copy, which continues, so the command may run.
//
// Another thread may have been changing the queue that the request is in, so only the request's own hook is reset. The
// requests that were sent in its place are in such queues, too, and are not destroyed.
void expire_inherited(engine& e, request& r) noexcept {
    using queue = admission::queue;  // all queues of requests use the same hook
    queue::node_algorithms::init(queue::value_traits::to_node_ptr(r));
    if (r.route.substitute) e.turns().keep_for_parent(std::move(r.route.substitute));
    r.move_to(request::place::nowhere);
    try {
        e.refuse_as_is(r, e.end_reason().with(r.name(), {}, 0, executed::unknown));
    } catch (const std::bad_alloc&) {
        e.refuse_as_is(r, error{{.code = errc::after_fork, .executed = executed::unknown}});
    }
}

// The deadline of a read has passed that waits for another one. It takes over what is known about the cause, and says
// as much about the connection as if it had been sent. Returns its node.
routing::node_id joined_read_is_late(engine& e, request& r) {
    if (const request* const first = e.cached().joined().awaited_by(r)) {
        r.route.last_error = first->route.last_error;
        connection* const on = first->in_flight_on();
        if (on != nullptr && !on->exclusive()) forsake(e, *on, r, giving_up::expired);
    }
    return e.router().primary(r.facts().slot);
}

// For a request that waits until the layout is decided.
error no_answer_of_seed(engine& e, giving_up why) {
    if (why == giving_up::cancelled) return {errc::cancelled, "cancelled"};
    const std::string problem = e.updater().problem();
    return {errc::timed_out, "not sent, since " + e.settings().seeds.front().text() +
                                 " has not said within the deadline whether it is a node of a cluster" +
                                 (problem.empty() ? "" : "; the last error was: " + problem)};
}

// @param may_have_run  whether the server may have run the request; also valid if this throws
void end_early(engine& e, request& r, giving_up why, bool& may_have_run) {
    if (r.where() == request::place::scattered) {
        r.route.substitute->give_up(why);
        return;
    }
    if (r.where() == request::place::confirming) return e.commits().give_up(r, why);
    if (r.where() == request::place::awaiting_turn) r.waited.reason = wait_reason::earlier;
    const bool cancelled = why == giving_up::cancelled;
    const auto no_room = [cancelled](const std::string& crowd) {
        const auto* const what = cancelled ? "cancelled while it waited for room: " : "no room within the deadline: ";
        return error{cancelled ? errc::cancelled : errc::timed_out, what + crowd};
    };
    if (r.where() == request::place::awaiting_admission) {
        const bool was_paused = r.waited.reason == wait_reason::earlier;
        const error cause = e.is_undecided() ? no_answer_of_seed(e, why)
                            : was_paused     ? no_room("the client waits for its first exactly-once transaction")
                                             : no_room(e.limits().load());
        error why_not = cause.with(r.name(), {}, 0, executed::no);
        e.limits().leave_client_queue(r);
        e.refuse_as_is(r, std::move(why_not));
        return;
    }
    if (r.where() == request::place::awaiting_shard) {
        const error why_not = no_room(e.limits().load_of(*r.wire.on));
        request_limits::leave_shard_queue(r);
        e.fail(r, why_not, executed::no);
        return;
    }
    if (!cancelled && r.where() == request::place::awaiting_topology) {
        const error why_not = e.topology().too_old();
        e.order().remove(r);
        e.fail(r, why_not, executed::no);
        return;
    }
    if (!cancelled && r.where() == request::place::awaiting_connection && e.exclusive().is_full_for(r)) {
        const error why_not{errc::timed_out, "no connection within the deadline: " + e.exclusive().limit_text()};
        e.exclusive().forget(r);
        e.fail(r, why_not, executed::no);
        return;
    }
    if (!cancelled && r.where() == request::place::awaiting_connection && apart_calls::holds(r)) {
        const error why_not{errc::timed_out, "not sent: an earlier write for its slot was given up, and may still run"};
        e.apart().forget(r);
        e.fail(r, why_not, executed::no);
        return;
    }
    const bool joined = r.where() == request::place::joined;
    const bool queued = r.where() == request::place::queued;
    const bool written = r.where() == request::place::in_flight;
    const bool delayed = written ? r.wire.on->delays_write() : queued && r.wire.on->ready() && r.wire.on->suspected();
    const bool too_late = queued && r.wire.blocking && r.wire.on->ready();  // see connection::ask_if_too_late()
    const bool sent = written && r.wire.on->has_sent(r);
    routing::node_id awaited = r.where() == request::place::waiting ? r.order.waits_for : routing::no_node;
    if (joined && !cancelled) awaited = joined_read_is_late(e, r);
    if (sent && !cancelled && r.room.counted && !r.wire.on->exclusive() && r.wire.on->follows_given_up(r) &&
        !r.wire.on->has_unusually_little_time(r)) {
        may_have_run = true;
        e.gate().timed_out(*r.wire.on, r);
    }
    may_have_run = detach(e, r);
    r.move_to(request::place::nowhere);
    if (may_have_run) may_have_passed_lost_script(e, r);
    if (may_have_run && !cancelled) e.order().timed_out(r);
    if (may_have_run && r.is_confirmed()) e.commits().in_doubt(r, r.wire.on);
    const bool stays_open = may_have_run && e.apart().given_up(r, why);
    if (written && !stays_open) forsake(e, *r.wire.on, r, why);
    if (queued && !cancelled && r.room.counted) {
        const auto doubtful = doubtful_from(e, r);
        // If there is a connection, the request has waited for another reply, such as that of MULTI.
        r.wire.on->timed_out(doubtful);
        // Else the node may be at another address now.
        if (doubtful <= io::clock::now()) e.updater().want(io::clock::now());
    }
    if (awaited != routing::no_node && r.route.attempt.at() == routing::no_node) r.route.attempt.waits_for(awaited);
    // It has waited behind commands that a silent node does not answer. That node may have been replaced.
    if (!cancelled && awaited != routing::no_node && e.nodes().unreachable(awaited)) e.updater().want(io::clock::now());
    if (cancelled) {
        e.fail(r, error{errc::cancelled, "cancelled"}, may_have_run ? executed::unknown : executed::no);
        return;
    }
    if (!may_have_run && e.router().ready() && r.route.attempt.has_slot() &&
        e.router().primary(r.route.attempt.slot()) == routing::no_node) {
        e.fail(r, slot_not_served(r.route.attempt.slot()), executed::no);
        return;
    }
    const executed ran = may_have_run ? executed::unknown : executed::no;
    // Sentinels may find the primary down that the topology names.
    const bool no_primary = !e.router().ready() || (e.of_service() && !may_have_run);
    // Not for the client's own commands: that problem consists of their errors.
    const std::string no_map = no_primary && r.room.counted ? e.updater().problem() : std::string{};
    if (!no_map.empty() && e.layout() == detail::layout::cluster) {
        e.fail(r, error{errc::no_topology, no_map}, ran);
        return;
    }
    if (const auto& missing = e.topology().why_missing(); missing && !no_map.empty() && !e.router().ready()) {
        e.fail(r, *missing, ran);  // no sentinel was reached
        return;
    }
    std::string text = delayed && !may_have_run   ? "the node did not answer earlier commands"
                       : too_late                 ? "not sent, since no reply could arrive"
                       : queued                   ? "no connection"
                       : written && !may_have_run ? "the connection accepted no more data"
                                                  : "no reply";
    if (joined) text += " to an identical cached read";
    text += " within the deadline";
    text += time_spent(e, r,
                       sent      ? last_stage::at_server
                       : written ? last_stage::sending
                                 : last_stage::in_client,
                       io::clock::now());
    // A request that has waited for its node has the reason from the probes, which is the more recent one.
    const error* last = awaited != routing::no_node ? e.router().status(awaited).why() : nullptr;
    if (r.route.last_error && (last == nullptr || r.route.attempt.was_shut_out())) last = &*r.route.last_error;
    if (last != nullptr) text += "; the last error was: " + last->text();
    if (!no_map.empty()) text += "; " + no_map;
    e.fail(r, error{errc::timed_out, std::move(text)}, ran);
}

}  // namespace

bool detach(engine& e, request& r) noexcept {
    switch (r.where()) {
        case request::place::queued:
        case request::place::in_flight:
            return r.wire.on->abandon(r);
        case request::place::awaiting_connection:
            apart_calls::holds(r) ? e.apart().forget(r) : e.exclusive().forget(r);
            return false;
        case request::place::waiting:
        case request::place::awaiting_topology:
            e.order().remove(r);
            return false;
        case request::place::awaiting_turn:
        case request::place::confirming:
            e.commits().forget(r);
            return false;
        case request::place::joined:
            e.cached().joined().leave(r);
            return false;
        case request::place::awaiting_admission:
            e.limits().leave_client_queue(r);
            return false;
        case request::place::awaiting_shard:
            request_limits::leave_shard_queue(r);
            return false;
        case request::place::plain:
        case request::place::scattered:
        case request::place::nowhere:
            return false;
    }
    return false;
}

void give_up_request(engine& e, request& r, giving_up why) noexcept {
    if (e.inherited()) {
        expire_inherited(e, r);
        return;
    }
    if (r.where() == request::place::plain) r.wire.on->track_plain(r);
    bool may_have_run = false;
    try {
        end_early(e, r, why, may_have_run);
    } catch (const std::bad_alloc&) {
        may_have_run = detach(e, r) || may_have_run;
        r.move_to(request::place::nowhere);
        const auto code = why == giving_up::cancelled ? errc::cancelled : errc::timed_out;
        e.fail(r, error{{.code = code}}, may_have_run ? executed::unknown : executed::no);
    }
}

bool is_unnoticed(const request& r) noexcept {
    const bool reads = r.facts().info->has(command_flags::readonly);
    switch (r.where()) {
        case request::place::plain:
        case request::place::in_flight:
            return reads && r.route.session == nullptr;  // the session would lose its connection
        case request::place::nowhere:
            return reads;  // it has ended
        case request::place::awaiting_admission:
        case request::place::awaiting_shard:
        case request::place::awaiting_topology:
        case request::place::joined:
            return true;
        case request::place::scattered:
            return reads || r.route.substitute->unnoticed();
        case request::place::queued:
        case request::place::awaiting_connection:
        case request::place::awaiting_turn:
        case request::place::waiting:
            return reads || (!r.route.attempt.may_have_run() && !r.waited.has_run);
        case request::place::confirming:
            return false;
    }
    return false;
}

void request::on_due(io::time_point /*now*/) noexcept {
    engine_->expire(*this);
}

}  // namespace valkeyxx::clients
