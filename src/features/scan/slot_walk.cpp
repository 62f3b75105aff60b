#include "features/scan/slot_walk.hpp"

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <utility>

#include "routing/slot_tag.hpp"

namespace valkeyxx::features {
namespace {

// The slot of a cursor. slot_count: the scan has ended. nullopt: the cursor does not have the expected form.
std::optional<std::uint16_t> slot_of(std::string_view cursor, bool tagged) {
    if (cursor == "0") return slot_count;
    if (tagged) {
        if (!cursor.contains('{')) return std::nullopt;
        return key_slot(cursor);
    }
    std::uint64_t n = 0;
    const auto [end, failure] = std::from_chars(cursor.data(), cursor.data() + cursor.size(), n);
    if (failure != std::errc{} || end != cursor.data() + cursor.size()) return std::nullopt;
    return static_cast<std::uint16_t>(n % slot_count);
}

}  // namespace

slot_walk::slot_walk(scan_node here, scan_stretch from)
    : here_{std::move(here)}, state_{std::move(from)}, resumed_{true} {}

slot_walk::question slot_walk::next() const noexcept {
    if (look_due_) return question::look;
    if (state_.crossing) {
        switch (step_) {
            case crossing_step::here:
                return question::page;
            case crossing_step::there:
                return question::page_there;
            case crossing_step::look_there:
            case crossing_step::look_there_again:
                return question::look_there;
            case crossing_step::look_here:
                break;
        }
        return question::look;
    }
    return state_.now.empty() ? question::none : question::page;
}

scan_order slot_walk::order() const noexcept {
    if (state_.crossing && state_.over_there) return order_there_;
    if (no_order_) return scan_order::mixed;
    if (order_ == scan_order::tagged && (no_clusterscan_ || state_.crossing)) return scan_order::by_slot;
    return order_;
}

std::string slot_walk::first_cursor(std::uint16_t slot) const {
    switch (order()) {
        case scan_order::by_slot:
            return std::to_string(slot);
        case scan_order::tagged:
            return "0-{" + routing::slot_tag(slot) + "}-0";
        case scan_order::mixed:
            break;
    }
    return "0";
}

std::string slot_walk::cursor() const {
    return state_.now.text.empty() ? first_cursor(state_.now.slots.next(0)) : state_.now.text;
}

bool slot_walk::fits(const std::string& text) const noexcept {
    return text.empty() || (text.contains('{')) == (order() == scan_order::tagged);
}

slot_walk::verdict slot_walk::looked(const node_snapshot& look, const routing::slot_set& wanted, const shard_map& map) {
    order_ = look.order;
    here_id_ = look.id;
    pages_ = 0;
    look_due_ = false;
    const routing::slot_set here = look.ready ? wanted & look.owned : routing::slot_set{};
    routing::slot_set stable = here - look.leaving;
    const bool resumed = std::exchange(resumed_, false);

    verdict v;
    if (state_.crossing) {
        const auto slot = crossing_slot();
        // If slots have become stable meanwhile, they come first: the other node may never answer.
        const bool goes_on = resumed && look.process == state_.process && look.epoch == state_.epoch &&
                             slot < slot_count && here.has(slot) && look.leaving.has(slot) && stable.empty();
        if (goes_on) {
            begin_crossing(look, slot, map);
            if (state_.crossing) {
                v.ahead = !state_.over_there && crossing_holds();
                return v;
            }
        }
        v = judge_crossing(look);
        stable -= v.done;
        begin_again(look);
    } else if (!state_.process.empty()) {
        v = judge(look, stable);
        stable -= v.done;
        state_.process = look.process;
        state_.epoch = look.epoch;
    } else {
        begin_again(look);
    }
    if (!fits(state_.now.text)) state_.now = state_.sure = {};  // another version of the server, or another command
    want_ = stable;
    state_.passed.clear();
    choose();
    if (state_.now.empty()) {
        const std::uint16_t leaves = ((here & look.leaving) - v.done).next(0);
        // Not immediately after a failed attempt, so that other walks can continue first.
        if (leaves < slot_count && !v.in_vain) begin_crossing(look, leaves, map);
        if (!state_.crossing && !wanted.empty() && v.done.empty()) v.in_vain = true;
    }
    return v;
}

// Compares a new snapshot with the previous one, and decides about the slots that were scanned in between.
slot_walk::verdict slot_walk::judge(const node_snapshot& look, const routing::slot_set& stable) {
    verdict v;
    const bool same_process = look.process == state_.process;
    if (same_process && look.epoch == state_.epoch) {
        v.done = state_.passed & stable;
        const scan_place before = state_.sure;
        state_.now.slots &= stable;
        state_.sure = state_.now;
        v.ahead = !v.done.empty() || (!state_.sure.empty() && state_.sure != before);
        v.in_vain = !(state_.passed - stable).empty();
        limit_ = std::min(limit_ * 2, longest_stretch);
        return v;
    }
    v.in_vain = !state_.passed.empty() || !state_.now.empty();
    limit_ = std::max(limit_ / 4, 1);
    // A cursor of CLUSTERSCAN contains the process for which it is valid. Other processes start the slot again.
    if (!same_process && !state_.sure.text.contains('{')) state_.sure = {};
    state_.sure.slots &= stable;
    state_.now = state_.sure;
    return v;
}

slot_walk::verdict slot_walk::judge_crossing(const node_snapshot& look) {
    verdict v;
    const auto slot = crossing_slot();
    const bool held = step_ == crossing_step::look_here && slot < slot_count && look.ready &&
                      look.process == state_.process && look.epoch == state_.epoch && look.owned.has(slot) &&
                      !there_id_.empty() && look.target_of(slot) == there_id_;
    if (held) {
        v.done.insert(slot);
        v.ahead = true;
    } else {
        v.in_vain = true;
    }
    return v;
}

void slot_walk::begin_again(const node_snapshot& look) {
    state_ = {.process = look.process, .epoch = look.epoch};
    step_ = crossing_step::here;
}

// Also continues the scan of a migrating slot that has already begun.
void slot_walk::begin_crossing(const node_snapshot& look, std::uint16_t slot, const shard_map& map) {
    const std::string to = look.target_of(slot);
    const auto target = std::find_if(look.nodes.begin(), look.nodes.end(), [&](const auto& n) { return n.id == to; });
    const auto found = target == look.nodes.end() ? std::nullopt : reach(*target, map, here_);
    if (!found) {
        state_.crossing = false;
        return;
    }
    there_ = *found;
    there_id_ = to;
    if (!state_.crossing) {
        state_.crossing = true;
        state_.over_there = false;
        state_.now = state_.sure = {routing::slot_set::of(slot), {}};
    }
    want_ = asked_ = routing::slot_set::of(slot);
    // An earlier walk may have scanned the slot completely.
    const bool walked = state_.now.empty();
    if (state_.over_there) {
        step_ = walked ? crossing_step::look_there_again : crossing_step::look_there;
    } else {
        step_ = walked ? crossing_step::look_there : crossing_step::here;
    }
}

// The migration is still in progress, so the position is valid. Returns whether it has changed since the last call.
bool slot_walk::crossing_holds() {
    const bool moved = state_.sure != state_.now;
    state_.sure = state_.now;
    return moved;
}

std::uint16_t slot_walk::crossing_slot() const noexcept {
    return state_.now.empty() ? state_.passed.next(0) : state_.now.slots.next(0);
}

// Chooses the slots to scan next: continues the current position if there is one, else starts the next wanted slot.
void slot_walk::choose() {
    const routing::slot_set left = want_ - state_.passed;
    if (!state_.now.empty()) {
        asked_ = left;
        return;
    }
    if (order() == scan_order::mixed) {
        state_.now = {left, {}};
    } else if (const auto slot = left.next(0); slot < slot_count) {
        state_.now = {routing::slot_set::of(slot), {}};
    }
    asked_ = left;
}

bool slot_walk::looked_there(const node_snapshot& look) {
    const auto slot = crossing_slot();
    const bool first = step_ == crossing_step::look_there && !state_.over_there;
    // If the other node serves the slot, or names another owner, the migration has ended. It does not matter whether
    // the node reports that it is importing the slot: the keys that it has are there. After a failover it may be a
    // replica, which has the data of its primary from a moment ago, or none during a full synchronization.
    const auto* owner = slot < slot_count ? look.owner_of(slot) : nullptr;
    if (!look.ready || owner == nullptr || owner->id != here_id_ || (!first && look.process != state_.process_there)) {
        give_up_crossing();
        return false;
    }
    if (step_ == crossing_step::look_there_again) {
        step_ = crossing_step::look_here;
        return crossing_holds();
    }
    // The node would redirect CLUSTERSCAN to the node that the keys leave.
    order_there_ = look.order == scan_order::mixed || no_order_there_ ? scan_order::mixed : scan_order::by_slot;
    step_ = crossing_step::there;
    asked_ = want_;
    if (first) {
        state_.process_there = look.process;
        state_.over_there = true;
        state_.passed.clear();
        state_.now = state_.sure = {routing::slot_set::of(slot), {}};
        return false;
    }
    return crossing_holds();
}

void slot_walk::give_up_crossing() {
    step_ = crossing_step::here;  // so that the next snapshot does not count the slot as done
    look_due_ = true;
}

void slot_walk::without_clusterscan() {
    no_clusterscan_ = true;
    // If the stored cursor is of the other kind, the slot starts again.
    if (!fits(state_.now.text)) state_.now.text.clear();
    if (!fits(state_.sure.text)) state_.sure = {};
}

bool slot_walk::paged(std::string_view next, std::span<const std::uint16_t> slots) {
    ++pages_;
    const bool good = order() == scan_order::mixed ? paged_mixed(next) : paged_by_slot(next, slots);
    if (!good) {
        (state_.crossing && state_.over_there ? no_order_there_ : no_order_) = true;
        state_.now = state_.sure = {};
        state_.passed.clear();
        look_due_ = true;
    }
    if (state_.crossing) {
        if (!good) {
            give_up_crossing();
        } else if (state_.now.empty()) {
            crossed();
        }
    } else if (pages_ >= limit_ || state_.now.empty()) {
        look_due_ = true;
    }
    return good;
}

// The slot has been scanned completely at one of the two nodes.
void slot_walk::crossed() {
    state_.passed = want_;
    step_ = step_ == crossing_step::here ? crossing_step::look_there : crossing_step::look_there_again;
}

bool slot_walk::paged_mixed(std::string_view next) {
    if (next == "0") {
        state_.passed |= state_.now.slots;
        state_.now = {};
    } else {
        state_.now.text = next;
    }
    return true;
}

bool slot_walk::paged_by_slot(std::string_view next, std::span<const std::uint16_t> slots) {
    const std::uint16_t from = state_.now.slots.next(0);
    const auto to = slot_of(next, order() == scan_order::tagged);
    if (!to || *to < from) return false;
    const bool in_order =
        std::all_of(slots.begin(), slots.end(), [&](std::uint16_t s) { return from <= s && s <= *to; });
    if (!in_order) return false;
    for (std::uint16_t s = want_.next(from); s < *to; s = want_.next(static_cast<std::uint16_t>(s + 1))) {
        state_.passed.insert(s);
    }
    const routing::slot_set left = want_ - state_.passed;
    if (*to < slot_count && left.has(*to)) {
        state_.now = {routing::slot_set::of(*to), std::string{next}};
    } else {
        std::uint16_t slot = left.next(*to);
        if (slot == slot_count) slot = left.next(0);
        state_.now = slot < slot_count ? scan_place{routing::slot_set::of(slot), {}} : scan_place{};
    }
    asked_ = left;
    return true;
}

std::optional<scan_stretch> slot_walk::stretch() const {
    if (state_.process.empty()) return std::nullopt;
    if (!state_.crossing && state_.passed.empty() && state_.now.empty()) return std::nullopt;
    return state_;
}

}  // namespace valkeyxx::features
