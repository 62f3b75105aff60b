#include "routing/order/call_order.hpp"

#include <array>
#include <cassert>
#include <utility>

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

constexpr std::array until_sent{call_trait::behind_write, call_trait::refused, call_trait::asked,
                                call_trait::may_have_record, call_trait::only_record};

}  // namespace

void call_order::enrol(call& c, std::uint64_t number, std::span<const claim> claims,
                       base::flag_set<call_trait> traits) {
    wake_followers(c);
    sequences_.leave(c);
    standing next = c.now();
    // These say what has happened to the call, which stays true in other sequences.
    for (const auto kept : until_sent) traits.set(kept, next.is(kept));
    traits.set(call_trait::overtaken, c.is_overtaken());
    next.traits = traits;
    sequences::set_standing(c, next);
    sequences_.join(c, number, claims);
}

void call_order::leave(call& c) noexcept {
    if (c.has_returned()) --returned_;
    wake_followers(c);
    c.follower_hook::unlink();
    c.woken_hook::unlink();
    sequences_.leave(c);
}

void call_order::change(call& c, const standing& next) noexcept {
    if (next.code() == c.now().code()) return;
    if (c.has_returned()) --returned_;
    sequences::set_standing(c, next);
    if (c.has_returned()) ++returned_;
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
    const standing& other = earlier->now();
    standing waiting = in_client(own, call_stage::waiting);
    if (own.is(call_trait::reads) && (!other.is(call_trait::reads) || other.is(call_trait::behind_write)))
        waiting.traits.add(call_trait::behind_write);
    change(c, waiting);
    follow(c, *earlier);
    return false;
}

void call_order::waits(call& c) noexcept {
    if (c.awaits_verdict()) {
        wake(c);
    } else {
        change(c, in_client(c.now(), call_stage::waiting));
    }
}

void call_order::is_at(call& c, call_stage stage, way_to_node way) noexcept {
    standing next = c.now();
    next.stage = stage;
    next.node = way.node;
    next.way = way.kind;
    for (const auto over : until_sent) next.traits.remove(over);
    c.follower_hook::unlink();
    change(c, next);
}

// --- after it was sent ---

// `SET k 1; SET k 2` wait in the pause of a failover, and the second times out. If the first then gets MOVED, so does
// the second, unless the slot comes back. So the first goes on, but fails if it is refused once more.
void call_order::returned(call& c, comeback why, bool may_have_run) noexcept {
    standing next = in_client(c.now(), call_stage::returned);
    next.traits.set(call_trait::refused, why != comeback::lost);
    next.traits.set(call_trait::asked, why == comeback::asked);
    next.traits.set(call_trait::may_have_record, may_have_run && next.is(call_trait::recorded));
    if (why != comeback::lost && std::exchange(c.was_spared_, false)) {
        next.traits.add(call_trait::overtaken);
    } else if (why >= comeback::redirected) {
        c.was_spared_ = next.traits.take(call_trait::overtaken);
    }
    change(c, next);
}

void call_order::may_have_run(const call& c, bool is_repeated) noexcept {
    const auto is_passed = [&](const standing& other, const sequence_name& in) {
        return !other.is(call_trait::overtaken) && !other.is(call_trait::only_record) &&
               overtakes(c.now(), is_repeated, other, in);
    };
    while (sequences::member* const found = sequences::find(c, nearest::before, is_passed))
        set_overtaken(static_cast<call&>(*found));
}

bool call_order::is_early(const call& read) const noexcept {
    const auto is_to_run = [&](const standing& other, const sequence_name& in) {
        const bool has_failed = other.is(call_trait::overtaken) && !other.is(call_trait::may_have_record);
        return other.stage >= call_stage::returned && !has_failed && must_follow(read.now(), other, in);
    };
    return returned_ != 0 && sequences::find(read, nearest::before, is_to_run) != nullptr;
}

bool call_order::has_run_early(call& read) noexcept {
    if (!is_early(read)) return false;
    standing next = in_client(read.now(), call_stage::early);
    next.traits.add(call_trait::behind_write);
    change(read, next);
    return true;
}

void call_order::set_overtaken(call& c) noexcept {
    standing next = c.now();
    next.traits.add(call_trait::overtaken);
    change(c, next);
    if (next.stage >= call_stage::waiting) wake(c);
}

void call_order::limit_to_record(call& c) noexcept {
    standing next = c.now();
    next.traits.remove(call_trait::overtaken);
    next.traits.add(call_trait::only_record);
    change(c, next);
}

// An early read keeps the calls before it waiting, since its own verdict may end them. Each waits for the next call
// without a verdict, so that a verdict wakes only one.
auto call_order::judge(call& c) noexcept -> verdict {
    assert(c.awaits_verdict());
    if (c.is_overtaken()) return c.now().stage == call_stage::early ? judge_overtaken_read(c) : verdict::overtaken;
    const auto is_early_read = [](const standing& s, const auto& /*in*/) { return s.stage == call_stage::early; };
    const auto is_open = [](const standing& s, const auto& /*in*/) { return s.stage >= call_stage::returned; };
    // New calls wait behind this one, so these become fewer. That would not be so with reads that may pass it.
    const auto is_sent = [&c](const standing& s, const sequence_name& in) {
        return s.stage == call_stage::sent && !are_unrelated_reads(s, c.now(), in);
    };
    auto* const later = sequences::find(c, nearest::after, is_early_read) != nullptr
                            ? sequences::find(c, nearest::after, is_open)
                            : sequences::find(c, nearest::last_after, is_sent);
    if (later != nullptr) {
        follow(c, *later);
        return verdict::open;
    }
    c.follower_hook::unlink();
    change(c, in_client(c.now(), call_stage::waiting));
    return verdict::goes_on;
}

// In `SET a 1; MGET a b; SET b 2`, only the first is refused. A second MGET would see the 2. So its first reply counts,
// and `SET a 1` must not run any more. If that has a record, an attempt without a reply may have run after the MGET.
auto call_order::judge_overtaken_read(call& read) noexcept -> verdict {
    may_have_run(read);
    const auto may_have_missed = [&](const standing& other, const sequence_name& in) {
        return other.is(call_trait::may_have_record) && must_follow(read.now(), other, in);
    };
    return sequences::find(read, nearest::before, may_have_missed) != nullptr ? verdict::in_doubt
                                                                              : verdict::first_reply;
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
