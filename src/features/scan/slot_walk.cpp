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
        // If slots have become stable meanwhile, they come first: the other node may never answer.
        const bool goes_on = resumed && is_unchanged(look) && stable.empty();
        if (goes_on && resume_crossing(choose_target(look, crossing_slots() & here & look.leaving, map))) {
            v.ahead = !state_.over_there && crossing_holds();
            return v;
        }
        v = judge_crossing(look, here);
        if (!state_.now.empty()) return v;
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
        // Not immediately after a failed attempt, so that other walks can continue first.
        if (!v.in_vain) begin_crossing(choose_target(look, (here & look.leaving) - v.done, map));
        if (!state_.crossing && !wanted.empty() && v.done.empty()) v.in_vain = true;
    }
    return v;
}

bool slot_walk::is_unchanged(const node_snapshot& look) const noexcept {
    return look.process == state_.process && look.epoch == state_.epoch;
}

void slot_walk::adapt_limit(bool has_held) noexcept {
    limit_ = has_held ? std::min(limit_ * 2, longest_stretch) : std::max(limit_ / 4, 1);
}

// Compares a new snapshot with the previous one, and decides about the slots that were scanned in between.
slot_walk::verdict slot_walk::judge(const node_snapshot& look, const routing::slot_set& stable) {
    verdict v;
    const bool same_process = look.process == state_.process;
    adapt_limit(is_unchanged(look));
    if (is_unchanged(look)) {
        v.done = state_.passed & stable;
        const scan_place before = state_.sure;
        state_.now.slots &= stable;
        state_.sure = state_.now;
        v.ahead = !v.done.empty() || (!state_.sure.empty() && state_.sure != before);
        v.in_vain = !(state_.passed - stable).empty();
        return v;
    }
    v.in_vain = !state_.passed.empty() || !state_.now.empty();
    // A cursor of CLUSTERSCAN contains the process for which it is valid. Other processes start the slot again.
    if (!same_process && !state_.sure.text.contains('{')) state_.sure = {};
    state_.sure.slots &= stable;
    state_.now = state_.sure;
    return v;
}

// Leaves in `state_.now` the slots whose scan at the other node goes on.
slot_walk::verdict slot_walk::judge_crossing(const node_snapshot& look, const routing::slot_set& here) {
    const bool has_held = step_ == crossing_step::look_here && look.ready && is_unchanged(look);
    const routing::slot_set leaving = has_held ? look.owned & look.leaving_to(there_id_) : routing::slot_set{};
    const routing::slot_set done = std::exchange(state_.passed, {}) & leaving;
    adapt_limit(has_held);
    narrow_crossing(leaving & here);
    step_ = crossing_step::there;
    return {.done = done, .ahead = !done.empty(), .in_vain = done.empty()};
}

void slot_walk::begin_again(const node_snapshot& look) {
    state_ = {.process = look.process, .epoch = look.epoch};
    step_ = crossing_step::here;
}

// Makes the target of the first slot there(), and returns the slots that go to it. None: it has no address.
routing::slot_set slot_walk::choose_target(const node_snapshot& look, const routing::slot_set& leaving,
                                           const shard_map& map) {
    const auto* const target = leaving.empty() ? nullptr : look.find(look.target_of(leaving.next(0)));
    const auto found = target == nullptr ? std::nullopt : reach(*target, map, here_);
    if (!found) return {};
    there_ = *found;
    there_id_ = target->id;
    return leaving & look.leaving_to(there_id_);
}

void slot_walk::begin_crossing(const routing::slot_set& slots) {
    if (slots.empty()) return;
    state_.crossing = true;
    state_.over_there = false;
    state_.now = state_.sure = {slots, {}};
    want_ = asked_ = slots;
    step_ = crossing_step::here;
}

// Continues the crossing of an earlier walk with these of its slots. False: there are none.
bool slot_walk::resume_crossing(const routing::slot_set& slots) {
    if (slots.empty()) return false;
    narrow_crossing(slots);
    if (state_.over_there) {
        step_ = state_.passed.empty() ? crossing_step::look_there : crossing_step::look_there_again;
    } else {
        postpone_later_slots();  // a walk that is often interrupted would never reach its limit
        step_ = state_.now.empty() ? crossing_step::look_there : crossing_step::here;
    }
    return true;
}

// The other slots leave the crossing, and are scanned again later.
void slot_walk::narrow_crossing(const routing::slot_set& slots) {
    const std::uint16_t current = state_.now.slots.next(0);
    state_.passed &= slots;
    state_.sure.slots &= slots;
    state_.now.slots &= slots;
    if (state_.now.slots.next(0) != current) state_.now.text.clear();
    want_ = crossing_slots();
    asked_ = state_.now.slots;
}

// Leaves the slots after the current one to the next crossing. None of their keys has been returned.
void slot_walk::postpone_later_slots() {
    if (state_.passed.empty() || state_.now.empty()) return;
    narrow_crossing(state_.passed | routing::slot_set::of(state_.now.slots.next(0)));
}

// The migration is still in progress, so the position is valid. Returns whether it has changed since the last call.
bool slot_walk::crossing_holds() {
    const bool moved = state_.sure != state_.now;
    state_.sure = state_.now;
    return moved;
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
    const bool first = !state_.over_there;
    // If the other node serves a slot, or names another owner, that migration has ended. It does not matter whether
    // the node reports that it is importing the slot: the keys that it has are there. After a failover it may be a
    // replica, which has the data of its primary from a moment ago, or none during a full synchronization.
    const auto* const source = look.find(here_id_);
    const bool is_valid = look.ready && source != nullptr && (first || look.process == state_.process_there);
    narrow_crossing(is_valid ? slots_of(*source) : routing::slot_set{});
    if (want_.empty()) {
        give_up_crossing();
        return false;
    }
    // The node would redirect CLUSTERSCAN to the node that the keys leave.
    order_there_ = look.order == scan_order::mixed || no_order_there_ ? scan_order::mixed : scan_order::by_slot;
    step_ = step_ == crossing_step::look_there_again ? crossing_step::look_here : crossing_step::there;
    if (!first) return crossing_holds();
    state_.process_there = look.process;
    state_.over_there = true;
    state_.passed.clear();
    state_.now = state_.sure = {want_, {}};
    asked_ = want_;
    pages_ = 0;
    return false;
}

void slot_walk::give_up_crossing() {
    step_ = crossing_step::here;  // so that the next snapshot does not count any slot as done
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
        good ? paged_in_crossing() : give_up_crossing();
    } else if (pages_ >= limit_ || state_.now.empty()) {
        look_due_ = true;
    }
    return good;
}

// After `limit_` pages at either node, the walk heads for the snapshots that finish the slots so far. So a disturbance
// costs a bounded part of the crossing.
void slot_walk::paged_in_crossing() {
    state_.now.slots = want_ - state_.passed;
    const bool is_long = pages_ >= limit_ && !state_.passed.empty();
    if (state_.over_there) {
        if (state_.now.empty() || is_long) step_ = crossing_step::look_there_again;
    } else if (state_.now.empty()) {
        step_ = crossing_step::look_there;
    } else if (is_long) {
        postpone_later_slots();
    }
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
