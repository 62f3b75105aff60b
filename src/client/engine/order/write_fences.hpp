// Keeps a write that has no reply from taking effect after a later one.
//
// If such a write was given up, or its connection has ended, the server may still run it. Also an end from the other
// side proves nothing: a firewall or proxy may have caused it. So the slots of the write are *fenced* at that node:
// they use no other connection until the write has its reply, or the server has closed the connection. The client has
// the server do that with CLIENT KILL. If it cannot, the fence is lifted, and the writes on a connection that the
// client itself has closed are not repeated at that node. The fences of a single server follow it to another address.
// Requires the engine's lock.
#pragma once

#include <cstdint>
#include <list>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <tuple>
#include <unordered_map>
#include <utility>
#include <vector>

#include "client/connection/connection_events.hpp"
#include "client/connection/connection_mark.hpp"
#include "client/connection/timer_queue.hpp"
#include "client/engine/requests/internal_query.hpp"
#include "routing/apart/apart_rule.hpp"
#include "topology/node_facts.hpp"

namespace valkeyxx::clients {

class write_fences final : private timed {
  public:
    explicit write_fences(engine& e) noexcept : engine_{e} {}

    // --- connections that are open ---

    /// The request was given up after it was written. True: its connection is exclusive, and must stay open.
    [[nodiscard]] bool given_up(const request& r, giving_up why) noexcept;
    /// For a connection whose call has ended. True: it must stay open, since it has such a write.
    [[nodiscard]] bool keeps_open(const connection& on) noexcept;
    /// Whether such a write for the keys of the command is on a connection that calls share. The command has to follow
    /// it there.
    [[nodiscard]] bool precede(const command_facts& command) const noexcept;
    /// The connection has got some replies, for which calls may wait.
    void got_replies(const connection& on) noexcept;
    /// An exclusive connection has all its replies.
    void answered(const connection& on) noexcept;

    // --- connections that end ---

    /// Called while the connection still has its requests.
    void closing(connection& c, const connection_end& how) noexcept;
    /// True: an earlier attempt of the request may still reach the node, so it has failed.
    [[nodiscard]] bool refuses_repeat(request& r, routing::node_id node) noexcept;

    /// From now on, the server with this run ID is reached at the node. Its fences stand there, whatever address their
    /// connections have. @param run_id  empty: unknown
    void server_is_at(routing::node_id node, std::string run_id);

    // --- later requests ---

    /// Whether the requests for the node have to pass keeps(), and so cannot be plain.
    [[nodiscard]] bool stands_at(routing::node_id node) const noexcept;
    /// Whether the request of a user must not be sent to the node yet.
    [[nodiscard]] bool holds(const request& r, routing::node_id node) const noexcept;
    /// The request is about to be sent to the node. True: it waits, or has failed. May throw std::bad_alloc.
    [[nodiscard]] bool keeps(request& r, routing::node_id node) {
        return (!all_.empty() || r.order.may_arrive) && looks_at(r, node);
    }
    /// The client is closed.
    void close() noexcept { timer_queue::remove(*this); }

  private:
    enum class state : std::uint8_t {
        shared,     // the connection is open, and later calls follow the writes; those for other connections wait
        exclusive,  // later calls take another connection; it is open until its replies have arrived, or until
                    // `close_at`
        closed,     // at the client
        asking,     // the server is being asked to close it
    };
    using slot_key = std::tuple<routing::node_id, routing::order_key, std::uint64_t, std::uint64_t>;
    struct fence {
        std::uint64_t number = 0;
        const connection* key = nullptr;  // in `by_connection_`; it may have been destroyed
        connection_mark on;
        routing::node_id node = routing::no_node;  // These two are changed by place().
        state now = state::shared;
        std::vector<routing::order_key> slots{};  // in `by_slot_`
        bool is_watched = false;                  // by the timer: it is `exclusive`, or a call waits for it
        // If all its writes block, the calls that were open have no order with them: this is the last one. Otherwise 0.
        std::uint64_t passed_by = 0;
        bool by_server = false;  // see connection_end
        routing::given_up_writes writes{};
        std::uint64_t oldest = 0;  // of its connection: when the timer last looked, or when it was closed
        // While it is `exclusive`, calls up to this number pass: they are earlier, or may be of the same pipeline.
        std::uint64_t last_passing = 0;
        io::time_point close_at{};
        topology::client_identity client{};

        [[nodiscard]] bool only_blocks() const noexcept { return passed_by != 0; }
        // So a queued pop does not look at the fences of all pops that were given up meanwhile.
        [[nodiscard]] slot_key key_for(routing::order_key slot) const noexcept {
            return {node, slot, passed_by, number};
        }
        // Requires that it is `shared` or `exclusive`. A connection that ends with such writes is `closed` first.
        [[nodiscard]] bool is_answered() const noexcept;
    };
    // For a node that has had a fence.
    struct at_node {
        std::size_t standing = 0;  // its fences that are not `shared`
        std::size_t closed = 0;    // those that are `closed`
        std::optional<internal_query> query;
        std::int64_t killed = 0;  // the connection that the query closes; 0: it asks for the list
        bool has_failed = false;  // the last query has not reached the server
        bool is_busy = false;     // the server has put it off
        // The number of the last call that had started when one of its connections could not be closed.
        std::uint64_t unclosed = 0;
    };
    using position = std::list<fence>::iterator;

    [[nodiscard]] position find(const connection& on) noexcept;
    fence& add(connection& on, const request& write);
    void move_in_index(fence& f, routing::node_id node, std::uint64_t passed_by) noexcept;
    void place(fence& f, routing::node_id node, state now) noexcept;
    void count(const fence& f, bool is_added) noexcept;
    void wake_waiting() noexcept;
    void look_soon() noexcept;
    void wait_for_replies(fence& f) noexcept;
    void follow_server(fence& f) noexcept;
    [[nodiscard]] bool looks_at(request& r, routing::node_id node);
    [[nodiscard]] static bool holds(const fence& f, const request& r,
                                    std::span<const routing::order_key> slots) noexcept;
    void ask_next(routing::node_id node);
    void told(routing::node_id node, const result<reply_view>& answer);
    void conclude(routing::node_id node, const result<reply_view>& answer);
    void kill(at_node& at, std::span<const std::int64_t> clients);
    void cannot_close(position f, const error& why) noexcept;
    void warn(routing::node_id node, const error& why) noexcept;
    void lift(position f) noexcept;
    void lift_outdated() noexcept;
    void on_due(io::time_point now) override;

    engine& engine_;
    std::list<fence> all_;  // There may be one for each of thousands of connections.
    std::unordered_map<const connection*, position> by_connection_;  // the latest
    std::map<slot_key, const fence*> by_slot_;
    std::map<std::uint64_t, position> shared_;  // those in that state, by number: a few for each node
    std::uint64_t fences_made_ = 0;
    io::time_point next_sweep_{};  // for those that are too old
    // For wake_waiting(): its calls, and the requests that it has woken, in the period that ends then.
    std::size_t wakes_ = 0;
    std::size_t woken_ = 0;
    io::time_point woken_until_{};
    bool owes_wake_ = false;
    std::unordered_map<routing::node_id, at_node> nodes_;
    routing::node_id moved_to_ = routing::no_node;  // these two are from server_is_at()
    std::string moved_server_;
    std::uint64_t unclosed_anywhere_ = 0;  // as at_node::unclosed, for lack of memory
    bool has_gap_ = false;  // there was no memory for a fence, so every command may follow a write that was given up
    bool has_warned_ = false;
};

}  // namespace valkeyxx::clients
