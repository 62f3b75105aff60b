// Exclusive connections, for requests with a routing::lease_reason. A session or a call with several requests keeps one
// in a connection_lease. Any other connection is free again as soon as it has answered its request.
//
// They are created when needed, reused, and closed after config::exclusive_idle_timeout, or earlier if another
// connection needs their place. config::max_exclusive_connections limits them for each node; further requests wait in a
// queue. Probes have connections of their own, which do not count, and are closed soon.
//
// There may be thousands of connections and requests, so nothing that happens to one of them searches the others.
// Everything here requires the engine's lock.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <unordered_map>
#include <vector>

#include <boost/intrusive/list.hpp>
#include <boost/intrusive/set.hpp>

#include "client/connection/connection.hpp"
#include "client/engine/exclusive/connection_lease.hpp"
#include "client/engine/exclusive/session_binding.hpp"

namespace valkeyxx::clients {

class exclusive_pool final : public exclusive_events, private request_holder, private timed {
  public:
    explicit exclusive_pool(engine& e) noexcept : engine_{e} {}

    /// Sends the request on the connection of its lease, or on a free one. The request waits if there is none.
    void send(request& r, routing::node_id node, bool reading, bool asking);
    /// Whether send() would find a connection for it immediately.
    [[nodiscard]] bool has_connection_for(const request& r, routing::node_id node, bool reading);
    /// Whether one is ready for it, too.
    [[nodiscard]] bool has_free(routing::node_id node, bool reading) {
        return pool_of(node, reading).free() != nullptr;
    }
    /// Whether the request waits here for a connection.
    [[nodiscard]] bool has_queued(const request& r) const noexcept { return r.is_held_by(*this); }
    /// Whether a connection for a side_channel is free, or may be opened now for this request.
    [[nodiscard]] bool can_lend_to_side_channel(const request& r, routing::node_id node) noexcept;
    /// Requires can_lend_to_side_channel(). The channel returns the connection with give_back().
    [[nodiscard]] std::shared_ptr<connection> lend_to_side_channel(routing::node_id node);
    /// The session has ended. Others may use its connection again.
    void end(session_binding& session) noexcept;
    /// The same for a lease, which may have no connection.
    /// @param stays_open  the connection is not closed if it still owes replies: see write_fences::keeps_open()
    void give_back(connection_lease& lease, bool stays_open = false) noexcept;
    /// node_connections::hold() and end_hold() call these to do the same with the exclusive connections.
    void hold(routing::node_id node) noexcept;
    void release();
    /// The requests that wait for a connection to this primary are routed again, in their order.
    void route_queued_again(routing::node_id primary) noexcept;

    void idle(connection& c) noexcept override;
    void lost(connection& c) noexcept override;
    /// If the node does not answer, the queued requests return to the engine like those of a lost connection, and are
    /// retried, possibly on another node.
    void connect_over(routing::node_id node) noexcept override;
    [[nodiscard]] bool has_stranded_requests(routing::node_id node) const noexcept override;
    [[nodiscard]] bool make_room(routing::node_id node, routing::shortage what) noexcept override;

    /// Closes the connections to the node that have no user, except those for probes.
    void close_idle(routing::node_id node);
    /// Sends a PING on them instead. Their next commands wait for the reply. If that has just been done, each gets its
    /// PING only before its next command.
    void check_idle(routing::node_id node, bool reading);
    /// Closes connections to nodes that have left the topology.
    void close_unneeded();
    /// Calls `use` with each connection, and `queue` with each node and the number of its queued requests.
    template <class Use, class Line>
    void look_at(Use use, Line queue) const {
        for (const auto& [place, h] : pools_) {
            for (const auto& [number, s] : h.members) use(*s.on);
            if (!h.queue.empty()) queue(static_cast<routing::node_id>(place / 2), h.queue.size());
        }
    }
    /// Calls `use` with each connection to the node as a primary whose requests may have an order, and `queued` with
    /// each request that waits for a connection.
    template <class Use, class Queued>
    void look_at_ordered(routing::node_id node, const Use& use, const Queued& queued) {
        node_pool& h = pool_of(node, false);
        for (const member& s : h.ordered) use(*s.on);
        for (request& r : h.queue) queued(r);
    }
    /// The oldest connection to the node for which `fits` holds; nullptr: there is none.
    [[nodiscard]] const connection* find(routing::node_id node,
                                         const std::function<bool(const connection&)>& fits) const;
    /// The connections to the node that are kept for probes.
    [[nodiscard]] std::vector<std::shared_ptr<connection>> for_probes(routing::node_id node);
    /// Those that are being opened.
    [[nodiscard]] std::vector<std::shared_ptr<connection>> connecting();
    /// Fails all requests and closes all connections. Those on which a pop was sent end later: see pop_ending.
    void close(const error& why);
    // For those, after close().
    [[nodiscard]] bool has_ending_pops() const noexcept;
    /// Does their work without the event loop.
    void look_at_pops() noexcept;
    /// Reads what has arrived, and closes them now.
    void abandon_pops() noexcept;

  private:
    using leaves_by_itself = boost::intrusive::link_mode<boost::intrusive::auto_unlink>;
    using list_hook = boost::intrusive::list_member_hook<leaves_by_itself>;
    using set_hook = boost::intrusive::set_member_hook<leaves_by_itself>;

    struct member {
        std::shared_ptr<connection> on;
        routing::lease_reason reason{};  // of its last user
        io::time_point idle_since{};     // unless it is taken
        std::uint64_t losses = 0;        // of its node_pool, when it last had all its replies
        set_hook in_free;
        list_hook in_idle;
        list_hook in_new;
        list_hook in_probes;
        list_hook in_ordered;

        [[nodiscard]] bool is_taken() const noexcept { return !in_free.is_linked(); }
        void take() noexcept {
            in_free.unlink();
            in_idle.unlink();
        }
        friend bool operator<(const member& a, const member& b) noexcept {
            return a.on->number_in_pool() < b.on->number_in_pool();
        }
    };
    template <list_hook member::*Hook>
    using member_list = boost::intrusive::list<member, boost::intrusive::member_hook<member, list_hook, Hook>,
                                               boost::intrusive::constant_time_size<false>>;
    using member_set = boost::intrusive::set<member, boost::intrusive::member_hook<member, set_hook, &member::in_free>,
                                             boost::intrusive::constant_time_size<false>>;
    using idle_list = member_list<&member::in_idle>;

    struct node_pool {                              // of one node; reads from replicas have their own
        std::map<std::uint64_t, member> members;    // by connection::number_in_pool(), so the oldest is first
        std::array<member_set, 3> free_by_purpose;  // those that are not taken
        member_list<&member::in_probes> probes;
        member_list<&member::in_ordered> ordered;  // those that may have a request which keeps an order with others
        boost::intrusive::list<request> queue;
        std::size_t uncounted = 0;     // members that are not for calls
        std::uint64_t losses = 0;      // calls of check_idle()
        io::time_point next_check{};   // before it, check_idle() sends no PING
        io::time_point next_return{};  // see connect_over()
        routing::yield_limit yields;

        /// nullptr: the connection has left.
        [[nodiscard]] member* find(const connection& c) noexcept;
        [[nodiscard]] member_set& free_for(connection::purpose what) noexcept {
            return free_by_purpose[static_cast<std::size_t>(what)];
        }
        /// The first free connection, so that those behind it stay idle if fewer suffice; nullptr if there is none.
        [[nodiscard]] member* free(connection::purpose what = connection::purpose::calls) noexcept;
        /// The number of members that count towards config::max_exclusive_connections.
        [[nodiscard]] std::size_t counted() const noexcept { return members.size() - uncounted; }
        /// `use` may close connections, and open others. It is called for those, too.
        template <class Use>
        void for_each(Use use);
    };

    [[nodiscard]] node_pool& pool_of(routing::node_id node, bool reading);
    [[nodiscard]] node_pool& pool_of(const connection& c) { return pool_of(c.node(), c.reading()); }
    [[nodiscard]] member* take(node_pool& from, const request& r, routing::node_id node, bool reading,
                               io::time_point now);
    [[nodiscard]] bool may_grow(const node_pool& h, const request& r, routing::node_id node, io::time_point now) const;
    void send_probe(request& r, routing::node_id node, bool reading);
    member& add_member(node_pool& to, routing::node_id node, bool reading, connection::purpose what);
    [[nodiscard]] member* least_needed(routing::node_id node, routing::shortage what) noexcept;
    static void close_member(member& idle, const char* why) noexcept;
    [[nodiscard]] io::time_point end_of(const member& idle) const noexcept;
    void send_back(node_pool& h, const error& why);
    void send_back_moved();
    static void drop_ended(node_pool& h, connection::purpose what = connection::purpose::calls);
    // False: the session is still open, and needs another connection.
    [[nodiscard]] bool send_in_session(request& r, routing::node_id node, bool asking);
    void start(request& r, node_pool& h, member& s, bool asking);
    void serve_queue(node_pool& h, routing::node_id node, bool reading) noexcept;
    void serve_lease(node_pool& h, const call_leases* whose, connection_lease& lease) noexcept;
    void enqueue(node_pool& h, request& r, routing::node_id node, bool reading);
    // Whether the request is in a queue because of config::max_exclusive_connections.
    [[nodiscard]] bool is_full_for(const request& r) const noexcept;
    [[nodiscard]] std::string limit_text() const;
    void remove(request& r) noexcept override;
    void give_up(engine& e, request& r, giving_up why) override;
    void on_due(io::time_point now) override;

    engine& engine_;
    std::unordered_map<std::size_t, node_pool> pools_;  // by node_connections::place_of(), which is request::position
    // The members that are not taken, the longest idle first. Probes end sooner, and so have a list of their own.
    idle_list idle_;
    idle_list idle_probes_;
    member_list<&member::in_new> new_;  // connecting() has not found them ready
    std::uint64_t members_made_ = 0;
    routing::node_id held_ = routing::no_node;
};

}  // namespace valkeyxx::clients
