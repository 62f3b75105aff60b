#include "client/engine/requests/request_recovery.hpp"

#include <algorithm>
#include <cassert>
#include <chrono>
#include <new>
#include <optional>
#include <string>

#include "base/brief_error.hpp"
#include "client/connection/wrapped_command.hpp"
#include "client/engine/engine.hpp"
#include "client/engine/exclusive/call_leases.hpp"
#include "client/engine/nodes/all_connections.hpp"
#include "client/engine/order/request_traits.hpp"
#include "command_core/script_request.hpp"
#include "resp/server_error.hpp"
#include "routing/layout_rule.hpp"
#include "routing/nodes/unidentified_node.hpp"
#include "routing/reads/primary_rule.hpp"
#include "routing/replication/replication.hpp"
#include "routing/results/refused_command.hpp"
#include "routing/retry/needed_version.hpp"

#include <valkeyxx/slot.hpp>

namespace valkeyxx::clients {
namespace {

using namespace std::chrono_literals;

// For the requests on a connection that has ended. The client itself closes connections, too, while it is open.
error as_lost(const error& why) {
    return why == errc::client_closed ? error{errc::connection_lost, why.text()} : why;
}

// The first line of a script can explain an error, too.
error error_of_whole(const request& r, std::string_view text) {
    if (r.facts().how != handling::script) return routing::read_error_to(r.bytes(), text);
    return routing::read_error_to(as_eval_in_brief(r.bytes(), r.script().text()), text);
}

error with_way_to_read(const error& why) {
    return error{{.code = why.which(),
                  .text = why.text() + " (" + std::string{routing::way_to_read_at_replica} + ")",
                  .server_code = std::string{why.server_code()}}};
}

}  // namespace

request_recovery::request_recovery(engine& e)
    : engine_{e},
      other_connection_{e, routing::no_node, routing::on_own_connection(routing::query_of(routing::question::ping)),
                        [this](const result<reply_view>& answer) {
                            if (engine_.closed() || !routing::has_reply(routing::outcome_of(answer))) return;
                            leave_server(engine_, other_connection_.node(),
                                         error{errc::client_closed, "its address may lead to another server now"},
                                         [](const connection& c) { return c.is_common(); });
                        }} {}

void request_recovery::track(request& r, connection& on, std::uint64_t position) noexcept {
    r.trace.began = engine_.time_of_call(r);  // a part of a pipeline knows better
    if (!engine_.report().wants_starts()) r.trace.started = nullptr;
    const routing::read_reason read = r.route.read;
    r.before_tracking(on);
    assert(r.where() == request::place::plain || r.where() == request::place::nowhere);
    if (engine_.report().wants_commands()) r.at_end.add(on_end::tell_observer);
    r.room.counted = r.room.began_plain = true;
    if (engine_.plain().any() || !r.route.demands.empty() || !detail::is_plain(r.facts(), {})) {
        track_with_features(r, on, read);
    } else {
        r.route.attempt.reset({.route = key_route::slot, .slot = r.facts().slot, .repeatable = r.facts().repeatable});
        r.route.attempt.was_sent_to(on.node());
    }
    r.wire.on = &on;
    r.position = position;
    r.move_to(request::place::in_flight);
    if (!r.has_own_clock()) engine_.timers().add(r, r.deadline());
}

void request_recovery::track_with_features(request& r, const connection& on, routing::read_reason read) noexcept {
    const bool had_choice = read != routing::read_reason::none;
    r.route.read = had_choice ? routing::read_reason::replica : read;  // as before the choice
    r.route.attempt.reset(engine_.preparer().subject_of(r));
    r.route.read = read;
    if (had_choice) {
        r.route.attempt.start_at(on.node(), on.reading());
        r.at_end.add(on_end::tell_read);
    } else {
        r.route.attempt.was_sent_to(on.node());
    }
    const bool writes = !r.facts().info->has(command_flags::readonly);
    if (writes && engine_.settings().cache.enabled) hooks::write_tracked(engine_, r);
}

void request_recovery::withheld(request& r) noexcept {
    if (r.wire.on->role().is_replica()) return refused(r, routing::not_the_primary, true);
    r.move_to(request::place::nowhere);
    engine_.proceed(r, [&] { start_over(r, routing::not_the_primary); });  // It was promoted.
}

void request_recovery::refused(request& r, std::string_view text, bool is_withheld) noexcept try {
    r.move_to(request::place::nowhere);
    if (!is_withheld && routing::is_lost_by_proxy(text, r.wire.on->greeting().may_be_proxy()))
        return lost_by_proxy(r, text);
    if (r.is_question()) engine_.note_reply(r.facts().info->id, r.wire.on->node());
    if (r.has_sent_whole_script() && r.wire.on->whole_script_failed(r, text))
        engine_.order().doubt_scripts_on(*r.wire.on);
    if (r.is_wrapped()) {
        const auto next = r.wrapped()->refused(text);
        const bool is_retry = next == wrapped_command::next_step::retry;
        if (is_retry && ordered_by(engine_, r) != routing::no_slot) r.route.last_error = resp::read_server_error(text);
        if (is_retry || next == wrapped_command::next_step::start_over) return start_over(r, text);
        if (next == wrapped_command::next_step::not_run)
            return engine_.fail(r, resp::read_server_error(text), executed::no);
    }
    const std::optional<std::string> current = resp::in_current_words(text);
    if (current) text = *current;
    if (r.facts().how == handling::script) text = r.wire.on->explain_script_error(r, text);
    const bool by_its_parts = r.wire.transaction && r.wire.transaction->refusal;
    if (by_its_parts) {
        text = *r.wire.transaction->refusal;  // the error of EXEC is only a consequence of this one
        if (r.wire.transaction->multi_refused) {
            engine_.fail(r, resp::read_server_error(text), executed::unknown);
            return;
        }
    }
    connection& on = *r.wire.on;
    if (engine_.may_become_cluster() && routing::shows_cluster(r.facts(), text, on.protocol()) &&
        engine_.updater().met_cluster(on))
        return start_after_redirect(r);
    const routing::error_reply reply = describe_reply(r, text, is_withheld);
    const routing::node_id from = r.route.attempt.at();
    const auto before = engine_.router().tick();
    const routing::sequel then =
        routing::after_refusal(r.route.attempt, reply, engine_.router(), engine_.policy_for(r));

    if (engine_.layout() != detail::layout::one_server) review_server(on, then.said);
    if (then.said.kind != routing::rejection::none && r.is_from_user()) on.count_refusal();
    if (engine_.router().tick() != before) engine_.topology().followed_move();
    r.route.last_error =
        by_its_parts ? routing::discarded_for(r.bytes(), r.wire.transaction->refused, text) : error_of_whole(r, text);
    const bool is_read = is_withheld || routing::leaves_no_trace(r.facts());
    if (then.said.by_replica && is_read && engine_.settings().reads == read_from::primary)
        r.route.last_error = with_way_to_read(*r.route.last_error);
    if (from != routing::no_node) ++engine_.tally(from).errors;
    if (from != routing::no_node && r.is_from_user()) engine_.gate().rejected(r, from, then.said.kind, then.next);
    if (then.next.lost_script && on.forget_scripts_before(r)) engine_.order().doubt_scripts_on(on);
    if (!keeps_its_place(r, then)) return;
    report(r, then, from);
    engine_.dispatcher().perform(r, then.next);
} catch (const std::bad_alloc&) {
    engine_.order().may_have_run(r);
    engine_.no_memory(r, executed::unknown);  // the error may mean that the command ran in part
}

void request_recovery::turned_away(request& r, std::string_view text) noexcept try {
    const routing::node_id from = r.wire.on->node();
    const routing::sequel then = routing::after_refusal(r.route.attempt, describe_reply(r, text, false),
                                                        engine_.router(), engine_.policy_for(r));
    r.route.last_error = resp::read_server_error(text);
    ++engine_.tally(from).errors;
    engine_.gate().rejected(r, from, then.said.kind, then.next);
    if (!keeps_its_place(r, then)) return;
    if (then.next.act == routing::action::finish)
        return engine_.fail(r, routing::node_not_identified(*r.route.last_error), executed::no);
    report(r, then, from);
    engine_.dispatcher().perform(r, then.next);
} catch (const std::bad_alloc&) {
    engine_.no_memory(r, executed::no);
}

// It waits for the topology, like all others.
void request_recovery::start_after_redirect(request& r) {
    if (r.route.pinned != routing::no_node)
        return engine_.fail(r, base::brief_error(errc::connection_lost, routing::server_is_in_cluster), executed::no);
    if (engine_.order().returned(r, routing::comeback::redirected))
        engine_.dispatcher().perform(r, r.route.attempt.start(engine_.router(), engine_.policy()));
}

// The server behind the proxy may still run the command, after later ones. So it is not sent again.
void request_recovery::lost_by_proxy(request& r, std::string_view text) {
    const error why = resp::read_server_error(text);
    ++engine_.tally(r.wire.on->node()).errors;
    engine_.order().may_have_run(r);
    engine_.fail(r, why, executed::unknown);
}

routing::error_reply request_recovery::describe_reply(const request& r, std::string_view text, bool is_withheld) const {
    routing::error_reply reply{.command = r.facts(),
                               .text = text,
                               .request = r.bytes(),
                               .by = r.wire.on->node(),
                               .is_from_user = r.is_from_user(),
                               .is_withheld = is_withheld};
    if (engine_.layout() != detail::layout::one_server) return reply;
    reply.demoted = [this, &r](const routing::redirect& said) {
        return engine_.updater().refused(*r.wire.on, said, r);
    };
    return reply;
}

// False: the request has failed, since a later write has overtaken it.
bool request_recovery::keeps_its_place(request& r, const routing::sequel& then) {
    return then.next.act == routing::action::finish || engine_.order().returned(r, then.why);
}

void request_recovery::report(const request& r, const routing::sequel& then, routing::node_id from) {
    const routing::step& s = then.next;
    const bool same_node = s.lost_script || (s.node == from && !s.asking);
    // If the server does not send it on, a replica could not answer a read, which goes to the next node.
    if (s.act == routing::action::send && then.said.sends_on() && !same_node) {
        ++(s.asking ? engine_.counters().ask : engine_.counters().moved);
        engine_.report().redirected(r, s, from);
    } else if (s.act == routing::action::wait && s.node != routing::no_node) {
        ++engine_.counters().moved;
        engine_.report().redirected(r, s, from);
    } else if (s.act != routing::action::finish) {
        ++engine_.counters().retries;
        engine_.report().retried(r, *r.route.last_error);
    }
}

// The refusal may suggest that the address of the connection leads to another node by now.
void request_recovery::review_server(connection& on, const routing::redirect& said) {
    using routing::rejection;
    if (said.kind != rejection::read_only && said.kind != rejection::moved && said.kind != rejection::redirect) return;
    const auto now = io::clock::now();
    routing::router& router = engine_.router();
    if (!topology::has_expired(on.ready_at(), now) || on.reading()) return;
    if (!engine_.uses_sentinel()) {
        if (said.target && router.named(*said.target, on.node()) == on.node()) on.renew();
        return;
    }
    // Until then, the sentinels are expected to name another address.
    if (!router.status(on.node()).has_refused_for_long(now)) return;
    if (on.exclusive()) return on.renew();
    // The connection still serves reads, so it is only closed if another one can be made.
    if (other_connection_.under_way()) return;
    other_connection_.set_node(on.node());
    other_connection_.ask(now + engine_.settings().connect_timeout);
}

void request_recovery::start_over(request& r, std::string_view text) {
    const routing::sequel then{.next = r.route.attempt.start_over(engine_.router(), engine_.policy()),
                               .why = routing::comeback::refused};
    if (then.next.act != routing::action::send) r.route.last_error = resp::read_server_error(text);
    if (keeps_its_place(r, then)) engine_.dispatcher().perform(r, then.next);
}

bool request_recovery::has_overtaken(request& r, reply_view reply) noexcept {
    return engine_.order().has_run_early(r, reply);
}

bool request_recovery::loses_reply(request& r) noexcept {
    if (!r.is_from_user() || !routing::may_be_replicated(r.facts())) return false;
    const error why =
        base::brief_error(errc::connection_lost, "it has run at a server that another primary had already replaced");
    r.move_to(request::place::nowhere);
    const casualty one{.who = &r, .sent = true};
    lost({&one, 1}, {.why = why, .node = r.wire.on->node(), .since = {}, .by_server = true});
    return true;
}

// Of the requests in flight, those that can be sent to another primary.
std::vector<casualty> request_recovery::repeatable_on(connection& c) const {
    c.track_plain();
    std::vector<casualty> repeatable;
    for (request* const r : c.tracked_in_flight()) {
        // The first attempt must not be able to overwrite later writes.
        const bool is_harmless = c.is_superseded() || r->is_wrapped() || !routing::may_be_replicated(r->facts());
        if (is_harmless && may_go_elsewhere(*r)) repeatable.push_back({.who = r, .sent = true});
    }
    return repeatable;
}

// A read is not sent again if a later write for its key has lost its reply.
bool request_recovery::has_calls_to_drain(connection& c) const {
    const auto repeatable = repeatable_on(c);
    const auto writes = [](const casualty& one) { return may_write(*one.who); };
    return repeatable.size() != c.tracked_in_flight().size() || !std::ranges::is_partitioned(repeatable, writes);
}

void request_recovery::leave_former_primary(connection& c) {
    if (!c.ready() || !c.suspected() || !c.is_common() || engine_.uses_sentinel()) return;
    const routing::router& router = engine_.router();
    if (engine_.one_shard() && router.is_primary(c.node())) return;
    auto leaving = repeatable_on(c);
    std::erase_if(leaving, [&](const casualty& one) {
        const request& r = *one.who;
        if (engine_.one_shard()) return r.route.attempt.reads();
        return !r.is_for_other_node(router, c.node()) || router.primary(r.route.attempt.slot()) == routing::no_node;
    });
    if (leaving.empty()) return;
    const error why{errc::connection_lost, "the node does not answer, and another one has taken over"};
    for (casualty& one : leaving) {
        one.sent = c.abandon(*one.who);
        one.who->move_to(request::place::nowhere);
    }
    lost(leaving, {.why = why, .node = c.node(), .since = c.ready_at(), .by_server = true});
}

void request_recovery::blocked_in_vain(request& r, reply_view reply) noexcept {
    using sequel = features::blocking_call::sequel;
    const sequel next = r.wire.blocking ? r.wire.blocking->after_null(io::clock::now(), r.deadline()) : sequel::result;
    if (next == sequel::result) {
        engine_.replied(r, reply);
        return;
    }
    r.move_to(request::place::nowhere);
    if (next == sequel::timed_out) {
        engine_.fail(r, base::brief_error(errc::timed_out, "the server had nothing for it within the deadline"),
                     executed::no);
        return;
    }
    r.route.last_error.reset();
    // Requests that wait for a connection get this one first.
    if (r.wire.on->unused()) engine_.exclusive().idle(*r.wire.on);
    engine_.proceed(r, [&] {
        routing::step s = r.route.attempt.next_slice(engine_.router(), engine_.policy_for(r));
        if (next == sequel::next_poll && s.act == routing::action::send) {
            r.route.attempt.not_sent();
            s = {.act = routing::action::wait, .own_reason = true, .delay = features::blocking_call::between_polls};
        }
        engine_.dispatcher().perform(r, s);
    });
}

void request_recovery::unreadable(request& r, const error& why) noexcept {
    // Also if it only reads: the error is about what it has found before the earlier commands.
    engine_.order().may_have_run(r);
    engine_.fail(r, why, why == errc::protocol_error ? executed::unknown : executed::yes);
}

void request_recovery::unsent(request& r, const error& why) noexcept {
    const routing::loss loss{
        .no_way = why == errc::cannot_connect, .by_client = why == errc::client_closed, .bytes = r.wire_size()};
    const connection_end end{.why = why, .node = routing::no_node, .since = {}, .by_server = true};
    engine_.proceed(r, [&] { lost(r, loss, end); });
}

void request_recovery::caught_up(const connection& c) noexcept {
    engine_.fences().got_replies(c);
}

void request_recovery::closing(connection& c, const connection_end& how) noexcept {
    engine_.fences().closing(c, how);
}

void request_recovery::lost(std::span<const casualty> all, const connection_end& how) noexcept {
    try {
        engine_.order().lost(all);
    } catch (const std::bad_alloc&) {
        for (const casualty& c : all) {
            if (c.sent) engine_.order().may_have_run(*c.who);
            engine_.no_memory(*c.who, c.sent ? executed::unknown : executed::no);
        }
        return;
    }
    for (const casualty& c : all) {
        const request& r = *c.who;
        const routing::loss l{.sent = c.sent,
                              .overtaken = engine_.order().is_overtaken(r),
                              .cut_off = c.begun && how.by_server,
                              .served = how.served,
                              .no_way = how.why == errc::cannot_connect,
                              .by_client = !how.was_ready && how.why == errc::client_closed,
                              .bytes = r.sent_size(),
                              .behind = static_cast<std::size_t>(&c - all.data())};
        try {
            lost(*c.who, l, how);
        } catch (const std::bad_alloc&) {
            engine_.no_memory(*c.who, c.sent ? executed::unknown : executed::no);
        }
    }
}

void request_recovery::lost(request& r, const routing::loss& how, const connection_end& end) {
    if (r.waited.is_cancelled || engine_.closed()) {
        const error why = r.waited.is_cancelled
                              ? base::brief_error(errc::cancelled, "cancelled")
                              : error{errc::client_closed, "the client was closed before the reply arrived"};
        return engine_.fail(r, why, how.sent ? executed::unknown : executed::no);
    }
    if (r.order.detour == routing::detour::taken && !end.was_ready && !how.sent) return leave_detour(r);
    if (r.is_question() && how.sent && end.by_server && end.node != routing::no_node)
        engine_.connect_state_of(end.node).questions.hung_up(r.facts().info->id, end.since, io::clock::now());
    if (r.is_from_user() && r.route.attempt.at() != routing::no_node) {
        engine_.router().status(r.route.attempt.at()).used(io::clock::now());
    }
    const bool shut_out = !how.sent && end.why.which() == errc::authentication_failed;
    // else the refused credentials are the better reason
    if (shut_out || !r.route.attempt.was_shut_out()) r.route.last_error = as_lost(end.why);
    if (r.route.attempt.at() != routing::no_node) ++engine_.tally(r.route.attempt.at()).errors;
    const routing::node_id from = r.route.attempt.at();
    const bool has_own_connection = r.terms().stands_alone || r.lease_reason() == routing::lease_reason::apart;
    const routing::lost_call call{
        .command = r.facts(),
        .how = how,
        .repeat = engine_.settings().repeat,
        .by_server = end.by_server,
        .is_shut_out = shut_out,
        .is_on_purpose = end.by_user || end.why == errc::client_closed,
        .is_its_own = has_own_connection && from != routing::no_node && engine_.nodes().answers(from)};
    const routing::sequel then = routing::after_loss(r.route.attempt, call, engine_.router(), engine_.policy_for(r));
    const routing::step& s = then.next;
    if (s.act == routing::action::wait) {
        ++engine_.counters().retries;
        engine_.report().retried(r, end.why);
    }
    if (s.late) {
        r.order.may_arrive = true;
        engine_.updater().want(io::clock::now());
        // A request without a slot does not return to a primary that has been replaced.
        const routing::node_id next = r.route.attempt.has_slot() ? primary_for(engine_, r) : from;
        if (next == from && engine_.router().is_primary(from) && engine_.fences().refuses_repeat(r, from)) return;
    }
    if (keeps_its_place(r, then)) engine_.dispatcher().perform(r, s);
}

void request_recovery::repeat(request& r, const error& why) {
    const connection_end end{.why = why, .node = routing::no_node, .since = {}, .by_server = true};
    lost(r, {.sent = true, .bytes = r.wire_size()}, end);
}

// Nothing has failed for the request: it only wanted to be faster than on the shared connection.
void request_recovery::leave_detour(request& r) {
    r.order.detour = routing::detour::declined;
    if (r.leases() != nullptr) r.leases()->decline(r.route.attempt.at());
    start_again(r);
}

void request_recovery::repeat_after_pause(request& r) {
    if (!engine_.order().returned(r, routing::comeback::lost)) return;
    engine_.dispatcher().perform(
        r, {.act = routing::action::wait, .own_reason = true, .delay = engine_.settings().max_retry_delay});
}

void request_recovery::start_again(request& r) {
    r.route.attempt.not_sent();
    engine_.dispatcher().perform(r, r.route.attempt.start(engine_.router(), engine_.policy()));
}

bool request_recovery::held_back(request& r) {
    // A later write may have ended while it was queued for its repeat.
    if (engine_.order().is_overtaken(r) && !engine_.order().returned(r, routing::comeback::lost)) return true;
    const routing::node_id node = r.route.attempt.at();
    const bool is_leaving = engine_.uses_sentinel() && engine_.router().status(node).is_leaving();
    const bool waits = !engine_.order().lets_pass(r, request_order::origin::connection_ready) ||
                       (is_leaving && engine_.gate().keeps_for_successor(r, node));
    if (!waits && !engine_.fences().holds(r, node)) return false;
    // Later requests may still be queued where it comes from.
    if (engine_.order().returned(r, routing::comeback::lost) && !waits) start_again(r);
    return true;
}

void request_recovery::no_memory(request& r, executed ran) noexcept {
    if (ran != executed::no) engine_.order().may_have_run(r);
    engine_.no_memory(r, ran);
}

bool request_recovery::may_be_retried(const request& r) const noexcept {
    return r.route.pinned == routing::no_node && engine_.dispatcher().may_send_again(r, 1);
}

bool request_recovery::may_go_elsewhere(const request& r) const noexcept {
    return r.route.attempt.may_go_elsewhere(engine_.policy_for(r));
}

}  // namespace valkeyxx::clients
