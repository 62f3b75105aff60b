// The shared connections of a client: for each node one, and one for reads from it as a replica. Creates connections of
// all kinds, and closes those that the topology does not need. Requires the engine's lock.
#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <utility>
#include <vector>

#include "client/connection/connection.hpp"
#include "client/connection/connection_mark.hpp"
#include "client/engine/nodes/side_channel.hpp"

#include <valkeyxx/stats.hpp>

namespace valkeyxx::clients {

class node_connections {
  public:
    explicit node_connections(engine& e) noexcept : engine_{e} {}

    /// A number for each shared connection that there can be.
    /// @param reading  the connection for reads from replicas
    static constexpr std::size_t place_of(routing::node_id node, bool reading) noexcept {
        return std::size_t{node} * 2 + (reading ? 1 : 0);
    }
    static constexpr routing::node_id node_at(std::size_t place) noexcept {
        return static_cast<routing::node_id>(place / 2);
    }
    /// Creates it if the client has never needed it.
    connection& connection_to(routing::node_id node, bool reading = false) {
        connection* const known = shared_connection(node, reading);
        return known != nullptr ? *known : new_connection(node, reading);
    }
    /// nullptr: the client has never needed it.
    [[nodiscard]] connection* shared_connection(routing::node_id node, bool reading = false) const noexcept {
        return connection_at(place_of(node, reading));
    }
    [[nodiscard]] connection* connection_at(std::size_t place) const noexcept {
        return place < connections_.size() ? connections_[place].get() : nullptr;  // no_node is behind all of them
    }
    /// By place_of(); null: never needed.
    [[nodiscard]] const std::vector<std::shared_ptr<connection>>& all() const noexcept { return connections_; }
    [[nodiscard]] std::shared_ptr<connection> new_exclusive(routing::node_id node, bool reading);
    /// Creates a connection for messages only. Its user calls forget() before destroying it.
    std::shared_ptr<connection> new_link(routing::node_id node);
    void forget(connection& c) noexcept;

    /// From now on, this is the side_channel to the node.
    void add_side_channel(routing::node_id node, std::shared_ptr<const side_channel> channel) {
        if (node >= side_channels_.size()) side_channels_.resize(node + std::size_t{1});
        side_channels_[node] = std::move(channel);
    }
    /// nullptr: the node has none, or it is idle.
    [[nodiscard]] const side_channel* side_channel_to(routing::node_id node) const noexcept {
        const side_channel* const channel = node < side_channels_.size() ? side_channels_[node].get() : nullptr;
        return channel != nullptr && !channel->is_idle() ? channel : nullptr;
    }
    /// Calls `use` with each request of a user that is on its way to the node as a primary, or waits for its replicas.
    /// Tracks them first. May leave out requests that keep no order with others.
    void for_each_request(routing::node_id node, const std::function<void(request&)>& use);

    /// Whether the connection to the node is ready.
    [[nodiscard]] bool connected(routing::node_id node, bool reading) const noexcept;
    /// Whether it is ready, and not suspected.
    [[nodiscard]] bool answers(routing::node_id node) const noexcept;
    /// Whether the client has connected to the node, or tried to, and has no working connection now.
    [[nodiscard]] bool unreachable(routing::node_id node) const noexcept;
    /// Whether the client receives the announcements of the sentinel.
    [[nodiscard]] bool hears(routing::node_id sentinel) const noexcept;
    /// The requests of users on its shared connections, including those that were given up.
    [[nodiscard]] std::size_t backlog_of(routing::node_id node) const noexcept;
    /// Whether the topology needs the connection.
    [[nodiscard]] bool needed(const connection& c) const noexcept;

    /// The server that has just answered on the connection is of no use. The client reconnects: at once if the node has
    /// a host name, whose other addresses are tried first; otherwise when topology::has_expired().
    static void try_other_addresses(connection& c);
    /// New requests for this primary wait at its connections until end_hold(), since it may have been replaced. Probes
    /// do not wait. Requires that no node is held.
    void hold(routing::node_id primary);
    void end_hold();
    /// `no_node`: no node is held.
    [[nodiscard]] routing::node_id held() const noexcept { return held_; }

    /// Processes the invalidations that have arrived on any connection.
    void look_at_tracked();

    /// The topology has changed.
    void close_unneeded();
    /// Closes the ordinary connection to the node, also one that is being made, unless the topology or the updater
    /// needs it.
    void close_if_unneeded(routing::node_id node);
    /// The client is closed, so a failing connection can end requests, but start none.
    void fail_all(const error& why) noexcept;
    void clear() noexcept { connections_.clear(); }

    /// The shared connection, if it is ready: for close_if_silent().
    [[nodiscard]] connection_mark mark_of(routing::node_id node) const noexcept;
    /// For a query that has timed out on a connection that was open before. True: the connection is closed now, and
    /// another query can show whether the node or only the connection was silent.
    static bool close_if_silent(const connection_mark& old) noexcept;

  private:
    [[nodiscard]] bool is_forgotten(const connection& c);

    connection& new_connection(routing::node_id node, bool reading);

    engine& engine_;
    std::vector<std::shared_ptr<connection>> connections_;
    std::vector<std::shared_ptr<const side_channel>> side_channels_;  // by node
    routing::node_id held_ = routing::no_node;
};

}  // namespace valkeyxx::clients
