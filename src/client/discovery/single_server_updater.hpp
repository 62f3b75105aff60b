// For a single server: there is no topology to keep current, but the primary may change. A REDIRECT names the next one.
// This class notices the changes that no REDIRECT reports, and then starts from the URL again. The client may read from
// config::replicas, and after a REDIRECT from the former primary.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>

#include "client/connection/timer_queue.hpp"
#include "client/discovery/replica_watch.hpp"
#include "client/discovery/role_probe.hpp"
#include "client/engine/topology/topology_updater.hpp"

namespace valkeyxx::clients {

class single_server_updater final : public topology_updater, private role_probe::owner, private timed {
  public:
    explicit single_server_updater(engine& e) : engine_{e}, replicas_{e} {}

    void want(io::time_point /*now*/, routing::node_id /*informed*/) override {}
    void map_changed(io::time_point now) override { replicas_.map_changed(now); }
    [[nodiscard]] io::time_point reads_from(routing::node_id primary, io::time_point now) override {
        return replicas_.reads_from(primary, now);
    }
    void unreachable(routing::node_id node) override;
    void disconnected(routing::node_id node) override;
    void began_at_replica() noexcept override { began_at_replica_ = true; }
    void relies_on(routing::node_id node, topology::reliance how) override;
    void listens_at_replica(routing::node_id node) override { ask_url(node, reason::listening); }
    [[nodiscard]] bool busy() const noexcept override {
        return (search_ && search_->under_way()) || (named_ && named_->under_way());
    }
    void stop() noexcept override;

  private:
    enum class reason : std::uint8_t { disconnected, publishing, listening };

    [[nodiscard]] bool is_from_redirect(routing::node_id node) const noexcept;
    [[nodiscard]] bool stays_at(routing::node_id node) const noexcept;
    [[nodiscard]] bool reads_where_named() const noexcept;
    [[nodiscard]] io::clock::duration patience() const noexcept;
    void role_told(role_probe& by, const std::optional<topology::role_facts>& role) override;
    void role_not_told(role_probe& /*by*/) override {}
    void forget_if_unusable(routing::node_id node);
    void check(routing::node_id node, topology::reliance how);
    bool ask_url(routing::node_id doubted, reason why);
    void ask(std::optional<internal_query>& question, routing::node_id whom);
    void found(const internal_query& by, const result<reply_view>& answer);
    void move_to(routing::node_id primary);
    void hold(routing::node_id node, io::clock::duration limit);
    void on_due(io::time_point now) override;

    engine& engine_;
    replica_watch replicas_;
    bool began_at_replica_ = false;

    // Whether another server takes the place of one that cannot be reached.
    std::optional<role_probe> question_;
    routing::node_id unreachable_ = routing::no_node;

    // Whether the server that gets the commands is still a primary.
    std::optional<topology::check_pace> pace_;
    std::optional<internal_query> check_;
    routing::node_id demoted_ = routing::no_node;
    std::optional<io::time_point> replica_since_;  // the first check that has said so

    // Where the URL leads now; and whether the server is a primary that a replica there names.
    std::optional<internal_query> search_;
    std::optional<internal_query> named_;
    std::optional<internal_query> redirect_;
    io::time_point searched_at_{};
    std::size_t searches_ = 0;
    routing::node_id doubted_ = routing::no_node;
    routing::node_id better_ = routing::no_node;  // the result, until on_due()
    reason why_ = reason::disconnected;
    bool is_over_ = false;
    bool asks_again_ = false;
    bool wants_redirect_ = false;
};

}  // namespace valkeyxx::clients
