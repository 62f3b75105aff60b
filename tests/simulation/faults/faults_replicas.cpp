// Replicas that fall behind, and what makes their offsets misleading.
#include "faults/faults.hpp"

namespace valkeyxx::simulation {

bool faults::hold_back_replica(fault kind, duration length) {
    node* const n = running_replica();
    if (n == nullptr) return false;
    world_.log([&] { return n->name() + " falls behind: " + std::string{to_string(kind)}; });
    if (kind == fault::lag) {
        const duration more = world_.random.between(duration{}, length / 2);
        n->lag += more;
        later(length, [n, more] { n->lag -= more; });
        return true;
    }
    world_.nodes.replicate(*n);
    (kind == fault::stall ? n->stream.stalled_until : n->stream.unlinked_until) = scheduler::now() + length;
    return true;
}

// The first failover comes when the first WAIT of the clients has ended, so that their connections stay open.
bool faults::fail_over_and_back() {
    using namespace std::chrono_literals;
    node* const next = running_replica();
    if (next == nullptr || world_.settings.sentinels != 0) return false;
    node* const first = &world_.nodes.at(next->primary);
    world_.nodes.replicate(*next);
    next->stream.stalled_until = scheduler::now() + 600ms;
    later(world_.random.between(duration{}, duration{200ms}), [this] {
        if (world_.random.percent(50)) return world_.computer.freeze(4s);
        for (const auto& l : world_.net.usable_links()) {
            l->hold_up();
            later(4s, [l] { l->let_go(); });
        }
    });
    later(600ms, [this, next] {
        if (!world_.nodes.promote(*next, false)) return;
        // The offset grows, as by the writes of other clients.
        for (int i = 0; i < 200; ++i) next->note_writes(0, next->data[0].writes);
    });
    later(2500ms, [this, first] { world_.nodes.promote(*first, true); });
    return true;
}

// Too briefly for a failover. A replica may take a while to notice, and keeps its offset of the former history.
bool faults::restart_primary(duration length) {
    node* const n = running_node(true);
    if (n == nullptr) return false;
    for (std::size_t i = 0; i < world_.nodes.size(); ++i) {
        node& other = world_.nodes.at(static_cast<int>(i));
        if (other.primary != n->index() || !world_.random.percent(50)) continue;
        other.stream.stalled_until = scheduler::now() + length;
    }
    return end_process(*n, process::down, std::min(length, world_.settings.node_timeout) / 4);
}

// Quickly, so that the client may miss it. While the chunk is away, the stream of a replica at either end stops.
bool faults::move_and_return(duration length) {
    using namespace std::chrono_literals;
    const auto chunk = static_cast<chunk_index>(world_.random.below(world_.keys.chunks().size()));
    const node* const to = running_node(true);
    const int from = world_.nodes.owner(chunk);
    const auto each = world_.random.between(duration{}, duration{3ms});
    if (to == nullptr || !world_.nodes.migrate(chunk, to->index(), each)) return false;
    const auto end = scheduler::now() + length;
    const auto away = world_.random.between(duration{}, length / 4);
    later(world_.random.between(duration{}, away), [this, from, end, target = to->index()] {
        for (std::size_t i = 0; i < world_.nodes.size(); ++i) {
            node& n = world_.nodes.at(static_cast<int>(i));
            if ((n.primary != from && n.primary != target) || !world_.random.percent(50)) continue;
            world_.nodes.replicate(n);
            world_.log([&] { return n.name() + " falls behind: stall"; });
            n.stream.stalled_until = end;
        }
    });
    later(away, [this, chunk, from, each] { world_.nodes.migrate(chunk, from, each); });
    return true;
}

}  // namespace valkeyxx::simulation
