#include "client/engine/nodes/node_connections.hpp"

#include "client/engine/engine.hpp"
#include "io/stream.hpp"

namespace valkeyxx::clients {

connection& node_connections::new_connection(routing::node_id node, bool reading) {
    if (place_of(node, true) >= connections_.size()) {
        connections_.resize(engine_.router().known_nodes() * 2);
    }
    engine_.introduce();
    auto made = std::make_shared<connection>(engine_, engine_.turns().output().queue(), node, reading);
    auto& c = connections_[place_of(node, reading)];
    c = std::move(made);
    return *c;
}

std::shared_ptr<connection> node_connections::new_exclusive(routing::node_id node, bool reading) {
    engine_.introduce();
    return std::make_shared<connection>(engine_, engine_.turns().output().queue(), node, reading, true);
}

std::shared_ptr<connection> node_connections::new_link(routing::node_id node) {
    engine_.introduce();
    const bool reading = engine_.uses_sentinel() && engine_.router().is_replica(node);  // others accept only primaries
    return std::make_shared<connection>(engine_, engine_.turns().output().queue(), node, reading);
}

void node_connections::forget(connection& c) noexcept {
    engine_.turns().output().queue().remove_if([&c](const connection& each) { return &each == &c; });
}

void node_connections::for_each_request(routing::node_id node, const std::function<void(request&)>& use) {
    const auto look_at = [&use](connection& c) {
        c.for_each_request(std::cref(use));
        if (const replica_listener* const waits = c.replicas_asked_by()) waits->for_each_write(use);
    };
    if (connection* const shared = shared_connection(node)) look_at(*shared);
    engine_.exclusive().look_at_ordered(node, look_at, use);
    if (const side_channel* const side = side_channel_to(node)) side->for_each_queued(use);
}

bool node_connections::connected(routing::node_id node, bool reading) const noexcept {
    const connection* const c = shared_connection(node, reading);
    return c != nullptr && c->ready();
}

bool node_connections::answers(routing::node_id node) const noexcept {
    return connected(node, false) && !shared_connection(node)->suspected();
}

bool node_connections::hears(routing::node_id sentinel) const noexcept {
    return connected(sentinel, false) && shared_connection(sentinel)->hears();
}

std::size_t node_connections::backlog_of(routing::node_id node) const noexcept {
    const connection* const common = shared_connection(node, false);
    const connection* const reading = shared_connection(node, true);
    return (common != nullptr ? common->backlog() : 0) + (reading != nullptr ? reading->backlog() : 0);
}

bool node_connections::unreachable(routing::node_id node) const noexcept {
    return shared_connection(node) != nullptr && !answers(node);
}

bool node_connections::needed(const connection& c) const noexcept {
    if (c.reading()) return engine_.router().is_replica(c.node());
    if (engine_.layout() == detail::layout::link) return engine_.updater().asks(c.node());
    // With sentinels, replicas only have connections for reads: see handshake_settings::must_be_primary.
    return engine_.uses_sentinel() ? engine_.router().is_primary(c.node()) || engine_.updater().asks(c.node())
                                   : engine_.router().is_member(c.node());
}

void node_connections::try_other_addresses(connection& c) {
    if (!io::stream::address_of(c.at()) || topology::has_expired(c.ready_at(), io::clock::now())) c.renew();
}

connection_mark node_connections::mark_of(routing::node_id node) const noexcept {
    return connected(node, false) ? connection_mark{*shared_connection(node)} : connection_mark{};
}

bool node_connections::close_if_silent(const connection_mark& old) noexcept {
    const auto c = old.open();
    if (!c || c->backlog() != 0) return false;
    c->fail(base::brief_error(errc::client_closed, "a query of the client had no reply on it"));
    return true;
}

void node_connections::hold(routing::node_id primary) {
    connection_to(primary).park();
    engine_.exclusive().hold(primary);
    held_ = primary;
}

void node_connections::end_hold() {
    const routing::node_id primary = std::exchange(held_, routing::no_node);
    if (primary == routing::no_node || engine_.closed()) return;
    connection_to(primary).unpark();
    engine_.exclusive().release();
}

void node_connections::look_at_tracked() {
    // NOLINTNEXTLINE(modernize-loop-convert): handling a lost connection may create others
    for (std::size_t i = 0; i < connections_.size(); ++i) {
        const auto c = connections_[i];
        if (c && c->tracks()) c->look();
    }
}

// CLUSTER SLOTS also omits a node that has only failed.
bool node_connections::is_forgotten(const connection& c) {
    const routing::router& router = engine_.router();
    if (engine_.layout() != detail::layout::cluster || c.backlog() == 0) return false;
    if (router.is_member(c.node()) || router.is_new_node(c.node())) return false;
    const topology::left_out_nodes known = engine_.updater().left_out();
    const bool is_left_out =
        known.unnamed != 0 || known.has([&](const endpoint& at) { return engine_.router().named(at) == c.node(); });
    return !is_left_out;
}

void node_connections::close_unneeded() {
    for (std::size_t i = 0; i < connections_.size(); ++i) {
        const auto c = connections_[i];
        if (!c) continue;
        if (!c->ready()) {
            // On this connection, a replica only gets commands that are meant for it, which stay, and those without
            // keys if the user has made it the default node. The others were for the primary that it was.
            const bool replaced =
                !c->reading() && engine_.router().is_replica(c->node()) && c->node() != engine_.router().default_node();
            if (replaced || !needed(*c)) {
                c->give_back(error{errc::client_closed, "the node has left the cluster or was replaced"});
            } else if (c->has_queued_for_other_node()) {
                c->give_back(error{errc::client_closed, "another node serves the slot now"});
            }
            continue;
        }
        engine_.recovery().leave_former_primary(*c);
        // Seeds whose address differs from the one in the topology, nodes that have left, replicas that were promoted.
        if (!needed(*c) && c->unused()) {
            c->close();
        } else if (engine_.uses_sentinel() && !needed(*c) && !c->reading()) {
            // The old primary still accepts writes. They are lost when a sentinel turns it into a replica.
            c->fail(error{errc::connection_lost, "another node has taken over as the primary"});
        } else if (c->waits_in_vain(c->suspected() && is_forgotten(*c)) && engine_.health().gives_up(*c)) {
            c->fail(error{errc::connection_lost, "the node did not answer and was replaced"});
        }
    }
}

void node_connections::close_if_unneeded(routing::node_id node) {
    const std::size_t place = place_of(node, false);
    const auto c = place < connections_.size() ? connections_[place] : nullptr;
    if (!c || needed(*c) || (!c->ready() && !c->connecting())) return;
    if (c->queued() == 0 && c->in_flight() == 0) {
        c->close();
    } else {
        c->fail(error{errc::connection_lost, "the client does not need the node any more"});
    }
}

void node_connections::fail_all(const error& why) noexcept {
    for (const auto& c : connections_) {
        if (c) c->fail(why);
    }
}

}  // namespace valkeyxx::clients
