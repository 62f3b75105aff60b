#include "client/engine/exclusive/apart_calls.hpp"

#include <algorithm>
#include <chrono>
#include <new>
#include <utility>

#include "base/brief_error.hpp"
#include "client/engine/engine.hpp"
#include "client/engine/exclusive/call_leases.hpp"
#include "routing/replication/replication.hpp"

namespace valkeyxx::clients {
namespace {

using routing::lease_reason;

// How often the connections with writes that were given up are looked at, with and without requests that wait.
constexpr std::chrono::milliseconds urgent_look{5};
constexpr std::chrono::milliseconds usual_look{100};
// How long a node is asked to close such a connection, if it does not answer.
constexpr std::chrono::minutes longest_kill{1};

}  // namespace

void apart_calls::review() noexcept {
    transfers_.review();
    follows_writes_ = !on_exclusive_.empty() || !held_.empty() || hooks::awaits_write(engine_);
    engine_.tracks_all_for().set(tracking::apart, is_active());
}

// --- the way of a call ---

void apart_calls::describe(const command_facts& command, routing::call_traits& call) const noexcept {
    call.add(command);
    call.behind_given_up = call.behind_given_up || engine_.recovery().abandoned().precede(command);
}

lease_reason apart_calls::way_of(const routing::call_traits& call) const noexcept {
    // A side_channel keeps the order with the shared connection only.
    const config& settings = engine_.settings();
    const bool confirms = settings.confirmed_by != 0 || settings.min_replicas_acknowledging != 0;
    return routing::way_of(call, confirms || engine_.tracks_all_for().has(tracking::wait));
}

bool apart_calls::runs_apart(const request& r) const noexcept {
    if (r.leases() != nullptr) return r.leases()->reason() == lease_reason::apart;
    return r.own().apart() && !r.has_caller() && !engine_.recovery().abandoned().precede(r.facts());
}

bool apart_calls::send_unusual(request& r, const routing::step& s) {
    if (!r.terms().like_shared || !r.is_from_user() || routing::asks_for_replicas(r.facts())) return false;
    if (r.leases() != nullptr) return send_with_lease(r, s);
    if (s.apart) return false;
    // The way of a pipeline was chosen at its start.
    if (!r.has_caller() && (r.own().apart() || !transfers_.empty())) {
        routing::call_traits call{.asked = r.own().apart()};
        describe(r.facts(), call);
        const lease_reason way = way_of(call);
        const bool passes = way == lease_reason::past_transfer && transfers_.is_passed_by(r, s);
        if (passes) r.order.detour = routing::detour::taken;
        if (passes || way == lease_reason::apart) {
            send_exclusively(r, s);
            return true;
        }
    }
    transfers_.note_request(r, s);
    return false;
}

// The first request of the call for a node decides for all of them, so that they keep their order.
bool apart_calls::send_with_lease(request& r, const routing::step& s) {
    if (routing::may_have_effect(r.facts())) r.at_end.add(on_end::tell_write);
    if (s.asking) return false;
    connection_lease& lease = r.leases()->lease_for(s.node, s.reading);
    if (r.terms().prefers_shared && !lease.on && lease.queued == 0 && !lease.declined) {
        lease.declined = !transfers_.is_passed_by(r, s);
    }
    if (lease.declined) {
        transfers_.note_request(r, s);
        engine_.nodes().connection_to(s.node, s.reading).submit(r, false);
    } else {
        if (r.terms().prefers_shared && r.order.detour == routing::detour::none)
            r.order.detour = routing::detour::taken;
        send_exclusively(r, s);
    }
    return true;
}

void apart_calls::send_exclusively(request& r, const routing::step& s) {
    if (routing::may_have_effect(r.facts())) r.at_end.add(on_end::tell_write);
    engine_.exclusive().send(r, s.node, s.reading, s.asking);
}

// --- requests that were given up ---

auto apart_calls::find(const connection& on) noexcept -> unsettled_connection* {
    const auto found = std::ranges::find_if(on_exclusive_, [&on](const auto& d) { return d.is_open_on(on); });
    return found != on_exclusive_.end() ? &*found : nullptr;
}

bool apart_calls::given_up(const request& r, giving_up why) noexcept try {
    connection& on = *r.wire.on;
    const bool is_write = r.is_from_user() && routing::may_have_effect(r.facts());
    if (on.has_one_user() && !r.terms().like_shared) return false;
    if (!is_write) return on.has_one_user() && keeps_open(on);
    if (!on.has_one_user()) {
        engine_.recovery().abandoned().add(r);
        return false;
    }
    unsettled_connection* known = find(on);
    if (known == nullptr) {
        on_exclusive_.push_back({{.on = connection_mark{on}}, on.node(), on.client_id(), on.ready_at()});
        known = &on_exclusive_.back();
    }
    known->writes.add(routing::keys_reached_by(r.facts()), r.position);
    const auto now = io::clock::now();
    known->close_at = now + engine_.settings().connect_timeout;
    if (!scheduled()) engine_.timers().add(*this, now + usual_look);
    review();
    if (why == giving_up::expired) engine_.updater().want(now);  // a silent node may have been replaced
    return true;
} catch (const std::bad_alloc&) {
    engine_.recovery().abandoned().note_gap();
    return false;
}

// The connection counts until it has answered everything.
bool apart_calls::keeps_open(const connection& on) noexcept {
    unsettled_connection* const known = find(on);
    if (known != nullptr) known->writes.add(routing::no_slot, on.next() - 1);
    return known != nullptr;
}

bool apart_calls::must_wait(const request& r) const noexcept {
    const command_facts& facts = r.facts();
    // WAIT has to count for the writes that wait here.
    if (routing::asks_for_replicas(facts)) return !r.is_part() && !held_.empty();
    const bool has_parts = r.route.substitute || (facts.route == key_route::cross_slot && !engine_.one_shard());
    if (has_parts || !routing::is_same_on_any_connection(facts)) return false;
    const routing::order_key keys = routing::keys_reached_by(facts);
    // In a cluster, a write that was given up holds up no other shard.
    const bool has_node = !engine_.one_shard() && r.route.attempt.has_slot();
    const routing::node_id node = has_node ? engine_.router().primary(facts.slot) : r.route.pinned;
    const bool is_anywhere =
        !has_node && (engine_.one_shard() || node == routing::no_node || !engine_.router().is_primary(node));
    const auto precedes = [&](const unsettled_connection& d) {
        return d.writes.precede(keys) && !d.is_answered() && (is_anywhere || node == d.node);
    };
    // A session has no order with the calls that wait here.
    return (r.session() == nullptr && held_keys_ && held_keys_->meets(has_node ? facts.slot : keys)) ||
           std::any_of(on_exclusive_.begin(), on_exclusive_.end(), precedes);
}

bool apart_calls::admits(request& r) noexcept {
    if ((on_exclusive_.empty() && held_.empty()) || !must_wait(r)) return true;
    if (!held_keys_) {
        held_keys_.emplace();
        engine_.timers().add(*this, io::clock::now() + urgent_look);
    }
    // Later commands keep their order with it. In a cluster, there is none between slots.
    const bool by_slot = !engine_.one_shard() && r.route.attempt.has_slot();
    held_keys_->add(by_slot ? r.facts().slot : routing::keys_reached_by(r.facts()));
    r.wire.on = nullptr;
    r.move_to(*this);
    r.waited.reason = wait_reason::earlier;
    held_.push_back(r);
    return false;
}

void apart_calls::remove(request& r) noexcept {
    held_.erase(held_.iterator_to(r));
    r.move_to(request::place::nowhere);
}

void apart_calls::give_up(engine& e, request& r, giving_up why) {
    remove(r);
    if (why == giving_up::cancelled) return end_unsent(e, r, why);
    e.fail(r, error{errc::timed_out, "not sent: an earlier write for its slot was given up, and may still run"},
           executed::no);
}

bool apart_calls::settle(unsettled_connection& d, io::time_point now) {
    if (d.is_answered()) return true;
    const bool is_replaced = !engine_.router().is_primary(d.node);
    const error why = base::brief_error(errc::timed_out, "a write that was given up had no reply");
    if (const auto on = d.on.open()) {
        if (on->held() || (now < d.close_at && !is_replaced)) return false;
        on->fail(why);
    }
    if (is_replaced) return true;
    // The network may still deliver what was sent, until the server has closed the connection, too.
    late_writes& lost = engine_.recovery().lost_writes();
    if (d.late_write == 0) {
        d.late_write =
            lost.add({.why = why, .node = d.node, .client_id = d.client_id, .since = d.ready_at, .by_server = false},
                     now + longest_kill);
    }
    return lost.before(d.late_write, d.node) != late_write::open;
}

void apart_calls::release_held() noexcept {
    line all;
    all.swap(held_);
    held_keys_.reset();
    // A request that goes on may end others that wait. So they are all sorted first.
    while (!all.empty()) {
        request& r = all.front();
        all.pop_front();
        if (admits(r)) released_.push_back(r);
    }
    while (!released_.empty()) {
        request& r = released_.front();
        released_.pop_front();
        r.move_to(request::place::nowhere);
        engine_.proceed(r, [&] { engine_.dispatcher().dispatch(r, slot_order::origin::submitted); });
    }
}

void apart_calls::on_due(io::time_point now) {
    bool has_news = held_.empty();
    for (auto each = on_exclusive_.begin(); each != on_exclusive_.end();) {
        const bool is_over = settle(*each, now);
        each = is_over ? on_exclusive_.erase(each) : std::next(each);
        has_news = has_news || is_over;
    }
    if (has_news || on_exclusive_.empty()) release_held();
    if (!on_exclusive_.empty()) engine_.timers().add(*this, now + (held_.empty() ? usual_look : urgent_look));
    review();
}

void apart_calls::close(const error& why) noexcept {
    timer_queue::remove(*this);
    transfers_.close();
    on_exclusive_.clear();
    while (!held_.empty()) {
        request& r = held_.front();
        held_.pop_front();
        engine_.fail(r, why, executed::no);
    }
}

}  // namespace valkeyxx::clients
