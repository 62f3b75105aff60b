// Finds out whether the node of a cluster at which the client publishes or listens is still a member, and reaches the
// others. If not, these commands and subscriptions move.
#pragma once

#include <memory>
#include <unordered_map>
#include <vector>

#include "client/engine/requests/internal_query.hpp"
#include "topology/url_rule.hpp"

namespace valkeyxx::clients {

class cut_off_check {
  public:
    explicit cut_off_check(engine& e) noexcept : engine_{e} {}

    /// See topology_updater::relies_on().
    void relies_on(routing::node_id node, topology::reliance how);

  private:
    [[nodiscard]] routing::node_id witness_for(routing::node_id node);
    void ask(routing::node_id whom);
    void answered(routing::node_id by, const result<reply_view>& answer);
    void refuse(const internal_query& answered);
    void move_away(routing::node_id witness);

    engine& engine_;
    std::unordered_map<routing::node_id, topology::check_pace> paces_;
    // Of the last check: to its node, and then to others, if that says that it is cut off.
    std::vector<std::unique_ptr<internal_query>> questions_;
};

}  // namespace valkeyxx::clients
