// What can happen to the cluster: restarts, partitions, failovers, migrations.
#include "servers/cluster.hpp"

#include <algorithm>

#include "world.hpp"

namespace valkeyxx::simulation {
namespace {

using namespace std::chrono_literals;

}  // namespace

void cluster::publish_names() {
    std::vector<address> seeds;
    std::vector<address> readers;  // of a single server
    for (const auto& n : nodes_) {
        world_.net.name(n->name(), {n->at.on_network()});
        if (world_.settings.single && n->index() != shards_[0].primary) {
            readers.push_back(n->at.on_network());
        } else if (seeds.size() < 3 && !n->left_out) {
            seeds.push_back(n->at.on_network());
        }
    }
    if (world_.deployment != 0 || world_.settings.sentinels != 0) return;
    if (!readers.empty()) world_.net.name("readers.sim", std::move(readers));
    world_.net.balance(load_balancer.on_network(), seeds);
    world_.net.name("seed.sim", std::move(seeds));
}

void cluster::publish_names_after(duration delay) {
    names_due_ = std::max(names_due_, scheduler::now() + delay);
    world_.time.after(delay, [this] { publish_names(); });
}

void cluster::vacate(node& n) {
    n.move_to(fresh_place());
    publish_names();
}

void cluster::leave_out(node& n) {
    world_.log([&] { return n.name() + " loses the others for good"; });
    n.left_out = true;
    n.group = 2 + n.index();
    publish_names();
}

void cluster::restart(node& n, bool elsewhere) {
    const auto now = scheduler::now();
    n.loading_until = now + world_.random.between(duration{0}, duration{300ms});
    n.ready_again = now + world_.random.between(duration{0}, world_.settings.node_timeout);
    n.migrating.clear();
    n.importing.clear();
    n.restart_stream();
    n.start_at(elsewhere ? fresh_place() : n.at);
    if (n.at == n.sees.of(n.index()).at) return;
    ++n.version;
    n.sees.learn(n.word());
    has_news_[static_cast<std::size_t>(n.index())] = true;
    publish_names_after(world_.random.between(duration{0}, duration{500ms}));
}

void cluster::join() {
    for (const auto& n : nodes_) {
        if (!n->left_out) n->group = 0;
    }
    world_.log([] { return std::string{"all nodes reach each other again"}; });
}

void cluster::cut_client(node& n, bool cut) {
    if (n.cut == cut) return;
    n.cut = cut;
    world_.log([&] { return n.name() + (cut ? " is cut off from the client" : " is back for the client"); });
    if (!cut) world_.net.resume(n);
}

bool cluster::promote(node& replica, bool with_all_data) {
    const int before = replica.primary;
    if (!take_over(replica, with_all_data)) return false;
    // It has paused its clients for this, and hears of it first.
    if (with_all_data) tell(at(before), replica.word());
    return true;
}

bool cluster::fail_over_slowly(node& replica, duration catching_up, duration news_delay) {
    if (replica.is_primary()) return false;
    node& primary = at(replica.primary);
    if (!reach(replica, primary) || !primary.is_primary()) return false;
    world_.log([&] { return primary.name() + " pauses writes until " + replica.name() + " has taken over"; });
    const auto tell_of_replica = [this, &replica](node& n) {
        if (&n != &replica && reach(n, replica) && !n.view_frozen) tell(n, replica.word());
    };
    world_.time.after(catching_up, [this, &replica, &primary, tell_of_replica] {
        if (replica.primary != primary.index() || !take_over(replica, true)) return;
        for (const auto& n : nodes_) {
            if (n.get() != &primary) tell_of_replica(*n);
        }
    });
    const time_point told = scheduler::now() + catching_up + news_delay;
    world_.time.at(told, [&primary, tell_of_replica] { tell_of_replica(primary); });
    primary.paused_until = std::max(primary.paused_until, told + 1us);
    world_.time.at(primary.paused_until, [&primary] { primary.review(); });
    return true;
}

bool cluster::take_over(node& replica, bool with_all_data) {
    const int before = replica.primary;
    if (before == nobody || !replica.runs()) return false;
    if (with_all_data) {
        if (!reach(replica, at(before)) || !at(before).is_primary() || replica.loading()) return false;
        replica.catch_up(at(before), true);
        replica.loading_until = {};
    } else {
        const node& lost = at(before);
        for (std::size_t i = 0; i < lost_.size(); ++i) {
            const auto c = static_cast<chunk_index>(i);
            if (world_.settings.single || lost.sees.owner(c) == before || replica.sees.owner(c) == before ||
                lost.importing.contains(c))
                lost_[c] = true;
        }
        if (replica.source == before && replica.source_log == lost.log_number) {
            for (std::size_t i = replica.position; i < lost.log.size(); ++i) {
                if (lost.log[i].moved) torn_[world_.keys.chunk_with(lost.log[i].key)] = true;
            }
        }
    }
    world_.log([&] { return replica.name() + " takes over from " + at(before).name(); });
    shards_[static_cast<std::size_t>(replica.shard)] = {.primary = replica.index(), .missed_since = {}, .patience = {}};
    takeovers_.push_back({.when = scheduler::now(), .by = replica.index()});
    replica.primary = nobody;
    replica.has_data_of_other_shard = false;
    replica.linked = false;
    replica.epoch = ++last_epoch_;
    ++replica.version;
    replica.take_over_stream();
    claim word = replica.word();
    for (std::size_t c = 0; c < replica.sees.owners().size(); ++c) {
        if (replica.sees.owners()[c] != before && !world_.settings.single) continue;
        word.chunks.push_back(static_cast<chunk_index>(c));
        // It has not heard that the chunk has moved on.
        if (owner(static_cast<chunk_index>(c)) != before) lost_[c] = true;
    }
    replica.sees.learn(word);
    has_news_[static_cast<std::size_t>(replica.index())] = true;
    replica.review();
    return true;
}

void cluster::begin_shard(node& replica) {
    world_.log([&] { return replica.name() + " becomes the primary of a new shard"; });
    replica.shard = static_cast<int>(shards_.size());
    shards_.push_back({.primary = replica.index(), .missed_since = {}, .patience = {}});
    replica.primary = nobody;
    replica.has_data_of_other_shard = false;
    replica.linked = false;
    replica.data.assign(replica.data.size(), {});
    replica.take_over_stream();
    replica.drop_clients();
    ++replica.version;
    for (const auto& n : nodes_) {
        if (!n->left_out) tell(*n, replica.word());
    }
}

// A replica can hear from its primary that another one has taken over, and never from that one itself. If it replaces
// that one in turn, it knows of no slots to claim. As in Valkey 8.0.1, it then stays a primary.
bool cluster::rejoin_empty_primaries() {
    const auto has_chunks = [](const node& n) { return n.sees.chunks_of(n.index()) != 0; };
    bool has_rejoined = false;
    for (const auto& n : nodes_) {
        if (!n->is_primary() || has_chunks(*n)) continue;
        const auto serving = std::ranges::find_if(nodes_, [&](const auto& other) {
            return other->shard == n->shard && other->is_primary() && has_chunks(*other);
        });
        if (serving == nodes_.end()) continue;
        shards_[static_cast<std::size_t>(n->shard)].primary = (*serving)->index();
        follow(*n, (*serving)->index());
        n->review();
        has_rejoined = true;
    }
    return has_rejoined;
}

bool cluster::migrate(chunk_index c, int to, duration each_key, bool may_be_last) {
    const int from = owner(c);
    if (from == nobody || from == to || !at(to).is_primary()) return false;
    node& source = at(from);
    node& target = at(to);
    if (!reach(source, target) || source.migrating.contains(c) || target.importing.contains(c)) return false;
    if (!may_be_last && source.sees.chunks_of(from) <= source.migrating.size() + 1) return false;
    source.migrating[c] = to;
    source.announce(c, {.to = to});
    target.importing[c] = from;
    world_.log([&] {
        return "chunk " + std::to_string(c) + " begins to move from " + source.name() + " to " + target.name();
    });
    const chunk& moving = world_.keys.chunks()[c];
    auto m = std::make_shared<migration>(
        migration{.chunk = c, .from = from, .to = to, .keys = moving.keys, .each_key = each_key});
    // No more of them can be made at the source from now on.
    for (const std::size_t record : moving.records) {
        const std::size_t place = world_.random.below(m->keys.size() + 1);
        m->keys.insert(m->keys.begin() + static_cast<std::ptrdiff_t>(place), record);
    }
    world_.time.after(each_key, [this, m = std::move(m)] { step_migration(m); });
    return true;
}

void cluster::step_migration(const std::shared_ptr<migration>& m) {
    const chunk_index c = m->chunk;
    node& source = at(m->from);
    node& target = at(m->to);
    const bool intact = source.migrating.contains(c) && target.importing.contains(c) && source.is_primary() &&
                        target.is_primary() && source.sees.owner(c) == m->from;
    if (!intact) {
        give_up_migration(c, source, target);
        return;
    }
    if (reach(source, target)) {
        // Whoever is about to be told that a chunk has gone must not claim it once more with a newer epoch.
        if (m->next == m->keys.size() && target.handing_over != 0) {
            world_.time.after(1ms, [this, m] { step_migration(m); });
            return;
        }
        if (m->next == m->keys.size()) {
            finish_migration(c, source, target);
            return;
        }
        source.hand_over(m->keys[m->next++], target);
    }
    world_.time.after(m->each_key, [this, m] { step_migration(m); });
}

void cluster::finish_migration(chunk_index c, node& from, node& to) {
    // Keys that were made at the source after their turn cannot be: there, a missing key is asked for at the target.
    to.importing.erase(c);
    to.announce(c, {});
    world_.reads.gained(c, to);
    to.epoch = ++last_epoch_;
    ++to.version;
    claim word = to.word();
    word.chunks.push_back(c);
    to.sees.learn(word);
    has_news_[static_cast<std::size_t>(to.index())] = true;
    world_.log([&] { return "chunk " + std::to_string(c) + " has moved to " + to.name(); });
    // The operator tells the source next; until then it goes on sending clients with ASK.
    ++from.handing_over;
    world_.time.after(world_.random.between(duration{0}, duration{20ms}), [this, c, source = &from, target = &to] {
        --source->handing_over;
        if (!source->runs()) torn_[c] = true;  // it returns without this news, and accepts writes
        if (!source->runs() || !source->is_primary() || source->sees.owner(c) != source->index()) return;
        source->migrating.erase(c);
        source->announce(c, {.to = target->index(), .done = true, .epoch = target->epoch});
        source->sees.set_owner(c, target->index());
        if (source->sees.chunks_of(source->index()) == 0) follow(*source, target->index());
        ++source->version;
        has_news_[static_cast<std::size_t>(source->index())] = true;
        tell(*source, target->word());
    });
}

void cluster::give_up_migration(chunk_index c, node& from, node& to) {
    world_.log([&] { return "chunk " + std::to_string(c) + " stays: a failover came between"; });
    if (from.migrating.erase(c) != 0) from.announce(c, {});
    to.importing.erase(c);
    torn_[c] = true;  // what had moved already
}

}  // namespace valkeyxx::simulation
