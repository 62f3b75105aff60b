#include "routing/order/order_rules.hpp"

namespace valkeyxx::routing {
namespace {

// The server runs a call with a record only after those that it names. Any other call could run before their repeats.
// In `INCR n (exactly once); EXPIRE n 60`, the INCR would fail if it got NOSCRIPT. A read of one slot need not wait: if
// it runs too early, it runs again.
bool awaits_record(const standing& call, const intent& next, const standing& earlier,
                   const sequence_name& in) noexcept {
    if (in.caller != nullptr)
        return call.is(call_trait::spans_slots) ||
               (!call.is(call_trait::reads) && (earlier.is(call_trait::spans_slots) || !call.is(call_trait::recorded)));
    return in.is_of_key() && (next.records == behind_records::awaits_all ||
                              (next.records == behind_records::awaits_confirmed && earlier.is(call_trait::confirmed)));
}

bool obeys_sent(const standing& call, const intent& next, const standing& earlier, const sequence_name& in) noexcept {
    if (earlier.way == way_kind::alone || earlier.node != next.way.node || earlier.way != next.way.kind) return true;
    if (earlier.stage != call_stage::sent) return false;
    // After NOREPLICAS for `SET k 1`, each `GET k` would be sent again with each attempt of the SET.
    if (next.doubts_writes && !earlier.is(call_trait::reads)) return true;
    return earlier.is(call_trait::recorded) && awaits_record(call, next, earlier, in);
}

// If the replicas do not confirm it, a call may be sent again. So after a failover, `GET n` does not go to the
// new primary while `INCR n` still waits at the former one.
bool obeys_confirming(const intent& next, const standing& earlier, const sequence_name& in) noexcept {
    if (earlier.node != next.way.node) return earlier.is(call_trait::recorded) || earlier.is(call_trait::repeatable);
    return earlier.is(call_trait::recorded) && in.is_of_key() && next.awaits_replicas;
}

}  // namespace

void claims_of(const call_reach& call, std::vector<claim>& into) {
    into.clear();
    if (call.slot == messages) {
        const key_id group = key_id{call.channel_group} << 17U | messages;  // no key has such an ID
        if (call.caller != nullptr) into.push_back({.name = {.caller = call.caller, .of = group}});
        if (call.among_calls) into.push_back({.name = {.of = group}});
        return;
    }
    const bool spans = call.slot == every_slot;
    if (call.caller != nullptr) {
        if (!spans) into.push_back({.name = {.caller = call.caller, .of = call.slot}});
        if (call.one_shard) into.push_back({.name = {.caller = call.caller, .of = every_slot}, .is_full = spans});
    }
    for (const key_id key : call.keys)
        into.push_back({.name = {.caller = call.among_calls ? nullptr : call.caller, .of = key}});
    if (!call.among_calls) return;
    // Without a cluster, the keys of a command for one slot are only unknown if a part of it has none.
    const bool reaches_further = !call.names_keys && (spans || call.keys.empty() || !call.one_shard);
    into.push_back({.name = {.of = call.one_shard ? every_slot : call.slot}, .is_full = reaches_further});
}

// `GET a` need not follow an `MGET a b` that has got TRYAGAIN. But the reads of a key that wait behind a write form a
// chain, so that an attempt of the write wakes only the first.
bool are_unrelated_reads(const standing& call, const standing& earlier, const sequence_name& in) noexcept {
    return call.is(call_trait::reads) && earlier.is(call_trait::reads) && in.caller == nullptr &&
           !(in.is_of_key() && earlier.is(call_trait::behind_write));
}

bool must_wait(const standing& call, const intent& next, const standing& earlier, const sequence_name& in) noexcept {
    if (are_unrelated_reads(call, earlier, in)) return false;
    if (earlier.stage == call_stage::confirming) return obeys_confirming(next, earlier, in);
    return earlier.stage >= call_stage::waiting || obeys_sent(call, next, earlier, in);
}

// In the pipeline `SET {u}a 1; SET {u}b 2`, only the first may get ASK. The two keys are at different nodes then.
bool must_follow(const standing& call, const standing& earlier, const sequence_name& in) noexcept {
    return !are_unrelated_reads(call, earlier, in) && (in.is_of_key() || !earlier.is(call_trait::asked));
}

bool overtakes(const standing& call, bool is_repeated, const standing& earlier, const sequence_name& in) noexcept {
    if (earlier.stage == call_stage::confirming || !must_follow(call, earlier, in)) return false;
    // The server does not run a call with a record before the earlier calls that have one, and never runs it again.
    if (call.is(call_trait::recorded)) return !earlier.is(call_trait::recorded);
    // If the repeatable `SET k 1; SET k 2` lose their replies, both are sent again, and the key ends with 2.
    return !is_repeated || !earlier.is(call_trait::repeatable) || earlier.is(call_trait::refused);
}

}  // namespace valkeyxx::routing
