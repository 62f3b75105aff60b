#include "client/engine/replication/write_tracker.hpp"

#include <new>
#include <utility>

#include "base/brief_error.hpp"
#include "client/engine/engine.hpp"
#include "routing/replication/replication.hpp"

namespace valkeyxx::clients {
namespace {

std::optional<error> error_for(routing::wait_ledger::doubt why) noexcept {
    using doubt = routing::wait_ledger::doubt;
    switch (why) {
        case doubt::none:
            break;
        case doubt::reconnected:
            return base::brief_error(errc::connection_lost,
                                     "it only counts for writes on its own connection, but the connection of earlier "
                                     "writes has ended: write again, or use confirmed_by() on the write");
        case doubt::other_connection:
            return base::brief_error(errc::connection_lost,
                                     "it only counts for writes on its own connection, but the last write ran on an "
                                     "exclusive one (a session, a blocking command): use confirmed_by() on the write");
        case doubt::apart:
            return base::brief_error(
                errc::connection_lost,
                "a write ran apart, or during a large transfer, and its connection has ended or is in "
                "use: write again, or use confirmed_by() on the write");
        case doubt::retried:
            return base::brief_error(errc::connection_lost,
                                     "it only counts for writes before it on its own connection, but a write was "
                                     "redirected or is retried: send it again, or use confirmed_by() on the write");
    }
    return std::nullopt;
}

}  // namespace

bool write_tracker::awaits_write() const noexcept {
    return engine_.counters().commands < awaits_until_ && ledger_.has_writes_apart();
}

void write_tracker::exclusive_write_begins() noexcept {
    exclusive_writer_ = engine_.driven() == drive::by_waiters ? std::this_thread::get_id() : std::thread::id{};
}

void write_tracker::written(const request& r, connection& on) noexcept {
    if (on.exclusive() && r.terms().like_shared) {
        written_apart(r, on);
    } else {
        // A replica_confirmation only repeats what has run before.
        if (r.facts().how == handling::once_script && on.exclusive() && !r.has_caller()) return;
        if (!routing::is_replicated(r.facts())) return;
        ledger_.wrote(on.node(), !on.exclusive());
        if (!on.exclusive()) {
            ledger_.wrote_as(on.node(), r.number());
            forget_carriers_before(r, on.node());
        }
    }
    if (r.may_have_run_before() && !routing::is_replicated_each_time(r.facts())) ledger_.wrote_before(on.node());
    const auto& router = engine_.router();
    const bool by_slot = r.facts().route == key_route::slot;
    if (by_slot ? router.primary(r.facts().slot) != on.node() : !router.is_primary(on.node())) {
        ledger_.is_not_owner(on.node());
    }
}

std::shared_ptr<connection> write_tracker::carrier::open() const noexcept {
    auto c = on.lock();
    return c && c->generation() == generation ? c : nullptr;
}

void write_tracker::written_apart(const request& r, connection& on) noexcept {
    constexpr std::uint64_t most_awaited = 10'000;  // commands; a client that only reads gets plain requests again
    const std::uint64_t last_started = engine_.counters().commands;
    forget_carriers_before(r, on.node());
    forget_ended_carriers();
    std::erase_if(carriers_, [&on](const carrier& c) { return c.open().get() == &on; });
    if (routing::is_replicated_each_time(r.facts())) ledger_.wrote_as(on.node(), r.number());
    ledger_.wrote_apart(on.node(), last_started);
    try {
        carriers_.push_back(
            {.on = on.weak_from_this(), .generation = on.generation(), .node = on.node(), .until = last_started});
    } catch (const std::bad_alloc&) {
        ledger_.apart_connection_ended(on.node());
    }
    awaits_until_ = last_started + most_awaited;
    engine_.apart().review();
}

void write_tracker::forget_carriers_before(const request& r, routing::node_id node) noexcept {
    if (carriers_.empty() || !routing::is_replicated_each_time(r.facts())) return;
    std::erase_if(carriers_, [&](const carrier& c) { return c.node == node && c.until < r.number(); });
}

void write_tracker::forget_ended_carriers() noexcept {
    for (const carrier& c : carriers_) {
        if (!c.open()) ledger_.apart_connection_ended(c.node);
    }
    std::erase_if(carriers_, [](const carrier& c) { return !c.open(); });
}

// A later write on the shared connection may have changed nothing. So each connection that is free is asked.
bool write_tracker::connections_apart(routing::node_id node, std::vector<std::shared_ptr<connection>>& into) {
    forget_ended_carriers();
    const bool is_needed = ledger_.has_writes_apart(node);
    bool has_all = ledger_.can_ask_apart(node);
    for (const carrier& c : carriers_) {
        if (c.node != node) continue;
        if (auto on = c.open(); engine_.exclusive().is_free(*on)) {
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
    if (!follows_all_ && shared.has_carried_commands()) ledger_.may_write(shared.node());
}

void write_tracker::slots_left(routing::node_id node) {
    ledger_.reserve(engine_.router().known_nodes());
    if (const connection* const shared = engine_.nodes().shared_connection(node)) {
        assume_writes(*shared);
        if (shared->backlog() != 0) ledger_.may_write(node);
    }
    ledger_.is_not_owner(node);
}

void write_tracker::ended(const connection& shared) noexcept {
    assume_writes(shared);
    ledger_.connection_ended(shared.node());
}

std::vector<routing::node_id> write_tracker::begin_wait() {
    const std::size_t nodes = engine_.router().known_nodes();
    ledger_.reserve(nodes);
    for (routing::node_id node = 0; !follows_all_ && node < nodes; ++node) {
        const connection* const shared = engine_.nodes().shared_connection(node);
        if (shared != nullptr && (shared->has_carried_commands() || shared->backlog() != 0)) ledger_.may_write(node);
    }
    follows_all_ = true;
    return ledger_.former_owners();
}

auto write_tracker::now() const noexcept -> ticket {
    return {.begun = ledger_.begin_wait(), .own_exclusive = exclusive_writer_ == std::this_thread::get_id()};
}

std::optional<error> write_tracker::objection(routing::node_id node) const noexcept {
    return engine_.nodes().has_waiting_for(node) ? error_for(routing::wait_ledger::doubt::retried) : std::nullopt;
}

std::optional<error> write_tracker::objection(routing::node_id node, ticket begun) const noexcept {
    const auto why = ledger_.doubt_at(node, begun.begun, begun.own_exclusive);
    return why == routing::wait_ledger::doubt::apart && begun.asks_apart ? std::nullopt : error_for(why);
}

}  // namespace valkeyxx::clients
