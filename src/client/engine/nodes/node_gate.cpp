#include "client/engine/nodes/node_gate.hpp"

#include <algorithm>
#include <new>
#include <string>

#include "base/refused_login.hpp"
#include "client/engine/engine.hpp"
#include "routing/nodes/successor_rule.hpp"
#include "routing/retry/order_key.hpp"

namespace valkeyxx::clients {
namespace {

using routing::no_node;
using routing::obstacle;

// How often to look whether a refusal or a limit has ended by the passing of time.
constexpr std::chrono::milliseconds between_looks{100};
// In a cluster, a command without keys tries so many nodes before it waits for one of them.
constexpr int tries_of_any_node = 3;
// To check the retries of all waiting requests may take this many steps for each failed probe, on average.
constexpr std::size_t checks_per_probe = 256;

}  // namespace

routing::command_traits node_gate::traits_of(const request& r) const noexcept {
    const routing::retry_policy policy = engine_.policy_for(r);
    const key_route route = r.facts().route;
    return {.has_keys = route == key_route::slot || route == key_route::cross_slot ||
                        routing::is_transaction_across_slots(r.facts()),
            .writes = r.facts().info->has(command_flags::write),
            .only_reads = r.facts().info->has(command_flags::readonly) && !r.route.attempt.was_refused_by_replica(),
            .was_refused = r.route.attempt.was_refused(),
            .shared = r.terms().prefers_shared && !r.is_confirmed() && !r.route.attempt.is_suspect(),
            .retries = policy.max_retries == 0 ? retry_on::nothing : policy.retries};
}

// Whether the node is the one that the request would be sent to again.
bool node_gate::may_wait_for(const request& r, routing::node_id node) const noexcept {
    const routing::attempt& tried = r.route.attempt;
    if (!r.is_from_user() || r.route.pinned != no_node) return false;
    return !tried.has_slot() || tried.reads() || engine_.router().primary(tried.slot()) == node;
}

// Whether a failure leads the request to another node.
bool node_gate::has_other_nodes(const request& r) const noexcept {
    return !r.route.attempt.has_slot() && r.route.shard == no_node && engine_.router().has_several_shards() &&
           r.route.attempt.sends() <= tries_of_any_node;
}

bool node_gate::never_waits() const noexcept {
    return engine_.settings().when_down == down_policy::fail;
}

// `no_node` stands for the slots that no node serves.
bool node_gate::is_down(routing::node_id node) const noexcept {
    return node == no_node ? engine_.router().ready() : engine_.router().status(node).is_down();
}

// Whether threads could do better than to wait for this node.
bool node_gate::frees_threads_from(routing::node_id node) const noexcept {
    return has_several_threads_ && is_down(node) &&
           std::ranges::any_of(engine_.router().heads(), [this](routing::node_id other) { return !is_down(other); });
}

// A command that blocks has that time on top of its timeout.
bool node_gate::lets_wait(const request& r, node_timer& timer, io::time_point now) const noexcept {
    const auto timeout = r.wire.blocking ? r.deadline() - r.wire.blocking->begun() : engine_.time_allowed(r);
    timer.outage.met(now);
    return timer.outage.lets_wait(
        {.number = r.number(), .caller = r.order.caller, .timeout = timeout, .deadline = r.deadline()}, now);
}

bool node_gate::fails_fast(const request& r, routing::node_id node) {
    if (never_waits()) return is_down(node);
    return frees_threads_from(node) && !lets_wait(r, timer_of(node), io::clock::now());
}

// The node may pause only writes, or the connection of confirmed writes may recover later than the shared one. And a
// synchronous client sends the rest of a large command that was given up only while another call waits.
bool node_gate::passes_silence(const request& r, routing::node_id node) const noexcept {
    const connection* const shared = engine_.nodes().shared_connection(node);
    if (never_waits() && engine_.is_synchronous() && shared != nullptr && shared->queued_bytes() != 0) return true;
    const side_channel* const side = engine_.nodes().side_channel_to(node);
    return !r.is_confirmed() && side != nullptr && engine_.nodes().answers(node) && !side->is_silent_like(*shared);
}

// --- requests that arrive ---

bool node_gate::keeps(request& r, const routing::step& next) {
    if (awaits_successor(r, next.node)) {
        if (!fails_fast(r, next.node)) return keeps_for_successor(r, next.node);
        r.route.attempt.not_sent();
        fail_as_down(r, next.node);
        return true;
    }
    // The probe has had to wait on its way, as at a fence.
    if (r.at_end.has(on_end::tell_node) && engine_.router().status(next.node).has_probe()) return false;
    r.at_end.remove(on_end::tell_node);
    if (next.asking || !may_wait_for(r, next.node)) return false;
    const routing::node_status& status = engine_.health().review(next.node);
    const auto now = io::clock::now();
    routing::command_traits command = traits_of(r);
    const bool fails = !next.reading && !has_other_nodes(r) && fails_fast(r, next.node);
    if (fails) command.retries = retry_on::usual;  // otherwise each command without retries would be sent
    const obstacle found = status.obstacle_for(command);
    // A read that has a choice of nodes does not wait for a replica: it is routed again after its failure.
    if (found == obstacle::unreachable && next.reading) return false;
    if (found != obstacle::limit && has_other_nodes(r)) return false;
    if (found == obstacle::unreachable || found == obstacle::refusal) return is_kept_by_probe(r, next.node, now);
    if (fails && !status.is_probed() && !passes_silence(r, next.node)) {  // it is silent
        r.route.attempt.not_sent();
        engine_.updater().want(now);
        fail_as_down(r, next.node);
        return true;
    }
    return found == obstacle::limit && is_kept_by_limit(r, next.node, now);
}

bool node_gate::awaits_successor(const request& r, routing::node_id node) const noexcept {
    return engine_.router().status(node).is_leaving() && r.is_from_user() &&
           routing::waits_for_successor(r.facts(), r.route.pinned != no_node);
}

bool node_gate::keeps_for_successor(request& r, routing::node_id node) {
    if (!awaits_successor(r, node)) return false;
    r.at_end.remove(on_end::tell_node);
    r.route.attempt.not_sent();
    engine_.order().wait_in(retry_queue::successor, r, node);
    return true;
}

bool node_gate::is_kept_by_probe(request& r, routing::node_id node, io::time_point now) {
    node_timer& timer = timer_of(node);
    routing::node_status& status = engine_.router().status(node);
    const retry_queue& waiting = engine_.order().retries();
    const bool fails = fails_fast(r, node);
    const bool is_exhausted = r.route.attempt.is_exhausted(engine_.policy());
    const bool at_once = !fails && !waiting.holds_for(node) && !r.route.last_error;
    if (!is_exhausted && !waiting.holds_earlier_for(node, r) && status.may_probe(now, at_once)) {
        if (!at_once) r.route.attempt.has_paused(status.last_pause());
        status.probe_sent(traits_of(r), now + engine_.settings().suspect_after);
        r.at_end.add(on_end::tell_node);
        schedule(timer, now);
        return false;
    }
    r.route.attempt.not_sent();
    if (fails) {
        fail_as_down(r, node);
    } else if (is_exhausted) {
        engine_.fail(r, *status.why(), executed::no);
    } else {
        hold(r, node);
    }
    return true;
}

bool node_gate::is_kept_by_limit(request& r, routing::node_id node, io::time_point now) {
    routing::in_flight_limit& limit = engine_.router().status(node).limit();
    const std::size_t in_flight = engine_.nodes().backlog_of(node);
    const auto allowed = engine_.time_allowed(r);
    limit.offered(allowed);
    if (!limit.has_room(in_flight) || engine_.order().retries().holds_earlier_for(node, r)) {
        limit.reached(now);
        r.route.attempt.not_sent();
        hold(r, node);
        return true;
    }
    // No later command could show that the node has become faster.
    if (in_flight == 0 && limit.expects_too_late(allowed) && !engine_.order().retries().holds_for(node)) return false;
    if (limit.is_in_time(allowed, r.deadline() - now, in_flight)) return false;
    r.route.attempt.not_sent();
    engine_.fail(r, routing::too_late_to_send(time_account_of(engine_, r, routing::last_stage::in_client)),
                 executed::no);
    return true;
}

bool node_gate::keeps_waiting(request& r, const routing::step& wait) {
    const bool was_probe = r.at_end.take(on_end::tell_node);
    const routing::node_id node = r.route.attempt.at();
    if (node == no_node) return waits_for_topology(r, wait);

    routing::node_status& status = engine_.health().review(node);
    const auto now = io::clock::now();
    const bool has_pause = status.next_probe() > now && engine_.order().retries().holds_for(node);
    if (was_probe && status.has_probe()) {
        probe_failed(timer_of(node), wait.delay);
    } else if (status.is_probed() && !status.has_probe() && !has_pause) {
        status.pause_probes(wait.delay, now);
    }
    const obstacle found = status.obstacle_for(traits_of(r));
    if (wait.own_reason || !may_wait_for(r, node) || has_other_nodes(r) || found == obstacle::none ||
        found == obstacle::limit)
        return false;
    if (fails_fast(r, node)) {
        fail_as_down(r, node);
    } else {
        hold(r, node);
    }
    return true;
}

bool node_gate::waits_for_topology(request& r, const routing::step& wait) {
    const routing::router& router = engine_.router();
    const routing::attempt& tried = r.route.attempt;
    const bool is_not_served = router.ready() && tried.has_slot() && router.primary(tried.slot()) == no_node;
    if (wait.own_reason || !r.is_from_user() || (router.ready() && !is_not_served)) return false;
    if (waits_for_refresh(r)) return true;
    if (is_not_served && fails_fast(r, no_node)) {
        fail_as_down(r, no_node);
    } else if (const auto& why = engine_.topology().why_missing(); never_waits() && why) {
        engine_.fail(r, *why, executed::no);
    } else {
        hold(r, no_node);
    }
    return true;
}

void node_gate::hold(request& r, routing::node_id node) {
    node_timer& timer = timer_of(node);
    const auto now = io::clock::now();
    if (node != no_node) {
        routing::node_status& status = engine_.router().status(node);
        status.used(now);
        // If the whole shard leaves the topology meanwhile, this is the reason why the request fails.
        if (r.route.shard != no_node && status.why() != nullptr) r.route.last_error = *status.why();
    }
    engine_.order().wait_in(node, r, node);
    schedule(timer, now);
}

// A synchronous client learns nothing between calls. If rare calls all failed at once, no refresh would ever end.
bool node_gate::waits_for_refresh(request& r) {
    const auto now = io::clock::now();
    const bool is_outdated = engine_.is_synchronous() && now < resumed_at_ + engine_.settings().suspect_after;
    if (!never_waits() || !is_outdated || !engine_.updater().busy()) return false;
    engine_.order().wait_until(r, now + std::chrono::milliseconds{1});
    return true;
}

void node_gate::fail_as_down(request& r, routing::node_id node) {
    if (node == no_node) return engine_.fail(r, routing::slot_not_served(r.route.attempt.slot()), executed::no);
    routing::node_status& status = engine_.router().status(node);
    status.used(io::clock::now());
    if (waits_for_refresh(r)) return;
    const error* const why = status.why();
    const bool refuses = status.state() == node_state::refusing &&
                         (status.refuses() == routing::refusal_scope::keys || base::is_refused_login(*why));
    const std::string reason =
        refuses || status.state() == node_state::unreachable ? why->text() : "it does not answer";
    const char* const rule = never_waits() ? " (the node is down, and config::when_down is fail)"
                                           : " (the node has been down for longer than the call's timeout, and "
                                             "another thread waits for it)";
    engine_.fail(r,
                 error{{.code = refuses ? why->which() : errc::cannot_connect,
                        .text = reason + rule,
                        .server_code = refuses ? std::string{why->server_code()} : std::string{}}},
                 executed::no);
}

// --- what requests find out ---

void node_gate::rejected(request& r, routing::node_id by, routing::rejection kind, const routing::step& next) {
    if (next.act == routing::action::finish) return;
    routing::node_status& status = engine_.router().status(by);
    const auto now = io::clock::now();
    if (next.act == routing::action::wait && r.route.attempt.was_refused()) {
        node_timer& timer = timer_of(by);
        const error& why = *r.route.last_error;
        if (status.refused(routing::scope_of(kind, why.text()), routing::retry_needs(kind), why, now)) {
            timer.looks_at_all = true;
        }
        engine_.health().found_down(by);
        schedule(timer, now);
    } else if (r.at_end.take(on_end::tell_node) && status.has_probe()) {  // it has not shown how the node is doing
        status.pause_probes(status.last_pause(), now);
        schedule(timer_of(by), now);
    }
}

void node_gate::probe_ended(const request& r, const error* why) noexcept {
    const routing::node_id node = r.route.attempt.at();
    const auto found = timers_.find(node);
    if (node == no_node || found == timers_.end() || engine_.closed()) return;
    routing::node_status& status = engine_.router().status(node);
    const auto now = io::clock::now();
    if (!status.has_probe()) return schedule(found->second, now);
    if (why == nullptr || why->executed() == executed::yes) {
        status.probe_served(engine_.order().retries().holds_for(node));
        engine_.health().review(node);
    } else if (*why == errc::timed_out || *why == errc::cancelled) {
        status.pause_probes(status.last_pause(), now);
    } else {  // it had no retries left
        probe_failed(found->second, std::max(status.last_pause(), engine_.policy().first_delay));
    }
    schedule(found->second, now);
}

void node_gate::probe_failed(node_timer& timer, routing::duration pause) noexcept {
    const auto now = io::clock::now();
    engine_.router().status(timer.node).pause_probes(pause, now);
    engine_.order().count_retry_for(timer.node);
    ++timer.unchecked_failures;
    schedule(timer, now);
}

// A request that has spent most of its time in the client says little about the node.
void node_gate::timed_out(connection& on, const request& r) {
    const auto allowed = engine_.time_allowed(r);
    if (r.waited.reason != wait_reason::none && std::chrono::milliseconds{r.waited.left_ms} < allowed / 2) return;
    routing::in_flight_limit& limit = engine_.router().status(on.node()).limit();
    if (limit.timed_out(on.oldest(), on.next(), allowed, io::clock::now())) falls_behind(on, allowed);
}

// A command that blocks may have waited at a healthy node for most of its time.
void node_gate::expired(const request& r) noexcept try {
    const routing::node_id node = r.route.attempt.at();
    if (node == no_node || !r.is_from_user() || r.wire.blocking || !frees_threads_from(node)) return;
    timer_of(node).outage.outlasted(engine_.time_of_call(r), io::clock::now());
} catch (const std::bad_alloc&) {
    // The outage counts from the next call.
}

void node_gate::failed(const request& r) noexcept {
    if (!has_several_threads_) return;
    if (const auto found = timers_.find(r.route.attempt.at()); found != timers_.end())
        found->second.outage.failed(r.number());
}

void node_gate::falls_behind(connection& on, routing::duration allowed) {
    if (!engine_.settings().limit_by_latency) return;
    node_timer& timer = timer_of(on.node());
    const auto now = io::clock::now();
    if (!engine_.router().status(on.node()).too_late(allowed, now)) return;
    on.measure_latency_again();
    engine_.health().review(on.node());
    schedule(timer, now);
}

// --- requests that wait ---

bool node_gate::has_room(routing::node_id node) const noexcept {
    const routing::node_status& status = engine_.router().status(node);
    return engine_.order().retries().holds_for(node) && !status.is_probed() &&
           status.limit().has_room(engine_.nodes().backlog_of(node));
}

bool node_gate::can_resume() const noexcept {
    return std::any_of(limited_.begin(), limited_.end(), [this](routing::node_id node) { return has_room(node); });
}

void node_gate::resume() noexcept {
    // NOLINTNEXTLINE(modernize-loop-convert): a request that goes on may add a node
    for (std::size_t i = 0; i < limited_.size(); ++i) {
        const routing::node_id node = limited_[i];
        while (has_room(node)) engine_.order().release_first_in(node);
    }
    std::erase_if(limited_, [this](routing::node_id node) {
        return engine_.router().status(node).is_probed() || !engine_.order().retries().holds_for(node);
    });
}

void node_gate::changed(routing::node_id node) noexcept {
    const auto found = timers_.find(node);
    if (found == timers_.end()) return;
    const auto now = io::clock::now();
    if (!is_down(node)) {
        found->second.outage.seems_over(now);
    } else if (never_waits()) {
        found->second.looks_at_all = true;
    }
    schedule(found->second, now);
}

auto node_gate::timer_of(routing::node_id node) -> node_timer& {
    if (const auto known = timers_.find(node); known != timers_.end()) return known->second;
    limited_.reserve(timers_.size() + 1);
    return timers_.try_emplace(node, *this, node).first->second;
}

// Sets the timer to the next time at which there may be something to do, unless it is due earlier.
void node_gate::schedule(node_timer& timer, io::time_point now) noexcept {
    if (engine_.closed()) return;
    const bool awaited = engine_.order().retries().holds_for(timer.node);
    io::time_point next = now + between_looks;
    if (timer.node == no_node) {
        if (!awaited) return;
        next = now + engine_.policy().max_delay;
    } else {
        const routing::node_status& status = engine_.router().status(timer.node);
        if (!awaited && status.refuses() == routing::refusal_scope::none && !status.limit().applies()) return;
        if (awaited && timer.looks_at_all) {
            next = now;
        } else if (awaited && status.is_probed() && (status.next_probe() > now || status.may_probe(now))) {
            next = std::max(now, status.next_probe());
        }
        const bool is_listed = std::find(limited_.begin(), limited_.end(), timer.node) != limited_.end();
        if (awaited && !status.is_probed() && !is_listed) limited_.push_back(timer.node);
    }
    if (!timer.scheduled() || next < timer.due()) engine_.timers().add(timer, next);
}

void node_gate::on_due(node_timer& timer, io::time_point now) {
    const routing::node_id node = timer.node;
    const retry_queue& waiting = engine_.order().retries();
    if (node == no_node) {
        if (waiting.holds_for(node)) engine_.updater().want(now);
        if (engine_.router().ready()) engine_.order().release_moved();  // a MOVED may have named the node
        free_threads(timer, now);
        schedule(timer, now);
        return;
    }
    engine_.router().status(node).advance(now, waiting.holds_for(node), engine_.nodes().backlog_of(node));
    engine_.health().review(node);
    if (std::exchange(timer.looks_at_all, false)) engine_.order().release_all_for(node);
    if (timer.unchecked_failures != 0) fail_impatient(timer);
    free_threads(timer, now);
    // Requests that go elsewhere or fail leave the place of the probe to the next one.
    for (std::size_t left = waiting.count_for(node) + 1; left != 0 && waiting.holds_for(node); --left) {
        const routing::node_status& status = engine_.router().status(node);
        if (!status.is_probed() || !status.may_probe(now)) break;
        engine_.order().release_first_in(node);
    }
    schedule(timer, now + std::chrono::milliseconds{1});  // not `now`: other work must get its turn
}

// A failed probe is a retry for all that wait. If these are many, they are checked only after several probes.
void node_gate::fail_impatient(node_timer& timer) {
    const routing::node_status& status = engine_.router().status(timer.node);
    const routing::retry_policy& policy = engine_.policy();
    const std::size_t failures = timer.unchecked_failures;
    const bool is_due = failures * checks_per_probe >= engine_.order().retries().count_for(timer.node) ||
                        failures * 10 >= static_cast<std::size_t>(policy.max_retries);
    if (status.why() == nullptr || !is_due) return;
    const error why = *status.why();
    timer.unchecked_failures = 0;
    const auto gives_up = [&](const order_entry& e) {
        if (e.has_own_reason() && !e.is_in(timer.node)) return false;
        routing::command_traits command = traits_of(e.who);
        const bool is_retried = status.obstacle_for(command) != obstacle::none;
        command.retries = retry_on::everything;
        return e.who.route.attempt.is_exhausted(policy) ||
               (!is_retried && status.obstacle_for(command) != obstacle::none);
    };
    engine_.order().take_waiting_for(timer.node, gives_up, [&](request& r) { engine_.fail(r, why, executed::no); });
}

// The outage may have become too long for calls that began to wait earlier.
void node_gate::free_threads(node_timer& timer, io::time_point now) {
    if (!frees_threads_from(timer.node)) return;
    const auto gives_up = [&](const order_entry& e) {
        const request& r = e.who;
        if (!e.is_in(timer.node) || (timer.node == no_node && !r.route.attempt.has_slot())) return false;
        return !lets_wait(r, timer, now);
    };
    engine_.order().take_waiting_for(timer.node, gives_up,
                                     [&](request& r) { engine_.proceed(r, [&] { fail_as_down(r, timer.node); }); });
}

void node_gate::stop() noexcept {
    for (auto& [node, timer] : timers_) timer_queue::remove(timer);
    limited_.clear();
}

}  // namespace valkeyxx::clients
