// How the engine manages connections to nodes, reacts to those that fail, and adopts a changed topology.
#include "client/engine/engine.hpp"
#include "io/stream.hpp"

#include <algorithm>
#include <new>

#include <valkeyxx/observer.hpp>

namespace valkeyxx::clients {

void engine::map_changed() {
    map_outdated();
    if (cache_ && cache_->is_shared()) check_shared_cache();
    note_departures();
    why_no_map_.reset();
    if (reporter_.active() && updater_->reports_topology()) reporter_.topology_changed(current_map());
    close_unneeded();
    go_on_all();
    exclusive_.close_unneeded();
    updater_->map_changed(io::clock::now());
    if (subscriptions_) subscriptions_->map_changed();
}

void engine::close_unneeded() {
    for (std::size_t i = 0; i < connections_.size(); ++i) {
        const auto c = connections_[i];
        if (!c) continue;
        if (!c->ready()) {
            // On this connection, a replica only gets commands that are meant for it, which stay, and those without
            // keys if the user has made it the default node. The others were for the primary that it was.
            const bool replaced = !c->reading() && router_.is_replica(c->node()) && c->node() != router_.default_node();
            if (replaced || !needed(*c)) {
                c->give_back(error{errc::client_closed, "the node has left the cluster or was replaced"});
            }
            continue;
        }
        // Seeds whose address differs from the one in the topology, nodes that have left, replicas that were promoted.
        if (!needed(*c) && c->unused()) {
            c->close();
        } else if (of_service() && !needed(*c) && !c->reading()) {
            // The old primary still accepts writes. They are lost when a sentinel turns it into a replica.
            c->fail(error{errc::connection_lost, "another node has taken over as the primary"});
        } else if (c->suspected() && !c->reading() && !router_.is_primary(c->node())) {
            // It was replaced because it did not answer. The commands on it need not wait any longer.
            c->fail(error{errc::connection_lost, "the node did not answer and was replaced"});
        }
    }
}

void engine::close_if_unneeded(routing::node_id node) {
    const std::size_t place = place_of(node, false);
    const auto c = place < connections_.size() ? connections_[place] : nullptr;
    if (!c || needed(*c) || (!c->ready() && !c->connecting())) return;
    if (c->queued() == 0 && c->in_flight() == 0) {
        c->close();
    } else {
        c->fail(error{errc::connection_lost, "the client does not need the node any more"});
    }
}

void engine::try_other_addresses(const request& answered) {
    connection& c = *answered.wire.on;
    if (!io::stream::address_of(c.at())) c.renew();
}

void engine::promoted(routing::node_id replica) {
    if (one_shard()) {  // the sentinels decide, or the REDIRECT of a single server
        updater_->hint(io::clock::now());
        return;
    }
    if (!router_.promoted(replica)) return;
    updater_->patched(io::clock::now(), replica);
    map_changed();
    for (std::uint16_t slot = 0; slot < slot_count; ++slot) {
        if (router_.primary(slot) != replica) continue;
        updater_->slot_moved(slot);
        break;
    }
}

void engine::heard_of_move(std::uint16_t slot, const endpoint& to) {
    if (!router_.ready()) return;  // the first topology will include it
    const routing::node_id node = router_.intern(to);
    if (router_.primary(slot) == node) return;
    const bool failover = router_.is_replica(node);
    router_.moved(slot, node);
    if (failover) {
        map_changed();
    } else {
        map_outdated();
        note_departures();
    }
}

void engine::followed_move(std::uint16_t slot) {
    map_outdated();
    note_departures();
    updater_->slot_moved(slot);
}

void engine::disconnected(const connection& c, const error& why) noexcept try {
    if (c.exclusive() && answers(c.node())) return;  // only this connection was closed
    router_.set_health(c.node(), routing::health::silent);
    if (c.reading()) return;
    if (updater_->asks(c.node())) updater_->gone(c.node());
    router_.replace_default_node(c.node());
    if (why.which() == errc::authentication_failed) return;  // the node runs and need not be replaced
    // Commands that time out earlier than the attempt to connect do not report it.
    if (why.which() == errc::cannot_connect) {
        primary_unreachable(c);
        updater_->unreachable(c.node());
    }
    if (may_be_succeeded(c.node())) updater_->primary_down(c.node(), io::clock::now());
} catch (const std::bad_alloc&) {
    // The updater misses this event. The next failed connection attempt reports the same.
}

void engine::primary_unreachable(const connection& c) {
    if (!c.reading() && router_.is_primary(c.node()) && !updater_->busy()) updater_->want(io::clock::now());
}

bool engine::may_be_succeeded(routing::node_id node) const noexcept {
    return servers_ != detail::layout::sentinels && router_.is_primary(node);
}

void engine::suspected(const connection& c) {
    reporter_.tell(&observer::suspected, c.at());
    router_.set_health(c.node(), routing::health::silent);
    if (c.reading()) return;
    router_.replace_default_node(c.node());
    node_down(c.node());
}

void engine::recovered(const connection& c) {
    // The health of a replica also depends on the link to its primary: see replica_watch.
    if (router_.is_primary(c.node())) router_.set_health(c.node(), routing::health::well);
}

void engine::at_replica(const connection& c) noexcept {
    // With several lanes, a write in one of them would not tell the others to read from the primary, too.
    const bool sees_all_writes = has_waiters() || config_.lanes == 1;
    if (sees_all_writes && servers_ == detail::layout::one_server && stats_.connects == 1 &&
        config_.seeds.size() == 1 && config_.reads == read_from::primary) {
        router_.begin_at_replica(c.node());
    }
}

void engine::node_down(routing::node_id node) {
    if (updater_->asks(node)) {  // it is no part of the topology, or the updater knows what to do
        updater_->suspected(node);
        return;
    }
    const auto now = io::clock::now();
    updater_->want(now);
    if (may_be_succeeded(node)) updater_->primary_down(node, now);
}

std::shared_ptr<connection> engine::new_link(routing::node_id node) {
    introduce();
    const bool reading = of_service() && router_.is_replica(node);  // others accept only primaries
    return std::make_shared<connection>(*this, dirty_, node, reading);
}

void engine::set_subscriptions(std::unique_ptr<subscription_service> made) {
    subscriptions_ = std::move(made);
    if (why_no_map_) subscriptions_->no_map(*why_no_map_);
}

void engine::forget(connection& c) noexcept {
    dirty_.remove_if([&c](const connection& each) { return &each == &c; });
}

void engine::disconnect() {
    if (closed_) return;
    std::vector<std::shared_ptr<connection>> all;
    for (const auto& c : connections_) {
        if (c) all.push_back(c);
    }
    exclusive_.collect(all);
    std::vector<connection*> links;
    if (subscriptions_) subscriptions_->collect_own_connections(links);
    for (connection* const c : links) all.push_back(c->shared_from_this());
    const error why{errc::connection_lost, "dropped by disconnect()"};
    for (const auto& c : all) {
        if (!c->ready() && !c->connecting()) continue;
        c->fail(why, connection::ended_by::user);
        // Asks the sentinel again, since its announcements were missed meanwhile.
        if (!closed_ && updater_->asks(c->node())) updater_->gone(c->node());
    }
}

bool engine::unreachable(routing::node_id node) const noexcept {
    const std::size_t place = place_of(node, false);
    return place < connections_.size() && connections_[place] && !answers(node);
}

bool engine::needed(const connection& c) const noexcept {
    if (c.reading()) return router_.is_replica(c.node());
    if (servers_ == detail::layout::link) return updater_->asks(c.node());
    // With sentinels, replicas only have connections for reads: see handshake_settings::must_be_primary.
    return of_service() ? router_.is_primary(c.node()) || updater_->asks(c.node()) : router_.serves(c.node());
}

void engine::no_map(const error& why, bool may_pass) {
    why_no_map_ = why;
    if (subscriptions_) subscriptions_->no_map(why);
    if (may_pass) return;
    waiting_.take_all([&](retry_queue::group& hopeless) {
        while (!hopeless.empty()) {
            request& r = hopeless.front();
            hopeless.pop_front();
            fail(r, why, executed::no);
        }
    });
}

std::shared_ptr<connection> engine::new_exclusive(routing::node_id node, bool reading) {
    introduce();
    writes_.reserve(router_.known_nodes());
    return std::make_shared<connection>(*this, dirty_, node, reading, true);
}

connection& engine::new_connection(routing::node_id node, bool reading) {
    if (place_of(node, true) >= connections_.size()) {
        connections_.resize(router_.known_nodes() * 2);
    }
    introduce();
    writes_.reserve(router_.known_nodes());
    auto made = std::make_shared<connection>(*this, dirty_, node, reading);
    auto& c = connections_[place_of(node, reading)];
    c = std::move(made);
    return *c;
}

std::shared_ptr<const shard_map> engine::current_map() {
    if (inherited_) return std::make_shared<const shard_map>();
    if (!map_) map_ = std::make_shared<const shard_map>(router_.snapshot());
    return map_;
}

}  // namespace valkeyxx::clients
