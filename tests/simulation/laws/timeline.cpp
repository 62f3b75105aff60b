#include "laws/timeline.hpp"

#include <algorithm>
#include <utility>

namespace valkeyxx::simulation::laws {

timeline::timeline(world& w) : world_{w}, nodes_(w.nodes.size()), owners_(w.keys.chunks().size()) {
    for (int i = 0; std::cmp_less(i, nodes_.size()); ++i) places_.push_back(w.nodes.at(i).at);
    w.net.on_connect = [this](const std::shared_ptr<link>& made) {
        links_.push_back({.connection = made});
        for (int i = 0; std::cmp_less(i, nodes_.size()); ++i) {
            if (&made->server() == &world_.nodes.at(i)) links_.back().to = set_of(i);
            // A node of the other deployment is reached at an address that it has taken over.
            if (world_.neighbour != nullptr && &made->server() == &world_.neighbour->nodes.at(i))
                links_.back().to = moved_;
        }
    };
    look_at_owners();
}

void timeline::note_oversized_reply(const link& on) {
    for (open_link& l : links_) {
        if (l.connection.get() == &on) l.has_oversized_reply = true;
    }
}

conditions timeline::state_of(const node& n) const {
    const auto now = scheduler::now();
    const auto has = [&n](fault f) { return n.trouble[static_cast<std::size_t>(f)] != 0; };
    conditions c = 0;
    if (n.state() == process::stopped) c |= stalled;
    if (n.state() == process::frozen || n.cut) c |= unreachable;
    if (n.state() == process::down || n.state() == process::off) c |= down | broken;
    if (now < n.paused_until) c |= writes_paused;
    if (n.distance != duration{}) c |= far_away;
    if (has(fault::crowded) || has(fault::locked_out)) c |= no_new_connections;
    if (has(fault::disk_full) || has(fault::memory_full) || has(fault::few_replicas) || has(fault::read_only))
        c |= refusing;
    if (has(fault::script_runs) || !n.forbidden.empty() || n.loading() || n.slowness != duration{} || n.view_frozen ||
        (!world_.settings.single && n.cluster_down())) {
        c |= refusing | refusing_reads;
    }
    const bool follows = n.linked && now >= n.stream.stalled_until && n.lag <= world_.settings.replication_lag;
    if (!n.is_primary() && !follows) c |= behind;
    if (!n.is_primary() && !n.linked && !world_.settings.stale_reads) c |= refusing | refusing_reads;
    if (world_.nodes.changing(n)) c |= changing;
    return c;
}

conditions timeline::state_of_whole() {
    static const std::string name = "seed.sim";
    conditions c = std::exchange(disconnected_, false) ? conditions{broken} : 0;
    if (world_.computer.frozen()) c |= client_frozen;
    if (!world_.net.resolves(name)) c |= no_new_connections;
    if (world_.nodes.names_are_outdated()) c |= world_.settings.single ? changing : no_new_connections;
    if (!world_.sentinels.agreed() || world_.sentinels.has_leader()) c |= changing;
    for (const auto& each : world_.sentinels.all()) {
        const bool has_broken_link = std::any_of(links_.begin(), links_.end(), [&each](const auto& l) {
            return l.is_broken && &l.connection->server() == each.get();
        });
        if (!each->runs() || has_broken_link) c |= sentinels_unwell;
    }
    return c;
}

node_set timeline::look_at_links() {
    node_set with_broken = 0;
    for (open_link& l : links_) {
        if (l.connection->open_at_client()) l.is_broken = l.connection->broken() || l.has_oversized_reply;
        if (l.is_broken) with_broken |= l.to;
    }
    std::erase_if(links_, [](const open_link& l) { return !l.connection->open_at_client(); });
    return with_broken;
}

node_set timeline::look_at_owners() {
    const cluster& all = world_.nodes;
    node_set lost = 0;
    node_set gained = 0;
    std::uint64_t revision = 0;
    for (std::size_t i = 0; i < nodes_.size(); ++i) {
        const node& n = all.at(static_cast<int>(i));
        revision += (n.sees.revision() << 16U) + n.importing.size();
        if (places_[i] == n.at) continue;
        places_[i] = n.at;
        lost |= set_of(n.index());
    }
    moved_ |= lost;
    const bool may_have_changed = std::exchange(revision_, revision) != revision;
    for (std::size_t c = 0; may_have_changed && c < owners_.size(); ++c) {
        const auto chunk = static_cast<chunk_index>(c);
        node_set now = set_of(all.owner(chunk));
        for (int i = 0; std::cmp_less(i, nodes_.size()); ++i) {
            if (all.at(i).importing.contains(chunk)) now |= set_of(i);
        }
        const node_set before = owners_[c].empty() ? 0 : owners_[c].back().nodes;
        if (now != before) owners_[c].push_back({.when = scheduler::now(), .nodes = now});
        lost |= before & ~now;
        gained |= now & ~before;
    }
    return lost | gained;
}

void timeline::look() {
    const node_set with_broken_link = look_at_links();
    const node_set changed = look_at_owners();
    for (std::size_t i = 0; i < nodes_.size(); ++i) {
        const node& n = world_.nodes.at(static_cast<int>(i));
        conditions c = state_of(n);
        if ((with_broken_link & set_of(n.index())) != 0) c |= broken;
        if ((changed & set_of(n.index())) != 0) c |= changing;
        note(nodes_[i], c);
    }
    note(whole_, state_of_whole());
}

void timeline::note(std::vector<period>& of, conditions now) {
    const bool is_open = !of.empty() && of.back().to == time_point::max();
    if (now == (is_open ? of.back().what : 0)) return;
    if (is_open) of.back().to = scheduler::now();
    if (now != 0) of.push_back({.from = scheduler::now(), .to = time_point::max(), .what = now});
}

conditions timeline::during(node_set nodes, time_point from, time_point to) const {
    conditions found = 0;
    const auto add = [&](const std::vector<period>& periods) {
        for (const period& p : periods) {
            if (p.from <= to && p.to >= from) found |= p.what;
        }
    };
    add(whole_);
    for (std::size_t i = 0; i < nodes_.size(); ++i) {
        if (((nodes >> i) & 1U) != 0) add(nodes_[i]);
    }
    return found;
}

time_point timeline::readable_from(time_point arrived) const {
    for (const period& p : whole_) {
        if ((p.what & client_frozen) != 0 && p.from <= arrived)
            arrived = std::max(arrived, std::min(p.to, scheduler::now()));
    }
    return arrived;
}

node_set timeline::owners_of(std::size_t key, time_point from, time_point to) const {
    node_set found = 0;
    for (const nodes_at& change : owners_[world_.keys.chunk_with(key)]) {
        if (change.when > to) break;
        found = change.when < from ? change.nodes : found | change.nodes;
    }
    return found;
}

}  // namespace valkeyxx::simulation::laws
