#include "routing/order/order_rules.hpp"

namespace valkeyxx::routing {
namespace {

bool obeys_waiting(const standing& call, const intent& next, const standing& earlier) noexcept {
    if (next.passes_writes && (!earlier.is(call_trait::reads) || earlier.is(call_trait::behind_write))) return false;
    if (earlier.stage != call_stage::aside || next.follows_write) return true;
    if (earlier.is(call_trait::strict) && !call.is(call_trait::reads)) return true;
    return earlier.is(call_trait::recorded) &&
           (call.is(call_trait::recorded) || next.records != behind_records::follows);
}

// The server runs a call with a record only after those that it names. Any other call could run before their repeats.
// A read of one slot need not wait: if it runs too early, it runs again.
bool awaits_record(const standing& call, const intent& next, const standing& earlier,
                   const sequence_name& in) noexcept {
    if (in.caller != nullptr)
        return call.is(call_trait::spans_slots) ||
               (!call.is(call_trait::reads) && (earlier.is(call_trait::spans_slots) || !call.is(call_trait::recorded)));
    return in.is_of_key() && (next.records == behind_records::awaits_all ||
                              (next.records == behind_records::awaits_confirmed && earlier.is(call_trait::confirmed)));
}

bool obeys_sent(const standing& call, const intent& next, const standing& earlier, const sequence_name& in) noexcept {
    if (earlier.way == way_kind::alone)
        return in.caller != nullptr || !call.is(call_trait::reads) || !earlier.is(call_trait::reads);
    if (earlier.node != next.way.node || earlier.way != next.way.kind) return true;
    return earlier.stage == call_stage::sent && earlier.is(call_trait::recorded) &&
           awaits_record(call, next, earlier, in);
}

// If the replicas do not confirm it, a call with a record is sent again.
bool obeys_confirming(const standing& call, const intent& next, const standing& earlier,
                      const sequence_name& in) noexcept {
    if (!earlier.is(call_trait::recorded)) return false;
    if (call.is(call_trait::recorded)) return (in.caller != nullptr || in.is_of_key()) && earlier.node != next.way.node;
    return in.is_of_key() && next.awaits_replicas;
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
    if (!call.among_calls) return;
    for (const key_id key : call.keys) into.push_back({.name = {.of = key}});
    // Without a cluster, the keys of a command for one slot are only unknown if a part of it has none.
    const bool reaches_further = spans || call.keys.empty() || (!call.names_keys && !call.one_shard);
    into.push_back(
        {.name = {.of = call.one_shard ? every_slot : call.slot}, .is_full = reaches_further && !call.is_shared});
}

bool must_wait(const standing& call, const intent& next, const standing& earlier, const sequence_name& in) noexcept {
    switch (earlier.stage) {
        case call_stage::sent:
        case call_stage::queued:
            return obeys_sent(call, next, earlier, in);
        case call_stage::confirming:
            return obeys_confirming(call, next, earlier, in);
        case call_stage::waiting:
        case call_stage::aside:
            return in.caller != nullptr || obeys_waiting(call, next, earlier);
        case call_stage::returned:
        case call_stage::early:
            break;
    }
    return true;
}

bool may_share_key(const standing& a, const standing& b, const sequence_name& in) noexcept {
    return in.caller == nullptr && (in.is_of_key() || !a.is(call_trait::names_keys) || !b.is(call_trait::names_keys));
}

// A write with a record does not run before the earlier calls that have one. Other writes of a caller wait for these.
bool is_overtaken(const standing& call) noexcept {
    if (call.is(call_trait::strict) && call.overtakers.has(overtaker::call)) return true;
    if (call.is(call_trait::recorded)) return false;
    return call.overtakers.has(overtaker::sibling) || call.overtakers.has(overtaker::sibling_with_record) ||
           (call.is(call_trait::strict) && call.overtakers.has(overtaker::call_with_record));
}

}  // namespace valkeyxx::routing
