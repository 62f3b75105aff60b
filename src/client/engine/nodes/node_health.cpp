#include "client/engine/nodes/node_health.hpp"

#include <algorithm>
#include <new>

#include "base/brief_error.hpp"
#include "base/refused_login.hpp"
#include "client/engine/engine.hpp"
#include "routing/reads/reader_ranking.hpp"
#include "routing/retry/repeat_rule.hpp"

#include <valkeyxx/observer.hpp>

namespace valkeyxx::clients {

namespace {

std::string_view event_for(node_state state) noexcept {
    switch (state) {
        case node_state::healthy:
            break;
        case node_state::slow:
            return "node_slow";
        case node_state::refusing:
            return "node_refusing";
        case node_state::unreachable:
            return "node_unreachable";
    }
    return "node_healthy";
}

}  // namespace

routing::node_status& node_health::review(routing::node_id node) noexcept {
    routing::node_status& status = engine_.router().status(node);
    routing::node_status::connections open{.any = engine_.open_connections(node) != 0};
    for (const bool reading : {false, true}) {
        const connection* const c = engine_.nodes().shared_connection(node, reading);
        open.shared = open.shared || (c != nullptr && c->ready());
        open.silent = open.silent || (c != nullptr && c->suspected());
    }
    const side_channel* const side = engine_.nodes().side_channel_to(node);
    open.silent = open.silent || (side != nullptr && side->is_silent());
    const bool has_changed = status.review(open, engine_.order().retries().holds_for(node));
    if (connection* const c = engine_.nodes().shared_connection(node)) {
        c->limit().restrict(!status.is_open() || engine_.fences().stands_at(node));
        if (status.limit().applies()) c->measure_latency();
    }
    if (!status.is_down() && engine_.nodes().answers(node)) status.alarm().end();
    if (!has_changed) return status;
    engine_.gate().changed(node);
    routing::compare_readers(engine_.router(), node);
    const node_state state = status.state();
    if (state != node_state::unreachable && engine_.subscriptions() != nullptr)
        engine_.subscriptions()->node_answers(node);
    engine_.report().tell(&observer::happened,
                          {.name = event_for(state),
                           .level = state == node_state::healthy ? log_level::info : log_level::warning,
                           .node = &engine_.router().at(node),
                           .why = status.why()});
    return status;
}

// Refused credentials are reported as such.
void node_health::found_down(routing::node_id node) noexcept try {
    if (!engine_.report().active()) return;
    routing::node_status& status = engine_.router().status(node);
    if (!may_be_succeeded(node)) return status.alarm().end();
    const error* const known = status.why();
    if (!status.is_down() || (known != nullptr && base::is_refused_login(*known))) return;
    if (!status.alarm().found_down(io::clock::now())) return;
    // A refusal is the reply to a command of the user, and a script can put any data into it.
    const bool is_unreachable = status.state() == node_state::unreachable;
    const bool refuses = status.refuses() == routing::refusal_scope::keys;
    const error why = is_unreachable ? *known
                      : refuses      ? error{{.code = known->which(),
                                              .text = "it refuses commands",
                                              .server_code = std::string{known->server_code()}}}
                                     : error{errc::timed_out, "it does not answer"};
    engine_.report().tell(
        &observer::happened,
        {.name = "shard_down", .level = log_level::error, .node = &engine_.router().at(node), .why = &why});
} catch (const std::bad_alloc&) {
    // The client works without the event.
}

void node_health::ended(const connection& c) noexcept {
    // The next connection may lead to a server with other data.
    routing::router& router = engine_.router();
    if (&c == engine_.nodes().shared_connection(c.node(), true)) {
        router.reads_of(c.node()).progress.forget();
        const bool is_left_out = router.status(c.node()).for_reads() == routing::health::silent;
        if (!is_left_out && !router.is_primary(c.node())) router.set_health(c.node(), routing::health::unchecked);
    }
    if (&c == engine_.nodes().shared_connection(c.node())) router.owes_nothing(c.node());
    if (review(c.node()).state() == node_state::unreachable) found_down(c.node());
}

void node_health::falls_behind(connection& c, io::clock::duration allowed) {
    engine_.gate().falls_behind(c, allowed);
}

void node_health::measured(connection& c, io::clock::duration latency, std::size_t in_flight) noexcept {
    routing::node_status& status = engine_.router().status(c.node());
    status.answered(latency, in_flight);
    if (status.limit().applies()) c.measure_latency();
    if (!engine_.topology().reads_replicas()) return;
    engine_.router().reads_of(c.node()).latency.measured(latency);
    routing::compare_readers(engine_.router(), c.node());
}

void node_health::disconnected(const connection& c, const error& why) noexcept try {
    // After a restart of the server's machine, a command would seem to end one idle connection after the other.
    if (c.exclusive() && !c.is_for_probes() && why == errc::connection_lost)
        engine_.exclusive().check_idle(c.node(), c.reading());
    if (c.exclusive() && engine_.nodes().answers(c.node())) return;  // only this connection was closed
    engine_.router().set_health(c.node(), routing::health::silent);
    if (c.reading()) return;
    // The server may only have paused writes. It has kept its address as long as the shared connection lasts.
    const bool is_only_late = c.exclusive() && why == errc::timed_out && engine_.nodes().connected(c.node(), false);
    if (!c.is_for_probes() && !is_only_late) engine_.updater().disconnected(c.node());
    if (engine_.updater().asks(c.node())) engine_.updater().gone(c.node());
    engine_.router().replace_default_node(c.node());
    if (why.which() == errc::authentication_failed) return;  // the node runs and need not be replaced
    // Commands that time out earlier than the attempt to connect do not report it.
    if (why.which() == errc::cannot_connect) {
        primary_unreachable(c);
        engine_.updater().unreachable(c.node());
    }
    if (may_be_succeeded(c.node())) engine_.updater().primary_down(c.node(), io::clock::now());
} catch (const std::bad_alloc&) {
    // The updater misses this event. The next failed connection attempt reports the same.
}

void node_health::primary_unreachable(const connection& c) {
    if (!c.reading() && engine_.router().is_primary(c.node()) && !engine_.updater().busy())
        engine_.updater().want(io::clock::now());
}

bool node_health::may_be_succeeded(routing::node_id node) const noexcept {
    return engine_.layout() != detail::layout::sentinels && engine_.router().is_primary(node);
}

void node_health::suspected(const connection& c) {
    engine_.report().tell(&observer::suspected, c.at());
    engine_.router().set_health(c.node(), routing::health::silent);
    const auto now = io::clock::now();
    routing::node_status& status = review(c.node());
    if (c.backlog() != 0 || c.has_listener()) status.used(now);
    found_down(c.node());
    connection* const shared = engine_.nodes().shared_connection(c.node(), c.reading());
    if (shared == &c && engine_.topology().reads_replicas()) engine_.reads().leave(*shared);
    if (c.reading()) return;
    if (shared != nullptr) shared->track_plain();
    const auto publishes = [](const request* r) { return r->route.attempt.publishes(); };
    if (shared != nullptr && std::ranges::any_of(shared->tracked_in_flight(), publishes))
        engine_.router().owes_messages(c.node());
    engine_.router().replace_default_node(c.node());
    leave_for_other_node(c);
    if (shared == &c) engine_.recovery().leave_former_primary(*shared);
    seek_successor(c.node());
}

// Commands that any node can answer leave a silent one. If their replies still arrive, they are discarded.
void node_health::leave_for_other_node(const connection& c) {
    routing::router& router = engine_.router();
    connection* const shared = engine_.nodes().shared_connection(c.node());
    if (shared != &c || !c.ready() || !c.suspected() || engine_.layout() != detail::layout::cluster) return;
    const error why{errc::timed_out, "the node does not answer, so the command goes to another one"};
    for (request* const r : shared->tracked_in_flight()) {
        if (r->route.shard != routing::no_node || !routing::may_leave_silent_node(r->facts()) ||
            !engine_.recovery().may_go_elsewhere(*r))
            continue;
        router.replace_default_node(c.node());
        if (router.default_node() == c.node()) return;
        engine_.report().retried(*r, why);
        ++engine_.counters().retries;
        r->route.attempt.leaves_silent_node(shared->abandon(*r));
        r->move_to(request::place::nowhere);
        // Not sent from here, which could end the others in this list.
        engine_.proceed(*r, [&] { engine_.order().wait_until(*r, io::clock::now()); });
    }
}

void node_health::recovered(const connection& c) {
    review(c.node());
    if (engine_.nodes().answers(c.node())) engine_.router().answers_again(c.node());
    // The health of a replica also depends on the link to its primary: see replica_watch.
    if (!engine_.router().is_primary(c.node())) return;
    engine_.router().set_health(c.node(), routing::health::well);
    engine_.updater().connected(c);
}

void node_health::at_replica(const connection& c) noexcept {
    const bool is_seed =
        engine_.router().address_of(c.node()) < engine_.settings().seeds.size();  // and not one of config::replicas
    if (is_seed && engine_.has_first_connection()) engine_.updater().began_at_replica(c);
}

// The former primary of a service accepts writes, and loses them. A single server may only have paused them.
bool node_health::gives_up(connection& c) {
    if (!c.ready() || c.backlog() == 0) return true;
    if (engine_.layout() == detail::layout::one_server) return !engine_.recovery().has_calls_to_drain(c);
    if (engine_.one_shard()) return true;
    const auto now = io::clock::now();
    return c.blocks_unwatched() ? stalled_.is_redirect_overdue(c, now) : stalled_.is_dead_former_primary(c, now);
}

void node_health::node_down(routing::node_id node) {
    engine_.router().status(node).used(io::clock::now());
    seek_successor(node);
}

void node_health::seek_successor(routing::node_id node) {
    if (engine_.updater().asks(node)) {  // it is no part of the topology, or the updater knows what to do
        engine_.updater().suspected(node);
        return;
    }
    const auto now = io::clock::now();
    engine_.updater().want(now);
    if (may_be_succeeded(node)) engine_.updater().primary_down(node, now);
}

void node_health::may_be_replaced(const connection& c) {
    // Only the list of all nodes shows whether the cluster has forgotten it.
    if (c.suspected() && engine_.layout() == detail::layout::cluster && !engine_.router().is_member(c.node())) {
        const auto now = io::clock::now();
        engine_.updater().need(now - topology::age::most_for_all_nodes, now);
    }
    leave_for_other_node(c);
    if (c.suspected() && !c.reading()) {
        found_down(c.node());
        node_down(c.node());
    } else {
        engine_.topology().want(routing::no_node);
    }
}

// What has forgotten one connection has probably forgotten the idle ones, too.
void node_health::found_dead(const connection& c) {
    engine_.exclusive().close_idle(c.node());
    const error why = base::brief_error(errc::client_closed, "another connection to the node was dead");
    // The next connections may reach another server, and this one could not answer questions about them.
    if (engine_.layout() == detail::layout::one_server) {
        for (const auto& probe : engine_.exclusive().for_probes(c.node())) {
            if (!engine_.closed() && probe->ready() && probe->unused()) probe->leave_server(why);
        }
    }
    // The shared connection may work, and the cache depends on it. So it only gets a PING.
    connection* const shared = engine_.nodes().shared_connection(c.node(), c.reading());
    if (shared != nullptr && shared != &c && shared->ready() && shared->unused() && c.is_silent_like(*shared))
        shared->ask_first();
}

bool node_health::needed(const connection& c) const noexcept {
    return engine_.nodes().needed(c);
}

bool node_health::answers(routing::node_id node) const noexcept {
    return engine_.nodes().answers(node);
}

std::optional<error> node_health::objection_to(routing::node_id node, std::string_view run_id) {
    return engine_.updater().objection_to(node, run_id);
}

void node_health::forget_failures(routing::node_id node) {
    engine_.dialling_of(node).came_back(io::clock::now());
    engine_.router().set_health(node, routing::health::well);
    review(node);
}

bool node_health::met_cluster(connection& c) {
    return engine_.updater().met_cluster(c);
}

void node_health::met_other_cluster(const connection& c, const topology::cluster_identity& its) {
    engine_.updater().met_other_cluster(c.node(), its);
}

void node_health::publishes(const connection& c) {
    engine_.updater().relies_on(engine_.one_shard() ? c.node() : routing::no_node, topology::reliance::publishing);
}

void node_health::shared_ended(const connection& c) noexcept {
    if (c.has_carried_commands()) engine_.router().status(c.node()).used(io::clock::now());
}

void node_health::large_reply(const connection& c) noexcept {
    if (!engine_.closed()) engine_.apart().transfers().note_reply(c);
}

void node_health::pushed(const connection& c, reply_view push) {
    if (!engine_.cache_listener().invalidated(c, push)) engine_.updater().heard(c.node(), push);
}

}  // namespace valkeyxx::clients
