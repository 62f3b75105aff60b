#include "client/engine/requests/request_dispatcher.hpp"

#include <cassert>
#include <chrono>
#include <memory>
#include <new>

#include "client/engine/engine.hpp"
#include "client/engine/exclusive/call_leases.hpp"
#include "routing/fanout/fanout.hpp"
#include "routing/retry/verdict_error.hpp"

namespace valkeyxx::clients {

request_dispatcher::request_dispatcher(engine& e) noexcept : engine_{e}, policy_{e.policy()}, resolver_{e} {}

template <class Start>
bool request_dispatcher::outlives(request& r, Start start) {
    const starting here{starting_, r};
    r.at_end.add(on_end::tell_starter);
    start();
    return !here.is_over();
}

void request_dispatcher::ended(const request& r) noexcept {
    if (starting_ != nullptr) starting_->ended(r);
    engine_.order().suspects().remove(r);
}

void request_dispatcher::start(request& r) {
    const std::uint64_t number = ++engine_.counters().commands;
    if (!r.is_part()) [[likely]]
        r.set_number(number);
    engine_.limits().count(r);
    if (engine_.preparer().prepare(r)) dispatch(r, slot_order::origin::submitted);
}

void request_dispatcher::dispatch(request& r, slot_order::origin from) {
    if (!engine_.order().gate(r, from)) return;
    const routing::node_id node = r.route.attempt.start_quickly(engine_.router());
    if (node == routing::no_node) {
        // A command without keys takes no room in a shard, but must not overtake those that wait for it.
        const bool spans = r.route.attempt.ordered_by() == routing::every_slot;
        if (!spans || !engine_.limits().waits_behind_others(r)) split_or_route(r);
        return;
    }
    connection& c = engine_.nodes().connection_to(node);
    const bool has_waited_here = from == slot_order::origin::got_room && &c == r.wire.on;
    const bool has_room = c.has_room(r) && !engine_.limits().is_nearly_full() &&
                          (!r.is_confirmed() || !engine_.limits().may_fill_a_shard());
    if (has_waited_here || has_room || engine_.limits().shard_admits(r, c)) [[likely]]
        send(r, {.act = routing::action::send, .node = node});
}

void request_dispatcher::ask(request& r) noexcept {
    if (engine_.closed()) {
        r.on_error(engine_.end_reason());
        return;
    }
    r.route.attempt.reset({.by_reader = r.route.by_reader, .pinned = r.route.pinned});
    engine_.timers().add(r, r.deadline());
    engine_.proceed(r, [&] {
        // After a pause, timers run before the next call. The reply to this query would spare that call the check.
        connection* const shared = engine_.nodes().shared_connection(r.route.pinned, r.route.by_reader);
        if (shared != nullptr && r.lease_reason() == routing::lease_reason::none)
            shared->ask_if_unchecked(io::clock::now());
        perform(r, r.route.attempt.start(engine_.router(), policy_));
    });
}

void request_dispatcher::split_or_route(request& r) {
    if (r.facts().route != key_route::slot && r.facts().route != key_route::unlisted && !r.route.substitute &&
        r.route.pinned == routing::no_node && r.route.shard == routing::no_node && r.route.session == nullptr &&
        !engine_.one_shard())
        hooks::split(engine_, r);
    route(r);
}

bool request_dispatcher::may_send_again(const request& r, int nth) const noexcept {
    return nth <= policy_.max_retries && (engine_.policy_for(r).retries & retry_on::connection) != retry_on::nothing;
}

// Routes a request, for the first time or after a wait.
void request_dispatcher::route(request& r) {
    routing::router& router = engine_.router();
    if (r.facts().route == key_route::unlisted && resolver_.applies_to(r)) {
        engine_.reads().forget_write(r);  // it may turn out to have another slot, or to be a read
        const bool is_resolved = resolver_.resolve(r);
        engine_.reads().begin_write(r);
        if (!is_resolved) {
            // The answer ends the wait. The time is for later requests: this one may be given up before.
            engine_.order().wait_until(r, io::clock::now() + policy_.max_delay, false);
            return;
        }
        engine_.preparer().described(r);
        engine_.reads().begin_read(r);
        r.route.attempt.reset(engine_.preparer().subject_of(r));
        if (!engine_.limits().waits_behind_others(r)) split_or_route(r);
    } else if (!r.route.substitute) {
        if (r.route.attempt.reads()) return engine_.reads().route(r);
        perform(r, r.route.attempt.start(router, policy_));
    } else if (!router.ready() && r.route.substitute->needs_topology()) {
        perform(r, {.act = routing::action::wait, .refresh = true, .delay = policy_.max_delay});
    } else if (!r.route.substitute->can_start()) {
        engine_.order().wait_until(r, io::clock::now() + std::chrono::milliseconds{1}, true);
    } else if (!engine_.topology().keeps(r)) {
        r.move_to(request::place::substituted);
        r.route.substitute->start();
    }
}

void request_dispatcher::perform(request& r, const routing::step& s) {
    if (s.refresh) [[unlikely]] {
        if (s.act == routing::action::send) {
            engine_.updater().patched(io::clock::now(), s.node);
        } else {
            engine_.updater().want(io::clock::now());
        }
    }
    if (s.act == routing::action::send) {
        if (engine_.order().gate(r, slot_order::origin::routed, s)) send(r, s);
    } else if (s.act == routing::action::wait) {
        if (!engine_.gate().keeps_waiting(r, s))
            engine_.order().wait_until(r, io::clock::now() + s.delay, s.own_reason);
    } else {
        const auto end =
            routing::failure_of(s.how, r.route.attempt, r.facts(), r.bytes(), r.whole_size(), r.route.last_error);
        engine_.fail(r, end.why, end.ran);
    }
}

void request_dispatcher::send(request& r, const routing::step& s) {
    assert(r.where() == request::place::nowhere && !r.route.substitute && s.node != routing::no_node);
    if (r.order.detour == routing::detour::taken) r.order.detour = routing::detour::none;  // each attempt chooses again
    // A write may have started before the first read was refused, and go to the primary without a refusal of its own.
    if (engine_.router().only_reader() != routing::no_node && r.is_from_user()) [[unlikely]]
        engine_.preparer().review_reader_for(r);
    if (routing::stops_script(r.facts()) && needs_own_way(r, s)) [[unlikely]] {
        r.set_lease_reason(routing::lease_reason::probe);
        return engine_.exclusive().send(r, s.node, s.reading, false);
    }
    if (r.is_question() && engine_.connect_state_of(s.node).withholds(r.facts().info->id, io::clock::now()))
        [[unlikely]] {
        r.wire.on = nullptr;
        return engine_.fail(r, routing::not_asked(), executed::no);
    }
    if (!engine_.router().status(s.node).is_open() && engine_.gate().keeps(r, s)) [[unlikely]]
        return;
    if (s.reading && r.route.attempt.has_promise()) [[unlikely]]
        return send_promised(r, s);
    if (engine_.plain().has_confirmed_writes() && hooks::divert(engine_, r, s)) [[unlikely]]
        return;
    if (engine_.apart().send(r, s)) return;
    const bool leased = r.leases() != nullptr && !s.reading;
    if (r.terms().stands_alone || (leased && !s.asking)) [[unlikely]] {
        engine_.exclusive().send(r, s.node, s.reading, s.asking);
    } else if (s.apart && r.route.attempt.is_ordered() && r.lease_reason() != routing::lease_reason::apart)
        [[unlikely]] {
        send_suspect(r, s);
    } else if (s.apart || leased) [[unlikely]] {
        send_apart(r, s);
    } else if (r.has_caller() && s.asking) [[unlikely]] {
        send_ahead(r, s);
    } else if (r.is_question()) [[unlikely]] {
        engine_.nodes().connection_to(s.node, s.reading).submit_question(r, s.asking);
    } else {
        engine_.nodes().connection_to(s.node, s.reading).submit(r, s.asking);
    }
}

// The script may have come on the shared connection, which the server then does not read. And a busy server refuses the
// handshake of a new one, if that has SELECT.
bool request_dispatcher::needs_own_way(const request& r, const routing::step& s) const noexcept {
    if (r.session() != nullptr || r.has_caller()) return false;
    const connection* const shared = engine_.nodes().shared_connection(s.node, s.reading);
    return r.lease_reason() == routing::lease_reason::probe || shared == nullptr || !shared->is_open_to(1, 0) ||
           shared->in_flight() != 0;
}

// It must not wait for a connection to the replica: the next one may lead to a server that has other data.
void request_dispatcher::send_promised(request& r, const routing::step& s) {
    if (connection* const c = engine_.reads().connection_for_promise(r, s.node)) return c->submit(r, false);
    r.route.attempt.not_sent();
    r.route.read = routing::read_reason::no_replica;
    perform(r, r.route.attempt.start(engine_.router(), policy_));
}

// A request for its slot on the connections that calls share, which the suspect must not pass; or nullptr.
const request* request_dispatcher::unanswered_before(const request& suspect, routing::node_id node) {
    const request* last = nullptr;
    const auto look_at = [&](const request& r) {
        const bool has_order = (suspect.has_caller() && r.order.caller == suspect.order.caller) ||
                               (!engine_.has_waiters() && suspect.keeps_order_with_calls());
        if (has_order && r.number() < suspect.number() && r.route.attempt.is_ordered() &&
            routing::may_share_keys(r.route.attempt.ordered_by(), suspect.route.attempt.ordered_by()))
            last = &r;
    };
    if (engine_.has_waiters() && !suspect.has_caller()) return nullptr;
    if (connection* const shared = engine_.nodes().shared_connection(node)) shared->for_each_request(look_at);
    if (const side_channel* const side = engine_.nodes().side_channel_to(node)) side->for_each_unanswered(look_at);
    return last;
}

// It may be the reason why connections end, so it gets one of its own. That must not change its order.
void request_dispatcher::send_suspect(request& r, const routing::step& s) {
    if (const request* const earlier = unanswered_before(r, s.node)) {
        r.route.attempt.not_sent();
        return engine_.order().wait_behind(r, *earlier);
    }
    if (!engine_.has_waiters() && r.keeps_order_with_calls()) {
        r.at_end.add(on_end::tell_starter);
        engine_.order().suspects().add(r);
    }
    send_apart(r, s);
}

// Sends the request on an exclusive connection. Others of its caller for the same slot wait for its reply.
void request_dispatcher::send_apart(request& r, const routing::step& s) {
    exclusive_pool& pool = engine_.exclusive();
    const auto submit = [&] { pool.send(r, s.node, s.reading, s.asking); };
    if (!r.has_caller()) return submit();
    if (!pool.has_connection_for(r, s.node, s.reading)) {
        // It waits in the retry queue, where it blocks its siblings.
        r.order.holds_keys = s.apart && !engine_.has_waiters() && r.keeps_order_with_calls();
        engine_.order().wait_until(r, io::clock::now() + policy_.max_delay, true);
        return;
    }
    auto apart = engine_.order().sending_apart(r);
    if (r.leases() == nullptr) apart.number = 0;
    if (outlives(r, submit) && (r.where() == request::place::in_flight || r.where() == request::place::queued)) {
        engine_.order().sent_apart(connection_of(r), apart);
    }
}

// After ASK, the node that is giving the slot away may accept a later command of the caller, and may do so for a long
// time while the other node cannot be reached. So the other commands for the slot wait for the reply.
void request_dispatcher::send_ahead(request& r, const routing::step& s) {
    connection& c = engine_.nodes().connection_to(s.node, s.reading);
    const auto apart = engine_.order().sending_apart(r);
    c.submit(r, s.asking);
    engine_.order().sent_apart(c.shared_from_this(), apart);
}

// --- for slot_order ---

slot_order::source request_dispatcher::route_and_follow(request& r) {
    const bool in_flight = outlives(r, [&] { route(r); }) &&
                           (r.where() == request::place::in_flight || r.is_held(send_progress::on_its_way));
    return in_flight ? connection_of(r) : nullptr;
}

void request_dispatcher::submit_again(request& r) noexcept {
    engine_.proceed(r, [&] { dispatch(r, slot_order::origin::submitted); });
}

bool request_dispatcher::is_kept_by_limits(request& r, slot_order::origin from) {
    request_limits& limits = engine_.limits();
    return from == slot_order::origin::submitted ? limits.is_kept_by_retries(r) : limits.waits_behind_others(r);
}

bool request_dispatcher::has_sibling_elsewhere(const request& r, routing::node_id next) {
    return !r.leases()->may_send(r.route.attempt.slot(), next);
}

late_write request_dispatcher::first_attempt_of(const request& r, routing::node_id next) {
    return engine_.recovery().lost_writes().before(r.order.late_write, next);
}

slot_order::source request_dispatcher::connection_of(const request& r) const noexcept {
    if (r.is_held(send_progress::on_its_way)) return engine_.nodes().side_source(r.order.waits_for);
    if (r.wire.on->is_in_side_channel()) return engine_.nodes().side_source(r.wire.on->node());
    return r.wire.on->shared_from_this();
}

void request_dispatcher::count_again(request& r) noexcept {
    engine_.reads().begin_write(r);
    engine_.limits().count(r);
}

void request_dispatcher::answer(request& r, reply_view reply) noexcept {
    engine_.finished(r, nullptr);
    r.on_reply(reply);
}

void request_dispatcher::fail(request& r, const error& why, executed ran) noexcept {
    engine_.fail(r, why, ran);
}

void request_dispatcher::no_memory(request& r) noexcept {
    engine_.no_memory(r, executed::no);
}

}  // namespace valkeyxx::clients
