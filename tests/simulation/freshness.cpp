#include "freshness.hpp"

#include <algorithm>

#include "servers/server_commands.hpp"
#include "world.hpp"

namespace valkeyxx::simulation {

void read_counts::add(const read_counts& other) noexcept {
    promised += other.promised;
    promised_by_replicas += other.promised_by_replicas;
    plain_by_replicas += other.plain_by_replicas;
    plain_stale += other.plain_stale;
    lost += other.lost;
    deposed += other.deposed;
    returned += other.returned;
}

void freshness::add(node& at, const write& what) {
    writes_.push_back(what);
    at.note_writes(what.key, pasts_.after(at.data[what.key].writes, writes_.size()));
}

void freshness::wrote(const call& c) {
    if (!world_.settings.replica_reads) return;
    for (const std::size_t key : c.keys) {
        if (key >= world_.keys.keys().size()) continue;  // a record
        add(c.n, {.key = key, .when = scheduler::now(), .by = c.number, .foreign = false});
    }
}

void freshness::wrote_foreign(node& at, std::size_t key) {
    add(at, {.key = key, .when = scheduler::now(), .by = 0, .foreign = true});
}

past freshness::with_partner(const node& n, std::size_t key) {
    const chunk_index c = world_.keys.chunk_with(key);
    past all = n.data[key].writes;
    for (const auto* partners : {&n.migrating, &n.importing}) {
        const auto found = partners->find(c);
        if (found != partners->end()) all = pasts_.joined(all, world_.nodes.at(found->second).data[key].writes);
    }
    return all;
}

std::optional<time_point> freshness::return_of(const node& replica, chunk_index c) const {
    const auto left = replica.stream.departures.find(c);
    if (left == replica.stream.departures.end() || !left->second.done) return std::nullopt;
    const auto back = std::find_if(gains_.begin(), gains_.end(), [&](const gain& g) {
        return g.chunk == c && world_.nodes.at(g.node).shard == replica.shard && g.when >= left->second.when;
    });
    return back == gains_.end() ? std::nullopt : std::optional{back->when};
}

void freshness::read(const call& c) {
    if (!world_.settings.replica_reads) return;
    for (const std::size_t key : c.keys) {
        const chunk_index chunk = world_.keys.chunk_with(key);
        const int owner = world_.nodes.owner(chunk);
        const bool by_replica = !c.n.is_primary();
        sights_.push_back({.key = key,
                           .when = scheduler::now(),
                           .by = c.number,
                           .node = c.n.index(),
                           .by_replica = by_replica,
                           .stream = c.n.stream.now.id,
                           .value = c.n.read(key),
                           .seen = with_partner(c.n, key),
                           .at_owner = owner == nobody ? past{} : with_partner(world_.nodes.at(owner), key),
                           .returned = by_replica ? return_of(c.n, chunk) : std::nullopt});
    }
}

void freshness::sampled(const node& n) {
    if (!world_.settings.replica_reads || !n.is_primary()) return;
    world_.log([&] { return n.name() + " tells the offset " + std::to_string(n.stream.now.offset); });
    const auto& keys = world_.keys.keys();
    sample s{.when = scheduler::now(), .stream = n.stream.now.id, .keys = {}};
    s.keys.reserve(keys.size());
    for (std::size_t k = 0; k < keys.size(); ++k) {
        const chunk_index c = keys[k].chunk;
        const bool answers = n.sees.owner(c) == n.index() && !(n.migrating.contains(c) && n.read(k).empty());
        s.keys.push_back(
            {.has = n.data[k].writes, .answers = answers, .owns = answers && world_.nodes.owner(c) == n.index()});
    }
    samples_.push_back(std::move(s));
}

void freshness::gained(chunk_index c, const node& n) {
    if (!world_.settings.replica_reads) return;
    routes_.resize(world_.keys.keys().size());
    compare_map();
    gains_.push_back({.chunk = c, .node = n.index(), .when = scheduler::now()});
}

bool freshness::is_primary_in_map(const node& n, std::uint16_t slot) const {
    const auto head = map_ != nullptr ? map_->primary(slot) : routing::no_node;
    return head != routing::no_node && map_->at(head).host == (world_.settings.host_names ? n.name() : n.at.host());
}

void freshness::compare_map() {
    for (std::size_t k = 0; map_ != nullptr && k < routes_.size(); ++k) {
        const auto head = map_->primary(world_.keys.keys()[k].slot);
        if (head == routing::no_node || map_->at(head).host == routes_[k].host) continue;
        routes_[k].host = map_->at(head).host;
        routes_[k].changes.push_back(scheduler::now());
    }
}

bool freshness::noticed(std::size_t key, time_point from, time_point to) const {
    const auto& changes = routes_[key].changes;
    return std::any_of(changes.begin(), changes.end(), [&](time_point t) { return t > from && t < to; });
}

}  // namespace valkeyxx::simulation
