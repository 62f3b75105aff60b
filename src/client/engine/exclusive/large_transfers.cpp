#include "client/engine/exclusive/large_transfers.hpp"

#include <algorithm>
#include <chrono>
#include <memory>
#include <new>
#include <utility>

#include "base/brief_error.hpp"
#include "client/engine/engine.hpp"
#include "routing/apart/apart_rule.hpp"

namespace valkeyxx::clients {
namespace {

// While calls wait for a new connection. An event for the end of a transfer would cost something for every reply.
constexpr std::chrono::milliseconds between_looks_at_transfers{2};

bool has_large_requests(const connection& c) noexcept {
    return c.limit().bytes() >= routing::least_large_transfer;
}

}  // namespace

void large_transfers::review() noexcept {
    std::erase_if(transfers_, [this](const transfer& t) { return !lasts(t.node, t.reading); });
    if (transfers_.empty() && std::exchange(runs_loop_, false)) engine_.dispatcher().answer_is_over();
}

void large_transfers::watch(const connection& on, std::uint64_t call) noexcept try {
    if (!engine_.is_synchronous() || engine_.nodes().shared_connection(on.node(), on.reading()) != &on) return;
    const auto is_it = [&on](const transfer& t) { return t.node == on.node() && t.reading == on.reading(); };
    if (std::any_of(transfers_.begin(), transfers_.end(), is_it)) return;
    transfers_.push_back({.node = on.node(), .reading = on.reading(), .call = call});
    engine_.set_tracks_all(true);
} catch (const std::bad_alloc&) {
    // Other calls stay on the shared connection.
}

// The parts of a split command count together.
void large_transfers::note_request(const request& r, const routing::step& s) {
    const connection& on = engine_.nodes().connection_to(s.node, s.reading);
    const std::size_t before = r.is_part() ? on.limit().bytes() : 0;
    if (before + r.wire_size() >= routing::least_large_transfer) watch(on, r.number());
}

void large_transfers::note_pipeline() noexcept {
    for (routing::node_id node = 0; engine_.is_synchronous() && node < engine_.router().known_nodes(); ++node) {
        for (const bool reading : {false, true}) {
            const connection* const on = engine_.nodes().shared_connection(node, reading);
            if (on != nullptr && has_large_requests(*on)) watch(*on, 0);
        }
    }
}

// A request counts until its reply arrives: the socket accepts megabytes long before the server has them.
bool large_transfers::lasts(routing::node_id node, bool reading) const noexcept {
    const connection* const on = engine_.nodes().shared_connection(node, reading);
    return on != nullptr && (has_large_requests(*on) || on->receives_large_reply());
}

bool large_transfers::are_before(const command_facts& command) const noexcept {
    const bool has_slot = command.route == key_route::slot;
    return std::any_of(transfers_.begin(), transfers_.end(), [&](const transfer& t) {
        if (t.reading) return command.info->has(command_flags::readonly);
        const connection& on = *engine_.nodes().shared_connection(t.node);
        // If the shard is full, its limits decide what happens to the call.
        return (!has_slot || engine_.router().primary(command.slot) == t.node) && on.limit().waiting().empty() &&
               on.limit().takes(on.backlog(), 0, 0);
    });
}

bool large_transfers::is_passed_by(const request& r, const routing::step& s) {
    const auto is_in_way = [&](const transfer& t) {
        return t.node == s.node && t.reading == s.reading && t.call != r.number() && lasts(t.node, t.reading);
    };
    const bool has_transfer = std::any_of(transfers_.begin(), transfers_.end(), is_in_way);
    const bool passes = routing::passes_transfer(
        {.has_transfer = has_transfer,
         .has_connection = has_transfer && engine_.exclusive().has_connection_for(r, s.node, s.reading),
         .has_failed = r.route.last_error || r.order.detour == routing::detour::declined});
    if (!passes) return false;
    // If the transfer was given up, no thread waits for it. It must go on while they read other connections.
    if (!std::exchange(runs_loop_, true)) engine_.dispatcher().expect_answer();
    if (!scheduled() && !engine_.exclusive().has_free(s.node, s.reading))
        engine_.timers().add(*this, io::clock::now() + between_looks_at_transfers);
    return true;
}

// The connections go on connecting, and serve the next transfer.
void large_transfers::on_due(io::time_point now) {
    for (const auto& c : engine_.exclusive().connecting()) {
        if (!c->connecting() || !c->has_queued_detour()) continue;
        if (lasts(c->node(), c->reading())) {
            engine_.timers().add(*this, now + between_looks_at_transfers);
        } else {
            c->give_back(base::brief_error(errc::client_closed, "the shared connection is free again"));
        }
    }
}

}  // namespace valkeyxx::clients
