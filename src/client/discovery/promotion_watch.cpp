#include "client/discovery/promotion_watch.hpp"

#include <algorithm>

#include "client/engine/engine.hpp"
#include "topology/refresh_policy.hpp"

namespace valkeyxx::clients {
namespace {

using namespace std::chrono_literals;

constexpr auto first_pace = 50ms;
constexpr auto calm_pace = 500ms;  // used if no replica was promoted within `calm_after`
constexpr auto calm_after = 30s;
constexpr auto connect_pace = 1s;  // each failed attempt also causes a refresh of the topology

}  // namespace

void promotion_watch::primary_down(routing::node_id primary, io::time_point now) {
    if (stopped_ || engine_.router().replicas_of(primary).empty()) return;
    const bool known = std::any_of(lost_primaries_.begin(), lost_primaries_.end(),
                                   [=](const lost_primary& v) { return v.primary == primary; });
    if (known) return;
    lost_primaries_.push_back({.primary = primary, .since = now});
    if (!scheduled()) engine_.timers().add(*this, now + first_pace);
}

void promotion_watch::on_due(io::time_point now) {
    // A primary that refuses the credentials is there, too.
    std::erase_if(lost_primaries_, [this, now](const lost_primary& v) {
        const subscription_service* const messages = engine_.subscriptions();
        const bool receives = messages != nullptr && messages->receives_from(v.primary);
        return !engine_.router().is_primary(v.primary) || engine_.nodes().answers(v.primary) || receives ||
               engine_.refusal_of(v.primary, now) != nullptr;
    });
    if (lost_primaries_.empty()) return;
    bool calm = true;
    for (lost_primary& v : lost_primaries_) {
        calm = calm && now - v.since > calm_after;
        watch(v, now);
        reconnect(v, now);
    }
    engine_.timers().add(*this, now + (calm ? calm_pace : first_pace));
}

void promotion_watch::watch(lost_primary& v, io::time_point now) {
    const auto replicas = engine_.router().replicas_of(v.primary);
    if (replicas.empty()) return;
    role_probe& probe = probe_of(replicas[v.turn++ % replicas.size()]);
    if (!probe.under_way()) probe.ask(now, engine_.settings().connect_timeout);
}

// The primary may have closed only the connection. Without a command for it, nothing else would show that it works. A
// client without a running event loop could not complete the attempt between its calls.
void promotion_watch::reconnect(lost_primary& v, io::time_point now) {
    if (now < v.connect_at || engine_.driven() != drive::by_loop) return;
    v.connect_at = now + topology::refresh_gap(connect_pace, engine_.router().random());
    engine_.nodes().connection_to(v.primary).open();
}

role_probe& promotion_watch::probe_of(routing::node_id node) {
    const auto found = std::find_if(probes_.begin(), probes_.end(), [=](const auto& p) { return p->node() == node; });
    if (found != probes_.end()) return **found;
    role_probe::owner& self = *this;
    // With sentinels, the ordinary connections are only for primaries: see handshake_settings::must_be_primary.
    probes_.push_back(std::make_unique<role_probe>(engine_, self, node, engine_.of_service()));
    return *probes_.back();
}

void promotion_watch::role_told(role_probe& by, const std::optional<topology::role_facts>& role) {
    if (!stopped_ && role && role->primary) engine_.topology().promoted(by.node());
}

void promotion_watch::role_not_told(role_probe& /*by*/) {}  // the next query follows soon

void promotion_watch::stop() noexcept {
    stopped_ = true;
    timer_queue::remove(*this);
}

}  // namespace valkeyxx::clients
