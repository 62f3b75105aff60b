#include "cli/top/slot_ledger.hpp"

#include <algorithm>

namespace valkeyxx::cli::top {
namespace {

void extend(std::vector<slot_range>& ranges, std::uint16_t slot) {
    if (!ranges.empty() && ranges.back().last + 1 == slot) {
        ranges.back().last = slot;
    } else {
        ranges.push_back({slot, slot});
    }
}

// As in the cluster, the highest epoch wins.
std::vector<const member*> claims_of(std::span<const membership::entry> nodes) {
    std::vector<const member*> claims(slot_count);
    for (const membership::entry& one : nodes) {
        for (const slot_range& range : one.node.slots) {
            for (std::size_t slot = range.first; slot <= range.last && slot < slot_count; ++slot) {
                if (claims[slot] == nullptr || claims[slot]->epoch < one.node.epoch) claims[slot] = &one.node;
            }
        }
    }
    return claims;
}

}  // namespace

slot_ledger::changes slot_ledger::update(std::span<const membership::entry> nodes) {
    const auto claims = claims_of(nodes);
    changes found;
    shares_.clear();
    share* current = nullptr;
    for (std::uint16_t slot = 0; slot < slot_count; ++slot) {
        std::string& owner = owners_[slot];
        if (claims[slot] != nullptr && claims[slot]->id != owner) {
            if (!owner.empty()) extend(found.moved[{owner, claims[slot]->id}], slot);
            owner = claims[slot]->id;
        }
        if (slot == 0 || owner != owners_[slot - 1U]) current = &shares_[owner];
        current->first = std::min<int>(current->first, slot);
        if (claims[slot] != nullptr) ++current->count;
    }
    update_open(nodes, found);
    return found;
}

void slot_ledger::update_open(std::span<const membership::entry> nodes, changes& found) {
    std::map<std::uint16_t, slot_move> open;
    for (const membership::entry& one : nodes) {
        if (one.node.is != role::primary) continue;  // replicas repeat the marks of their primary
        if (one.answers) {
            open.insert(one.last->open_slots.begin(), one.last->open_slots.end());
            continue;
        }
        for (const auto& before : open_) {
            if (owners_.at(before.first) == one.node.id) open.insert(before);
        }
    }
    for (const auto& [slot, move] : open) {
        if (!open_.contains(slot)) extend(found.opened[move], slot);
        ++shares_[move.from].open;
        ++shares_[move.to].open;
    }
    for (const auto& [slot, move] : open_) {
        if (!open.contains(slot) && owners_.at(slot) == move.from) extend(found.closed[move], slot);
    }
    open_ = std::move(open);
}

slot_ledger::share slot_ledger::share_of(const std::string& id) const {
    const auto found = shares_.find(id);
    return found != shares_.end() ? found->second : share{};
}

}  // namespace valkeyxx::cli::top
