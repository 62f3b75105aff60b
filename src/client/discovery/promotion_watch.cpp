#include "client/discovery/promotion_watch.hpp"

#include <algorithm>

#include "client/engine/engine.hpp"
#include "topology/cluster_identity.hpp"
#include "topology/cluster_reply.hpp"
#include "topology/refresh_policy.hpp"

namespace valkeyxx::clients {
namespace {

using namespace std::chrono_literals;

constexpr auto first_pace = 50ms;
constexpr auto in_use_for = 30s;   // after the last time that users have needed the primary
constexpr auto connect_pace = 1s;  // each failed attempt also causes a refresh of the topology

}  // namespace

bool promotion_watch::is_in_use(routing::node_id primary, io::time_point now) const noexcept {
    return engine_.one_shard() || engine_.router().status(primary).is_used_since(now - in_use_for) ||
           engine_.order().retries().count_for(primary) != 0 || engine_.nodes().backlog_of(primary) != 0;
}

void promotion_watch::primary_down(routing::node_id primary, io::time_point now) {
    if (stopped_ || engine_.router().replicas_of(primary).empty() || !is_in_use(primary, now)) return;
    const bool known = std::any_of(lost_primaries_.begin(), lost_primaries_.end(),
                                   [=](const lost_primary& v) { return v.primary == primary; });
    if (known) return;
    const auto since = engine_.dialling_of(primary).down_since(engine_.connect_failures().since(now));
    lost_primaries_.push_back({.primary = primary, .since = since, .ask_at = now + first_pace});
    if (!scheduled() || due() > now + first_pace) engine_.timers().add(*this, now + first_pace);
}

void promotion_watch::on_due(io::time_point now) {
    // A primary that refuses the credentials is there, too.
    std::erase_if(lost_primaries_, [this, now](const lost_primary& v) {
        if (v.ask_at > now) return false;
        const subscription_service* const messages = engine_.subscriptions();
        const bool receives = messages != nullptr && messages->receives_from(v.primary);
        // A connection that is idle does not notice that its node hangs.
        const bool answers =
            (receives || engine_.nodes().answers(v.primary)) && !engine_.health().is_silent(v.primary, now);
        return !engine_.router().is_primary(v.primary) || !is_in_use(v.primary, now) || answers ||
               engine_.refusal_of(v.primary, now) != nullptr;
    });
    if (lost_primaries_.empty()) return;
    for (lost_primary& v : lost_primaries_) {
        if (v.ask_at > now) continue;
        watch(v, now);
        reconnect(v, now);
    }
    auto next = io::time_point::max();
    for (const lost_primary& v : lost_primaries_) next = std::min(next, v.ask_at);
    engine_.timers().add(*this, next);
}

void promotion_watch::watch(lost_primary& v, io::time_point now) {
    const auto replicas = engine_.router().replicas_of(v.primary);
    // One replica at a time, and each of them as often as the outage allows.
    const auto count = static_cast<int>(std::max<std::size_t>(replicas.size(), 1));
    v.ask_at = now + topology::pause_in_outage(first_pace * count, now - v.since, topology::between_roles,
                                               engine_.router().random()) /
                         count;
    if (replicas.empty()) return;
    role_probe& probe = probe_of(replicas[v.turn++ % replicas.size()]);
    if (!probe.under_way()) probe.ask(now, engine_.settings().connect_timeout);
}

// The primary may have closed only the connection. Without a command for it, nothing else would show that it works. A
// client without a running event loop could not complete the attempt between its calls.
void promotion_watch::reconnect(lost_primary& v, io::time_point now) {
    if (now < v.connect_at || engine_.driven() != drive::by_loop || engine_.dialling_of(v.primary).under_way()) return;
    v.connect_at = now + topology::refresh_gap(connect_pace, engine_.router().random());
    engine_.nodes().connection_to(v.primary).open();
}

role_probe& promotion_watch::probe_of(routing::node_id node) {
    role_probe::owner& self = *this;
    // With sentinels, the ordinary connections are only for primaries: see handshake_settings::must_be_primary.
    return probes_.try_emplace(node, engine_, self, node, engine_.uses_sentinel()).first->second;
}

void promotion_watch::role_told(role_probe& by, const std::optional<topology::role_facts>& role) {
    if (stopped_ || !role || !role->primary) return;
    const routing::node_id node = by.node();
    if (engine_.one_shard() || engine_.subscriptions() == nullptr) return engine_.topology().promoted(node);
    // The node may have begun a new shard. It would redirect commands, but subscribers would have a gap.
    questions_.ask(node, routing::query_of(routing::question::cluster_slots),
                   io::clock::now() + engine_.settings().connect_timeout,
                   [this, node](const result<reply_view>& slots) { slots_told(node, slots); });
}

void promotion_watch::slots_told(routing::node_id node, const result<reply_view>& slots) {
    const routing::router& router = engine_.router();
    if (stopped_ || !router.is_replica(node) || !routing::has_reply(routing::outcome_of(slots))) return;
    const auto map = slots ? topology::read_cluster_slots(*slots, router.host_of(node)) : slots.error();
    if (!map || topology::has_taken_over(*map, router.id_of(node), router.id_of(router.head_of(node)))) {
        engine_.topology().promoted(node);
    } else {
        engine_.updater().want(io::clock::now());
    }
}

void promotion_watch::role_not_told(role_probe& /*by*/) {}  // the next query follows soon

void promotion_watch::stop() noexcept {
    stopped_ = true;
    timer_queue::remove(*this);
}

}  // namespace valkeyxx::clients
