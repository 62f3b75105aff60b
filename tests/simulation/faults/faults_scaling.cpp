// What operators do to grow or shrink a deployment.
#include <utility>

#include "faults/faults.hpp"

namespace valkeyxx::simulation {

// The nodes learn of the new primary before the migration begins.
bool faults::add_shard(duration length) {
    node* const n = running_replica();
    if (n == nullptr || !world_.nodes.settled()) return false;
    world_.nodes.begin_shard(*n);
    const auto chunk = static_cast<chunk_index>(world_.random.below(world_.keys.chunks().size()));
    world_.nodes.migrate(chunk, n->index(), world_.random.between(duration{}, length / 4));
    return true;
}

// One chunk after the other, and one shard at most. The cluster keeps three primaries, so that it can still replace
// one.
bool faults::merge_shard(duration length) {
    const node* const from = running_node(true);
    const node* const to = running_node(true);
    if (from == to || from == nullptr || to == nullptr || !world_.nodes.settled()) return false;
    std::size_t primaries = 0;
    for (std::size_t shard = 0; shard < world_.nodes.shards(); ++shard) {
        if (world_.nodes.primary_of_shard(shard) != nobody) ++primaries;
    }
    if (primaries <= 3 || std::exchange(has_merged_, true)) return false;
    const auto chunks = from->sees.chunks_of(from->index());
    duration start{};
    for (std::size_t i = 0; i < world_.keys.chunks().size(); ++i) {
        const auto c = static_cast<chunk_index>(i);
        if (world_.nodes.owner(c) != from->index()) continue;
        later(start,
              [this, c, target = to->index(), each = length / 32] { world_.nodes.migrate(c, target, each, true); });
        start += length / static_cast<int>(chunks);
    }
    return true;
}

// It keeps its keys, which stand for those of the other service: none of them is current.
bool faults::lend_replica(duration length) {
    node* const n = running_replica();
    if (n == nullptr || !n->linked) return false;
    world_.log([&] { return n->name() + " follows the primary of another service"; });
    n->begin_history(n->stream.now.offset + 2);
    n->stream.lent_from = scheduler::now();
    n->stream.lent_until = n->stream.stalled_until = scheduler::now() + length;
    return true;
}

}  // namespace valkeyxx::simulation
