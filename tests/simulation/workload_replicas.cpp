// Reads with a bound on staleness or with their own choice of nodes, and the writes of other clients.
#include "workload.hpp"

namespace valkeyxx::simulation {

void workload::add_promises(encoded_command& read, record& r, bool in_transaction) {
    const read_promises& p = *world_.settings.replica_reads;
    dice& random = world_.random;
    r.own_writes = p.own_writes;
    if (p.max_staleness.count() != 0) r.bound = p.max_staleness;
    if (in_transaction) return;
    if (random.percent(p.preference_percent)) read.options().set_reads(static_cast<read_from>(random.between(0, 5)));
    if (!random.percent(p.bound_percent)) return;
    r.bound = random.percent(3) ? std::chrono::milliseconds{0} : draw_bound(random);
    if (!p.withheld) read.limit_staleness(*r.bound);
}

void workload::write_as_another_client() {
    const duration gap = world_.settings.replica_reads->foreign_gap;
    if (gap == duration{} || left_ == 0) return;
    world_.time.after(world_.random.between(duration{}, gap), [this] { write_as_another_client(); });
    const std::size_t key = world_.random.below(world_.keys.keys().size());
    const chunk_index chunk = world_.keys.chunk_with(key);
    const int owner = world_.nodes.owner(chunk);
    if (owner == nobody) return;
    const auto serves = [](const node& n) { return n.runs() && n.is_primary() && !n.loading() && !n.cluster_down(); };
    node* at = &world_.nodes.at(owner);
    if (!serves(*at)) return;
    if (const auto leaving = at->migrating.find(chunk); leaving != at->migrating.end() && at->read(key).empty()) {
        at = &world_.nodes.at(leaving->second);
        if (!serves(*at) || !at->importing.contains(chunk)) return;
    }
    world_.reads.wrote_foreign(*at, key);
}

}  // namespace valkeyxx::simulation
