// The interface of classes that keep the topology of a client current. Several requests for a newer topology lead to
// one refresh.
//
// The engine knows only this interface; the implementations are in client/discovery/. Everything here requires the
// engine's lock.
#pragma once

#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "io/clock.hpp"
#include "routing/node_id.hpp"
#include "routing/retry/redirect.hpp"
#include "topology/cluster_identity.hpp"
#include "topology/left_out_nodes.hpp"
#include "topology/url_rule.hpp"

#include <valkeyxx/value.hpp>

namespace valkeyxx::clients {

class connection;
class engine;
class request;

class topology_updater {
  public:
    virtual ~topology_updater() = default;

    /// The client needs a newer topology.
    /// @param informed  a node that knows the change and is asked first; `no_node` if there is none
    virtual void want(io::time_point now, routing::node_id informed = routing::no_node) = 0;
    /// Refreshes the topology at the user's request, whatever the configuration says.
    virtual void demand(io::time_point now) { want(now); }
    /// Whether need() leads to a refresh. @param demanded  by the user, whatever the configuration says
    [[nodiscard]] virtual bool refreshes(bool /*demanded*/) const noexcept { return false; }
    /// A command waits for a refresh that begins at `since` or later. known_topology::refreshed() or refresh_failed()
    /// follows.
    virtual void need(io::time_point /*since*/, io::time_point now) { demand(now); }
    /// The client is called after a pause, in which nobody may have run its event loop.
    virtual void resumed(io::time_point /*now*/) noexcept {}
    /// A node has reported a change, which the router has applied. Every topology that contains the change will do,
    /// even one that was requested before.
    /// @param informed  the node that knows the change
    virtual void patched(io::time_point now, routing::node_id informed) { want(now, informed); }
    /// Whether a refresh is in progress.
    [[nodiscard]] virtual bool busy() const noexcept = 0;
    /// Stops refreshing, because the client is being closed.
    virtual void stop() noexcept = 0;

    /// A new topology is in use. It need not come from this updater.
    virtual void map_changed(io::time_point /*now*/) {}
    /// A read is about to go to any node of this primary's shard. Returns until when it should wait for the first check
    /// of the replicas. The end of that check releases the requests in the retry queue.
    [[nodiscard]] virtual io::time_point reads_from(routing::node_id /*primary*/, io::time_point now) { return now; }
    /// A primary has failed, or is suspected.
    virtual void primary_down(routing::node_id /*primary*/, io::time_point /*now*/) {}
    /// An attempt to connect to the node has failed.
    virtual void unreachable(routing::node_id /*node*/) {}
    /// The same, or a connection to it was lost.
    virtual void disconnected(routing::node_id /*node*/) {}
    /// The address of the node has led to this cluster, which is not the client's.
    virtual void met_other_cluster(routing::node_id /*node*/, const topology::cluster_identity& /*its*/) {}
    /// Why a server with this run ID cannot be the one that the host name of the node stands for; nullopt: it can.
    [[nodiscard]] virtual std::optional<error> objection_to(routing::node_id /*node*/, std::string_view /*run_id*/) {
        return std::nullopt;
    }
    /// A connection to a primary is ready, or answers again.
    virtual void connected(const connection& /*c*/) {}
    /// The single server has refused a user's request with REDIRECT or READONLY.
    [[nodiscard]] virtual routing::successor refused(connection& /*on*/, const routing::redirect& /*said*/,
                                                     const request& /*r*/) {
        return routing::successor::not_sought;
    }
    /// A client with may_become_cluster() has learned on this connection that its server is a node of a cluster. True:
    /// it is the client of that cluster now, and the connection has ended unless it was ready.
    [[nodiscard]] virtual bool met_cluster(connection& /*on*/) { return false; }
    /// The client's first connection has reached a replica.
    virtual void began_at_replica(const connection& /*c*/) noexcept {}
    /// The client uses the node in a way that succeeds at a wrong node, too. `no_node`: the primaries of some slots.
    virtual void relies_on(routing::node_id /*node*/, topology::reliance /*how*/) {}
    /// A connection for messages has found that its server is a replica.
    virtual void listens_at_replica(const connection& /*link*/) {}
    /// A replica reports that it is a primary. This may need confirmation.
    virtual void hint(io::time_point /*now*/) {}
    /// Whether the updater sends queries to this node, which is not part of the topology. Its connection is then kept.
    [[nodiscard]] virtual bool asks(routing::node_id /*node*/) const noexcept { return false; }
    /// Whether the replica is linked to its primary, as far as the updater knows.
    [[nodiscard]] virtual bool linked(routing::node_id /*replica*/) const { return true; }
    /// A node that the updater queries has not answered for config::suspect_after. It may still do so. If not, gone()
    /// follows.
    virtual void suspected(routing::node_id /*node*/) {}
    /// The connection to a node that the updater queries was lost or could not be made.
    virtual void gone(routing::node_id /*node*/) {}
    /// A node has sent a push message.
    virtual void heard(routing::node_id /*from*/, reply_view /*push*/) {}
    /// A node that has refused the last refresh because it runs a script; `no_node` if there is none.
    [[nodiscard]] virtual routing::node_id busy_node() const noexcept { return routing::no_node; }
    /// Why there is no topology, or, according to the sentinels, no primary; empty: unknown.
    [[nodiscard]] virtual std::string problem() const { return {}; }
    /// As of the last refresh that a command for all nodes can use.
    [[nodiscard]] virtual topology::left_out_nodes left_out() const { return {}; }

    /// The time limit for a query to a node, unless `config::connect_timeout` is shorter.
    static constexpr std::chrono::milliseconds longest_question{1000};

  protected:
    /// How often to check again while a replica is missing: neither nodes nor sentinels announce its return.
    static constexpr std::chrono::seconds replicas_come_back_within{5};
};

}  // namespace valkeyxx::clients
