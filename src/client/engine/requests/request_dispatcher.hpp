// Leads a tracked request to a connection. routing::attempt decides each step; this class performs it, after
// slot_order::gate(). Requires the engine's lock. Functions that are not noexcept may throw std::bad_alloc: see
// engine::proceed().
#pragma once

#include <cstddef>

#include "client/connection/request.hpp"
#include "client/engine/order/slot_order.hpp"
#include "client/engine/requests/command_resolver.hpp"
#include "client/engine/requests/node_queries.hpp"
#include "client/engine/requests/starting.hpp"
#include "routing/retry/attempt.hpp"

namespace valkeyxx::clients {

class request_dispatcher final : public slot_order::owner {
  public:
    explicit request_dispatcher(engine& e) noexcept;

    /// Starts a request for which the client has room.
    void start(request& r);
    /// Starts a command of the client's own, on the node that it is pinned to. The client's limits do not apply to it.
    void ask(request& r) noexcept;
    [[nodiscard]] node_queries& queries() noexcept { return queries_; }
    /// Routes a request that has not been sent yet, unless it must wait for others.
    void dispatch(request& r, slot_order::origin from);
    void perform(request& r, const routing::step& s);
    /// A request with on_end::tell_starter has ended.
    void ended(const request& r) noexcept;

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
    // Every tracked request leaves here for a node.
    void send(request& r, const routing::step& s);
    // For a command that stops a script.
    [[nodiscard]] bool needs_own_way(const request& r, const routing::step& s) const noexcept;
    void send_promised(request& r, const routing::step& s);
    [[nodiscard]] const request* unanswered_before(const request& suspect, routing::node_id node);
    void send_suspect(request& r, const routing::step& s);
    void send_apart(request& r, const routing::step& s);
    void send_ahead(request& r, const routing::step& s);
    // Calls start(), which sends the request or ends it. False: it has ended. Its caller may have returned then,
    // without waiting for the lock, and the request may be gone.
    template <class Start>
    [[nodiscard]] bool outlives(request& r, Start start);

    void route(request& r) override;
    slot_order::source route_and_follow(request& r) override;
    void submit_again(request& r) noexcept override;
    void look_up_ahead(const request& r) override { resolver_.ask_ahead(r); }
    [[nodiscard]] bool is_kept_by_limits(request& r, slot_order::origin from) override;
    [[nodiscard]] bool has_sibling_elsewhere(const request& r, routing::node_id next) override;
    [[nodiscard]] late_write first_attempt_of(const request& r, routing::node_id next) override;
    [[nodiscard]] slot_order::source connection_of(const request& r) const noexcept override;
    void count_again(request& r) noexcept override;
    void answer(request& r, reply_view reply) noexcept override;
    void fail(request& r, const error& why, executed ran) noexcept override;
    void no_memory(request& r) noexcept override;

    engine& engine_;
    const routing::retry_policy& policy_;
    node_queries queries_{engine_};
    command_resolver resolver_;
    starting* starting_ = nullptr;  // the latest one
    std::size_t answers_due_ = 0;
};

}  // namespace valkeyxx::clients
