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
        all_[{on, replicas}].insert_or_assign(what.keys, doubt{.first_later = next_number, .since = now});
    }
} catch (const std::bad_alloc&) {
    any_key_since_ = now;
}

auto doubtful_writes::latest_for(write what, time_point now) noexcept -> std::optional<time_point> {
    if (any_key_since_ && now - *any_key_since_ > longest) any_key_since_.reset();
    std::optional<time_point> latest = any_key_since_;
    const auto note = [&latest](const doubt& d) { latest = std::max(latest.value_or(d.since), d.since); };
    for (const auto& [of, doubts] : all_) {
        if (of.second > what.replicas) continue;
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
        by_keys& known = placed.position->second;
        known.merge(placed.node.mapped());
        for (const auto& [keys, d] : placed.node.mapped()) {
            doubt& other = known.find(keys)->second;
            if (d.first_later >= other.first_later) other = d;
        }
    }
}

void doubtful_writes::proved(write what, std::uint64_t number) noexcept {
    const auto is_earlier = [number](const auto& each) { return each.second.first_later <= number; };
    for (auto each = all_.begin(); each != all_.end();) {
        by_keys& doubts = each->second;
        if (each->first.second <= what.replicas && one_shard_) {
            std::erase_if(doubts, is_earlier);
        } else if (each->first.second <= what.replicas) {
            const auto found = doubts.find(what.keys);
            if (found != doubts.end() && is_earlier(*found)) doubts.erase(found);
        }
        each = doubts.empty() ? all_.erase(each) : std::next(each);
    }
}

}  // namespace valkeyxx::routing
