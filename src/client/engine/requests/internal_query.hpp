// A command that the client sends for itself: about the role of a node, the topology, or another connection. It does
// not count towards the limits. A class can have its query as a member, or leave it to node_queries.
#pragma once

#include <functional>
#include <utility>

#include "client/connection/request.hpp"
#include "routing/own_queries.hpp"

#include <valkeyxx/result.hpp>

namespace valkeyxx::clients {

class internal_query final : public request {
  public:
    /// Called under the engine's lock with the reply or an error. It may call ask(), but must not destroy the query. If
    /// it throws std::bad_alloc when it gets the reply, it is called again with `out_of_memory`.
    using handler = std::function<void(const result<reply_view>& answer)>;

    /// @param whom     `no_node`: any node
    /// @param tell     may be empty
    /// @param reading  on the connection for reads from replicas
    internal_query(engine& e, routing::node_id whom, routing::query what, handler tell, bool reading = false)
        : request{e, false}, what_{std::move(what)}, tell_{std::move(tell)}, node_{whom} {
        become_query();
        pin(whom, reading);
    }

    /// The deadline is postponed while a long reply to a question or handshake is arriving. Requires !under_way().
    void ask(io::time_point deadline) noexcept;
    /// The same with another command.
    void ask(routing::query what, io::time_point deadline) noexcept {
        what_ = std::move(what);
        ask(deadline);
    }
    /// For the handler of a reply: sends another command on the same connection, and so to the same server.
    void ask_same_server(routing::query what, io::time_point deadline) noexcept {
        what_ = std::move(what);
        ask_beside(*this, deadline);
    }
    /// For the handler of a reply to `answered`: sends this query on the same connection.
    void ask_beside(const internal_query& answered, io::time_point deadline) noexcept;
    /// For the handler of a reply.
    [[nodiscard]] const connection& answered_on() const noexcept { return *wire.on; }

    /// Requires !under_way().
    void set_node(routing::node_id whom) noexcept { pin(node_ = whom, route.by_reader); }
    [[nodiscard]] routing::node_id node() const noexcept { return node_; }
    [[nodiscard]] bool under_way() const noexcept { return under_way_; }
    /// Whether it may be destroyed: there is no reply to wait for, and the handler is not running.
    [[nodiscard]] bool idle() const noexcept { return !under_way_ && !telling_; }

    void on_reply(reply_view reply) noexcept override { tell(reply); }
    void on_error(error why) noexcept override { tell(std::move(why)); }

  private:
    void tell(const result<reply_view>& answer) noexcept;
    void begin(io::time_point deadline) noexcept;
    void on_due(io::time_point now) noexcept override;

    routing::query what_;
    handler tell_;
    routing::node_id node_;
    // At the last deadline: the position of the reply that was arriving, and how much of it had arrived.
    std::uint64_t arriving_reply_ = 0;
    std::size_t arrived_ = 0;
    bool under_way_ = false;
    bool telling_ = false;
    bool awaited_ = false;  // see request_dispatcher::expect_answer()
    bool in_vain_ = false;  // the last reply that was awaited did not arrive in time
};

}  // namespace valkeyxx::clients
