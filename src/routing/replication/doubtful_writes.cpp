#include "routing/replication/doubtful_writes.hpp"

#include <algorithm>
#include <iterator>
#include <new>

namespace valkeyxx::routing {

void doubtful_writes::add(carrier on, write what, std::uint64_t next_number, time_point now) noexcept try {
    if (!one_shard_ && what.keys == every_slot) {
        any_key_since_ = now;
        return;
    }
    for (int replicas = 1; replicas <= what.replicas; ++replicas) {
        group& to = all_[{on, replicas}];
        to.latest = std::max(to.latest, next_number);
        to.doubts.insert_or_assign(what.keys, doubt{.first_later = next_number, .since = now});
    }
} catch (const std::bad_alloc&) {
    any_key_since_ = now;
}

auto doubtful_writes::latest_for(write what, time_point now) noexcept -> std::optional<time_point> {
    if (any_key_since_ && now - *any_key_since_ > longest) any_key_since_.reset();
    std::optional<time_point> latest = any_key_since_;
    for (const auto& [of, each] : all_) {
        if (of.second > what.replicas) continue;
        const by_keys& doubts = each.doubts;
        const auto note = [&latest, &each](const doubt& d) {
            if (d.first_later >= each.ended_before) latest = std::max(latest.value_or(d.since), d.since);
        };
        if (what.keys == every_slot) {
            for (const auto& [keys, d] : doubts) note(d);
            continue;
        }
        for (const order_key keys : {what.keys, every_slot}) {
            if (const auto found = doubts.find(keys); found != doubts.end()) note(found->second);
        }
    }
    return latest;
}

int doubtful_writes::wanted_on(carrier on) const noexcept {
    const auto first = all_.lower_bound({on, 0});
    return first != all_.end() && first->first.first == on ? first->first.second : 0;
}

void doubtful_writes::counted(carrier on, int replicas) noexcept {
    all_.erase(all_.lower_bound({on, 0}), all_.upper_bound({on, replicas}));
}

// Moves the doubts without allocating them again.
void doubtful_writes::lost(carrier on) noexcept {
    while (const int replicas = wanted_on(on)) {
        auto moved = all_.extract({on, replicas});
        moved.key().first = no_carrier;
        auto placed = all_.insert(std::move(moved));
        if (placed.inserted) continue;
        group& known = placed.position->second;
        group& added = placed.node.mapped();
        known.latest = std::max(known.latest, added.latest);
        known.ended_before = std::max(known.ended_before, added.ended_before);
        known.doubts.merge(added.doubts);
        for (const auto& [keys, d] : added.doubts) {
            doubt& other = known.doubts.find(keys)->second;
            if (d.first_later >= other.first_later) other = d;
        }
    }
}

void doubtful_writes::proved(write what, std::uint64_t number) noexcept {
    for (auto each = all_.begin(); each != all_.end();) {
        group& g = each->second;
        if (each->first.second <= what.replicas && one_shard_) {
            g.ended_before = std::max(g.ended_before, number + 1);
        } else if (each->first.second <= what.replicas) {
            const auto found = g.doubts.find(what.keys);
            if (found != g.doubts.end() && found->second.first_later <= number) g.doubts.erase(found);
        }
        each = g.doubts.empty() || g.latest < g.ended_before ? all_.erase(each) : std::next(each);
    }
}

}  // namespace valkeyxx::routing
