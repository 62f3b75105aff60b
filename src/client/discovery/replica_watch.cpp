#include "client/discovery/replica_watch.hpp"

#include <new>

#include "client/engine/engine.hpp"
#include "command_core/table.hpp"
#include "routing/reads/reader_ranking.hpp"

namespace valkeyxx::clients {
namespace {

using namespace std::chrono_literals;

constexpr auto watch_period = 1000ms;
constexpr auto watched_for = 60s;  // after the last read
// A name in config::replicas that leads to a primary is looked up again after so many checks.
constexpr std::uint32_t checks_until_renewal = 5;

}  // namespace

void replica_watch::map_changed(io::time_point now) {
    if (stopped_ || !engine_.topology().reads_replicas() || scheduled()) return;
    try {
        on_due(now);
    } catch (const std::bad_alloc&) {
        engine_.timers().add(*this, now + timer_queue::a_moment);
    }
}

bool replica_watch::checks_always() const noexcept {
    return engine_.one_shard() && engine_.settings().replicas.empty();
}

void replica_watch::on_due(io::time_point now) {
    routing::router& router = engine_.router();
    forget_unused_shards(now);
    // The client of a single server knows no replica before a REDIRECT, and then there is nothing to check.
    if (checks_always() && (engine_.of_service() || !router.replicas().empty())) {
        for (const routing::node_id primary : router.primaries()) use_shard(primary, now);
    }
    // A copy: a question that fails at once may let reads go on, which add shards.
    std::vector<routing::node_id> primaries;
    primaries.reserve(shards_.size());
    for (const auto& [primary, use] : shards_) primaries.push_back(primary);
    for (const routing::node_id primary : primaries) {
        routing::begin_round_of_readers(router, primary);
        look_at_shard(primary, now);
    }
    engine_.timers().add(*this, now + watch_period);
}

auto replica_watch::use_shard(routing::node_id primary, io::time_point now) -> shard_in_use& {
    const auto [shard, is_new] = shards_.try_emplace(primary);
    if (is_new) routing::set_readers_watched(engine_.router(), primary, true);
    shard->second.read_at = now;
    return shard->second;
}

void replica_watch::forget_unused_shards(io::time_point now) noexcept {
    routing::router& router = engine_.router();
    std::erase_if(shards_, [&](const auto& shard) {
        if (router.is_primary(shard.first) && now - shard.second.read_at <= watched_for) return false;
        routing::set_readers_watched(router, shard.first, false);
        return true;
    });
}

io::time_point replica_watch::reads_from(routing::node_id primary, io::time_point now) {
    if (stopped_) return now;
    const std::size_t replicas = engine_.router().replicas_of(primary).size();
    if (const auto known = shards_.find(primary); known != shards_.end()) {
        shard_in_use& shard = known->second;
        const auto checked_by = shard.checked_by;
        shard.read_at = now;
        if (engine_.router().reads_of(primary).pace.is_due(now, replicas + 1)) sample(primary, now);
        return checked_by;
    }
    if (replicas == 0) return now;
    const auto checked_by = checks_always() ? now : now + engine_.settings().suspect_after;
    use_shard(primary, now).checked_by = checked_by;
    if (!scheduled()) engine_.timers().add(*this, now + watch_period);
    look_at_shard(primary, now);
    const auto added = shards_.find(primary);
    return added != shards_.end() ? added->second.checked_by : now;
}

// Nodes with problems get only the regular checks.
void replica_watch::sample(routing::node_id primary, io::time_point now) {
    routing::router& router = engine_.router();
    router.reads_of(primary).pace.sampled(now);
    if (!engine_.nodes().answers(primary) || router.status(primary).state() == node_state::slow) return;
    if (!entry_of(primary, false).probe->may_ask_for_history(now)) return;
    std::vector<routing::node_id> nodes = router.shard_with(primary);
    std::erase_if(nodes, [&](routing::node_id node) {
        return node != primary && !(routing::is_fit_for_reads(router, node) && engine_.nodes().connected(node, true));
    });
    if (nodes.size() == 1) return;
    for (const routing::node_id node : nodes) look(node, now);
}

void replica_watch::look_at_shard(routing::node_id primary, io::time_point now) {
    engine_.router().reads_of(primary).pace.sampled(now);
    for (const routing::node_id node : engine_.router().shard_with(primary)) look(node, now);
}

// Reads may wait for a primary that is down, since no replica could answer them.
void replica_watch::set_health(routing::node_id node, routing::health how) noexcept {
    const bool was_silent = engine_.router().status(node).for_reads() == routing::health::silent;
    engine_.router().set_health(node, how);
    if (was_silent && how != routing::health::silent && engine_.router().is_replica(node))
        engine_.order().release_all();
}

void replica_watch::answered(routing::node_id node) {
    const auto now = io::clock::now();
    const auto shard = shards_.find(engine_.router().head_of(node));
    if (stopped_ || shard == shards_.end() || shard->second.checked_by <= now) return;
    for (const routing::node_id replica : engine_.router().replicas_of(shard->first)) {
        const auto w = watched_.find({replica, true});
        if (w == watched_.end() || !w->second.probe || w->second.probe->under_way()) return;
        if (w->second.size && w->second.size->under_way()) return;
    }
    // Only the primary's answer shows whether the replicas in the configuration are its own.
    const auto head = watched_.find({shard->first, false});
    if (engine_.one_shard() && head != watched_.end() && head->second.probe && head->second.probe->under_way()) return;
    shard->second.checked_by = now;
    engine_.order().release_all();
}

void replica_watch::look(routing::node_id node, io::time_point now) {
    watched& w = entry_of(node, engine_.router().is_replica(node));
    if (w.probe->under_way()) return;
    w.term = engine_.router().reads_of(node).term;
    w.warm = engine_.nodes().connected(node, engine_.router().is_replica(node));
    if (w.zone && !w.zone->under_way() && !w.zone_known) w.zone->ask(now + engine_.settings().connect_timeout);
    // INFO costs the server more, and needs another right.
    const bool needs_history = engine_.reads().has_had_promises() || !engine_.settings().replicas.empty();
    w.probe->ask(now, engine_.settings().connect_timeout,
                 needs_history ? role_probe::asks::with_history : role_probe::asks::role_only);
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
    if (entry_of(node, by.by_reader()).warm) note_latency(by);
    note_offset(by, role);
    note_health(by, role);
    routing::compare_readers(router, node);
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

void replica_watch::note_latency(const role_probe& by) noexcept {
    const auto latency = io::clock::now() - by.asked_at();
    engine_.router().status(by.node()).answered(latency, 0);
    // A synchronous client reads nothing between its calls. Without a long pause, that explains only so much.
    const bool has_watched = engine_.driven() == drive::by_loop || engine_.called_at() <= by.asked_at();
    const bool is_unexplained = engine_.gate().resumed_at() <= by.asked_at() && latency > engine::long_rest;
    routing::latency_floor& floor = engine_.router().reads_of(by.node()).latency;
    if (has_watched || is_unexplained) {
        floor.checked(latency);
    } else {
        floor.checked_within(latency);
    }
}

void replica_watch::note_offset(const role_probe& by, const std::optional<topology::role_facts>& role) {
    routing::router& router = engine_.router();
    const routing::node_id node = by.node();
    const auto shard = shards_.find(router.head_of(node));
    // The node may have got another role since it was asked.
    if (shard == shards_.end() || !router.serves(node) || router.is_replica(node) != by.by_reader()) return;
    routing::offset_samples& samples = shard->second.samples;
    const bool has_offset = role && role->offset && role->primary == router.is_primary(node);
    if (router.is_primary(node) && has_offset) {
        samples.add({role->history, *role->offset}, {.asked = by.asked_at(), .term = entry_of(node, false).term},
                    io::clock::now());
    } else if (router.is_primary(node)) {
        samples.clear();
    } else if (has_offset) {
        router.reads_of(node).progress.reported({role->history, *role->offset}, by.asked_at());
    } else {
        router.reads_of(node).progress.forget();
    }
    for (const routing::node_id replica : router.replicas_of(shard->first)) {
        router.reads_of(replica).progress.compare(samples);
        if (replica != node && is_misplaced(replica)) router.set_health(replica, routing::health::silent);
    }
}

bool replica_watch::is_misplaced(routing::node_id node) const noexcept {
    const routing::router& router = engine_.router();
    return !engine_.settings().replicas.empty() && router.is_replica(node) &&
           router.reads_of(node).progress.is_foreign();
}

void replica_watch::note_health(role_probe& by, const std::optional<topology::role_facts>& role) {
    const routing::node_id node = by.node();
    // Without a cluster, a replica that calls itself a primary was restarted, and may have any data, unless the
    // sentinels or a REDIRECT confirm it.
    const bool astray = engine_.one_shard() && role && role->primary && engine_.router().is_replica(node);
    // If the user may run neither INFO nor ROLE, the source of the topology may know the state of the link.
    const bool linked = role ? role->linked : engine_.updater().linked(node);
    std::uint32_t& times_astray = entry_of(node, by.by_reader()).times_astray;
    if (astray || is_misplaced(node)) {
        engine_.router().set_health(node, routing::health::silent);
        // A reader endpoint leads to another server after a failover.
        if (!engine_.settings().replicas.empty() && ++times_astray % checks_until_renewal == 1)
            by.try_other_addresses();
        return;
    }
    times_astray = 0;
    if (linked) {
        set_health(node, routing::health::well);
    } else {
        look_for_data(node, by.by_reader());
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
                set_health(node, has_data ? routing::health::cut_off : routing::health::silent);
                answered(node);
            },
            reading);
    }
    if (!w.size->under_way()) w.size->ask(io::clock::now() + engine_.settings().connect_timeout);
}

void replica_watch::role_not_told(role_probe& by) {
    if (stopped_) return;
    engine_.router().set_health(by.node(), routing::health::silent);
    routing::compare_readers(engine_.router(), by.node());
    answered(by.node());
}

void replica_watch::stop() noexcept {
    stopped_ = true;
    timer_queue::remove(*this);
}

}  // namespace valkeyxx::clients
