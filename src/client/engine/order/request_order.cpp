#include "client/engine/order/request_order.hpp"

#include <algorithm>
#include <cassert>
#include <memory>
#include <new>
#include <optional>
#include <utility>

#include "base/brief_error.hpp"
#include "client/connection/wrapped_command.hpp"
#include "client/engine/engine.hpp"
#include "client/engine/order/request_traits.hpp"
#include "routing/retry/backoff.hpp"

namespace valkeyxx::clients {
namespace {

using routing::call_order;
using routing::no_node;
using routing::no_slot;

error not_retried(const std::optional<error>& why) noexcept try {
    if (!why) return error{errc::connection_lost, "not sent again, since a later command of its caller may have run"};
    return error{{.code = why->which(),
                  .text = why->text() + " (not retried, since a later command of its caller may have run)",
                  .server_code = std::string{why->server_code()}}};
} catch (const std::bad_alloc&) {
    return why.value_or(error{{.code = errc::connection_lost}});
}

// What decides on its sequences.
routing::order_key reach_of(const engine& e, const request& r) noexcept {
    const routing::order_key slot = ordered_by(e, r);
    return slot != no_slot && awaits_its_keys(e, r) ? routing::every_slot : slot;
}

wait_reason reason_at(const routing::router& router, routing::node_id node) noexcept {
    if (node == no_node) return wait_reason::topology;
    const routing::node_status& status = router.status(node);
    if (status.state() == node_state::unreachable) return wait_reason::unreachable;
    if (status.state() == node_state::refusing) return wait_reason::refusing;
    if (status.is_leaving()) return wait_reason::successor;
    return status.limit().is_overloaded() ? wait_reason::limit : wait_reason::earlier;
}

}  // namespace

void order_entry::on_due(io::time_point /*now*/) noexcept {
    owner_.release(*this);
    owner_.resume();
}

request_order::request_order(engine& e) noexcept : engine_{e}, topology_{e} {}

// --- entries ---

order_entry& request_order::entry_of(request& r) {
    const bool is_new = r.order.entry == nullptr;
    if (is_new) {
        r.order.entry = std::make_unique<order_entry>(*this, r).release();  // until ended()
        r.order.entry->calm_since = changes_;
        r.at_end.add(on_end::tell_order);
        ++entries_;
    }
    order_entry& e = *r.order.entry;
    // A server may correct the keys that the client has guessed.
    if (const routing::order_key slot = reach_of(engine_, r); is_new || slot != e.enrolled) {
        const auto traits = describe(engine_, r, claims_);
        calls_.enrol(e, r.number(), claims_, traits);
        e.enrolled = slot;
        for (const routing::claim& each : claims_) {
            if (awaits_its_keys(engine_, r) && each.name.is_of_key()) slots_.insert(routing::slot_of(each.name.of));
        }
    }
    if (e.enrolled < no_slot) slots_.insert(e.enrolled);
    has_messages_ = has_messages_ || e.enrolled == routing::messages;
    return e;
}

// For a request that is on its way, or has just left its connection.
order_entry& request_order::enrol_sent(request& r) {
    const bool is_new = r.order.entry == nullptr || !r.order.entry->has_joined();
    order_entry& e = entry_of(r);
    if (!is_new) return e;
    const bool has_reply = r.is_held(send_progress::answered);
    const bool has_no_room = r.is_held(send_progress::unsent) && r.waited.reason == wait_reason::room;
    calls_.is_at(e,
                 has_reply     ? routing::call_stage::confirming
                 : has_no_room ? routing::call_stage::queued
                               : routing::call_stage::sent,
                 {.node = has_no_room ? r.wire.on->node() : r.route.attempt.at()});
    return e;
}

void request_order::ended(request& r) noexcept {
    r.at_end.remove(on_end::tell_order);
    const std::unique_ptr<order_entry> e{std::exchange(r.order.entry, nullptr)};
    r.order.was_overtaken = e->is_overtaken();
    // The earlier writes have counted on its repeat.
    if (r.may_have_run_before() && may_write(r)) calls_.may_have_run(*e);
    calls_.leave(*e);
    --entries_;
    if (e->calm_since == changes_ || --troubled_ != 0) return;
    watched_.clear();
    slots_.clear();
    has_messages_ = false;
    next_try_.clear();
}

void request_order::note_trouble(order_entry& e) noexcept {
    if (std::exchange(e.calm_since, 0) == changes_) ++troubled_;
}

void request_order::note_change() noexcept {
    ++changes_;
    troubled_ = entries_;
}

bool request_order::is_watched(const request& r, routing::node_id node) const noexcept {
    if (troubled_ == 0) return false;
    return engine_.one_shard() || (node < watched_.size() && watched_[node]) || slots_.has(r.route.attempt.slot());
}

// The node is not searched again before these requests have left, so the search costs each of them once.
void request_order::watch(routing::node_id node) {
    if (node == no_node || (node < watched_.size() && watched_[node])) return;
    try {
        engine_.nodes().for_each_request(node, [this](request& r) {
            if (ordered_by(engine_, r) != no_slot) enrol_sent(r);
        });
    } catch (const std::bad_alloc&) {
        note_change();
        throw;
    }
    note_change();
    if (troubled_ == 0) return;
    if (node >= watched_.size()) watched_.resize(node + std::size_t{1});
    watched_[node] = true;
}

// --- who may pass ---

bool request_order::passes(request& r, origin from, const routing::step& next) {
    assert(r.where() == request::place::nowhere);
    if (from <= origin::resumed) {
        if (r.facts().route == key_route::unlisted) engine_.dispatcher().look_up_ahead(r);
        if (topology_.keeps_behind(r)) return false;
    }
    // The retry queue must not grow beyond the limits of a shard. A request with an entry has its place already.
    if (from == origin::submitted && r.order.entry == nullptr && engine_.limits().is_kept_by_retries(r)) return false;
    if (!keeps_order(r, from, next)) return false;
    return from != origin::resumed || !engine_.limits().waits_behind_others(r);
}

bool request_order::keeps_order(request& r, origin from, const routing::step& next) {
    const routing::order_key order = ordered_by(engine_, r);
    if (order == no_slot) {
        if (r.order.entry != nullptr) ended(r);
        return true;
    }
    const bool has_node = from >= origin::routed;
    if (order == routing::messages) return !has_node || message_keeps_order(r, next);
    if (order_entry* const e = r.order.entry; e != nullptr && std::exchange(e->has_just_passed, false)) {
        if (from == origin::routed && e->now().node == next.node && e->enrolled == reach_of(engine_, r)) return true;
    }
    const routing::node_id node = has_node ? r.route.attempt.at() : primary_for(engine_, r);
    const routing::intent wish = intent_of(engine_, r, way_of(r, node, next));
    const bool is_usual = wish.way.kind == routing::way_kind::shared;
    const bool meets_records = may_meet_records(r, wish);
    if (r.order.entry == nullptr && is_usual && !meets_records && !is_watched(r, node)) return true;
    if (meets_records || wish.way.kind == routing::way_kind::alone) watch(node);
    order_entry& e = entry_of(r);
    if (!is_usual) note_trouble(e);
    if (!may_go(e, wish, has_node ? &next : nullptr, primary_for(engine_, r))) return false;
    e.has_just_passed = from == origin::resumed;
    return true;
}

// The publisher's node changes in many ways, and each message notices that here. One that waits counts for the node
// whose replies it needs.
bool request_order::message_keeps_order(request& r, const routing::step& next) {
    const routing::node_id node = r.route.attempt.at();
    const std::size_t group = r.route.attempt.channel_group();
    if (group >= publishers_.size()) publishers_.resize(group == 0 ? 1 : slot_count + 1, no_node);
    const routing::node_id before = publishers_[group];
    if (before != node) watch(before);
    const routing::way_to_node way = way_of(r, node, {});
    const bool is_usual = way.kind == routing::way_kind::shared;
    if (!is_usual) watch(node);
    if (r.order.entry != nullptr || !is_usual || (troubled_ != 0 && has_messages_) || is_watched(r, node)) {
        const bool is_new = r.order.entry == nullptr;
        order_entry& e = entry_of(r);
        if (!is_usual) note_trouble(e);
        if (!may_go(e, {.way = way}, &next, before)) {
            if (is_new) limit_waiting(e);  // without a verdict to await, it has not ended
            return false;
        }
    }
    publishers_[group] = node;
    return true;
}

bool request_order::lets_publish_at(routing::node_id node) {
    if (publishers_.empty()) publishers_.push_back(no_node);
    if (publishers_.front() != node) watch(publishers_.front());
    if (idle()) publishers_.front() = node;
    return idle();
}

// Messages that wait for a node must not take the room of other shards.
void request_order::limit_waiting(order_entry& e) {
    request& r = e.who;
    const routing::node_id node = r.order.waits_for;
    if (node == no_node || engine_.one_shard()) return;
    connection& on = engine_.nodes().connection_to(node);
    retries_.remove(r);
    if (engine_.limits().shard_admits(r, on)) retries_.add(e, node);
}

// False: the request waits, or has ended. @param next  nullptr: its attempt has chosen no node yet
bool request_order::may_go(order_entry& e, const routing::intent& wish, const routing::step* next,
                           routing::node_id counts_for) {
    request& r = e.who;
    if (e.awaits_verdict() && !survives_verdict(e)) return false;
    if (!e.awaits_verdict() && calls_.may_send(e, wish)) return true;
    if (next != nullptr) r.route.attempt.not_sent();
    e.sent_on_to = next != nullptr && (next->asking || next->reading) ? wish.way.node : no_node;
    e.is_reading = next != nullptr && next->reading;
    e.is_probe = false;
    retries_.add(e, counts_for);
    note_trouble(e);
    r.waited.reason = reason_at(engine_.router(), r.order.waits_for);
    return false;
}

// Calls with records are not enrolled while all is well. The request may have to wait for one of them all the same.
bool request_order::may_meet_records(const request& r, const routing::intent& next) const {
    if (once_.empty()) return false;
    if (r.has_caller() && once_.may_precede_sibling(r)) return true;
    return next.records != routing::behind_records::follows &&
           std::ranges::any_of(likely_keys_of(r), [&](routing::key_id key) { return once_.has(key, next.records); });
}

// False: the request has ended. Otherwise it may go on, or still awaits its verdict.
bool request_order::survives_verdict(order_entry& e) noexcept {
    request& r = e.who;
    call_order::verdict found = calls_.judge(e);
    if (found == call_order::verdict::overtaken && r.may_have_record()) {
        r.wrapped()->limit_to_record(not_retried(r.route.last_error));
        calls_.limit_to_record(e);
        if (!e.has_returned()) return true;
        found = calls_.judge(e);
    }
    if (found == call_order::verdict::goes_on) e.early_reply.reset();
    if (found == call_order::verdict::goes_on || found == call_order::verdict::open) return true;
    if (r.is_held_by(retries_)) retries_.remove(r);
    if (found == call_order::verdict::first_reply) {
        const std::unique_ptr<value> reply = std::move(e.early_reply);
        engine_.finished(r, nullptr);
        r.on_reply(*reply);
    } else if (found == call_order::verdict::in_doubt) {
        const error why = base::brief_error(errc::connection_lost, "it ran while an earlier write was in doubt");
        engine_.fail(r, not_retried(why), executed::unknown);
    } else {
        engine_.fail(r, not_retried(r.route.last_error), executed::no);
    }
    return false;
}

// --- waiting ---

void request_order::wait_until(request& r, io::time_point until) {
    order_entry& e = entry_of(r);
    e.is_probe = r.route.attempt.was_split();
    if (e.is_probe) until = join_next_try(r, until);
    retries_.add(e, primary_for(engine_, r));
    engine_.timers().add(e, until);
    hold(e);
    r.waited.reason = wait_reason::retry;
}

// Sent together, the requests share a write, a script's text and a WAIT. The first one that returns sets the time for
// all. It expects as many as have shared the last try. A request takes the earlier time if the shared pause would take
// more than half of its remaining time, since it needs time for the reply too.
io::time_point request_order::join_next_try(const request& r, io::time_point own) {
    shared_try& next = next_try_[r.route.attempt.slot()];
    const auto now = io::clock::now();
    if (next.at <= now) {
        const routing::retry_policy& policy = engine_.policy();
        const bool user_decides = policy.pause_before != nullptr;
        next = {.at = user_decides ? own : now + routing::shared_pause(own - now, next.requests, policy.max_delay)};
    }
    if (next.at + (next.at - now) > r.deadline()) return std::min(own, next.at);
    ++next.requests;
    return next.at;
}

bool request_order::was_open(std::uint16_t slot, io::time_point since) const noexcept {
    const auto found = next_try_.find(slot);
    return found != next_try_.end() && found->second.at >= since;
}

void request_order::wait_in(routing::node_id line, request& r, routing::node_id node) {
    order_entry& e = entry_of(r);
    retries_.add(e, node, line);
    hold(e);
    r.waited.reason = line == retry_queue::successor ? wait_reason::successor
                      : line == retry_queue::fence   ? wait_reason::earlier
                      : line == retry_queue::lookup  ? wait_reason::retry
                                                     : reason_at(engine_.router(), node);
}

void request_order::wait_for_lookup(request& r, io::time_point until) {
    wait_in(retry_queue::lookup, r, primary_for(engine_, r));
    engine_.timers().add(*r.order.entry, until);
}

void request_order::hold(order_entry& e) noexcept {
    e.sent_on_to = no_node;
    note_trouble(e);
    calls_.waits(e);
}

void request_order::waits_for_room(request& r, routing::node_id node) {
    // A message stays `waiting`: later ones would not queue behind it.
    const routing::order_key order = ordered_by(engine_, r);
    if (order == no_slot || order == routing::messages || (r.order.entry == nullptr && !is_watched(r, node))) return;
    calls_.is_at(entry_of(r), routing::call_stage::queued, {.node = node});
}

void request_order::resume() noexcept {
    if (std::exchange(is_resuming_, true)) return;
    while (calls_.has_woken()) {
        auto& e = static_cast<order_entry&>(calls_.take_woken());
        request& r = e.who;
        if (!r.is_held_by(retries_) || (e.awaits_verdict() && !survives_verdict(e))) continue;
        if (!e.awaits_verdict() && !e.has_own_reason()) engine_.proceed(r, [&] { go_on(e); });
    }
    is_resuming_ = false;
}

// A request that a redirect has sent another way goes on there. From the start, it would only get that redirect again,
// together with the requests that it has waited for. A write that a read has waited for may have found the successor.
void request_order::go_on(order_entry& e) {
    request& r = e.who;
    retries_.remove(r);
    const bool may_have_successor =
        e.is_reading && (e.sent_on_to != primary_for(engine_, r) || e.now().is(routing::call_trait::behind_write));
    if (e.sent_on_to == no_node || may_have_successor) {
        if (lets_pass(r, origin::resumed)) engine_.dispatcher().route(r);
        return;
    }
    r.route.attempt.was_sent_to(e.sent_on_to);
    engine_.dispatcher().perform(r, {.act = routing::action::send,
                                     .asking = !e.is_reading,
                                     .reading = e.is_reading,
                                     .apart = r.route.attempt.is_suspect(),
                                     .node = e.sent_on_to});
}

void request_order::release(order_entry& e) noexcept {
    e.in_line.unlink();
    timer_queue::remove(e);
    calls_.wake(e);
}

void request_order::release_first_in(routing::node_id line) noexcept {
    release(*retries_.first_in(line));
    resume();
}

std::size_t request_order::wake_line(routing::node_id line) noexcept {
    std::size_t woken = 0;
    for (; order_entry* const e = retries_.first_in(line); ++woken) release(*e);
    return woken;
}

void request_order::release_line(routing::node_id line) noexcept {
    wake_line(line);
    resume();
}

void request_order::look_up_waiting() noexcept {
    retries_.for_each([this](order_entry& e) {
        try {
            if (e.who.facts().route == key_route::unlisted) engine_.dispatcher().look_up_ahead(e.who);
        } catch (const std::bad_alloc&) {
            // It asks when its turn comes.
        }
    });
}

void request_order::release_all_for(routing::node_id node) noexcept {
    retries_.for_each_of(node, [&](order_entry& e) {
        if (!e.has_own_reason() || e.is_in(node)) release(e);
    });
    resume();
}

bool request_order::has_moved(const order_entry& e) const noexcept {
    const routing::attempt& tried = e.who.route.attempt;
    if (tried.ordered_by() == no_slot || e.is_in(retry_queue::successor)) return false;
    return primary_for(engine_, e.who) != e.who.order.waits_for;
}

void request_order::release_moved() noexcept {
    retries_.for_each([this](order_entry& e) {
        if (!e.scheduled() && has_moved(e)) release(e);
    });
    resume();
}

void request_order::release_all() noexcept {
    retries_.for_each([this](order_entry& e) {
        const routing::attempt& tried = e.who.route.attempt;
        if (e.scheduled() && tried.pauses_in_loop()) return;
        const bool has_choice = tried.ordered_by() == no_slot || tried.reads();
        if (e.scheduled() || has_moved(e) || (has_choice && !e.is_in(retry_queue::successor))) release(e);
    });
    resume();
}

request& request_order::take_first(retry_queue::group& from) noexcept {
    request& r = from.front().who;
    retries_.remove(r);
    return r;
}

// No request is sent before the topology arrives, so each one has its sequences again by then.
void request_order::route_waiting_again() noexcept {
    retry_queue::group outdated;
    retries_.for_each([&](order_entry& e) {
        e.who.route.attempt.is_for_one_shard() ? retry_queue::splice(e, outdated) : release(e);
    });
    while (!outdated.empty()) {
        request& r = take_first(outdated);
        engine_.proceed(r, [&] { engine_.dispatcher().start_in_cluster(r); });
    }
}

void request_order::fail_all(const error& why) noexcept {
    retry_queue::group all;
    retries_.for_each([&all](order_entry& e) { retry_queue::splice(e, all); });
    while (!all.empty()) engine_.fail(take_first(all), why, executed::no);
}

void request_order::stop_waiting_for_topology(const error& why) noexcept {
    while (request* const r = topology_.take_first()) engine_.fail(*r, why, executed::no);
}

// --- what happens to requests that were sent ---

void request_order::slots_left(routing::node_id from) {
    if (engine_.is_synchronous() && callers_ == 0) return;
    watch(from);
    note_change();
}

void request_order::doubt_scripts_on(connection& c) {
    if (engine_.is_synchronous() && callers_ == 0) return;
    watch(c.node());
    c.for_each_in_flight([&](request& r) {
        if (r.order.entry == nullptr || (r.facts().how != handling::script && !r.is_wrapped())) return;
        calls_.is_at(*r.order.entry, routing::call_stage::sent, {.node = c.node(), .kind = routing::way_kind::alone});
        note_trouble(*r.order.entry);
    });
}

void request_order::lost(std::span<const casualty> all) {
    if (engine_.closed()) return;
    auto reached = all.begin();
    for (auto next = all.begin(); next != all.end(); ++next) {
        request& r = *next->who;
        const bool has_order = ordered_by(engine_, r) != no_slot;
        if (has_order) enrol_sent(r);
        if (!next->sent || !may_write(r)) continue;
        if (has_order) {
            calls_.may_have_run(*r.order.entry, r.route.attempt.is_repeatable());
        } else if (r.facts().route == key_route::any && routing::spans_slots(r.facts())) {
            // In a cluster, FLUSHALL is in no sequence. A second `GET k` must not see its effect.
            for (; reached != next; ++reached) {
                if (order_entry* const e = reached->who->order.entry) calls_.set_overtaken(*e);
            }
        }
    }
}

bool request_order::returned(request& r, routing::comeback why, const request* in_place_of) {
    if (ordered_by(engine_, r) == no_slot) return true;
    order_entry& e = enrol_sent(r);
    note_trouble(e);
    watch(r.route.attempt.at());
    if (is_overtaken(in_place_of != nullptr ? *in_place_of : r)) calls_.set_overtaken(e);
    calls_.returned(e, why, r.may_have_run_before());
    if (r.is_held_by(retries_)) calls_.wake(e);
    return !e.is_overtaken() || survives_verdict(e);
}

bool request_order::has_run_early(request& r, reply_view reply) noexcept try {
    order_entry& e = *r.order.entry;
    r.order.was_early = r.is_wrapped() && calls_.is_early(e);
    if (!calls_.has_returned_calls() || is_refusal(r, reply)) return false;
    // A transaction that only reads may still need its confirmation.
    if (reply.is_error() || !can_read_again(r) || r.is_confirmed()) {
        may_have_run(r);
        return false;
    }
    if (!calls_.has_run_early(e)) return false;
    e.early_reply = std::make_unique<value>(reply);
    if (r.facts().how == handling::cached) engine_.cache()->forget_request(r.bytes());
    retries_.add(e, primary_for(engine_, r));
    if (r.at_end.take(on_end::tell_node)) engine_.gate().probe_ended(r, nullptr);
    r.route.attempt.runs_again();
    r.waited.reason = wait_reason::earlier;
    hold(e);
    return true;
} catch (const std::bad_alloc&) {
    may_have_run(r);
    return false;
}

void request_order::may_have_run(const request& r) noexcept {
    if (r.order.entry != nullptr) calls_.may_have_run(*r.order.entry);
}

void request_order::given_up(request& r) noexcept try {
    if (!may_write(r) || ordered_by(engine_, r) == no_slot) return;
    order_entry& e = enrol_sent(r);
    watch(r.route.attempt.at());
    calls_.may_have_run(e);
} catch (const std::bad_alloc&) {
    unknown_write_ = std::max(unknown_write_, r.number());
    may_have_run(r);
}

void request_order::awaits_replicas(const request& r) noexcept {
    if (r.order.entry != nullptr)
        calls_.is_at(*r.order.entry, routing::call_stage::confirming, {.node = r.route.attempt.at()});
}

bool request_order::is_overtaken(const request& r) const noexcept {
    if (r.number() < unknown_write_ && ordered_by(engine_, r) != no_slot) return true;
    return r.order.entry != nullptr ? r.order.entry->is_overtaken() : r.order.was_overtaken;
}

}  // namespace valkeyxx::clients
