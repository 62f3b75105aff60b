#include "client/api/lanes/lane_statistics.hpp"

#include <algorithm>
#include <cstddef>
#include <mutex>
#include <unordered_map>
#include <utility>

#include "base/node_condition.hpp"
#include "base/read_counts.hpp"
#include "client/engine/engine.hpp"
#include "client/engine/nodes/all_connections.hpp"

namespace valkeyxx::clients {
namespace {

// Calls `read` with the lock of each lane, one after the other.
template <class Read>
void look_at_each(lanes_of_client lanes, Read read) {
    for (const auto& lane : lanes) {
        const std::lock_guard lock{lane->mutex()};
        lane->turns().start_staged();  // so that they count
        read(*lane);
    }
}

void add(stats& all, const stats& one) noexcept {
    all.commands += one.commands;
    all.moved += one.moved;
    all.ask += one.ask;
    all.retries += one.retries;
    all.found_done += one.found_done;
    all.refreshes += one.refreshes;
    all.connects += one.connects;
    all.disconnects += one.disconnects;
    all.exceptions += one.exceptions;
    all.under_way += one.under_way;
    all.waiting_for_room += one.waiting_for_room;
    base::add_reads(all.reads, one.reads);
}

void add(node_stats& all, const node_stats& one) noexcept {
    if (all.role == node_role::none) all.role = one.role;
    base::add_counts(all, one);
    base::join_condition(all, one);
}

void add(cache_stats& all, const cache_stats& one) noexcept {
    all.hits += one.hits;
    all.misses += one.misses;
    all.entries += one.entries;
    all.bytes += one.bytes;
    all.stored += one.stored;
    all.raced += one.raced;
    all.evictions += one.evictions;
    all.expirations += one.expirations;
    all.invalidations += one.invalidations;
    all.overwritten += one.overwritten;
    all.removed += one.removed;
    all.moved += one.moved;
    all.flushes += one.flushes;
    all.untracked += one.untracked;
}

}  // namespace

stats statistics_of(lanes_of_client lanes) {
    stats all;
    look_at_each(lanes, [&](engine& e) { add(all, e.statistics()); });
    return all;
}

std::vector<node_stats> node_statistics_of(lanes_of_client lanes) {
    std::vector<node_stats> all;
    std::unordered_map<endpoint, std::size_t> places;
    look_at_each(lanes, [&](engine& e) {
        for (node_stats& one : statistics_by_node(e)) {
            const auto [place, is_new] = places.emplace(one.node, all.size());
            if (is_new) {
                all.push_back(std::move(one));
            } else {
                add(all[place->second], one);
            }
        }
    });
    return all;
}

cache_stats cache_statistics_of(lanes_of_client lanes, const shared_cache* own) {
    cache_stats all;
    look_at_each(lanes, [&](engine& e) { add(all, e.cache_statistics()); });
    if (own == nullptr) return all;
    cache_stats together = own->statistics();
    together.untracked = all.untracked;  // which only the lanes know
    return together;
}

}  // namespace valkeyxx::clients
