// Leads a tracked request to a connection. routing::attempt decides each step; this class performs it, after
// request_order::lets_pass(). Requires the engine's lock. Functions that are not noexcept may throw std::bad_alloc: see
// engine::proceed().
#pragma once

#include <cstddef>

#include "client/connection/request.hpp"
#include "client/engine/order/request_order.hpp"
#include "client/engine/requests/command_resolver.hpp"
#include "client/engine/requests/node_queries.hpp"
#include "routing/retry/attempt.hpp"

namespace valkeyxx::clients {

class request_dispatcher final {
  public:
    explicit request_dispatcher(engine& e) noexcept;

    /// Starts a request for which the client has room.
    void start(request& r);
    /// Starts a command of the client's own, on the node that it is pinned to. The client's limits do not apply to it.
    void ask(request& r) noexcept;
    [[nodiscard]] node_queries& queries() noexcept { return queries_; }
    /// Routes a request that has not been sent yet, unless it must wait for others.
    void dispatch(request& r, request_order::origin from);
    void perform(request& r, const routing::step& s);
    /// Routes a request that request_order has let pass after a wait.
    void route(request& r);
    /// Dispatches a request again that was prepared for a single server: see subject::for_one_shard.
    void start_in_cluster(request& r);
    /// A request with key_route::unlisted comes to request_order, where it may have to wait.
    void look_up_ahead(const request& r) { resolver_.ask_ahead(r); }

    /// Whether the request may be repeated for the nth time, after a lost connection.
    [[nodiscard]] bool may_send_again(const request& r, int nth) const noexcept;

    /// The client has a query of its own, whose reply may arrive on any connection. If no thread looked there, the node
    /// would seem to be slow, or to hang. Until answer_is_over(), threads therefore run the event loop.
    void expect_answer() noexcept { ++answers_due_; }
    void answer_is_over() noexcept { --answers_due_; }
    [[nodiscard]] bool expects_answers() const noexcept { return answers_due_ != 0; }

  private:
    // For a request that does not simply go to the primary of its slot.
    void split_or_route(request& r);
    // For a command with routing::may_need_target() that is about to go to this node.
    [[nodiscard]] bool lacks_target(const request& r, routing::node_id node) const noexcept;
    // Every tracked request leaves here for a node.
    void send(request& r, const routing::step& s);
    // For a command that stops a script.
    [[nodiscard]] bool needs_own_way(const request& r, const routing::step& s) const noexcept;
    void send_promised(request& r, const routing::step& s);

    engine& engine_;
    const routing::retry_policy& policy_;
    node_queries queries_{engine_};
    command_resolver resolver_;
    std::size_t answers_due_ = 0;
};

}  // namespace valkeyxx::clients
