#include "client/discovery/replica_watch.hpp"

#include <new>

#include "client/engine/engine.hpp"
#include "command/table.hpp"

namespace valkeyxx::clients {
namespace {

using namespace std::chrono_literals;

constexpr auto watch_period = 1000ms;
constexpr auto watched_for = 60s;  // after the last read

}  // namespace

void replica_watch::map_changed(io::time_point now) {
    if (stopped_ || !engine_.topology().reads_replicas() || scheduled()) return;
    try {
        on_due(now);
    } catch (const std::bad_alloc&) {
        engine_.timers().add(*this, now + timer_queue::a_moment);
    }
}

void replica_watch::on_due(io::time_point now) {
    const routing::router& router = engine_.router();
    std::erase_if(shards_,
                  [&](const auto& s) { return !router.is_primary(s.first) || now - s.second.read_at > watched_for; });
    // A copy: a question that fails at once may let reads go on, which add shards.
    std::vector<routing::node_id> primaries;
    primaries.reserve(shards_.size());
    for (const auto& [primary, use] : shards_) primaries.push_back(primary);
    // The client of a single server knows no replica before a REDIRECT, and then there is nothing to check.
    if (engine_.one_shard() && (engine_.of_service() || !router.replicas().empty())) primaries = router.primaries();
    for (const routing::node_id primary : primaries) look_at_shard(primary, now);
    engine_.timers().add(*this, now + watch_period);
}

io::time_point replica_watch::reads_from(routing::node_id primary, io::time_point now) {
    if (stopped_ || engine_.one_shard()) return now;
    if (const auto known = shards_.find(primary); known != shards_.end()) {
        known->second.read_at = now;
        return known->second.checked_by;
    }
    if (engine_.router().replicas_of(primary).empty()) return now;
    shards_[primary] = {.read_at = now, .checked_by = now + engine_.settings().suspect_after};
    if (!scheduled()) engine_.timers().add(*this, now + watch_period);
    look_at_shard(primary, now);
    const auto added = shards_.find(primary);
    return added != shards_.end() ? added->second.checked_by : now;
}

void replica_watch::look_at_shard(routing::node_id primary, io::time_point now) {
    for (const routing::node_id node : engine_.router().shard_with(primary)) look(node, now);
}

void replica_watch::answered(routing::node_id node) {
    const auto now = io::clock::now();
    const auto shard = shards_.find(engine_.router().head_of(node));
    if (stopped_ || shard == shards_.end() || shard->second.checked_by <= now) return;
    for (const routing::node_id replica : engine_.router().replicas_of(shard->first)) {
        const auto w = watched_.find({replica, true});
        if (w == watched_.end() || w->second.probe->under_way() || (w->second.size && w->second.size->under_way()))
            return;
    }
    shard->second.checked_by = now;
    engine_.order().release_all();
}

void replica_watch::look(routing::node_id node, io::time_point now) {
    watched& w = entry_of(node, engine_.router().is_replica(node));
    if (w.probe->under_way()) return;
    w.warm = engine_.nodes().connected(node, engine_.router().is_replica(node));
    if (w.zone && !w.zone->under_way() && !w.zone_known) w.zone->ask(now + engine_.settings().connect_timeout);
    w.probe->ask(now, engine_.settings().connect_timeout);
}

replica_watch::watched& replica_watch::entry_of(routing::node_id node, bool reading) {
    watched& w = watched_[{node, reading}];
    if (w.probe) return w;
    if (!engine_.settings().availability_zone.empty()) {  // a single command may ask for read_from::same_zone, too
        w.zone = std::make_unique<internal_query>(
            engine_, node, internal_query::plain("*2\r\n$4\r\nINFO\r\n$6\r\nSERVER\r\n", command_id::info),
            [this, node, reading](const auto& answer) {
                if (!answer) return;  // the next round asks again
                entry_of(node, reading).zone_known = true;
                engine_.router().set_zone(node, topology::read_zone(answer->text()));
                engine_.topology().edited();
            },
            reading);
    }
    role_probe::owner& self = *this;
    w.probe = std::make_unique<role_probe>(engine_, self, node, reading);
    return w;
}

void replica_watch::role_told(role_probe& by, const std::optional<topology::role_facts>& role) {
    if (stopped_) return;
    auto& router = engine_.router();
    const auto node = by.node();
    entry_of(node, by.by_reader()).follows = role && !role->primary;
    // Without a cluster, a replica that calls itself a primary was restarted, and may have any data, unless the
    // sentinels or a REDIRECT confirm it.
    const bool astray = engine_.one_shard() && role && role->primary && router.is_replica(node);
    // If the user may not run ROLE, the source of the topology may know the state of the link.
    const bool linked = role ? role->linked : engine_.updater().linked(node);
    if (astray) {
        router.set_health(node, routing::health::silent);
    } else if (linked) {
        router.set_health(node, routing::health::well);
    } else {
        look_for_data(node, by.by_reader());
    }
    if (entry_of(node, by.by_reader()).warm) router.status(node).answered(io::clock::now() - by.asked_at(), 0);
    answered(node);
    if (!role || !role->primary || !router.is_replica(node)) return;
    const auto head = router.head_of(node);
    if (!engine_.of_service() && engine_.nodes().answers(head) && !entry_of(head, false).follows) {
        // A failover has just begun, or the node has left the cluster: CLUSTER RESET turns it into a primary without
        // slots.
        engine_.topology().want(node);
    } else {
        engine_.topology().promoted(node);
    }
}

// A replica that has lost its primary is useful as long as it has data. One that waits for its first copy is not: it
// answers every GET with nothing. ROLE says the same of both.
void replica_watch::look_for_data(routing::node_id node, bool reading) {
    watched& w = entry_of(node, reading);
    if (!w.size) {
        w.size = std::make_unique<internal_query>(
            engine_, node, internal_query::plain("*1\r\n$6\r\nDBSIZE\r\n", command_id::dbsize),
            [this, node](const auto& answer) {
                if (stopped_) return;
                const bool has_data = answer && answer->as_integer().value_or(0) > 0;
                engine_.router().set_health(node, has_data ? routing::health::cut_off : routing::health::silent);
                answered(node);
            },
            reading);
    }
    if (!w.size->under_way()) w.size->ask(io::clock::now() + engine_.settings().connect_timeout);
}

void replica_watch::role_not_told(role_probe& by) {
    if (!stopped_) engine_.router().set_health(by.node(), routing::health::silent);
    answered(by.node());
}

void replica_watch::stop() noexcept {
    stopped_ = true;
    timer_queue::remove(*this);
}

}  // namespace valkeyxx::clients
