// What a connection reports to the engine, and asks it. Everything here requires the engine's lock.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string_view>

#include "client/connection/request.hpp"
#include "io/clock.hpp"
#include "routing/node_id.hpp"
#include "routing/nodes/shortage.hpp"
#include "topology/cluster_identity.hpp"

namespace valkeyxx::clients {

/// A request that was on a connection when the connection ended.
struct casualty {
    request* who;
    bool sent;           ///< the server may have received it
    bool begun = false;  ///< the server may have received a part of it
};

/// How a connection has ended.
struct connection_end {
    const error& why;
    routing::node_id node;
    io::time_point since;  ///< when the connection became ready
    bool by_server;        ///< closed or reset from the other side, which may also be a firewall or proxy
    bool served = false;   ///< the server has answered a command, or a PING
    bool by_user = false;  ///< closed by disconnect()
    bool was_ready = false;
    bool block_has_ended = false;  ///< the server has closed it in answer to a pop_ending
};

/// What happens to a request on a connection, apart from a reply that ends it.
class request_events {
  public:
    /// A plain request needs its state. It has this position on its connection.
    virtual void track(request& r, connection& on, std::uint64_t position) noexcept = 0;
    /// The server has replied with an error.
    virtual void rejected(request& r, std::string_view text) noexcept = 0;
    /// The request was not sent, since the server has just refused a question with this error.
    virtual void turned_away(request& r, std::string_view text) noexcept = 0;
    /// The request has not run, since its server was known as a replica: see role_guard.
    virtual void withheld(request& r) noexcept = 0;
    /// A request with an order_entry has a reply. True: it has run too early, and will be sent again.
    virtual bool has_overtaken(request& r, reply_view reply) noexcept = 0;
    /// A server that was replaced has run the request. True: it may be a write, and counts as a lost reply.
    [[nodiscard]] virtual bool loses_reply(request& r) noexcept = 0;
    /// A command that blocks has got a null reply.
    virtual void blocked_in_vain(request& r, reply_view reply) noexcept = 0;
    /// Called before a request is written that has waited for its connection. True: an earlier request for its slot was
    /// refused meanwhile and will be sent again, or its primary is about to be replaced. This one now waits, and has
    /// left the connection.
    [[nodiscard]] virtual bool held_back(request& r) = 0;
    /// The request was not sent, since there is no connection.
    virtual void unsent(request& r, const error& why) noexcept = 0;
    /// Replies have arrived while a write that was given up had none.
    virtual void caught_up(const connection& c) noexcept = 0;
    /// A connection that was ready is about to end. It still has its requests.
    virtual void closing(connection& c, const connection_end& how) noexcept = 0;
    /// The connection has ended before the replies arrived. The requests are in the order in which they were sent.
    virtual void lost(std::span<const casualty> all, const connection_end& how) noexcept = 0;
    /// The reply to the request has arrived, but cannot be read.
    virtual void unreadable(request& r, const error& why) noexcept = 0;
    /// There is no memory for the next step of the request, so it fails. request::place says where it is.
    /// @param ran  whether its earlier attempts may have run
    virtual void no_memory(request& r, executed ran) noexcept = 0;
    /// Whether another node can get the request if its connection ends before the reply.
    [[nodiscard]] virtual bool may_go_elsewhere(const request& r) const noexcept = 0;
    /// Whether it goes on if its connection ends before it is sent.
    [[nodiscard]] virtual bool may_be_retried(const request& r) const noexcept = 0;

  protected:
    ~request_events() = default;
};

/// What happens to a connection, and so says something about its node.
class node_events {
  public:
    /// Whether the topology needs the connection.
    [[nodiscard]] virtual bool needed(const connection& c) const noexcept = 0;
    /// Whether there is a connection to the node that is ready and not suspected.
    [[nodiscard]] virtual bool answers(routing::node_id node) const noexcept = 0;
    /// See topology_updater::objection_to().
    [[nodiscard]] virtual std::optional<error> objection_to(routing::node_id node, std::string_view run_id) = 0;

    /// A connection is being made for a command, although the last attempt has failed.
    virtual void connects_again(const connection& c) = 0;
    /// The connection was lost, or could not be made.
    virtual void disconnected(const connection& c, const error& why) noexcept = 0;
    /// The connection, or the attempt to make it, has ended for any reason.
    virtual void ended(const connection& c) noexcept = 0;
    /// The node answers, but more slowly than commands come: those that are sent now need more than `allowed`.
    virtual void falls_behind(connection& c, io::clock::duration allowed) = 0;
    /// A write has had all its replies. @param in_flight  users' commands when it was made, including its own
    virtual void measured(connection& c, io::clock::duration latency, std::size_t in_flight) noexcept = 0;
    /// A shared connection that was ready is being closed, for any reason.
    virtual void shared_ended(const connection& c) noexcept = 0;
    /// A command has blocked for long, or users wait on a silent connection. Nothing shows that the node still works.
    virtual void may_be_replaced(const connection& c) = 0;
    /// The node leaves commands unanswered; not for exclusive connections.
    virtual void suspected(const connection& c) = 0;
    /// A connection is ready, or answers again.
    virtual void recovered(const connection& c) = 0;
    /// Asks the node about a silent connection. connection::answered() follows, if it is still silent then.
    virtual void ask_about(connection& c, io::time_point now) = 0;
    /// The node works, but the connection is dead and is about to be closed.
    virtual void found_dead(const connection& c) = 0;
    /// The connection is ready, and the server has reported that it is a replica.
    virtual void at_replica(const connection& c) noexcept = 0;
    /// See topology_updater::met_cluster().
    [[nodiscard]] virtual bool met_cluster(connection& c) = 0;
    /// The server belongs to this cluster, which is not the client's. The connection is about to be closed.
    virtual void met_other_cluster(const connection& c, const topology::cluster_identity& its) = 0;
    /// The connection carries plain requests that publish.
    virtual void publishes(const connection& c) = 0;
    /// A large reply arrives, so other calls may need exclusive connections.
    virtual void large_reply(const connection& c) noexcept = 0;
    /// The server has sent a push message.
    virtual void pushed(const connection& c, reply_view push) = 0;

  protected:
    ~node_events() = default;
};

/// What concerns the client-side cache.
class cache_events {
  public:
    /// Whether replies of the node for the slot, on its shared connection, may be cached.
    [[nodiscard]] virtual bool may_keep(routing::node_id node, std::uint16_t slot) const noexcept = 0;
    /// The server has answered a probe, or the last question about a cached read.
    virtual void probed(const connection& c, std::uint16_t slot, io::time_point asked, reply_view reply) = 0;
    /// The server has sent a push message. True: it was an invalidation.
    virtual bool invalidated(const connection& c, reply_view push) = 0;

  protected:
    ~cache_events() = default;
};

/// What concerns the pool of exclusive connections, and the requests that wait for one.
class exclusive_events {
  public:
    /// An exclusive connection has no more work, or was lost.
    virtual void idle(connection& c) noexcept = 0;
    virtual void lost(connection& c) noexcept = 0;
    /// An attempt to connect to the node has ended, successfully or not.
    virtual void connect_over(routing::node_id node) noexcept = 0;
    /// Whether requests wait for an exclusive connection to the node, and there is none whose end would notify them.
    [[nodiscard]] virtual bool has_stranded_requests(routing::node_id node) const noexcept = 0;
    /// A connection of any kind to the node could not be made. True: an idle one was closed, which may help.
    [[nodiscard]] virtual bool make_room(routing::node_id node, routing::shortage what) noexcept = 0;

  protected:
    ~exclusive_events() = default;
};

}  // namespace valkeyxx::clients
