#include "laws/timeline.hpp"

#include <algorithm>
#include <utility>

namespace valkeyxx::simulation::laws {

timeline::timeline(world& w) : world_{w}, nodes_(w.nodes.size()) {
    w.net.on_connect = [this](const std::shared_ptr<link>& made) { links_.push_back(made); };
}

conditions timeline::state_of(const node& n) const {
    const auto now = scheduler::now();
    const auto has = [&n](fault f) { return n.trouble[static_cast<std::size_t>(f)] != 0; };
    conditions c = 0;
    if (n.state() == process::stopped) c |= stalled;
    if (n.state() == process::frozen || n.cut) c |= unreachable;
    if (n.state() == process::down || n.state() == process::off) c |= broken;
    if (now < n.paused_until) c |= writes_paused;
    if (n.distance != duration{}) c |= far_away;
    if (has(fault::crowded) || has(fault::locked_out)) c |= no_new_connections;
    if (has(fault::disk_full) || has(fault::memory_full) || has(fault::script_runs) || has(fault::few_replicas) ||
        has(fault::read_only) || !n.forbidden.empty() || n.loading() || n.slowness != duration{} || n.view_frozen ||
        (!world_.settings.single && n.cluster_down())) {
        c |= refusing;
    }
    const bool follows = n.linked && now >= n.stream.stalled_until && n.lag <= world_.settings.replication_lag;
    if (!n.is_primary() && !follows) c |= behind;
    if (!n.is_primary() && !n.linked && !world_.settings.stale_reads) c |= refusing;
    for (const auto& l : links_) {
        if (&l->server() == &n && l->broken()) c |= broken;
    }
    return c;
}

conditions timeline::state_of_whole() {
    static const std::string name = "seed.sim";
    conditions c = std::exchange(disconnected_, false) ? conditions{broken} : 0;
    if (world_.computer.frozen()) c |= client_frozen;
    if (!world_.net.resolves(name)) c |= no_new_connections;
    if (world_.nodes.changing() || !world_.sentinels.agreed()) c |= changing;
    for (const auto& each : world_.sentinels.all()) {
        const bool has_broken_link = std::any_of(
            links_.begin(), links_.end(), [&each](const auto& l) { return &l->server() == each.get() && l->broken(); });
        if (!each->runs() || has_broken_link) c |= sentinels_unwell;
    }
    return c;
}

void timeline::look() {
    std::erase_if(links_, [](const auto& l) { return !l->open_at_client(); });
    for (std::size_t i = 0; i < nodes_.size(); ++i) note(nodes_[i], state_of(world_.nodes.at(static_cast<int>(i))));
    note(whole_, state_of_whole());
}

void timeline::note(std::vector<period>& of, conditions now) {
    const bool is_open = !of.empty() && of.back().to == time_point::max();
    if (now == (is_open ? of.back().what : 0)) return;
    if (is_open) of.back().to = scheduler::now();
    if (now != 0) of.push_back({.from = scheduler::now(), .to = time_point::max(), .what = now});
}

std::vector<period> timeline::periods_of(node_set nodes) const {
    std::vector<period> all = whole_;
    for (std::size_t i = 0; i < nodes_.size(); ++i) {
        if (((nodes >> i) & 1U) != 0) all.insert(all.end(), nodes_[i].begin(), nodes_[i].end());
    }
    std::stable_sort(all.begin(), all.end(), [](const period& a, const period& b) { return a.from < b.from; });
    return all;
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

}  // namespace valkeyxx::simulation::laws
