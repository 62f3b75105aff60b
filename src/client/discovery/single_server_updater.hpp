// For a single server: there is no topology to keep current, but the primary may change. This class asks the questions
// of topology::primary_search, and performs the change. The client may read from config::replicas, and after a REDIRECT
// from the former primary.
//
// Each question has a node of its own, with the address that it is for: see router::spare_at(). If that server becomes
// the primary, commands use the connection that has just been checked, and older connections stay with the former node.
#pragma once

#include <list>
#include <memory>
#include <optional>
#include <span>
#include <string>

#include "client/connection/timer_queue.hpp"
#include "client/discovery/replica_watch.hpp"
#include "client/discovery/staying_subscriptions.hpp"
#include "client/engine/requests/internal_query.hpp"
#include "client/engine/topology/topology_updater.hpp"
#include "topology/primary_search.hpp"

namespace valkeyxx::clients {

class single_server_updater final : public topology_updater, private timed {
  public:
    explicit single_server_updater(engine& e);

    void want(io::time_point /*now*/, routing::node_id /*informed*/) override {}
    void map_changed(io::time_point now) override { replicas_.map_changed(now); }
    [[nodiscard]] io::time_point reads_from(routing::node_id primary, io::time_point now) override {
        return replicas_.reads_from(primary, now);
    }
    [[nodiscard]] bool busy() const noexcept override { return search_.is_running(); }
    [[nodiscard]] std::string problem() const override;
    void resumed(io::time_point /*now*/) noexcept override { has_rested_ = true; }
    void stop() noexcept override;

    // The signs.
    [[nodiscard]] routing::successor refused(connection& on, const routing::redirect& said, const request& r) override;
    void primary_down(routing::node_id primary, io::time_point now) override;
    void unreachable(routing::node_id node) override;
    void disconnected(routing::node_id node) override;
    void connected(const connection& c) override;
    [[nodiscard]] bool met_cluster(connection& on) override;
    void began_at_replica(const connection& c) noexcept override;
    void relies_on(routing::node_id node, topology::reliance how) override;
    void listens_at_replica(const connection& link) override;

  private:
    using search = topology::primary_search;

    struct question {
        search::address at = search::no_address;
        bool is_wanted = true;  // its search is still running
        std::optional<internal_query> query;
    };

    // The client is closed, or has another updater now.
    [[nodiscard]] bool is_over() const noexcept;
    [[nodiscard]] routing::node_id primary() const noexcept;
    [[nodiscard]] search::address address_of(const endpoint& told, routing::node_id by);
    [[nodiscard]] io::clock::duration patience() const noexcept;
    [[nodiscard]] bool means_replica() const noexcept;

    void doubt(search::evidence found);
    void check(routing::node_id node, topology::reliance how);
    void checked(topology::reliance how, const result<reply_view>& answer);

    void begin_search();
    void ask(std::span<const search::address> all);
    void answered(question& q, const result<reply_view>& answer);
    [[nodiscard]] bool is_stuck() const noexcept;
    void end_search(io::time_point now);
    void drop_questions();

    void change_to(const question& successor, const search::outcome& found);
    void place_subscriptions(std::span<const std::shared_ptr<connection>> at_former, bool may_stay);

    void hold(io::clock::duration limit);
    void schedule();
    void on_due(io::time_point now) override;

    engine& engine_;
    replica_watch replicas_;
    search search_;
    staying_subscriptions staying_;
    std::list<question> questions_;
    io::time_point held_until_ = io::time_point::max();
    std::optional<std::string> refused_key_;  // of the last READONLY, if that may hide a REDIRECT
    std::string newest_run_id_;               // of the last connection to the primary's address
    io::time_point next_silence_search_{};    // see primary_down()
    std::string problem_;                     // why the last address that a server has named is of no use
    bool owes_silence_search_ = false;
    bool is_at_named_replica_ = false;  // the URL has led to a replica from the start
    bool named_replica_redirects_ = false;
    bool has_waiting_calls_ = false;
    bool has_rested_ = false;  // since the search began
    bool was_interrupted_ = false;
    bool is_second_try_ = false;  // after an interruption
    bool is_changing_ = false;    // the engine has not yet followed the router

    // Whether the server that gets the commands is still a primary.
    std::optional<topology::check_pace> pace_;
    std::optional<internal_query> check_;
    std::optional<search::evidence> for_next_message_;
};

}  // namespace valkeyxx::clients
