// Keeps the topology of a cluster current. Several requests for a newer topology lead to one refresh.
#pragma once

#include <cstdint>
#include <memory>
#include <new>
#include <string>
#include <vector>

#include "client/connection/request.hpp"
#include "client/discovery/cut_off_check.hpp"
#include "client/discovery/importer_search.hpp"
#include "client/discovery/node_watching_updater.hpp"
#include "client/discovery/seed_check.hpp"
#include "topology/ballot.hpp"
#include "topology/question_pace.hpp"
#include "topology/refresh_policy.hpp"

#include <valkeyxx/shard_map.hpp>

namespace valkeyxx::clients {

class cluster_updater final : public node_watching_updater, private timed {
  public:
    explicit cluster_updater(engine& e);
    ~cluster_updater() override;

    void want(io::time_point now, routing::node_id informed = routing::no_node) override {
        want(now, informed, reason::doubt);
    }
    void patched(io::time_point now, routing::node_id informed) override { want(now, informed, reason::news); }
    void demand(io::time_point now) override {
        demanded_ = demanded_since_ = true;
        want(now, routing::no_node, reason::due);
    }
    [[nodiscard]] bool refreshes(bool demanded) const noexcept override;
    void need(io::time_point since, io::time_point now) override;
    [[nodiscard]] bool busy() const noexcept override { return policy_.running(); }
    void stop() noexcept override;
    [[nodiscard]] topology::left_out_nodes left_out() const override { return importers_.unlisted(); }
    [[nodiscard]] std::string problem() const override { return problem_; }
    [[nodiscard]] routing::node_id busy_node() const noexcept override {
        return policy_.running() ? routing::no_node : busy_;
    }
    void met_other_cluster(routing::node_id node, const topology::cluster_identity& its) override {
        url_.met_other_cluster(node, its);
    }
    void relies_on(routing::node_id node, topology::reliance how) override;
    void listens_at_replica(const connection& link) override;

  private:
    // One node that a refresh asks.
    struct probe {
        routing::node_id node;
        std::uint64_t refresh;
        std::optional<topology::cluster_facts> facts = {};
    };
    using reason = topology::refresh_policy::reason;

    // Runs one step of a refresh. If there is no memory for it, the refresh is cancelled, and another one follows.
    template <class Step>
    void carry_out(Step step) noexcept {
        try {
            step();
        } catch (const std::bad_alloc&) {
            break_off();
        }
    }
    void break_off() noexcept;
    void want(io::time_point now, routing::node_id informed, reason why);
    void start(io::time_point now);
    [[nodiscard]] std::vector<routing::node_id> by_preference();
    void mix_in_seeds(std::vector<routing::node_id>& all) const;
    void limit_connects(std::vector<routing::node_id>& all) const;
    void ask_next(io::time_point now);
    [[nodiscard]] std::size_t arrived_bytes() const noexcept;
    void answered(const probe& p, reply_view slots);
    void failed(const probe& p, const error& why);
    void note_refusal(const error& why);
    void go_on(io::time_point now);
    void complete(const topology::view& chosen);
    void reset_topology(io::time_point now);
    void adopt(const topology::view& chosen, bool is_complete);
    void prefer_seed(const topology::view& told);
    void give_up();
    void finish() noexcept;
    void on_due(io::time_point now) noexcept override;

    engine& engine_;
    topology::refresh_policy policy_;
    topology::ballot ballot_;
    topology::question_pace pace_;
    std::vector<routing::node_id> asked_;       // by this refresh, or by an earlier one whose reply may still arrive
    std::vector<routing::node_id> candidates_;  // nodes that may still be asked; the last one is next
    seed_check url_;
    cut_off_check cut_off_;
    importer_search importers_;
    io::time_point complete_at_ = io::time_point::min();  // the start of the last refresh that knew the importers, too
    shard_map adopted_;        // as the cluster has reported it: with its own addresses, and without changes by MOVED
    std::uint64_t epoch_ = 0;  // of the newest adopted view
    std::string problems_;     // the errors of all nodes that were asked
    std::string problem_;      // why there is no topology yet, if the reason may be temporary
    bool unreadable_ = false;  // a reply was no valid topology
    errc worst_ = errc::no_topology;
    std::string server_code_;  // of the first refusal by a server
    routing::node_id informed_ = routing::no_node;
    routing::node_id last_asked_ = routing::no_node;
    routing::node_id busy_ = routing::no_node;
    std::uint32_t asked_at_ = 0;  // the router's tick when this refresh began
    std::size_t open_ = 0;        // probes of this refresh without a result
    int failures_ = 0;            // consecutive refreshes that failed at every node
    std::uint64_t refresh_ = 0;   // counts refreshes: late replies to earlier ones are ignored
    routing::node_id first_told_by_ = routing::no_node;
    int opinions_wanted_ = 0;  // how many more refreshes may look for a second node that confirms the first topology
    bool demanded_ = false;    // the user has requested a refresh that has not succeeded yet
    bool demanded_since_ = false;  // and did so after the current refresh had begun
    bool stopped_ = false;
};

}  // namespace valkeyxx::clients
