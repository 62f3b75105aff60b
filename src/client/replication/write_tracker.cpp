#include "client/replication/write_tracker.hpp"

#include <algorithm>
#include <new>
#include <tuple>
#include <utility>

#include "client/engine/engine.hpp"
#include "client/engine/exclusive/call_leases.hpp"
#include "routing/replication/replication.hpp"

namespace valkeyxx::clients {

bool write_tracker::awaits_write() const noexcept {
    return engine_.counters().commands < awaits_until_ && ledger_.has_writes_apart();
}

void write_tracker::watch(request& r) noexcept {
    const bool is_followed = engine_.tracks_all_for().has_other_than(tracking::named_replica) ||
                             (engine_.plain().has_confirmed_writes() && !r.is_confirmed());
    if ((!is_followed && r.has_free_choice()) || r.route.substitute || !routing::is_replicated(r.facts())) return;
    r.at_end.add(on_end::tell_write);
    const routing::lease_reason of_connection = r.leases() != nullptr ? r.leases()->reason() : r.lease_reason();
    if (!routing::terms_of(of_connection).like_shared)
        exclusive_writer_ = engine_.driven() == drive::by_waiters ? io::this_thread_id() : io::thread_id{};
}

void write_tracker::written(const request& r) noexcept {
    connection& on = *r.wire.on;
    if (on.reading()) return;
    const bool ran_apart = on.exclusive() && r.terms().like_shared;
    if (ran_apart) {
        written_apart(r, on);
    } else {
        if (!routing::is_replicated(r.facts())) return;
        if (on.exclusive()) {
            written_exclusively(r, on);
        } else {
            written_shared(r, on.node());
        }
    }
    if (r.may_have_run_before() && !routing::is_replicated_each_time(r.facts())) ledger_.wrote_before(on.node());
    const auto& router = engine_.router();
    const bool by_slot = r.facts().route == key_route::slot;
    if (by_slot ? router.primary(r.facts().slot) != on.node() : !router.is_primary(on.node())) {
        ledger_.is_not_owner(on.node());
    }
    if (ran_apart) engine_.apart().review();  // The result of awaits_write() may have changed.
}

// The write may have changed nothing. So earlier exclusive connections stay until one WAIT was sent there.
void write_tracker::written_shared(const request& r, routing::node_id node) noexcept {
    ledger_.wrote(node, true);
    ledger_.wrote_as(node, r.number());
    forget_carriers_before(r, node);
    exclusive_writes& before = exclusive_[node];
    before.shared_until = engine_.counters().commands;
    std::erase_if(before.carriers, [](const exclusive_carrier& c) { return c.was_asked; });
    for (exclusive_carrier& c : before.carriers) c.is_last = false;
}

void write_tracker::written_exclusively(const request& r, connection& on) noexcept {
    const routing::node_id node = on.node();
    if (connection* const shared = engine_.nodes().shared_connection(node); shared != nullptr) {
        assume_writes(*shared);
        if (shared->has_carried_commands()) std::ignore = shared->take_writes();  // The ledger knows them now.
    }
    auto& carriers = exclusive_[node].carriers;
    forget_ended_exclusive(node);
    ledger_.wrote(node, false);
    if (follows_shared_writes(r, node)) ledger_.follows_shared_writes(node);
    std::erase_if(carriers, [&on](const exclusive_carrier& c) { return c.on.is(on); });
    if (!on.ready()) return ledger_.exclusive_connection_ended(node);
    try {
        carriers.push_back({.on = connection_mark{on}});
    } catch (const std::bad_alloc&) {
        ledger_.exclusive_connection_ended(node);
    }
}

// Before the first WAIT, the ends of plain writes are not known. So any command that overlaps may be such a write.
bool write_tracker::follows_shared_writes(const request& r, routing::node_id node) const noexcept {
    if (r.number() <= exclusive_[node].shared_until) return false;
    if (engine_.tracks_all_for().has(tracking::wait)) return true;
    const connection* const shared = engine_.nodes().shared_connection(node);
    if (shared != nullptr && shared->backlog() != 0) return false;
    return r.session() != nullptr || r.number() >= engine_.counters().commands;
}

void write_tracker::forget_ended_exclusive(routing::node_id node) noexcept {
    std::erase_if(exclusive_[node].carriers, [&](const exclusive_carrier& c) {
        if (c.on.open()) return false;
        if (c.is_last) ledger_.exclusive_connection_ended(node);
        return true;
    });
}

bool write_tracker::exclusive_connections(routing::node_id node, std::vector<std::shared_ptr<connection>>& into) {
    reserve(engine_.router().known_nodes());
    for (const exclusive_carrier& c : exclusive_[node].carriers) {
        if (const auto on = c.on.open(); on && engine_.exclusive().is_free(*on) && on->has_rested()) on->look_for_end();
    }
    forget_ended_exclusive(node);
    bool has_all = ledger_.can_ask_exclusive(node);
    for (exclusive_carrier& c : exclusive_[node].carriers) {
        if (auto on = c.on.open(); engine_.exclusive().is_free(*on)) {
            if (std::ranges::find(into, on) == into.end()) into.push_back(std::move(on));
            c.was_asked = true;
        } else if (c.is_last) {
            has_all = false;
        }
    }
    return has_all;
}

void write_tracker::written_apart(const request& r, connection& on) noexcept {
    constexpr std::uint64_t most_awaited = 10'000;  // commands; a client that only reads gets plain requests again
    forget_carriers_before(r, on.node());
    if (routing::is_replicated_each_time(r.facts())) ledger_.wrote_as(on.node(), r.number());
    carried_by(on);
    if (!on.is_in_side_channel()) awaits_until_ = engine_.counters().commands + most_awaited;
}

void write_tracker::carried_by(connection& on) noexcept {
    const std::uint64_t last_started = engine_.counters().commands;
    forget_ended_carriers(on.node());
    std::erase_if(carriers_[on.node()], [&on](const carrier& c) { return c.on.is(on); });
    ledger_.wrote_apart(on.node(), last_started);
    if (!on.ready()) return ledger_.apart_connection_ended(on.node());
    try {
        carriers_[on.node()].push_back({.on = connection_mark{on}, .until = last_started});
    } catch (const std::bad_alloc&) {
        ledger_.apart_connection_ended(on.node());
    }
}

void write_tracker::forget_carriers_before(const request& r, routing::node_id node) noexcept {
    if (carriers_[node].empty() || !routing::is_replicated_each_time(r.facts())) return;
    std::erase_if(carriers_[node], [&](const carrier& c) { return c.until < r.number(); });
}

void write_tracker::forget_ended_carriers(routing::node_id node) noexcept {
    if (std::erase_if(carriers_[node], [](const carrier& c) { return !c.on.open(); }) != 0)
        ledger_.apart_connection_ended(node);
}

// A later write on the shared connection may have changed nothing. So each connection that is free is asked.
bool write_tracker::connections_apart(routing::node_id node, std::vector<std::shared_ptr<connection>>& into) {
    reserve(engine_.router().known_nodes());
    forget_ended_carriers(node);
    const bool is_needed = ledger_.has_writes_apart(node);
    bool has_all = ledger_.can_ask_apart(node);
    for (const carrier& c : carriers_[node]) {
        if (auto on = c.on.open(); on->is_in_side_channel() || engine_.exclusive().is_free(*on)) {
            into.push_back(std::move(on));
        } else if (is_needed) {
            has_all = false;
        }
    }
    return has_all;
}

void write_tracker::sent_again(const request& r, routing::node_id from, const routing::step& next) {
    if (next.act == routing::action::finish || !r.has_free_choice()) return;
    if (!routing::is_replicated(r.facts())) return;
    ledger_.reserve(engine_.router().known_nodes());
    if (from != routing::no_node) ledger_.retries(from);
    if (!next.asking) return;
    ledger_.may_write(next.node);
    ledger_.is_not_owner(next.node);
}

void write_tracker::assume_writes(const connection& shared) noexcept {
    if (!engine_.tracks_all_for().has(tracking::wait) && shared.has_carried_commands() && shared.has_carried_writes())
        assume_write(shared.node());
}

void write_tracker::assume_write(routing::node_id node) noexcept {
    ledger_.may_write(node);
    ledger_.may_have_written_since(node);
}

void write_tracker::slots_left(routing::node_id node, const connection* shared) {
    ledger_.reserve(engine_.router().known_nodes());
    if (shared != nullptr) assume_writes(*shared);
    if (shared != nullptr && shared->backlog() != 0) {
        if (engine_.tracks_all_for().has(tracking::wait)) {
            ledger_.owes_replies(node);
        } else {
            ledger_.may_write(node);
        }
    }
    ledger_.is_not_owner(node);
}

// The commands that the node has answered since its slots left were redirected, or written() knows them.
void write_tracker::assume_unanswered_writes(connection& shared) {
    if (!ledger_.take_owed_replies(shared.node())) return;
    shared.for_each_request([&](const request& r) {
        if (routing::is_replicated(r.facts())) ledger_.may_write(shared.node());
    });
    ledger_.is_not_owner(shared.node());
}

void write_tracker::ended(const connection& shared) noexcept {
    assume_writes(shared);
    ledger_.connection_ended(shared.node());
}

std::vector<routing::node_id> write_tracker::begin_wait(std::span<const std::shared_ptr<connection>> shared) {
    ledger_.reserve(engine_.router().known_nodes());
    const bool is_first = !engine_.tracks_all_for().has(tracking::wait);
    for (const auto& c : shared) {
        if (!c || c->reading()) continue;
        if (!is_first) {
            assume_unanswered_writes(*c);
        } else {
            assume_writes(*c);
            if (c->backlog() != 0) ledger_.may_write(c->node());
        }
    }
    engine_.tracks_all_for().add(tracking::wait);
    return ledger_.former_owners();
}

auto write_tracker::now() const noexcept -> ticket {
    return {.begun = ledger_.begin_wait(), .own_exclusive = exclusive_writer_ == io::this_thread_id()};
}

std::optional<error> write_tracker::objection(routing::node_id node, const ticket& begun) const noexcept {
    const bool asks_exclusive = std::ranges::find(begun.asks_exclusive, node) != begun.asks_exclusive.end();
    const auto why = ledger_.doubt_at(node, begun.begun, begun.own_exclusive, asks_exclusive);
    return why == routing::wait_ledger::doubt::apart && begun.asks_apart ? std::nullopt : routing::error_for(why);
}

}  // namespace valkeyxx::clients
