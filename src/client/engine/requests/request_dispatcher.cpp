#include "client/engine/requests/request_dispatcher.hpp"

#include <cassert>
#include <chrono>
#include <memory>
#include <new>

#include "client/engine/engine.hpp"
#include "client/engine/exclusive/call_leases.hpp"
#include "routing/fanout/fanout.hpp"
#include "routing/fanout/reach_rules.hpp"
#include "routing/reads/primary_rule.hpp"
#include "routing/retry/verdict_error.hpp"

namespace valkeyxx::clients {
namespace {

bool may_mean_left_replica(const request& r) noexcept {
    return routing::changes_its_server(*r.facts().info) && r.is_from_user() && r.route.pinned == routing::no_node &&
           !r.wants(demand::own_target) && !r.wants(demand::primary);
}

}  // namespace

request_dispatcher::request_dispatcher(engine& e) noexcept : engine_{e}, policy_{e.policy()}, resolver_{e} {}

void request_dispatcher::start(request& r) {
    const std::uint64_t number = ++engine_.counters().commands;
    if (!r.is_part()) [[likely]]
        r.set_number(number);
    engine_.limits().count(r);
    if (engine_.preparer().prepare(r)) dispatch(r, request_order::origin::submitted);
}

void request_dispatcher::dispatch(request& r, request_order::origin from) {
    if (!engine_.order().lets_pass(r, from)) return;
    const routing::node_id node = r.route.attempt.start_quickly(engine_.router());
    if (node == routing::no_node) {
        // A command without keys takes no room in a shard, but must not overtake those that wait for it.
        const bool spans = r.route.attempt.ordered_by() == routing::every_slot;
        if (!spans || !engine_.limits().waits_behind_others(r)) split_or_route(r);
        return;
    }
    connection& c = engine_.nodes().connection_to(node);
    const bool has_waited_here = from == request_order::origin::got_room && &c == r.wire.on;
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
            engine_.order().wait_for_lookup(r, io::clock::now() + policy_.max_delay);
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
    } else if (!engine_.topology().keeps(r)) {
        r.move_to(request::place::substituted);
        r.route.substitute->start();
    }
}

bool request_dispatcher::lacks_target(const request& r, routing::node_id node) const noexcept {
    const routing::router& router = engine_.router();
    const bool is_chosen =
        r.route.pinned != routing::no_node || r.route.shard != routing::no_node || router.is_chosen(node);
    if (engine_.one_shard() || is_chosen || !r.is_from_user()) return false;
    const connection* const sample = router.ready() ? engine_.nodes().shared_connection(router.told_by()) : nullptr;
    return routing::needs_target(
        *r.facts().info,
        {.may_have_several_shards = router.has_several_shards() || !router.ready(),
         .keeps_forget_to_itself = sample != nullptr && sample->greeting().server().keeps_forget_to_itself()});
}

void request_dispatcher::start_in_cluster(request& r) {
    if (engine_.preparer().prepare_for_cluster(r)) dispatch(r, request_order::origin::submitted);
}

void request_dispatcher::perform(request& r, const routing::step& s) {
    if (r.route.attempt.is_for_one_shard() && !engine_.one_shard() && s.act != routing::action::finish) [[unlikely]]
        return start_in_cluster(r);
    if (s.refresh) [[unlikely]] {
        if (s.act == routing::action::send) {
            engine_.updater().patched(io::clock::now(), s.node);
        } else {
            engine_.updater().want(io::clock::now());
        }
    }
    if (s.act == routing::action::send) {
        if (engine_.order().lets_pass(r, request_order::origin::routed, s)) send(r, s);
    } else if (s.act == routing::action::wait) {
        if (!engine_.gate().keeps_waiting(r, s)) engine_.order().wait_until(r, io::clock::now() + s.delay);
    } else {
        const auto end =
            routing::failure_of(s.how, r.route.attempt, r.facts(), r.bytes(), r.whole_size(), r.route.last_error);
        engine_.fail(r, end.why, end.ran);
    }
}

void request_dispatcher::send(request& r, const routing::step& s) {
    assert(r.where() == request::place::nowhere && !r.route.substitute && s.node != routing::no_node);
    if (r.order.detour == routing::detour::taken) r.order.detour = routing::detour::none;  // each attempt chooses again
    if (engine_.router().left_replica() != routing::no_node && may_mean_left_replica(r)) [[unlikely]] {
        const endpoint& named = engine_.router().at(engine_.router().left_replica());
        return engine_.fail(r,
                            error{errc::invalid_argument,
                                  "it changes the server that runs it, and the client has left the replica " +
                                      named.text() + " for its primary: add the target on(node) or on_primary()"},
                            executed::no);
    }
    if (routing::may_need_target(*r.facts().info) && lacks_target(r, s.node)) [[unlikely]]
        return engine_.fail(r, routing::target_is_missing(*r.facts().info), executed::no);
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
    if (!s.reading && engine_.fences().keeps(r, s.node)) [[unlikely]]
        return;
    if (s.reading && r.route.attempt.has_promise()) [[unlikely]]
        return send_promised(r, s);
    if (engine_.plain().has_confirmed_writes() && hooks::divert(engine_, r, s)) [[unlikely]]
        return;
    if (engine_.apart().send(r, s)) return;
    if (r.terms().stands_alone || s.apart || (r.leases() != nullptr && !s.reading)) [[unlikely]] {
        engine_.exclusive().send(r, s.node, s.reading, s.asking);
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

}  // namespace valkeyxx::clients
