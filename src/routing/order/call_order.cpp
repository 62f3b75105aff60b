#include "routing/order/call_order.hpp"

#include <cassert>

namespace valkeyxx::routing {
namespace {

using nearest = sequences::nearest;

// A call that waits has no node and no way, so that a sequence has few standings.
standing in_client(standing s, call_stage stage) noexcept {
    s.stage = stage;
    s.node = no_node;
    s.way = way_kind::shared;
    return s;
}

// It has a record and is still to run. So its caller's later writes for its slot have not run. Nor have later writes
// with a record for its keys.
bool holds_back_writes(const standing& s) noexcept {
    return s.is(call_trait::recorded) && s.is(call_trait::has_not_run) && s.stage >= call_stage::waiting &&
           !is_overtaken(s);
}

// Whether it is certain that no later write for the keys of an early read has run.
bool sees_no_later_write(const call_order::call& read) noexcept {
    const standing own = read.now();
    const bool is_strict = own.is(call_trait::strict);
    if (is_strict && own.overtakers.has(overtaker::call)) return false;
    // A strict read has a mark if a write shares a key with it. That write may have any caller, and any of those keys.
    if (!is_strict || !own.overtakers.has(overtaker::call_with_record)) {
        const auto suffices = [&](const standing& other, const sequence_name& in) {
            return holds_back_writes(other) && (in.caller != nullptr || (is_strict && may_share_key(own, other, in)));
        };
        if (sequences::find(read, nearest::before, suffices) != nullptr) return true;
        if (own.overtakers.has(overtaker::sibling)) return false;
    }
    return own.is(call_trait::names_keys) && sequences::each_key_has_earlier(read, holds_back_writes);
}

}  // namespace

void call_order::enrol(call& c, std::uint64_t number, std::span<const claim> claims,
                       base::flag_set<call_trait> traits) {
    wake_followers(c);
    sequences_.leave(c);
    standing next = c.now();
    // These say what has happened to the call, which stays true in other sequences.
    for (const auto kept : {call_trait::strict, call_trait::has_not_run, call_trait::behind_write}) {
        if (next.traits.has(kept)) traits.add(kept);
    }
    next.traits = traits;
    sequences::set_standing(c, next);
    sequences_.join(c, number, claims);
}

void call_order::leave(call& c) noexcept {
    if (c.awaits_verdict()) --without_verdict_;
    wake_followers(c);
    c.follower_hook::unlink();
    c.woken_hook::unlink();
    sequences_.leave(c);
}

void call_order::change(call& c, const standing& next) noexcept {
    if (next.code() == c.now().code()) return;
    if (c.awaits_verdict()) --without_verdict_;
    sequences::set_standing(c, next);
    if (c.awaits_verdict()) ++without_verdict_;
    wake_followers(c);
}

// --- before a call is sent ---

bool call_order::may_send(call& c, const intent& next) noexcept {
    assert(!c.awaits_verdict());
    const standing own = c.now();
    sequences::member* const earlier = sequences::find(
        c, nearest::before, [&](const standing& other, const auto& in) { return must_wait(own, next, other, in); });
    if (earlier == nullptr) {
        is_at(c, call_stage::sent, next.way);
        return true;
    }
    // Calls that may pass the earlier one may pass this one, too, unless only it keeps them behind a record. It stays
    // so until it is sent. Otherwise each attempt of the first call would change all that follow.
    const standing& other = earlier->now();
    const bool follows_aside = other.stage == call_stage::aside && next.records == behind_records::follows;
    standing waiting =
        in_client(own, follows_aside || own.stage == call_stage::aside ? call_stage::aside : call_stage::waiting);
    if (own.is(call_trait::reads) && (!other.is(call_trait::reads) || other.is(call_trait::behind_write)))
        waiting.traits.add(call_trait::behind_write);
    change(c, waiting);
    follow(c, *earlier);
    return false;
}

void call_order::waits(call& c, bool is_aside) noexcept {
    const call_stage stage = is_aside ? call_stage::aside : call_stage::waiting;
    if (c.awaits_verdict()) {
        c.after_verdict_ = stage;
        wake(c);
    } else {
        change(c, in_client(c.now(), stage));
    }
}

void call_order::is_at(call& c, call_stage stage, way_to_node way) noexcept {
    standing next = c.now();
    next.stage = stage;
    next.node = way.node;
    next.way = way.kind;
    for (const auto over : {call_trait::strict, call_trait::has_not_run, call_trait::behind_write})
        next.traits.remove(over);
    // Writes of other callers have overtaken only its last attempt.
    if (c.now().stage != call_stage::sent || c.now().node != way.node) {
        next.overtakers.remove(overtaker::call);
        next.overtakers.remove(overtaker::call_with_record);
    }
    c.follower_hook::unlink();
    change(c, next);
}

// --- after it was sent ---

void call_order::returned(call& c, bool is_strict, bool has_not_run) noexcept {
    standing next = in_client(c.now(), call_stage::returned);
    next.traits.set(call_trait::strict, is_strict);
    next.traits.set(call_trait::has_not_run, has_not_run);
    c.after_verdict_ = call_stage::waiting;
    change(c, next);
}

void call_order::overtakes(const call& c, outcome how) noexcept {
    const bool also_sent = how != outcome::has_run;
    if (!also_sent && without_verdict_ == 0) return;
    const bool has_record = c.now().is(call_trait::recorded);
    if (how != outcome::given_up_by_key)
        mark_earlier(c, has_record ? overtaker::sibling_with_record : overtaker::sibling, also_sent);
    mark_earlier(c, has_record ? overtaker::call_with_record : overtaker::call, also_sent);
}

// A call that has the mark is not found again.
void call_order::mark_earlier(const call& c, overtaker mark, bool also_sent) noexcept {
    const bool is_of_caller = mark == overtaker::sibling || mark == overtaker::sibling_with_record;
    const auto lacks_mark = [&](const standing& other, const sequence_name& in) {
        const bool is_sent = also_sent && other.stage == call_stage::sent;
        if (other.overtakers.has(mark) || (!is_sent && other.stage < call_stage::returned)) return false;
        if (is_of_caller) return in.caller != nullptr;
        return (is_sent || other.is(call_trait::strict)) && may_share_key(c.now(), other, in);
    };
    while (sequences::member* const found = sequences::find(c, nearest::before, lacks_mark)) {
        auto& earlier = static_cast<call&>(*found);
        standing next = earlier.now();
        next.overtakers.add(mark);
        change(earlier, next);
        if (earlier.awaits_verdict()) wake(earlier);
    }
}

bool call_order::has_run_early(call& read) noexcept {
    if (without_verdict_ == 0) return false;
    const auto is_to_run = [](const standing& s) { return s.stage >= call_stage::returned && !is_overtaken(s); };
    const auto is_strict = [&](const standing& other, const sequence_name& in) {
        return is_to_run(other) && other.is(call_trait::strict) && may_share_key(read.now(), other, in);
    };
    const auto is_sibling = [&](const standing& other, const sequence_name& in) {
        return is_to_run(other) && in.caller != nullptr;
    };
    const bool follows_strict = sequences::find(read, nearest::before, is_strict) != nullptr;
    if (!follows_strict && sequences::find(read, nearest::before, is_sibling) == nullptr) return false;
    standing next = in_client(read.now(), call_stage::early);
    next.traits.set(call_trait::strict, follows_strict);
    next.traits.add(call_trait::behind_write);
    read.after_verdict_ = call_stage::waiting;
    change(read, next);
    return true;
}

void call_order::set_overtakers(call& c, base::flag_set<overtaker> all) noexcept {
    standing next = c.now();
    next.overtakers = all;
    change(c, next);
}

// An early read keeps the calls before it waiting, since its own verdict may end them. Each waits for the next call
// without a verdict, so that a verdict wakes only one.
auto call_order::judge(call& c) noexcept -> verdict {
    assert(c.awaits_verdict());
    if (is_overtaken(c.now())) {
        const verdict found = c.now().stage == call_stage::early ? judge_overtaken_read(c) : verdict::overtaken;
        if (found != verdict::goes_on) return found;
    }
    const auto is_early = [](const standing& s, const auto& /*in*/) { return s.stage == call_stage::early; };
    const auto is_open = [](const standing& s, const auto& /*in*/) { return s.stage >= call_stage::returned; };
    const auto is_sent = [](const standing& s, const auto& /*in*/) { return s.stage == call_stage::sent; };
    auto* const later = sequences::find(c, nearest::after, is_early) != nullptr
                            ? sequences::find(c, nearest::after, is_open)
                            : sequences::find(c, nearest::last_after, is_sent);
    if (later != nullptr) {
        follow(c, *later);
        return verdict::open;
    }
    c.follower_hook::unlink();
    change(c, in_client(c.now(), c.after_verdict_));
    return verdict::goes_on;
}

// A second run could see the later write. The first reply is right if the calls before the read never run.
auto call_order::judge_overtaken_read(call& read) noexcept -> verdict {
    if (sees_no_later_write(read)) return verdict::goes_on;
    overtakes(read, outcome::has_run);
    const auto may_still_run = [](const standing& other, const sequence_name& in) {
        const bool has_failed = is_overtaken(other) && other.is(call_trait::has_not_run);
        return in.caller != nullptr && other.is(call_trait::recorded) && other.stage >= call_stage::waiting &&
               !has_failed;
    };
    return sequences::find(read, nearest::before, may_still_run) != nullptr ? verdict::in_doubt : verdict::first_reply;
}

// --- calls that may be able to go on ---

void call_order::follow(call& c, sequences::member& other) noexcept {
    c.follower_hook::unlink();
    static_cast<call&>(other).followers_.push_back(c);
}

void call_order::wake_followers(call& c) noexcept {
    while (!c.followers_.empty()) wake(c.followers_.front());
}

void call_order::wake(call& c) noexcept {
    c.follower_hook::unlink();
    if (!c.woken_hook::is_linked()) woken_.insert(woken_.end(), c);
}

auto call_order::take_woken() noexcept -> call& {
    call& first = *woken_.begin();
    first.woken_hook::unlink();
    return first;
}

}  // namespace valkeyxx::routing
