// Faults after which an address, a name or an epoch means something else than before.
#include "faults/faults.hpp"

namespace valkeyxx::simulation {

// Of a single server: SENTINEL FAILOVER, or an operator who then changes the name and the load balancer.
bool faults::switch_primary() {
    if (world_.settings.sentinels != 0) {
        using enum sentinel_group::outcome;
        if (world_.random.percent(70)) return world_.sentinels.fail_over(promotion);
        if (world_.random.percent(30)) return world_.sentinels.fail_over(late_promotion);
        return world_.sentinels.fail_over(world_.random.percent(50) ? abort : silence);
    }
    node* const n = running_replica();
    if (n == nullptr || !world_.nodes.promote(*n, true)) return false;
    world_.nodes.publish_names_after(world_.random.between(duration{}, duration{std::chrono::milliseconds{500}}));
    return true;
}

bool faults::reuse_address(duration length) {
    node* const n = running_node(true);
    if (n == nullptr) return false;
    const place before = n->at;
    end_process(*n, process::down, length);
    world_.nodes.vacate(*n);
    cluster& others = world_.neighbour->nodes;
    node& successor = others.at(others.primary_of_shard(world_.random.below(others.shards())));
    later(world_.random.between(duration{}, length), [&others, &successor, before] {
        successor.become(process::down);
        successor.move_to(before);
        others.restart(successor, false);
    });
    return true;
}

// One node at most, so that the cluster can always serve all slots again.
node* faults::leave_out(bool forgets) {
    node* const successor = running_replica();
    if (successor == nullptr || !world_.nodes.settled()) return nullptr;
    for (std::size_t i = 0; i < world_.nodes.size(); ++i) {
        if (world_.nodes.at(static_cast<int>(i)).left_out) return nullptr;
    }
    node& leaving = world_.nodes.at(successor->primary);
    if (!world_.nodes.promote(*successor, true)) return nullptr;
    world_.nodes.leave_out(leaving);
    leaving.reset = forgets;
    return &leaving;
}

// A primary of the other cluster takes the address and the ID. Joining and getting slots takes some seconds.
bool faults::change_cluster(duration length) {
    node* const leaving = leave_out(true);
    if (leaving == nullptr) return false;
    cluster& others = world_.neighbour->nodes;
    node& successor = others.at(others.primary_of_shard(world_.random.below(others.shards())));
    later(std::max<duration>(length, std::chrono::seconds{3}), [this, &others, &successor, leaving] {
        const place before = leaving->at;
        leaving->become(process::down);
        world_.nodes.vacate(*leaving);
        successor.become(process::down);
        successor.move_to(before);
        successor.take_id_of(*leaving);
        others.restart(successor, false);
    });
    return true;
}

bool faults::end_sentinel(process how, duration length) {
    sentinel& one = *world_.random.one_of(world_.sentinels.all());
    if (!one.runs()) return false;
    one.become(how);
    later(length, [this, &one] {
        for (const auto& each : world_.sentinels.all()) {
            if (each.get() == &one) one.become(process::up);
        }
    });
    return true;
}

bool faults::begin_sentinels_anew() {
    if (!world_.nodes.settled()) return false;
    for (std::size_t i = 0; i < world_.nodes.size(); ++i) {
        node& n = world_.nodes.at(static_cast<int>(i));
        n.become(process::down);
        world_.nodes.restart(n, true);
    }
    world_.sentinels.begin_anew();
    return true;
}

}  // namespace valkeyxx::simulation
