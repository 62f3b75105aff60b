#include "client/discovery/replica_watch.hpp"

#include <algorithm>
#include <new>

#include "client/engine/engine.hpp"
#include "command_core/table.hpp"
#include "routing/reads/reader_ranking.hpp"
#include "routing/reads/replica_rule.hpp"

namespace valkeyxx::clients {
namespace {

using namespace std::chrono_literals;

constexpr auto watch_period = 1000ms;
constexpr std::size_t most_checked_regularly = 8;  // shards
constexpr auto watched_for = 60s;                  // after the last read
// A name in config::replicas that leads to a primary is looked up again after so many checks.
constexpr std::uint32_t checks_until_renewal = 5;

}  // namespace

void replica_watch::map_changed(io::time_point now) {
    if (stopped_ || !engine_.topology().reads_replicas()) return;
    try {
        const bool has_new_primary =
            checks_always() && engine_.uses_sentinel() && !shards_.contains(engine_.router().primary(0));
        if (!scheduled() || has_new_primary) return on_due(now);
        look_at_new_replicas(now);
    } catch (const std::bad_alloc&) {
        engine_.timers().add(*this, now + timer_queue::a_moment);
    }
}

void replica_watch::look_at_new_replicas(io::time_point now) {
    for (const routing::node_id replica : engine_.router().replicas()) {
        if (shards_.contains(engine_.router().head_of(replica)) && !watched_.contains({replica, true}))
            look(replica, now);
    }
}

bool replica_watch::checks_always() const noexcept {
    return engine_.one_shard() && engine_.settings().replicas.empty();
}

bool replica_watch::checks_on_reads() const noexcept {
    return shards_.size() > most_checked_regularly;
}

void replica_watch::begin_round(routing::node_id primary, io::time_point now) {
    if (const auto shard = shards_.find(primary); shard != shards_.end()) shard->second.round_at = now;
    routing::begin_round_of_readers(engine_.router(), primary);
    look_at_shard(primary, now);
}

void replica_watch::on_due(io::time_point now) {
    routing::router& router = engine_.router();
    forget_unused_shards(now);
    // The client of a single server knows no replica before a REDIRECT, and then there is nothing to check.
    if (checks_always() && (engine_.uses_sentinel() || !router.replicas().empty())) {
        for (const routing::node_id primary : router.primaries()) use_shard(primary, now);
    }
    if (checks_on_reads()) return engine_.timers().add(*this, now + watch_period);
    // A copy: a question that fails at once may let reads go on, which add shards.
    std::vector<routing::node_id> primaries;
    primaries.reserve(shards_.size());
    for (const auto& [primary, use] : shards_) primaries.push_back(primary);
    for (const routing::node_id primary : primaries) begin_round(primary, now);
    engine_.timers().add(*this, now + watch_period);
}

auto replica_watch::use_shard(routing::node_id primary, io::time_point now) -> shard_in_use& {
    const auto [shard, is_new] = shards_.try_emplace(primary);
    if (is_new) {
        routing::set_readers_watched(engine_.router(), primary, true);
        const bool has_replicas = !engine_.router().replicas_of(primary).empty();
        shard->second.checked_by = has_replicas ? now + engine_.settings().suspect_after : now;
        shard->second.looked_at = shard->second.round_at = now;
    }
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
        shard.read_at = now;
        if (checks_on_reads() && now - shard.round_at >= watch_period) {
            begin_round(primary, now);
        } else if (is_outdated(shard, now)) {
            look_at_shard(primary, now);
        }
        const auto checked_by = shard.checked_by;
        if (engine_.router().reads_of(primary).pace.is_due(now, replicas + 1)) sample(primary, now);
        return checked_by;
    }
    if (replicas == 0) return now;
    use_shard(primary, now);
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

// A synchronous client checks nothing between its calls. Without a cluster, a replica may have got another primary
// meanwhile. Among many shards, nothing has checked those that were not read.
bool replica_watch::is_outdated(const shard_in_use& shard, io::time_point now) const noexcept {
    return (engine_.one_shard() || checks_on_reads()) &&
           now - shard.looked_at > routing::replica_progress::report_lasts;
}

void replica_watch::look_at_shard(routing::node_id primary, io::time_point now) {
    if (const auto shard = shards_.find(primary); shard != shards_.end()) {
        if (is_outdated(shard->second, now) && !engine_.router().replicas_of(primary).empty()) {
            shard->second.checked_by = now + engine_.settings().suspect_after;
            shard->second.was_checked = true;
        }
        shard->second.looked_at = now;
    }
    engine_.router().reads_of(primary).pace.sampled(now);
    for (const routing::node_id node : engine_.router().shard_with(primary)) look(node, now);
}

// Reads may wait for a primary that is down, since no replica could answer them.
void replica_watch::set_health(routing::node_id node, routing::health how) noexcept {
    routing::router& router = engine_.router();
    const bool was_readable = routing::may_be_read(router, node);
    router.set_health(node, how);
    if (!was_readable && routing::may_be_read(router, node) && router.is_replica(node)) engine_.order().release_all();
}

void replica_watch::answered(routing::node_id node) {
    const auto now = io::clock::now();
    const auto shard = shards_.find(engine_.router().head_of(node));
    if (stopped_ || shard == shards_.end() || shard->second.checked_by <= now) return;
    for (const routing::node_id replica : engine_.router().replicas_of(shard->first)) {
        if (shard->second.was_checked && !routing::may_be_read(engine_.router(), replica)) continue;
        const auto w = watched_.find({replica, true});
        if (w == watched_.end() || !w->second.probe || w->second.probe->under_way()) return;
        if (w->second.size && w->second.size->under_way()) return;
    }
    const auto head = watched_.find({shard->first, false});
    const bool is_asked = head != watched_.end() && head->second.probe && head->second.probe->under_way();
    if (is_asked && has_doubtful_replica(shard->first) && primary_answers(shard->first)) return;
    shard->second.checked_by = now;
    engine_.order().release_all();
}

void replica_watch::look(routing::node_id node, io::time_point now) {
    routing::router& router = engine_.router();
    const bool is_new = router.is_replica(node) && !watched_.contains({node, true});
    watched& w = entry_of(node, router.is_replica(node));
    if (is_new && router.status(node).for_reads() == routing::health::well)
        router.set_health(node, routing::health::unchecked);
    if (w.probe->under_way()) return;
    w.term = engine_.router().reads_of(node).term;
    w.warm = engine_.nodes().connected(node, engine_.router().is_replica(node));
    if (w.zone && !w.zone->under_way() && !w.zone_known) w.zone->ask(now + engine_.settings().connect_timeout);
    // INFO costs the server more, and needs another right.
    w.with_history = engine_.reads().has_had_promises() || has_doubtful_replica(router.head_of(node));
    w.probe->ask(now, engine_.settings().connect_timeout,
                 w.with_history ? role_probe::asks::with_history : role_probe::asks::role_only);
}

// Only the replication IDs show whether such a replica follows this primary.
bool replica_watch::has_doubtful_replica(routing::node_id primary) const noexcept {
    if (!engine_.settings().replicas.empty()) return true;
    return primary != routing::no_node &&
           std::ranges::any_of(engine_.router().replicas_of(primary), [this](routing::node_id replica) {
               const auto w = watched_.find({replica, true});
               return w != watched_.end() && w->second.names_other_address;
           });
}

bool replica_watch::primary_answers(routing::node_id primary) const noexcept {
    return engine_.router().status(primary).for_reads() != routing::health::silent;
}

// A replica of a cluster redirects reads of slots that its primary does not serve.
void replica_watch::note_address(const role_probe& by, const std::optional<topology::role_facts>& role) {
    routing::router& router = engine_.router();
    const bool tells = engine_.one_shard() && role && !role->primary && router.is_replica(by.node());
    watched& w = entry_of(by.node(), by.by_reader());
    w.names_other_address = tells && router.named(role->follows, by.node()) != router.head_of(by.node());
    w.history = tells && role->offset ? role->history : std::string{};
}

// True: the answer does not suffice, and the node is asked again.
bool replica_watch::asks_for_history(const role_probe& by) {
    routing::router& router = engine_.router();
    const routing::node_id head = router.head_of(by.node());
    if (!router.serves(by.node()) || entry_of(by.node(), by.by_reader()).with_history || !has_doubtful_replica(head))
        return false;
    const auto now = io::clock::now();
    for (const routing::node_id node : router.shard_with(head)) {
        if (!entry_of(node, node != head).with_history) look(node, now);
    }
    return true;
}

replica_watch::watched& replica_watch::entry_of(routing::node_id node, bool reading) {
    watched& w = watched_[{node, reading}];
    if (w.probe) return w;
    if (!engine_.settings().availability_zone.empty()) {  // a single command may ask for read_from::same_zone, too
        w.zone = std::make_unique<internal_query>(
            engine_, node, routing::query_of(routing::question::info_server),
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
    note_address(by, role);
    if (asks_for_history(by)) return;
    note_offset(by, role);
    note_health(by, role);
    routing::compare_readers(router, node);
    answered(node);
    if (!role || !role->primary || !router.is_replica(node)) return;
    const auto head = router.head_of(node);
    if (!engine_.uses_sentinel() && engine_.nodes().answers(head) && !entry_of(head, false).follows) {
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
        if (replica != node && is_foreign(replica)) router.set_health(replica, routing::health::silent);
    }
}

// Nothing but the configuration says that a node in config::replicas belongs to the primary.
bool replica_watch::is_foreign(routing::node_id node) const noexcept {
    const routing::router& router = engine_.router();
    if (!engine_.one_shard() || !router.is_replica(node)) return false;
    const bool has_other_history = router.reads_of(node).progress.is_foreign();
    if (!engine_.settings().replicas.empty()) return has_other_history;
    const auto w = watched_.find({node, true});
    if (w == watched_.end()) return false;
    return routing::follows_other_primary(
        {.names_other_address = w->second.names_other_address,
         .has_other_history = has_other_history,
         .primary_answers = primary_answers(router.head_of(node)),
         .was_foreign = w->second.times_astray != 0,
         .differs_from_follower = differs_from_follower(w->second, router.head_of(node))});
}

bool replica_watch::differs_from_follower(const watched& replica, routing::node_id primary) const noexcept {
    return !replica.history.empty() &&
           std::ranges::any_of(engine_.router().replicas_of(primary), [&](routing::node_id node) {
               const auto other = watched_.find({node, true});
               return other != watched_.end() && !other->second.names_other_address && !other->second.history.empty() &&
                      other->second.history != replica.history;
           });
}

void replica_watch::note_health(role_probe& by, const std::optional<topology::role_facts>& role) {
    const routing::node_id node = by.node();
    // A node of a cluster that has become a primary redirects reads. If the user may run neither INFO nor ROLE, the
    // source of the topology may know the state of the link.
    const routing::replica_evidence found{
        .is_primary = engine_.one_shard() && role && role->primary && engine_.router().is_replica(node),
        .is_foreign = is_foreign(node),
        .is_linked = role ? role->linked : engine_.updater().linked(node)};
    std::uint32_t& times_astray = entry_of(node, by.by_reader()).times_astray;
    times_astray = found.is_primary || found.is_foreign ? times_astray + 1 : 0;
    engine_.router().reads_of(node).is_astray = times_astray != 0;
    if (const auto how = routing::health_of(found)) {
        set_health(node, *how);
    } else {
        look_for_data(node, by.by_reader());
    }
    // A reader endpoint leads to another server after a failover.
    if (!engine_.settings().replicas.empty() && times_astray % checks_until_renewal == 1) by.try_other_addresses();
}

// ROLE says the same of a replica that has lost its primary as of one that waits for its first copy.
void replica_watch::look_for_data(routing::node_id node, bool reading) {
    watched& w = entry_of(node, reading);
    if (!w.size) {
        w.size = std::make_unique<internal_query>(
            engine_, node, routing::query_of(routing::question::dbsize),
            [this, node](const auto& answer) {
                if (stopped_) return;
                const bool has_data = answer && answer->as_integer().value_or(0) > 0;
                set_health(node, routing::health_of({.has_data = has_data}).value_or(routing::health::silent));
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
