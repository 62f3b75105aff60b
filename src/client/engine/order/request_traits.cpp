#include "client/engine/order/request_traits.hpp"

#include <algorithm>

#include "client/connection/wrapped_command.hpp"
#include "client/engine/engine.hpp"
#include "routing/replication/replication.hpp"
#include "routing/retry/all_shards_option.hpp"
#include "routing/retry/program_error.hpp"
#include "routing/retry/repeat_rule.hpp"

namespace valkeyxx::clients {
namespace {

bool must_not_be_undone(const request& r) noexcept {
    return r.is_confirmed() && routing::harmful_twice(r.facts()) && !r.own().repeatable();
}

routing::behind_records records_before(engine& e, const request& r) noexcept {
    using enum routing::behind_records;
    if (r.is_wrapped() || !is_among_calls(e, r)) return follows;
    // A write that has lost a connection may be repeated on one of its own, where a cached read would pass it.
    if (r.order.follows_write) return r.route.last_error ? awaits_all : follows;
    if (!routing::may_be_replicated(r.facts())) return follows;
    if (e.order().once_calls().holds_writes()) return awaits_all;
    return e.runs_once() ? awaits_confirmed : follows;
}

}  // namespace

bool only_reads(const request& r) noexcept {
    return !r.is_wrapped() && r.facts().info->has(command_flags::readonly);
}

// The calls of threads have no order, and a pattern relies on none.
bool is_among_calls(const engine& e, const request& r) noexcept {
    return !e.is_synchronous() && !r.facts().info->has(command_flags::of_pattern) && r.leases() == nullptr &&
           !r.own().apart();
}

routing::order_key ordered_by(const engine& e, const request& r) noexcept {
    const routing::attempt& tried = r.route.attempt;
    if ((!tried.is_ordered() && !tried.publishes()) || (!r.has_caller() && !is_among_calls(e, r)))
        return routing::no_slot;
    return tried.publishes() ? routing::messages : tried.ordered_by();
}

bool awaits_its_keys(const engine& e, const request& r) noexcept {
    return r.facts().route == key_route::unlisted && r.facts().how != handling::transaction && !e.one_shard();
}

std::vector<routing::key_id> likely_keys_of(const request& r, bool all_arguments) {
    if (r.is_wrapped()) return {r.wrapped()->keys().begin(), r.wrapped()->keys().end()};
    std::vector<routing::key_id> keys = routing::likely_keys_of(r.facts(), r.bytes(), all_arguments);
    std::ranges::sort(keys);
    keys.erase(std::unique(keys.begin(), keys.end()), keys.end());
    return keys;
}

base::flag_set<routing::call_trait> describe(const engine& e, const request& r, std::vector<routing::claim>& claims) {
    using enum routing::call_trait;
    base::flag_set<routing::call_trait> traits;
    const routing::order_key slot = ordered_by(e, r);
    claims.clear();
    if (slot == routing::no_slot) return traits;
    const bool among_calls = is_among_calls(e, r);
    traits.set(repeatable, may_write(r) && r.route.attempt.is_repeatable());
    if (slot == routing::messages) {
        routing::claims_of({.caller = r.order.caller,
                            .slot = slot,
                            .channel_group = r.route.attempt.channel_group(),
                            .among_calls = among_calls},
                           claims);
        return traits;
    }
    std::vector<routing::key_id> keys =
        r.is_wrapped() ? likely_keys_of(r) : routing::keys_named_by(r.facts(), r.bytes());
    // A command of a module may use other keys than it declares.
    const bool names_keys =
        !keys.empty() && (slot != routing::every_slot || !r.facts().info->has(command_flags::module));
    if (keys.empty()) keys = likely_keys_of(r, awaits_its_keys(e, r));
    routing::claims_of({.caller = r.order.caller,
                        .slot = slot,
                        .one_shard = e.one_shard(),
                        .among_calls = among_calls,
                        .keys = keys,
                        .names_keys = names_keys},
                       claims);
    traits.set(reads, only_reads(r) || routing::is_reading_transaction(r.facts()));
    traits.set(recorded, r.is_wrapped());
    traits.set(confirmed, r.is_wrapped() && r.is_confirmed());
    traits.set(spans_slots, slot == routing::every_slot);
    return traits;
}

routing::node_id primary_for(const engine& e, const request& r) noexcept {
    if (r.route.attempt.ordered_by() == routing::every_slot) return e.router().primary(0);  // there is only one
    return r.route.attempt.has_slot() ? e.router().primary(r.route.attempt.slot()) : routing::no_node;
}

// After TRYAGAIN, the node may refuse the command again, and run the next one. Of the separate calls for a key, only
// the first one asks whether the slot has moved.
routing::way_to_node way_of(const request& r, routing::node_id node, const routing::step& next) noexcept {
    using enum routing::way_kind;
    const bool asks_first = r.has_caller() || (r.order.entry != nullptr && r.order.entry->is_probe);
    const bool is_alone = r.route.attempt.is_suspect() || (asks_first && r.route.attempt.was_split());
    if (is_alone) return {.node = node, .kind = alone};
    return {.node = node, .kind = next.asking ? asked : next.reading ? reading : shared};
}

routing::intent intent_of(engine& e, const request& r, routing::way_to_node way) noexcept {
    routing::intent next{.way = way, .records = records_before(e, r)};
    next.awaits_replicas = next.records != routing::behind_records::follows && must_not_be_undone(r);
    next.doubts_writes =
        only_reads(r) && way.node != routing::no_node && e.router().status(way.node).refuses_only_writes();
    return next;
}

bool can_read_again(const request& r) noexcept {
    return routing::only_reads(r.facts());
}

// A script has the facts of a read only if all its commands read.
bool may_write(const request& r) noexcept {
    return r.is_wrapped() ? !r.facts().info->has(command_flags::readonly) : !can_read_again(r);
}

bool is_refusal(const request& r, reply_view reply) {
    if (!reply.is_error()) return r.is_wrapped() && r.wrapped()->refusal_in(reply);
    if (r.is_wrapped() && r.wrapped()->is_refusal(reply.text())) return true;
    // The error of EXEC is only a consequence of that of a command.
    if (r.wire.transaction && r.wire.transaction->refusal) return !r.wire.transaction->multi_refused;
    if (!r.route.attempt.omits_all_shards() && routing::refuses_all_shards(r.facts(), r.bytes(), reply.text()))
        return true;
    return routing::read_error_of(r.facts(), reply.text(), retry_on::everything).kind != routing::rejection::none;
}

}  // namespace valkeyxx::clients
