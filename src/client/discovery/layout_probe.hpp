// For config::may_be_cluster: asks the seed whether it is a node of a cluster, and then puts the updater for a cluster
// or for a single server in its own place. Calls wait for admission until then, so none has started under the wrong
// rules.
#pragma once

#include <optional>
#include <string>

#include "client/connection/timer_queue.hpp"
#include "client/engine/requests/internal_query.hpp"
#include "client/engine/topology/topology_updater.hpp"
#include "routing/layout_rule.hpp"
#include "routing/retry/backoff.hpp"

namespace valkeyxx::clients {

class layout_probe final : public topology_updater, private timed {
  public:
    explicit layout_probe(engine& e);

    void want(io::time_point now, routing::node_id informed = routing::no_node) override;
    [[nodiscard]] bool busy() const noexcept override { return question_.under_way() || scheduled(); }
    void stop() noexcept override { timer_queue::remove(*this); }
    [[nodiscard]] bool asks(routing::node_id node) const noexcept override { return node == question_.node(); }
    [[nodiscard]] std::string problem() const override { return failure_ ? failure_->text() : std::string{}; }

  private:
    using failing = routing::layout_rule::failing;
    using verdict = routing::layout_rule::verdict;

    void ask(io::time_point now) noexcept;
    void answered(const result<reply_view>& answer);
    void on_due(io::time_point now) override;
    void decide();
    [[nodiscard]] failing failing_calls(io::time_point now) const noexcept;
    void fail_calls(failing which);

    engine& engine_;
    internal_query question_;
    routing::layout_rule rule_;
    routing::backoff pauses_;
    std::optional<verdict> verdict_;  // from the answer until on_due()
    std::optional<error> failure_;    // of the last question
    io::time_point asked_at_{};
    io::time_point failed_at_{};
};

}  // namespace valkeyxx::clients
