#include "client/engine/order/slot_order.hpp"

#include <cassert>
#include <chrono>
#include <new>
#include <utility>
#include <vector>

#include "client/connection/wrapped_command.hpp"
#include "command_core/table.hpp"
#include "routing/retry/repeat_rule.hpp"

#include <valkeyxx/slot.hpp>

namespace valkeyxx::clients {
namespace {

constexpr std::chrono::milliseconds pause_after_return{1};

error not_retried(const error& why) noexcept {
    try {
        return error{{.code = why.which(),
                      .text = why.text() + " (not retried, since a later command of its caller may have run)",
                      .server_code = std::string{why.server_code()}}};
    } catch (const std::bad_alloc&) {
        return why;
    }
}

// Which of the gate's checks apply to a request.
struct checks {
    bool first_attempt = false;  // its first attempt may still arrive on a lost connection
    bool topology = false;       // an earlier request waits for a recent topology
    bool retries = false;        // an earlier request for its slot is in the retry queue
    bool siblings = false;       // other commands of its caller for the slot are at another node, or may come back
};

checks checks_for(slot_order::origin from, const request& r, const routing::step& next) noexcept {
    using origin = slot_order::origin;
    switch (from) {
        case origin::submitted:
        case origin::got_room:
            return {.topology = true, .retries = true, .siblings = true};
        case origin::resumed:
            return {.first_attempt = true, .topology = true, .retries = true, .siblings = true};
        case origin::routed:
            // After ASK, the siblings follow this request to the new node: see sent_apart().
            return {.first_attempt = true, .retries = true, .siblings = !next.asking || next.lost_script};
        case origin::connection_ready: {
            // It has passed the gate before. Since then, an earlier request may have been refused, or the call that it
            // follows may have been given up.
            const bool ordered = r.route.attempt.is_ordered();
            return {.retries = ordered, .siblings = ordered && r.is_wrapped()};
        }
        case origin::lost:
            return {.first_attempt = true};
    }
    return {};
}

}  // namespace

slot_order::slot_order(owner& who, const routing::router& router, timer_queue& timers, settings how) noexcept
    : owner_{who}, router_{router}, settings_{how}, retries_{*this, timers}, topology_{*this, timers} {}

// --- the gate ---

bool slot_order::passes(request& r, origin from, const routing::step& next) {
    assert(r.where() == request::place::nowhere);
    if (r.facts().route == key_route::unlisted && from <= origin::resumed) owner_.look_up_ahead(r);
    const checks check = checks_for(from, r, next);
    if (check.first_attempt && r.order.late_write != 0) {
        if (is_kept_by_first_attempt(r, from == origin::routed ? next.node : expected_node_of(r))) return false;
    }
    if (check.topology && topology_.keeps_behind(r)) return false;
    // The retry queue must not grow beyond the limits of a shard.
    if (from == origin::submitted && owner_.is_kept_by_limits(r, from)) return false;
    if (from == origin::connection_ready && check.retries && has_barriers() && !is_held(r) && retries_.blocks(r)) {
        // A barrier that waits for this request is passed when the request returns. If the queue continued at once, the
        // same steps could repeat without an end, and the engine would read no reply and run no timer.
        r.route.attempt.not_sent();
        wait_until(r, io::clock::now() + pause_after_return, true);
        r.waited.reason = reason_at(primary_for(r), wait_reason::earlier);
        return false;
    }
    if (check.retries && (is_kept_by_retries(r) || is_kept_by_suspects(r))) return false;
    // First, since a write that waits for its siblings must not be passed by later calls for its keys either.
    if (check.siblings && (is_kept_by_once_calls(r) || is_kept_by_siblings(r))) return false;
    if (from == origin::resumed && owner_.is_kept_by_limits(r, from)) return false;
    return from != origin::routed || !is_kept_by_own_connections(r, next);
}

bool slot_order::is_kept_by_first_attempt(request& r, routing::node_id next) {
    const late_write state = owner_.first_attempt_of(r, next);
    if (state == late_write::elsewhere) return false;  // checked again before the next attempt
    if (state == late_write::open) {
        r.order.holds_keys = r.keeps_order_with_calls();  // Its second attempt would undo a later write.
        wait(r, true);
        return true;
    }
    r.order.late_write = 0;
    if (state == late_write::prevented) return false;
    owner_.fail(
        r,
        error{errc::connection_lost,
              "the connection was lost before the reply arrived; it is not repeated, since the first attempt may still "
              "reach the server; the last error was: " +
                  r.route.last_error->text()},
        executed::unknown);
    return true;
}

bool slot_order::passes_refused_writes(const request& r) const noexcept {
    if (!r.facts().info->has(command_flags::readonly) || r.is_wrapped() || r.order.follows_write) return false;
    const routing::node_id node = primary_for(r);
    return node != routing::no_node && router_.status(node).refuses_only_writes() && retries_.holds_only_writes_of(r);
}

bool slot_order::is_kept_by_retries(request& r) {
    if (!barriers_.empty() && r.route.attempt.is_ordered() && is_held(r)) {
        const routing::order_key keys = r.route.attempt.ordered_by();
        wait(r, barriers_.hold(barriers_.for_all_with(keys), keys));
        return true;
    }
    if (retries_.empty()) return false;
    const bool follows_key_holder = r.keeps_order_with_calls() && retries_.holds_key_of(r) && !passes_refused_writes(r);
    if (!follows_key_holder && !retries_.blocks(r)) return false;
    r.order.holds_keys = r.order.holds_keys || follows_key_holder;
    wait(r, true);  // the request that waits already determines whether others have to
    return true;
}

bool slot_order::is_kept_by_suspects(request& r) {
    if (suspects_.empty() || !r.keeps_order_with_calls()) return false;
    const request* const suspect = suspects_.before(r, retries_);
    if (suspect != nullptr) wait_behind(r, *suspect);
    return suspect != nullptr;
}

bool slot_order::is_kept_by_siblings(request& r) {
    if (!r.has_caller() || !r.route.attempt.is_ordered()) return false;
    if (const request* const earlier = once_.empty() ? nullptr : once_.before(r)) {
        if (earlier->has_left()) r.order.barrier = barriers_.add(owner_.connection_of(*earlier), true);
    }
    if (barriers_.empty()) return false;
    r.order.barrier = barriers_.before(r, primary_for(r));
    if (r.order.barrier == 0) return false;
    wait(r, barriers_.hold(r.order.barrier, r.route.attempt.ordered_by()));
    return true;
}

bool slot_order::needs_replies(const request& r) const noexcept {
    // A write that has lost a connection may be repeated on one of its own, where a cached read would pass it.
    if (r.order.follows_write) return r.route.last_error.has_value();
    return (r.order.without_record || once_.holds_writes()) && routing::may_be_replicated(r.facts());
}

// A wrapped request may be sent right behind the call, since the server keeps their order. A write that is not wrapped
// must wait until the call cannot run again, unless that would make it wait for replicas that it does not need.
bool slot_order::may_follow(const request& r, const request& once_call) const noexcept {
    if (r.is_wrapped()) {
        const routing::node_id at = once_call.route.attempt.at();
        return !once_call.is_held_by(retries_) && (at == routing::no_node || at == primary_for(r));
    }
    if (needs_replies(r) && !once_call.is_held(send_progress::answered)) return false;
    const bool must_not_be_undone = r.is_confirmed() && routing::harmful_twice(r.facts()) && !r.own().repeatable();
    return !once_call.is_confirmed() || (!must_not_be_undone && once_call.is_held(send_progress::answered));
}

bool slot_order::is_kept_by_once_calls(request& r) {
    if (once_.empty() || !r.keeps_order_with_calls()) return false;
    const request* first = nullptr;
    const auto look_at = [&](const request* once_call) {
        if (once_call != nullptr && !may_follow(r, *once_call)) first = once_call;
    };
    if (r.is_wrapped()) {
        for (const request* const earlier : r.wrapped()->earlier()) look_at(earlier);
    } else if (needs_replies(r) || (settings_.writes_follow_once_calls && routing::may_be_replicated(r.facts()))) {
        for (const routing::key_id key : routing::likely_keys_of(r.facts(), r.bytes())) look_at(once_.before(r, key));
    }
    if (first == nullptr) return false;
    if (!first->is_held_by(retries_) || first->route.attempt.ordered_by() != r.route.attempt.ordered_by()) {
        wait_behind(r, *first);
        return true;
    }
    // If the call waits for a retry or for its node, that reason decides whether reads pass.
    const bool only_follows_others = !first->route.last_error && !retries_.waits_for_node(*first);
    r.order.holds_keys = r.order.holds_keys || !r.is_wrapped() || only_follows_others;
    wait(r, true);
    return true;
}

// A pipeline with apart() has connections of its own, for which there are no barriers when a slot moves. So a
// command that starts late, after it has waited for room, asks whether earlier ones are still at another node.
bool slot_order::is_kept_by_own_connections(request& r, const routing::step& next) {
    const bool on_own_connection = r.leases() != nullptr && !r.terms().stands_alone && !next.reading && !next.asking;
    const bool is_first = r.has_caller() && r.route.attempt.leads_to_primary() && !r.route.last_error;
    if (!on_own_connection || !is_first || !owner_.has_sibling_elsewhere(r, next.node)) return false;
    wait_until(r, io::clock::now() + settings_.recheck, true);
    return true;
}

// --- waiting ---

routing::node_id slot_order::primary_for(const request& r) const noexcept {
    if (r.route.attempt.ordered_by() == routing::every_slot) return router_.primary(0);  // there is only one
    return r.route.attempt.has_slot() ? router_.primary(r.route.attempt.slot()) : routing::no_node;
}

// A request without a slot does not return to a primary that has been replaced.
routing::node_id slot_order::expected_node_of(const request& r) const noexcept {
    if (r.route.attempt.has_slot()) return primary_for(r);
    const routing::node_id last = r.route.attempt.at();
    return last != routing::no_node && router_.is_primary(last) ? last : routing::no_node;
}

void slot_order::wait_until(request& r, io::time_point until, bool own_reason) {
    retries_.add(r, until, own_reason, primary_for(r), !router_.ready());
    r.waited.reason = wait_reason::retry;
}

void slot_order::wait_behind(request& r, const request& earlier) {
    r.order.holds_keys = r.order.holds_keys || r.keeps_order_with_calls();
    if (earlier.has_left()) {
        wait(r, barriers_.hold(barriers_.add(owner_.connection_of(earlier), true), r.route.attempt.ordered_by()));
    } else {
        wait_until(r, io::clock::now() + pause_after_return, true);
        r.waited.reason = reason_at(primary_for(r), wait_reason::earlier);
    }
}

wait_reason slot_order::reason_at(routing::node_id node, wait_reason otherwise) const noexcept {
    if (node == routing::no_node) return wait_reason::topology;
    const node_state state = router_.status(node).state();
    if (state == node_state::unreachable) return wait_reason::unreachable;
    if (state == node_state::refusing) return wait_reason::refusing;
    if (router_.status(node).is_leaving()) return wait_reason::successor;
    return router_.status(node).limit().is_overloaded() ? wait_reason::limit : otherwise;
}

void slot_order::wait_for_node(request& r, routing::node_id node, bool reads_pass) {
    retries_.hold(r, node, reads_pass, !router_.ready());
    r.waited.reason = reason_at(node, wait_reason::earlier);
}

void slot_order::wait_for_successor(request& r, routing::node_id primary) {
    retries_.hold_for_successor(r, primary);
    r.waited.reason = wait_reason::successor;
}

void slot_order::release_for_successor() noexcept {
    pass_barriers();  // those of the old primary would let the requests continue slot by slot
    while (retries_.holds_for(retry_queue::successor)) retries_.release_first_for(retry_queue::successor);
}

void slot_order::wait(request& r, bool own_reason) {
    retries_.join(r, own_reason, primary_for(r), !router_.ready());
    r.waited.reason = r.route.attempt.ordered_by() != routing::no_slot ? reason_at(primary_for(r), wait_reason::earlier)
                                                                       : wait_reason::earlier;
}

void slot_order::release_all() noexcept {
    retries_.release_if([this](const retry_queue::summary& q) {
        return !q.is_held || (q.node != retry_queue::successor && (!q.has_slots || has_moved(q)));
    });
}

void slot_order::release_moved() noexcept {
    retries_.release_if([this](const retry_queue::summary& q) { return q.is_held && q.has_slots && has_moved(q); });
}

void slot_order::release_all_for(routing::node_id node) noexcept {
    retries_.release_if([node](const retry_queue::summary& q) { return q.is_held && q.node == node; });
}

bool slot_order::has_moved(const retry_queue::summary& q) const noexcept {
    return router_.primary(q.slot) != q.node;
}

void slot_order::fail_all(const error& why) noexcept {
    retry_queue::group hopeless = retries_.take_all();
    while (!hopeless.empty()) owner_.fail(retry_queue::take_first(hopeless), why, executed::no);
}

void slot_order::stop_waiting_for_topology(const error& why) noexcept {
    while (request* const r = topology_.take_first()) owner_.fail(*r, why, executed::no);
}

void slot_order::resume(retry_queue::group& ready) noexcept {
    // Callers of a command that was split by a migration (TRYAGAIN) and is in flight again. Their other commands wait
    // for its reply, or they could run before it.
    std::vector<std::pair<const caller*, std::uint32_t>> split;
    const caller* given_up = nullptr;  // one of its commands has failed for lack of memory: the others must not run
    while (!ready.empty()) {
        request& r = retry_queue::take_first(ready);
        const caller* const whose = r.order.caller;
        if (whose != nullptr && whose == given_up) {
            owner_.no_memory(r);
            continue;
        }
        try {
            for (const auto& [of, barrier] : split) {
                if (of == whose) r.order.barrier = barrier;
            }
            if (!gate(r, origin::resumed)) continue;
            r.order.early_reply.reset();
            r.order.lacks_script = r.order.holds_keys = false;
            if (whose == nullptr || !r.route.attempt.was_split()) {
                owner_.route(r);
            } else if (source on = owner_.route_and_follow(r)) {
                split.emplace_back(whose, barriers_.add(std::move(on), true));
            }
        } catch (const std::bad_alloc&) {
            given_up = whose;
            owner_.no_memory(r);
        }
    }
}

// --- one caller's commands for a slot are at one node at a time ---

void slot_order::begin_caller(caller& whose, std::uint64_t next_number) noexcept {
    if (whose.since == 0) whose.since = next_number;
    ++callers_;
}

void slot_order::end_caller() noexcept {
    assert(callers_ != 0);
    --callers_;
}

void slot_order::refused(request& r) {
    assert(r.has_caller());
    source on = owner_.connection_of(r);
    if (on->progress_now().in_flight != 0) r.order.barrier = barriers_.add(std::move(on), r.route.attempt.was_split());
}

void slot_order::slots_left(source from, const routing::slot_set& slots, std::uint64_t last) {
    if (callers_ != 0) barriers_.add(std::move(from), slots, last);
}

reply_barriers::command slot_order::sending_apart(const request& r) {
    assert(r.has_caller());
    barriers_.reserve();
    return {.whose = r.order.caller, .slot = r.route.attempt.ordered_by(), .number = r.number()};
}

void slot_order::pass_barriers() noexcept {
    while (const auto slots = barriers_.take_passed()) {
        for (const std::uint16_t slot : *slots) retries_.let_pass(slot);
    }
}

// --- commands that were overtaken ---

bool slot_order::runs_again(request& r, const reply_view& reply) noexcept {
    // A group and a command with a name can only be sent inside a wrapped command. The request of a group has the bytes
    // of its first command only, and the request of a named command also contains the name.
    const listed_command& info = *r.facts().info;
    const bool changes_nothing = info.has(command_flags::readonly) && info.repeat == repeatable::read_only;
    if (!changes_nothing || r.wants(demand::for_group) || r.order.named) {
        fail_overtaken(r);
        return false;
    }
    if (retries_.earlier_of_caller(r, 0) == nullptr) return false;
    // Otherwise overtaken() has given it its early reply, and its connection may be gone.
    const bool has_just_arrived = !r.order.early_reply;
    if (!has_just_arrived || may_have_been_overtaken(r)) {  // a second run could see a later write
        if (has_just_arrived) fail_overtaken(r);
        if (retries_.earlier_of_caller(r, 0) == nullptr) return false;
        // Calls that take effect once are left, and will run. If one has not run yet, neither has the later write.
        if (all_earlier_may_have_run(r)) {
            fail_between_writes(r);
            return true;
        }
    }
    try {
        r.order.early_reply = std::make_unique<value>(reply);
    } catch (const std::bad_alloc&) {
        fail_overtaken(r);
        return false;
    }
    r.route.attempt.runs_again();
    owner_.count_again(r);
    try {
        if (settings_.one_shard && has_just_arrived) wait_for_later_writes(r);
        wait(r, true);
    } catch (const std::bad_alloc&) {
        owner_.no_memory(r);
    }
    return true;
}

bool slot_order::all_earlier_may_have_run(const request& r) noexcept {
    const request* e = retries_.earlier_of_caller(r, 0);
    while (e != nullptr && (e->may_have_run_before() || e->order.named)) e = retries_.earlier_of_caller(r, e->number());
    return e == nullptr;
}

// Its reply may lack an earlier write, and a second one may contain a later write.
void slot_order::fail_between_writes(request& read) noexcept {
    owner_.count_again(read);
    try {
        owner_.fail(read, not_retried(error{errc::connection_lost, "it ran while an earlier write was in doubt"}),
                    executed::unknown);
    } catch (const std::bad_alloc&) {
        owner_.no_memory(read);
    }
}

// Later writes for other slots may have left since the earlier commands were refused. If one of them has run, the read
// keeps its first reply, which is only right if the earlier commands never run. So these wait for the replies, too.
void slot_order::wait_for_later_writes(request& read) {
    const std::uint32_t before = read.order.barrier;
    refused(read);
    if (read.order.barrier == before) return;
    for (request* const earlier : retries_.earlier_of_caller(read)) earlier->order.barrier = read.order.barrier;
}

void slot_order::fail_overtaken(const request& r) noexcept {
    try {
        for (request* const e : retries_.earlier_of_caller(r)) overtaken(*e);
    } catch (const std::bad_alloc&) {
        // Without memory for a list, finds them one at a time.
        std::uint64_t last = 0;
        while (request* const e = retries_.earlier_of_caller(r, last)) {
            last = e->number();
            overtaken(*e);
        }
    }
}

void slot_order::overtaken(request& r) noexcept {
    if (r.order.early_reply) {
        // Its reply is right if the commands before it never run. Those for the same slot have failed by now.
        if (r.route.attempt.ordered_by() == routing::every_slot) fail_overtaken(r);
    } else if (!r.route.last_error || r.is_wrapped()) {
        return;  // It has not been sent yet, or the server keeps its order.
    }
    retries_.remove(r);
    end_overtaken(r);
}

void slot_order::end_overtaken(request& r) noexcept {
    if (r.order.early_reply) return owner_.answer(r, *r.order.early_reply);
    owner_.fail(r, not_retried(*r.route.last_error), executed::no);
}

void slot_order::timed_out(request& r) noexcept {
    // A script has the facts of a read only if all its commands read.
    const bool reads = r.is_wrapped() ? r.facts().info->has(command_flags::readonly)
                                      : routing::second_run_of(r.facts()) == routing::second_run::reads;
    if (settings_.at_least_once || !r.has_caller() || reads) return;
    r.order.caller->has_timed_out(r.number(), keys_of(r));
    if (!r.is_wrapped()) r.order.caller->timed_out_without_record = true;
    if (r.order.caller->waiting != 0) fail_overtaken(r);
}

bool slot_order::may_have_been_overtaken(const request& r) const noexcept {
    return r.has_caller() && r.order.caller->may_have_written_after(r.number(), keys_of(r));
}

bool slot_order::is_overtaken(request& r) {
    if (r.is_wrapped()) return false;  // the server keeps their order
    if (!may_have_been_overtaken(r)) return false;
    end_overtaken(r);
    return true;
}

// --- scripts that the server has lost ---

void slot_order::read_again_after_script(request& read, std::unique_ptr<value> reply) {
    read.order.lacks_script = true;
    wait(read, false);
    read.order.early_reply = std::move(reply);
    read.route.attempt.runs_again();
}

void slot_order::fail_lost_scripts_before(const request& r) noexcept {
    while (request* const earlier = retries_.lost_script_before(r, requests_by_slot::sharing::key)) {
        retries_.forget_lost_script(*earlier);
        retries_.remove(*earlier);
        if (earlier->order.early_reply) {
            fail_lost_scripts_before(*earlier);  // It may have more keys than `r`.
            fail_overtaken(*earlier);            // Its caller keeps the order of the whole slot.
        }
        end_overtaken(*earlier);
    }
    if (r.is_wrapped()) return;  // The server runs `r` only if an earlier attempt of the other requests has run.
    while (request* const earlier = retries_.refused_repeat_before(r, requests_by_slot::sharing::key)) {
        retries_.forget_lost_script(*earlier);
        limit_to_record(*earlier);
    }
}

void slot_order::limit_to_record(request& r) noexcept {
    r.wrapped()->limit_to_record(not_retried(*r.route.last_error));
}

routing::order_key slot_order::keys_of(const request& r) const noexcept {
    return routing::order_key_of(r.facts(), settings_.one_shard);
}

}  // namespace valkeyxx::clients
