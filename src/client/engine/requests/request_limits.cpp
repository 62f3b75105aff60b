#include "client/engine/requests/request_limits.hpp"

#include <algorithm>
#include <cassert>
#include <numeric>
#include <utility>

#include "client/engine/engine.hpp"
#include "routing/layout_rule.hpp"

namespace valkeyxx::clients {

request_limits::request_limits(engine& e, admission& of_client) noexcept
    : engine_{e}, admission_{of_client}, large_{e.settings()} {}

bool request_limits::is_answering(routing::node_id node) const noexcept {
    if (node == routing::no_node) return !engine_.router().ready();
    const connection* const c = engine_.nodes().shared_connection(node);
    const side_channel* const side = engine_.nodes().side_channel_to(node);
    return !engine_.router().status(node).is_probed() && (c == nullptr || !c->suspected()) &&
           (side == nullptr || (!side->is_silent() && !side->is_stalled()));
}

bool request_limits::may_wait_behind_large(const command_facts& first, call_size call) const noexcept {
    const config& limits = engine_.settings();
    const call_size used{admission_.commands() + waiting(), admission_.bytes() + admission_.waiting_bytes()};
    const bool has_shard = first.route == key_route::slot || engine_.one_shard();
    return large_.leave_room_for(call, used, {limits.max_in_flight, limits.max_bytes_in_flight}) &&
           (!has_shard || is_answering(engine_.router().primary(first.slot)));
}

bool request_limits::may_wait_behind_large(const request& r, const connection& c) const noexcept {
    const config& limits = engine_.settings();
    const amount own = held_by(c.node());
    const call_size used{own.commands + own.sharing + c.limit().waiting().size(),
                         own.bytes + c.limit().waiting_bytes()};
    // The large calls may be for other shards.
    return !r.has_caller() && is_answering(c.node()) && c.limit().has_few_separate_calls(r.wire_size()) &&
           large_.leave_room_for({1, r.wire_size()}, used,
                                 {limits.max_in_flight_per_shard, limits.max_bytes_in_flight_per_shard});
}

bool request_limits::admits(request& r) {
    const bool is_paused = admission_.is_paused();
    const bool may_wait = engine_.settings().when_full == full_policy::wait || r.room.waits ||
                          has_room_after_pause(r.wire_size()) || r.is_wrapped();  // which takes the room of its call
    const bool waits = may_wait && !engine_.closed();
    if (!engine_.closed() && !is_paused && admission_.waiting().empty() && admission_.takes(r.wire_size())) return true;
    // A pipeline is accepted or refused as a whole.
    const bool is_accepted =
        waits || (!engine_.closed() && !r.has_caller() && may_wait_behind_large(r.facts(), {1, r.wire_size()}));
    if (is_accepted && r.is_part()) return true;  // Its call is admitted. In the queue, later calls would pass it.
    r.room.counted = false;
    if (!is_accepted) {
        const bool is_full = !engine_.closed();
        engine_.refuse_as_is(
            r, is_full ? error{{.code = errc::queue_full, .text = load(), .command = r.name()}} : engine_.end_reason());
        return false;
    }
    if (engine_.report().wants_commands()) engine_.report().started(r);
    r.move_to(for_client_);
    r.route.attempt.reset({});
    r.waited.reason = wait_reason::room;
    r.room.waits = true;  // for its parts, which start while later calls still wait
    admission_.enqueue(r);
    if (engine_.is_undecided()) {
        r.waited.reason = wait_reason::topology;
        r.set_deadline(r.deadline() + engine_.preparer().time_to_block(r));
    }
    if (!r.has_own_clock()) engine_.timers().add(r, r.deadline());
    if (engine_.is_undecided()) engine_.topology().want(routing::no_node);
    return false;
}

void request_limits::admit_waiting() noexcept {
    // Takes one request from each queue in turn. Requests that wait for a shard were admitted before, so they go first.
    for (bool moved = true; moved;) {
        moved = false;
        for (std::size_t i = 0; i < full_.size(); ++i) {
            connection& c = *full_[i];
            if (!shard_queue_moves(c)) continue;
            moved = true;
            request& r = c.limit().next();
            for_shards_.remove(r);
            count(r);
            engine_.proceed(r, [&] { engine_.dispatcher().dispatch(r, request_order::origin::got_room); });
        }
        std::erase_if(full_, [](connection* c) { return c->limit().waiting().empty(); });
    }
    while (admission_.next_can_go()) {
        request& r = admission_.next();
        for_client_.remove(r);
        engine_.proceed(r, [&] { engine_.dispatcher().start(r); });
    }
}

void request_limits::client_queue::remove(request& r) noexcept {
    limit.dequeue(r);
    timer_queue::remove(r);
    r.move_to(request::place::nowhere);
}

void request_limits::client_queue::give_up(engine& e, request& r, giving_up why) {
    const bool is_cancelled = why == giving_up::cancelled;
    error cause{errc::cancelled, "cancelled"};
    if (!e.is_undecided()) {
        cause = routing::no_room_error(is_cancelled, e.limits().load());
    } else if (!is_cancelled) {
        cause = routing::no_answer_of_seed(e.settings().seeds.front(), e.updater().problem());
    }
    cause = cause.with(r.name(), {}, 0, executed::no);
    remove(r);
    e.refuse_as_is(r, std::move(cause));
}

void request_limits::count_substitute_of(request& whole) noexcept {
    if (std::exchange(whole.room.counted, false)) admission_.leave(whole.wire_size());
}

void request_limits::reserve_sharing() {
    sharing_.resize(engine_.router().known_nodes());
}

bool request_limits::shard_admits(request& r, connection& c) {
    if (c.limit().waiting().empty() && shard_takes(c, r)) return true;
    // A shard that answers will soon have room again.
    const bool waits = engine_.settings().when_full == full_policy::wait ||
                       (r.room.waits ? !c.suspected() && !is_stalled(r, c) : may_wait_behind_large(r, c));
    if (waits && !engine_.closed()) {
        wait_for_room(r, c);
    } else {
        engine_.fail(r, error{errc::queue_full, load_of(c)}, executed::no);
    }
    return false;
}

bool request_limits::is_kept_by_retries(request& r) {
    if (!r.route.attempt.leads_to_primary() || r.leases() != nullptr) return false;
    const auto head = engine_.router().primary(r.route.attempt.slot());
    if (engine_.order().retries().count_for(head) == 0) return false;
    connection& c = engine_.nodes().connection_to(head);
    return !shard_takes(c, r) && !shard_admits(r, c);
}

void request_limits::wait_for_room(request& r, connection& c) {
    assert(r.room.counted);
    engine_.order().waits_for_room(r, c.node());
    admission_.leave(r.wire_size());
    r.room.counted = false;
    r.route.attempt.reset(engine_.preparer().subject_of(r));  // it has not been sent
    r.wire.on = &c;
    r.move_to(for_shards_);
    r.waited.reason = wait_reason::room;
    c.limit().enqueue(r);
    if (c.limit().waiting().size() == 1 && !std::ranges::contains(full_, &c)) full_.push_back(&c);
}

bool request_limits::waits_behind_others(request& r) {
    if (r.route.attempt.sends() != 0 || !r.route.attempt.is_ordered() || r.leases() != nullptr) return false;
    const routing::node_id node = engine_.router().primary(r.route.attempt.slot());
    if (node == routing::no_node) return false;
    connection& c = engine_.nodes().connection_to(node);
    const auto& line = c.limit().waiting();
    if (line.empty() || line.front().number() > r.number()) return false;
    wait_for_room(r, c);
    return true;
}

auto request_limits::held_by(routing::node_id node) const noexcept -> amount {
    const connection* const c = engine_.nodes().shared_connection(node);
    const retry_queue& waiting = engine_.order().retries();
    amount all{.commands = (c != nullptr ? c->backlog() : 0) + waiting.count_for(node),
               .bytes = (c != nullptr ? c->limit().bytes() : 0) + waiting.bytes_for(node)};
    if (node < sharing_.size()) all.sharing = sharing_[node];
    if (const side_channel* const side = engine_.nodes().side_channel_to(node)) {
        const side_channel::amount more = side->load();
        all.commands += more.commands;
        all.bytes += more.bytes;
    }
    return all;
}

bool request_limits::may_fill_a_shard() const noexcept {
    const config& limits = engine_.settings();
    return admission_.commands() > limits.max_in_flight_per_shard / 2 ||
           admission_.bytes() > limits.max_bytes_in_flight_per_shard / 2;
}

bool request_limits::is_stalled(const request& r, const connection& c) const noexcept {
    const side_channel* const side = r.is_confirmed() ? engine_.nodes().side_channel_to(c.node()) : nullptr;
    return side != nullptr && side->is_stalled();
}

bool request_limits::shard_takes(const connection& c, const request& r) const noexcept {
    amount own = held_by(c.node());
    const bool awaits_successor = engine_.router().status(c.node()).is_leaving() && routing::may_have_effect(r.facts());
    if (own.commands != 0 && (awaits_successor || is_stalled(r, c))) {  // the rest is for reads
        own.commands += routing::shard_reserve::of(engine_.settings().max_in_flight_per_shard);
        own.bytes += routing::shard_reserve::of(engine_.settings().max_bytes_in_flight_per_shard);
    }
    return own.commands == 0 ||
           (c.limit().takes(own.commands + own.sharing, r.wire_size(), own.bytes - c.limit().bytes()) &&
            leaves_room_for_others(c, r));
}

// The sum over all shards is exact for up to 16 of them. In a larger cluster it serves for several decisions, so that
// a decision takes the same time on average.
bool request_limits::leaves_room_for_others(const connection& c, const request& r) const noexcept {
    const amount more = r.room.counted ? amount{0, 0} : amount{1, r.wire_size()};
    if (!admission_.needs_reserve(more.commands, more.bytes)) return true;
    const auto primaries = engine_.router().heads();
    const std::size_t shards = primaries.size() + (engine_.router().is_primary(c.node()) ? 0 : 1);
    const routing::shard_reserve commands{engine_.settings().max_in_flight, shards};
    const routing::shard_reserve bytes{engine_.settings().max_bytes_in_flight, shards};
    if (kept_lasts_ == 0) {
        kept_ = {};
        kept_lasts_ = (shards + 15) / 16;
        for (const routing::node_id node : primaries) {
            const amount other = held_by(node);
            kept_.commands += commands.kept_for(other.commands);
            kept_.bytes += bytes.kept_for(other.bytes);
        }
    }
    --kept_lasts_;
    const amount own = held_by(c.node());
    return commands.takes(admission_.commands() + more.commands, own.commands + 1, kept_.commands) &&
           bytes.takes(admission_.bytes() + more.bytes, own.bytes + r.wire_size(),
                       kept_.bytes - std::min(kept_.bytes, bytes.kept_for(own.bytes)));
}

bool request_limits::shard_queue_moves(connection& c) const noexcept {
    if (c.limit().waiting().empty()) return false;
    const request& r = c.limit().next();
    if (!r.is_part() && !admission_.takes(r.wire_size())) return false;  // the whole command of a part is admitted
    const bool elsewhere = r.route.attempt.has_slot() && !r.route.attempt.reads() &&
                           engine_.router().primary(r.route.attempt.slot()) != c.node();
    // The requests before it are redirected to the new node, too, and must not be overtaken.
    if (!elsewhere) return shard_takes(c, r);
    const side_channel* const side = engine_.nodes().side_channel_to(c.node());
    return c.backlog() == 0 && (side == nullptr || !side->has_unanswered());
}

bool request_limits::any_shard_queue_moves() const noexcept {
    return std::any_of(full_.begin(), full_.end(), [this](connection* c) { return shard_queue_moves(*c); });
}

void request_limits::shard_queues::remove(request& r) noexcept {
    r.wire.on->limit().dequeue(r);
    r.move_to(request::place::nowhere);
}

void request_limits::shard_queues::give_up(engine& e, request& r, giving_up why) {
    const error cause = routing::no_room_error(why == giving_up::cancelled, e.limits().load_of(*r.wire.on));
    remove(r);
    e.fail(r, cause, executed::no);
}

std::size_t request_limits::waiting() const noexcept {
    return std::accumulate(full_.begin(), full_.end(), admission_.waiting().size(),
                           [](std::size_t sum, const connection* c) { return sum + c->limit().waiting().size(); });
}

std::string request_limits::load_of(const connection& c) const {
    const amount own = held_by(c.node());
    return std::to_string(own.commands + own.sharing) + " commands of " + std::to_string(own.bytes) +
           " bytes are in progress for the shard of " + c.at().text() +
           " (see config::max_in_flight_per_shard and max_bytes_in_flight_per_shard)" +
           (admission_.needs_reserve(1, 0) ? ", and the rest of config::max_in_flight is kept for other shards" : "");
}

std::string request_limits::load() const {
    const amount paused =
        admission_.is_paused() ? amount{admission_.waiting().size(), admission_.waiting_bytes()} : amount{0, 0};
    return std::to_string(admission_.commands() + paused.commands) + " commands of " +
           std::to_string(admission_.bytes() + paused.bytes) +
           " bytes are in progress (see config::max_in_flight and max_bytes_in_flight)";
}

void request_limits::refuse_waiting(const error& why, const std::function<bool(const request&)>& which) noexcept {
    admission::queue& all = admission_.waiting();
    for (auto next = all.begin(); next != all.end();) {
        request& r = *next++;
        if (!which(r)) continue;
        for_client_.remove(r);
        const std::size_t left = all.size();
        engine_.refuse(r, why);
        if (all.size() != left) next = all.begin();  // its owner has given up others, or started some
    }
}

void request_limits::layout_is_decided() noexcept {
    const config& limits = engine_.settings();
    for (const auto& c : engine_.nodes().all()) {
        if (c) c->limit().set(limits.max_in_flight_per_shard, limits.max_bytes_in_flight_per_shard);
    }
    if (!admission_.is_paused()) return;
    // A request that starts gets its time to block from request_preparer.
    for (request& r : admission_.waiting()) r.set_deadline(r.deadline() - engine_.preparer().time_to_block(r));
    admission_.set_paused(false);
    admit_waiting();
}

void request_limits::close(const error& why) noexcept {
    refuse_waiting(why, [](const request& /*any*/) { return true; });
    for (connection* const c : std::exchange(full_, {})) {
        while (!c->limit().waiting().empty()) {
            request& r = c->limit().next();
            for_shards_.remove(r);
            engine_.fail(r, why, executed::no);
        }
    }
}

void request_limits::inherit() noexcept {
    full_.clear();
    of_parent_ = admission_.inherit();
}

}  // namespace valkeyxx::clients
