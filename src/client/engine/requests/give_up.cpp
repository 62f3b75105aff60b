#include "client/engine/requests/give_up.hpp"

#include <algorithm>
#include <new>
#include <string>
#include <utility>

#include "base/brief_error.hpp"
#include "client/engine/engine.hpp"
#include "routing/reads/primary_rule.hpp"

namespace valkeyxx::clients {
namespace {

// Why an exclusive connection ends.
error command_was_cancelled() noexcept {
    return base::brief_error(errc::client_closed, "its command was cancelled");
}

// A command may have less time than a healthy node sometimes needs. That says nothing about the connection before other
// commands would time out, too.
io::time_point doubtful_from(const engine& e, const request& r) noexcept {
    const auto now = io::clock::now();
    const detail::call_options own = r.own();
    return own.has_limit() ? std::max(now, r.deadline() - own.within() + e.settings().command_timeout) : now;
}

// The request was started before the fork. The parent has its own copy, which continues, so the command may run.
//
// Another thread may have been changing the queue that the request is in, so only the request's own hook is reset. The
// requests that were sent in its place are in such queues, too, and are not destroyed.
void expire_inherited(engine& e, request& r) noexcept {
    using queue = admission::queue;  // all queues of requests use the same hook
    queue::node_algorithms::init(queue::value_traits::to_node_ptr(r));
    r.order.entry = nullptr;
    r.at_end.remove(on_end::tell_order);
    if (r.route.substitute) e.turns().keep_for_parent(std::move(r.route.substitute));
    r.move_to(request::place::nowhere);
    try {
        e.refuse_as_is(r, e.end_reason().with(r.name(), {}, 0, executed::unknown));
    } catch (const std::bad_alloc&) {
        e.refuse_as_is(r, error{{.code = errc::after_fork, .executed = executed::unknown}});
    }
}

// The error of a request that has left its place, and whose deadline has passed.
error timeout_of(engine& e, const request& r, routing::overdue_request state, routing::node_id awaited) {
    const routing::router& router = e.router();
    const routing::attempt& tried = r.route.attempt;
    if (!state.may_have_run && router.ready() && tried.has_slot() && router.primary(tried.slot()) == routing::no_node)
        return routing::slot_not_served(tried.slot());
    // Sentinels may report that the primary is down which the topology names. The problem of the updater consists of
    // the errors of the client's own queries, so it is not added to those.
    const bool is_single = e.layout() == detail::layout::one_server;
    const bool no_primary = !router.ready() || ((e.uses_sentinel() || is_single) && !state.may_have_run);
    const std::string problem = no_primary && r.is_from_user() ? e.updater().problem() : std::string{};
    if (!problem.empty() && e.layout() == detail::layout::cluster) return {errc::no_topology, problem};
    if (const auto& missing = e.topology().why_missing(); missing && !problem.empty() && !router.ready())
        return *missing;  // No sentinel was reached.
    state.topology_problem = problem;
    state.time = time_account_of(e, r, state.stage);
    // The probes of a node have found a more recent error than a request that has waited for that node.
    state.last_error = awaited != routing::no_node ? router.status(awaited).why() : nullptr;
    if (r.route.last_error && (state.last_error == nullptr || tried.was_shut_out()))
        state.last_error = &*r.route.last_error;
    if (r.is_wrapped() && tried.has_slot() &&
        (tried.was_split() || e.order().was_open(tried.slot(), e.time_of_call(r))))
        state.open_slot = tried.slot();
    const connection* const shared =
        is_single && router.ready() ? e.nodes().shared_connection(router.primary(0)) : nullptr;
    const bool waits_at_replica =
        shared != nullptr && shared->role().is_replica() && routing::leaves_no_trace(r.facts());
    error why = routing::timeout_error(state);
    // It has waited behind other commands, or for the search.
    if (!waits_at_replica || e.settings().reads != read_from::primary ||
        why.text().contains(routing::way_to_read_at_replica))
        return why;
    return {why.which(), why.text() + "; " + std::string{routing::way_to_read_at_replica}};
}

void end_given_up(engine& e, request& r, giving_up why, const routing::overdue_request& state,
                  routing::node_id awaited) {
    if (why == giving_up::expired) e.gate().expired(r);
    e.fail(r, why == giving_up::cancelled ? error{errc::cancelled, "cancelled"} : timeout_of(e, r, state, awaited),
           state.may_have_run ? executed::unknown : executed::no);
}

void give_up_queued(engine& e, request& r, giving_up why) {
    connection& on = *r.wire.on;
    const routing::overdue_request state{.stage = routing::last_stage::queued,
                                         .is_behind_silence = on.ready() && on.suspected(),
                                         .is_too_late = r.wire.blocking && on.ready()};
    static_cast<void>(detach(r));
    if (why == giving_up::expired && r.is_from_user()) {
        // A ready connection has kept the request for the sake of another reply, such as that to MULTI. If the
        // connection is not ready, the node may have another address now.
        const auto doubtful = doubtful_from(e, r);
        on.timed_out(doubtful);
        if (doubtful <= io::clock::now()) e.updater().want(io::clock::now());
    }
    end_given_up(e, r, why, state, routing::no_node);
}

// @param may_have_run  is also valid if this throws
void give_up_written(engine& e, request& r, giving_up why, bool& may_have_run) {
    connection& on = *r.wire.on;
    const bool cancels_pop = why == giving_up::cancelled && features::is_blocking_pop(r.facts());
    if (cancels_pop && on.ending().begin(command_was_cancelled())) {
        r.waited.is_cancelled = true;
        return;
    }
    const bool is_sent = on.has_sent(r);
    routing::overdue_request state{.stage = is_sent ? routing::last_stage::at_server : routing::last_stage::sending,
                                   .is_behind_silence = on.delays_write()};
    if (is_sent && why == giving_up::expired && r.is_from_user() && !on.exclusive() && on.follows_given_up(r) &&
        !on.has_unusually_little_time(r)) {
        may_have_run = true;
        e.gate().timed_out(on, r);
    }
    // The rest of a pop that was partly sent is dropped with its connection.
    state.may_have_run = may_have_run = detach(r) && (is_sent || !cancels_pop);
    if (may_have_run) {
        e.order().given_up(r);
        if (r.is_confirmed()) hooks::in_doubt(e, r, &on);
    }
    const bool stays_open = may_have_run && e.fences().given_up(r, why);
    if (!stays_open) leave_connection(e, on, r, why);
    end_given_up(e, r, why, state, routing::no_node);
}

}  // namespace

// If the request was sent, its reply may still arrive. An exclusive connection is closed, so that the server does not
// take an element from a list (BLPOP) that is then lost. On a shared connection, the reply is discarded.
void leave_connection(engine& e, connection& on, const request& r, giving_up why) {
    // The other requests of its call go on there, and the connection is closed when the lease ends.
    if (r.leases() != nullptr && r.has_caller() && !r.terms().stands_alone && on.has_one_user()) {
        if (why == giving_up::expired) e.updater().want(io::clock::now());
        return;
    }
    if (why == giving_up::cancelled) {
        // The caller wanted this, so it says nothing about the node.
        if (on.has_one_user()) on.fail(command_was_cancelled());
        return;
    }
    const auto doubtful = doubtful_from(e, r);
    if (on.has_one_user()) {
        on.fail(base::brief_error(errc::timed_out, "a command had no reply within its deadline"));
    } else if (r.is_from_user()) {
        on.timed_out(doubtful);
    }
    // A silent node may have been replaced. (A command of the client's own is followed by another one anyway.)
    const auto now = io::clock::now();
    if (r.is_from_user() && doubtful <= now) e.updater().want(now);
}

std::optional<routing::time_account> time_account_of(const engine& e, const request& r,
                                                     routing::last_stage stage) noexcept {
    if (r.facts().how == handling::blocks || !r.is_from_user()) return std::nullopt;
    const io::time_point now = io::clock::now();
    const io::time_point called = e.time_of_call(r);
    io::time_point written = now;
    if (stage >= routing::last_stage::sending) {
        const bool has_waited = r.waited.reason != wait_reason::none;
        written = has_waited ? r.deadline() - std::chrono::milliseconds{r.waited.left_ms} : called;
    }
    return routing::time_account{r.waited.reason, written - called, now - written};
}

void end_unsent(engine& e, request& r, giving_up why, routing::node_id awaited, routing::last_stage stage) {
    if (awaited != routing::no_node) {
        if (r.route.attempt.at() == routing::no_node) r.route.attempt.waits_for(awaited);
        // The request has waited behind commands that a silent node does not answer. That node may have been replaced.
        if (why == giving_up::expired && e.nodes().unreachable(awaited)) e.updater().want(io::clock::now());
    }
    end_given_up(e, r, why, {.stage = stage}, awaited);
}

void end_unrefreshed(engine& e, request& r, giving_up why) {
    if (why == giving_up::cancelled) return end_unsent(e, r, why);
    e.fail(r, e.topology().too_old(), executed::no);
}

bool detach(request& r) noexcept {
    if (r.where() == request::place::held) r.holder().remove(r);
    const bool has_connection = r.where() == request::place::queued || r.where() == request::place::in_flight;
    const bool may_run = has_connection && r.wire.on->abandon(r);
    r.move_to(request::place::nowhere);
    return may_run;
}

void give_up_request(engine& e, request& r, giving_up why) noexcept {
    if (e.inherited()) {
        expire_inherited(e, r);
        return;
    }
    if (r.where() == request::place::plain) r.wire.on->track_plain(r);
    bool may_have_run = false;
    try {
        switch (r.where()) {
            case request::place::substituted:
                return r.route.substitute->give_up(why);
            case request::place::held:
                return r.holder().give_up(e, r, why);
            case request::place::queued:
                return give_up_queued(e, r, why);
            case request::place::in_flight:
                return give_up_written(e, r, why, may_have_run);
            case request::place::nowhere:
            case request::place::plain:
                return end_unsent(e, r, why);
        }
    } catch (const std::bad_alloc&) {
        may_have_run = detach(r) || may_have_run;
        const auto code = why == giving_up::cancelled ? errc::cancelled : errc::timed_out;
        e.fail(r, error{{.code = code}}, may_have_run ? executed::unknown : executed::no);
    }
}

error give_up_share(engine& e, const request& r, giving_up why) noexcept {
    using routing::last_stage;
    const bool is_sent = r.where() == request::place::in_flight;
    const executed ran = is_sent ? executed::unknown : executed::no;
    if (is_sent && !r.wire.on->has_one_user()) static_cast<void>(e.fences().given_up(r, why));
    if (why == giving_up::cancelled) return e.failure_of(r, base::brief_error(errc::cancelled, "cancelled"), ran);
    try {
        if (r.is_held(send_progress::answered)) return e.failure_of(r, hooks::not_confirmed_in_time(e, r), ran);
        const bool is_queued = r.where() == request::place::queued;
        const last_stage stage = is_sent     ? last_stage::at_server
                                 : is_queued ? last_stage::queued
                                             : last_stage::in_client;
        const routing::node_id awaited = r.is_held_by(e.order().retries()) ? r.order.waits_for : routing::no_node;
        return e.failure_of(r, timeout_of(e, r, {.stage = stage, .may_have_run = is_sent}, awaited), ran);
    } catch (const std::bad_alloc&) {
        return e.failure_of(r, error{{.code = errc::timed_out}}, ran);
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
        case request::place::substituted:
            return reads || r.route.substitute->unnoticed();
        case request::place::queued:
        case request::place::held:
            return !r.is_held(send_progress::answered) && (reads || (!r.may_have_run_before() && !r.waited.has_run));
    }
    return false;
}

void request::on_due(io::time_point /*now*/) noexcept {
    engine_->expire(*this);
}

}  // namespace valkeyxx::clients
