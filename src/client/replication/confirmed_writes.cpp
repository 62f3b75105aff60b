#include "client/replication/confirmed_writes.hpp"

#include <algorithm>
#include <cassert>
#include <new>
#include <utility>

#include "base/brief_error.hpp"
#include "client/connection/wrapped_command.hpp"
#include "client/engine/engine.hpp"
#include "routing/replication/confirmation_rules.hpp"
#include "routing/replication/replication.hpp"

namespace valkeyxx::clients {
namespace {

// With fewer, the system calls cost more than the primary gains.
constexpr std::size_t enough_to_send = 40;

wrapped_command::effect effect_of(const request& write, reply_view reply) {
    if (write.is_wrapped()) return write.wrapped()->effect_of(reply);
    // After a null, a watched key has changed, the time to block is over, or find_outcome() has found nothing.
    const command_facts& facts = write.facts();
    if (reply.is_null() &&
        (facts.how == handling::blocks || facts.how == handling::once_record || facts.info->id == command_id::exec))
        return wrapped_command::effect::none;
    const bool is_covered = write.wire.blocking ? write.wire.blocking->has_polled()
                                                : routing::is_covered_by_wait(facts, write.bytes(), reply);
    return is_covered ? wrapped_command::effect::replicated : wrapped_command::effect::perhaps_none;
}

}  // namespace

confirmed_writes::confirmed_writes(engine& e) noexcept : engine_{e}, doubts_{e.one_shard()} {}

std::unique_ptr<replica_wait> confirmed_writes::make_wait() {
    return std::make_unique<replica_wait>(engine_, static_cast<replica_wait::owner&>(*this), doubts_, ++waits_made_);
}

// --- the way to a connection ---

bool confirmed_writes::is_before(const command_facts& command, routing::node_id node) const noexcept {
    const commit_group* const group = group_of(node);
    return group != nullptr && group->has_unanswered() &&
           entered_.has_since(routing::keys_behind(command, true), group->first_open());
}

// An unconfirmed write must be known, so that no earlier write is repeated after it.
bool confirmed_writes::needs_tracking(const command_facts& command) const noexcept {
    if (command.info->has(command_flags::readonly))
        return is_active_ && is_before(command, engine_.router().primary(command.slot));
    return engine_.settings().confirmed_by != 0 || is_active_;
}

// After the user's MULTI, commands are only queued. Their EXEC is confirmed.
void confirmed_writes::choose_replicas(request& r) {
    const bool has_asked = r.is_confirmed();
    // A group has the facts of only one of its commands, and the number for all.
    int replicas = r.wants(demand::for_group)
                       ? r.own().replicas()
                       : routing::replicas_for(r.facts(), r.own(), engine_.settings().confirmed_by);
    if (session_binding* const session = r.session(); session != nullptr && session->in_multi() && replicas != 0) {
        const bool is_exec = r.facts().info->id == command_id::exec;
        if (!is_exec) session->note_queued_write();
        if (!has_asked && !(is_exec && session->has_queued_write())) replicas = 0;
    }
    if (replicas != 0 || has_asked) r.need_replicas(replicas);
    if (replicas != 0) engine_.plain().note_confirmed_write();
}

// The parts of a command that is split are noted by themselves.
void confirmed_writes::begin_write(const request& r) {
    const command_facts& facts = r.facts();
    if (!written_.has_begun()) {
        if (!r.is_confirmed() || !routing::is_repeated_if_unconfirmed(facts, r.own(), engine_.settings().repeat))
            return;
        written_.begin();
    }
    const bool is_split = facts.route == key_route::cross_slot && !engine_.one_shard();
    if (!is_split && !r.route.substitute && routing::may_be_replicated(facts))
        written_.note(facts, r.is_wrapped() ? std::string_view{} : r.bytes(), r.number());
}

bool confirmed_writes::divert(request& r, const routing::step& s) {
    const bool is_confirmed = r.is_confirmed();
    if (!r.is_from_user() || (s.reading && !is_confirmed)) return false;
    if (r.terms().stands_alone || s.apart || engine_.apart().runs_apart(r))
        return false;  // It has a connection of its own.
    if (s.reading) {   // The replica that the request names may have been promoted.
        engine_.exclusive().send(r, s.node, true, false);
        return true;
    }
    if (!is_confirmed && !(routing::is_same_on_any_connection(r.facts()) && is_before(r.facts(), s.node))) return false;
    enter(r, s);
    return true;
}

void confirmed_writes::enter(request& r, const routing::step& s) {
    if (s.node >= groups_.size() || !groups_[s.node]) {
        entered_.reserve();
        activity_.resize(engine_.router().known_nodes());
        groups_.resize(activity_.size());
        active_.reserve(groups_.size());
        auto made = std::make_shared<commit_group>(engine_, static_cast<commit_group::owner&>(*this), s.node);
        engine_.nodes().add_side_channel(s.node, made);
        groups_[s.node] = std::move(made);
    }
    commit_group& group = *groups_[s.node];
    // The call of a thread has no order with those of other threads.
    const bool after_shared = !engine_.is_synchronous() || r.has_caller() || engine_.fences().precede(r.facts());
    r.route.asking = s.asking;
    group.enter(r, ++turns_, after_shared);
    if (r.is_wrapped() && r.wants(demand::for_group) && r.facts().route == key_route::cross_slot) {
        for (const routing::key_id key : r.wrapped()->keys()) entered_.note(routing::slot_of(key), turns_);
    } else {
        entered_.note(r.is_confirmed() ? routing::keys_behind(r.facts(), true) : routing::keys_reached_by(r.facts()),
                      turns_);
    }
    activate(s.node);
    is_active_ = true;
    has_enough_ = has_enough_ || group.queued() == enough_to_send;
}

void confirmed_writes::activate(routing::node_id node) noexcept {
    const activity before = std::exchange(activity_[node], activity::active);
    if (before == activity::awaits_replicas) --awaiting_;
    if (before != activity::active) active_.push_back(groups_[node].get());
}

void confirmed_writes::wait_has_ended(const connection& on) noexcept {
    if (on.is_in_side_channel()) return activate(on.node());
    const auto own = waits_by_connection_.find(&on)->second;
    if (std::exchange(own->awaits_replicas, false)) own_waits_.splice(own_waits_.end(), asking_waits_, own);
}

void confirmed_writes::send_ahead(bool of_all) noexcept {
    has_enough_ = false;
    // NOLINTNEXTLINE(modernize-loop-convert): as in step()
    for (std::size_t i = 0; i < active_.size(); ++i) {
        if (of_all || active_[i]->queued() >= enough_to_send) active_[i]->send_due();
    }
}

bool confirmed_writes::can_ask(const own_wait& own) noexcept {
    return own.wait->has_writes() && own.wait->can_ask() && own.wait->on()->backlog() == 0;
}

// Its session or pipeline may go on.
bool confirmed_writes::is_over(const own_wait& own) noexcept {
    return own.wait->is_lost() || (!own.wait->has_writes() && !own.wait->has_asked());
}

bool confirmed_writes::can_step() const noexcept {
    return std::ranges::any_of(active_, [](const commit_group* g) { return g->can_step() || g->is_idle(); }) ||
           std::ranges::any_of(own_waits_, [](const own_wait& own) { return can_ask(own) || is_over(own); });
}

void confirmed_writes::step() noexcept {
    // NOLINTNEXTLINE(modernize-loop-convert): a request may go on to another group
    for (std::size_t i = 0; i < active_.size(); ++i) active_[i]->step();
    std::erase_if(active_, [this](const commit_group* group) {
        if (!group->is_idle() && !group->only_awaits_replicas()) return false;
        activity_[group->node()] = group->is_idle() ? activity::idle : activity::awaits_replicas;
        awaiting_ += group->is_idle() ? 0 : 1;
        return true;
    });
    for (auto next = own_waits_.begin(); next != own_waits_.end();) {
        if (can_ask(*next)) next->wait->ask();
        const auto own = next++;
        if (is_over(*own)) {
            connection_lease lease{.on = own->wait->detach()};
            const bool holds = own->holds;
            waits_by_connection_.erase(lease.on.get());
            own_waits_.erase(own);
            if (holds && !engine_.closed()) engine_.exclusive().give_back(lease);
        } else if (own->wait->has_asked()) {
            own->awaits_replicas = true;
            asking_waits_.splice(asking_waits_.end(), own_waits_, own);
        }
    }
    is_active_ = !active_.empty() || awaiting_ != 0 || !waits_by_connection_.empty();
}

void confirmed_writes::topology_changed() noexcept {
    // NOLINTNEXTLINE(modernize-loop-convert): as in step()
    for (std::size_t i = 0; i < active_.size(); ++i) active_[i]->send_back_moved();
}

void confirmed_writes::close(const error& why) noexcept {
    for (const auto& group : groups_) {
        if (group && !group->is_idle()) group->close(why);
    }
    while (!asking_waits_.empty()) wait_has_ended(*asking_waits_.front().wait->on());
    for (const own_wait& own : own_waits_) own.wait->lost(why);
    step();
}

// --- replies ---

replica_wait& confirmed_writes::wait_on(connection& c) {
    if (c.is_in_side_channel()) return *replica_wait::of(c);
    auto found = waits_by_connection_.find(&c);
    if (found == waits_by_connection_.end()) {
        std::list<own_wait> one;
        one.push_back({.wait = make_wait()});
        found = waits_by_connection_.emplace(&c, one.begin()).first;
        one.front().wait->attach(c.shared_from_this());
        own_waits_.splice(own_waits_.end(), one);
        is_active_ = true;
    }
    own_wait& own = *found->second;
    own.holds = own.holds || !c.held();
    c.hold(true);
    return *own.wait;
}

void confirmed_writes::replied(request& write, reply_view reply) noexcept try {
    connection& on = *write.wire.on;
    if (on.is_in_side_channel()) activate(on.node());
    const wrapped_command::effect effect = effect_of(write, reply);
    if (effect == wrapped_command::effect::not_replicated) return repeat_after_pause(write);
    if (effect == wrapped_command::effect::none) return confirmed(write, reply);
    assert(on.exclusive());
    // The rest of the engine goes on as if the write had ended.
    write.waited.has_run = true;
    if (write.at_end.take(on_end::tell_node)) engine_.gate().probe_ended(write, nullptr);
    engine_.order().awaits_replicas(write);
    wait_on(on).keep(write, reply, effect == wrapped_command::effect::replicated);
} catch (const std::bad_alloc&) {
    write.waited.has_run = true;
    write.move_to(request::place::nowhere);
    engine_.no_memory(write, executed::yes);
}

void confirmed_writes::repeat_after_pause(request& write) {
    write.waited.has_run = true;
    write.wrapped()->repeats_after_reply();
    write.route.last_error = error{errc::timed_out, "the primary refuses writes, so no replica can confirm it"};
    write.move_to(request::place::nowhere);
    engine_.recovery().repeat_after_pause(write);
}

void confirmed_writes::confirmed(request& write, reply_view reply) noexcept {
    write.waited.has_run = false;
    engine_.finished(write, nullptr);
    write.on_reply(reply);
}

// Another connection of the same group that waits for as many replicas has only later writes.
bool confirmed_writes::has_other_write(const replica_wait& asking, routing::order_key keys) const noexcept {
    const connection& on = *asking.on();
    const auto has_write = [&](const replica_wait& other) {
        return &other != &asking && other.on()->node() == on.node() && other.has_write_for(keys);
    };
    const auto has_own_write = [&](const own_wait& own) { return has_write(*own.wait); };
    if (std::ranges::any_of(own_waits_, has_own_write) || std::ranges::any_of(asking_waits_, has_own_write))
        return true;
    const commit_group* const group = group_of(on.node());
    return group != nullptr && std::ranges::any_of(group->links(), [&](const auto& link) {
               return (!on.is_in_side_channel() || link->replicas() > asking.replicas()) && has_write(*link);
           });
}

// A second run must not undo or see a later write.
bool confirmed_writes::may_repeat(const request& write) const noexcept {
    if (engine_.closed() || write.session() != nullptr) return false;
    if (!engine_.recovery().may_be_retried(write)) return false;
    if (write.facts().how == handling::once_record || write.is_wrapped()) return true;
    if (!routing::is_repeated_if_unconfirmed(write.facts(), write.own(), engine_.settings().repeat)) return false;
    if (!write.has_caller() && (engine_.is_synchronous() || write.own().apart())) return true;  // it has no order
    return written_.has_begun() && !written_.follow(write.facts(), write.bytes(), write.number());
}

void confirmed_writes::not_confirmed(request& write, const error& why, bool may_pass) noexcept {
    if (!may_pass || !may_repeat(write)) {
        if (may_pass && !engine_.closed()) engine_.updater().want(io::clock::now());
        return engine_.fail(write, why, executed::yes);
    }
    engine_.proceed(write, [&] {
        if (write.is_wrapped()) write.wrapped()->repeats_after_reply();
        engine_.recovery().repeat(write, why);
    });
}

// --- requests that are given up ---

// The WAIT for it may not have been sent, since another connection waits for the same replicas.
error confirmed_writes::timeout_of(const request& write) const {
    const connection& on = *write.wire.on;
    int count = replica_wait::of(on)->last_count();
    if (on.is_in_side_channel()) {
        for (const auto& link : groups_[on.node()]->links()) count = std::max(count, link->last_count());
    }
    return routing::too_few_replicas(std::min(count, write.own().replicas() - 1), write.own().replicas());
}

void confirmed_writes::give_up(request& write, giving_up why) noexcept {
    const auto on = write.wire.on->shared_from_this();
    error reason = base::brief_error(why == giving_up::cancelled ? errc::cancelled : errc::timed_out, "cancelled");
    try {
        if (why == giving_up::expired) reason = timeout_of(write);
    } catch (const std::bad_alloc&) {
        reason = error{{.code = errc::timed_out}};
    }
    write.holder().remove(write);
    in_doubt(write, on.get());
    if (why == giving_up::expired && on->suspected()) on->timed_out(io::clock::now());
    // The next command of a session would have to wait for the WAIT.
    const replica_wait& wait = *replica_wait::of(*on);
    if (why == giving_up::cancelled && !on->is_in_side_channel() && !wait.has_writes() && wait.has_asked())
        on->fail(base::brief_error(errc::client_closed, "its command was cancelled"));
    engine_.fail(write, reason, executed::yes);
}

void confirmed_writes::in_doubt(request& write, connection* on) noexcept {
    // WAIT on this connection does not count for an earlier attempt.
    if (on != nullptr && on->is_in_side_channel() && !write.may_have_run_before()) {
        replica_wait::of(*on)->owe(write, engine_.next_number());
    } else {
        doubts_.add(routing::doubtful_writes::no_carrier,
                    {routing::keys_behind(write.facts(), engine_.one_shard()), write.own().replicas()},
                    engine_.next_number(), io::clock::now());
    }
    write.need_replicas(0);  // it is noted once
}

}  // namespace valkeyxx::clients
