#include "client/engine/nodes/all_connections.hpp"

#include <algorithm>
#include <chrono>
#include <memory>
#include <utility>

#include "base/node_condition.hpp"
#include "client/engine/engine.hpp"
#include "routing/reads/reader_ranking.hpp"

namespace valkeyxx::clients {
namespace {

constexpr int reads_to_empty_socket = 1024;

}  // namespace

std::vector<std::shared_ptr<connection>> all_connections(engine& e) {
    std::vector<std::shared_ptr<connection>> all;
    for (const auto& c : e.nodes().all()) {
        if (c) all.push_back(c);
    }
    e.exclusive().look_at([&all](connection& c) { all.push_back(c.shared_from_this()); },
                          [](routing::node_id /*node*/, std::size_t /*queued*/) {});
    std::vector<connection*> links;
    if (e.subscriptions() != nullptr) e.subscriptions()->collect_own_connections(links);
    for (connection* const c : links) all.push_back(c->shared_from_this());
    return all;
}

std::vector<std::shared_ptr<connection>> connections_to(engine& e, routing::node_id node) {
    auto all = all_connections(e);
    std::erase_if(all, [node](const auto& c) { return c->node() != node; });
    return all;
}

const connection* first_connection_to(engine& e, routing::node_id node,
                                      const std::function<bool(const connection&)>& fits) {
    for (const bool reading : {false, true}) {
        const connection* const shared = e.nodes().shared_connection(node, reading);
        if (shared != nullptr && fits(*shared)) return shared;
    }
    if (const connection* const exclusive = e.exclusive().find(node, fits)) return exclusive;
    std::vector<connection*> links;
    if (e.subscriptions() != nullptr) e.subscriptions()->collect_own_connections(links);
    const auto found = std::ranges::find_if(links, [&](const connection* c) { return c->node() == node && fits(*c); });
    return found != links.end() ? *found : nullptr;
}

std::vector<node_stats> statistics_by_node(engine& e) {
    if (e.inherited()) return {};
    const auto now = io::clock::now();
    std::vector<node_stats> all(e.router().known_nodes());
    for (routing::node_id node = 0; node < all.size(); ++node) {
        node_stats& n = all[node];
        n.node = e.router().at(node);
        n.role = e.is_sentinel(node)           ? node_role::sentinel
                 : !e.router().serves(node)    ? node_role::none
                 : e.router().is_primary(node) ? node_role::primary
                                               : node_role::replica;
        n.queued = e.order().retries().count_for(node);
        if (const side_channel* const side = e.nodes().side_channel_to(node)) n.queued += side->load().queued;
        const node_tally& counted = e.tally(node);
        n.commands = counted.commands;
        n.errors = counted.errors;
        n.reconnects = counted.reconnects;
        const routing::node_status& status = e.router().status(node);
        n.state = status.state();
        n.latency = std::chrono::ceil<std::chrono::microseconds>(status.latency());
        n.in_flight_limit = status.limit().value();
        n.reads = counted.reads;
        n.read_share = routing::read_share_of(e.router(), node);
        const auto lag = e.router().reads_of(node).progress.recent_lag(now);
        if (lag && n.role == node_role::replica) n.lag = std::chrono::floor<std::chrono::milliseconds>(*lag);
    }
    const auto add = [&all](const connection& c) {
        node_stats& n = all[c.node()];
        n.connections += c.ready() ? 1 : 0;
        n.connecting += c.connecting() ? 1 : 0;
        n.in_flight += c.in_flight();
        n.queued += c.queued() + c.limit().waiting().size();
        n.queued_bytes += c.queued_bytes();
        n.commands += c.untold_requests();
        n.suspected = n.suspected || c.casts_doubt();
    };
    for (const auto& c : e.nodes().all()) {
        if (c) add(*c);
    }
    e.exclusive().look_at(add, [&all](routing::node_id node, std::size_t line) { all[node].queued += line; });
    std::vector<connection*> links;
    if (e.subscriptions() != nullptr) e.subscriptions()->collect_own_connections(links);
    for (const connection* const c : links) add(*c);
    for (routing::node_id node = 0; node < all.size(); ++node) {
        const routing::node_id shown = e.router().find(all[node].node);
        // It has the same address, and is a former primary or has only been asked for its role.
        if (shown != node) base::add_counts(all[shown], std::exchange(all[node], {}));
    }
    // Omits addresses that other nodes have named, but that the client has never used.
    std::erase_if(all, [](const node_stats& n) {
        return n.role == node_role::none && n.connections + n.connecting + n.queued == 0 && n.commands + n.errors == 0;
    });
    return all;
}

void read_arrived_replies(engine& e) noexcept try {
    if (e.closed()) return;
    std::vector<std::shared_ptr<connection>> waiting;
    const auto add = [&waiting](connection& c) {
        if (c.ready() && c.awaits_reply()) waiting.push_back(c.shared_from_this());
    };
    for (const auto& c : e.nodes().all()) {
        if (c) add(*c);
    }
    e.exclusive().look_at(add, [](routing::node_id /*node*/, std::size_t /*queued*/) {});
    for (const auto& c : waiting) c->look(reads_to_empty_socket);
} catch (const std::bad_alloc&) {
    // The calls time out.
}

// A confirmed write may depend on the WAIT of another connection, and a request that is held on any reply.
bool read_arrived_reply(engine& e, const request& r) noexcept try {
    if (e.closed() || e.exclusive().has_queued(r)) return true;
    using enum request::place;
    const bool has_connection = r.where() == plain || r.where() == queued || r.where() == in_flight;
    if (!has_connection || r.is_confirmed()) return false;
    const auto on = r.wire.on->shared_from_this();
    if (on->ready() && on->awaits_reply()) on->look(reads_to_empty_socket);
    return true;
} catch (const std::bad_alloc&) {
    return true;  // The call times out.
}

void leave_server(engine& e, routing::node_id node, const error& why,
                  const std::function<bool(const connection&)>& which) {
    for (const auto& c : connections_to(e, node)) {
        if (!e.closed() && c->ready() && which(*c)) c->leave_server(why);
    }
}

void disconnect_all(engine& e) {
    if (e.closed()) return;
    const auto all = all_connections(e);
    const error why{errc::connection_lost, "dropped by disconnect()"};
    for (const auto& c : all) {
        if (!c->ready() && !c->connecting()) continue;
        if (c->ending().begin(why, connection::ended_by::user)) continue;
        c->fail(why, connection::ended_by::user);
        // Asks the sentinel again, since its announcements were missed meanwhile.
        if (!e.closed() && e.updater().asks(c->node())) e.updater().gone(c->node());
    }
}

}  // namespace valkeyxx::clients
